package dev.torc.cluster.repair.recovery;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.SlotAnswer;
import dev.torc.cluster.runtime.upkeep.ByteRate;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * How many pages of records may be on their way from each source, from their request until they are stored. The window
 * keeps network and stores busy, and keeps their queues short. It does not slow the copy for the sake of clients,
 * because each store schedules its own background work.
 *
 * <p>
 * A page that is stored in time adds its size to the window, and a late one takes half of its size. So the window
 * settles at what the path delivers in that time, as in LEDBAT (RFC 6817). A page that is lost or refused halves it.
 */
final class CopyWindow {
  /** How long a page may wait in queues, beyond its round trips. */
  static final long QUEUE_MILLIS = 50;
  /** One for request and answer, and two while the link raises its own window. */
  private static final int ROUND_TRIPS = 3;
  /** Busy nodes always answer late. Below so many small pages, only the risk of a timeout shrinks a window. */
  private static final int KEPT_PAGES = 32;
  /** A store reads a page in one step, and requests wait meanwhile. */
  private static final int MAX_PAGE_BYTES = 512 << 10;
  private static final int PAGES_IN_WINDOW = 16;
  /** Each page costs its source a seek in every level. So large records get larger pages. */
  private static final int PAGES_OF_LARGE_RECORDS = 4;
  /** Under a configured limit, at least so many pages share each second. */
  private static final int PAGES_A_SECOND = 100;
  /** The memory of a decoded record, without its key and values. */
  private static final int OBJECT_BYTES = 256;

  private final CatchUpConfig config;
  private final TreeMap<NodeId, Path> paths = new TreeMap<>();
  private long openBytes;
  /** The part of that in pages which have arrived. */
  private long receivedBytes;

  /** The state for one source. */
  private final class Path {
    private long sizeBytes = Math.min((long) KEPT_PAGES * config.pageBytes() / 2, config.windowBytes() / 2);
    private long openBytes;
    /** A maximum of the recent pages that fades. One record can make a page far larger than was asked for. */
    private long usualBytes = 4L * config.pageBytes();
    /** Of the keys and records in the last page. */
    private long sentBytes = config.pageBytes();
    /** Small records take many times their bytes when they are decoded. */
    private boolean hasLargeRecords;
    private long lostPages;

    /** A source that hangs leaves half of the memory to the others. */
    private void resize(long bytes) {
      sizeBytes = Math.clamp(bytes, config.pageBytes(), config.windowBytes() / 2);
    }
  }

  CopyWindow(CatchUpConfig config) {
    this.config = config;
  }

  /** How many pages the source has left without an answer. */
  long lostPages(NodeId source) {
    return paths.containsKey(source) ? paths.get(source).lostPages : 0;
  }

  /** The place for one more page; empty if the page must wait. */
  Optional<Permit> reserve(NodeId source, ByteRate rate, TaskContext context) {
    var path = paths.computeIfAbsent(source, unknown -> new Path());
    boolean hasRoom = path.openBytes < path.sizeBytes && openBytes < config.windowBytes()
        && rate.hasRoom(context.now().steadyMillis());
    return hasRoom
        ? Optional.of(new Permit(path, rate, context.now().steadyMillis(), context.farthestMillis(List.of(source))))
        : Optional.empty();
  }

  /** Counts one page with its expected size, and then with the real one. It ends as stored or as failed. */
  final class Permit {
    private final Path path;
    private final ByteRate rate;
    private final long askedMillis;
    private final long roundTripMillis;
    private long heldBytes;
    private long sentBytes;
    private boolean isReceived;

    private Permit(Path path, ByteRate rate, long askedMillis, long roundTripMillis) {
      this.path = path;
      this.rate = rate;
      this.askedMillis = askedMillis;
      this.roundTripMillis = roundTripMillis;
      count(path.usualBytes, path.sentBytes);
    }

    int pageBytes() {
      int pages = path.hasLargeRecords ? PAGES_OF_LARGE_RECORDS : PAGES_IN_WINDOW;
      long bytes = Math.min(path.sizeBytes / pages, rate.bytesPerSecond() / PAGES_A_SECOND);
      return (int) Math.max(config.pageBytes(), Math.min(bytes, MAX_PAGE_BYTES));
    }

    /** False if the page must be dropped, because earlier ones were far larger than expected. */
    boolean admits(SlotAnswer.Records page) {
      path.sentBytes = page.bytes();
      path.hasLargeRecords = path.sentBytes > (long) OBJECT_BYTES * page.records().size();
      count(path.sentBytes + (long) OBJECT_BYTES * page.records().size(), path.sentBytes);
      path.usualBytes = Math.max(Math.max(heldBytes, config.pageBytes() / 2), path.usualBytes - path.usualBytes / 8);
      isReceived = true;
      receivedBytes += heldBytes;
      return receivedBytes - heldBytes < 2 * config.windowBytes();
    }

    void onStored(long nowMillis) {
      long allowedMillis = path.sizeBytes < (long) KEPT_PAGES * config.pageBytes()
          ? config.timeoutMillis() / 4
          : ROUND_TRIPS * roundTripMillis + QUEUE_MILLIS;
      long bytes = Math.min(Math.max(heldBytes, config.pageBytes()), path.sizeBytes);
      if (nowMillis - askedMillis > allowedMillis) {
        path.resize(path.sizeBytes - bytes / 2);
      } else if (4 * path.openBytes >= path.sizeBytes) {
        // A window that is hardly used has not shown that the path carries more.
        path.resize(path.sizeBytes + bytes);
      }
      end();
    }

    void onLost() {
      path.lostPages++;
    }

    void onFailed() {
      path.resize(path.sizeBytes / 2);
      end();
    }

    private void end() {
      receivedBytes -= isReceived ? heldBytes : 0;
      count(0, isReceived ? sentBytes : 0);
    }

    private void count(long held, long sent) {
      path.openBytes += held - heldBytes;
      openBytes += held - heldBytes;
      rate.onBytes(sent - sentBytes);
      heldBytes = held;
      sentBytes = sent;
    }
  }
}
