package dev.torc.client;

import io.vertx.core.Future;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Supplier;

/**
 * Replies to reads of keys, until a node reports a change by CLIENT TRACKING. Any thread may use it.
 *
 * <p>
 * The report of a change may arrive before the reply that it outdates. So a read first leaves an empty entry, and fills
 * it only if no report has removed it. If a connection ends, its reports are lost, and all entries are dropped.
 */
final class NearCache {
  private static final long ENTRY_BYTES = 160;

  private static final class Cached {
    /** The words behind the key, which say what was asked. */
    private final String question;
    private final long untilNanos;
    private TorcReply reply;
    private long bytes;

    private Cached(String question, long untilNanos) {
      this.question = question;
      this.untilNanos = untilNanos;
    }
  }

  private final long mostBytes;
  private final long ageNanos;
  private final ClientMeters meters;
  /** By the time of their last use, the oldest first. */
  private final SequencedMap<String, Cached> entries = new LinkedHashMap<>(16, 0.75f, true);
  private long bytes;

  NearCache(long mostBytes, Duration age, ClientMeters meters) {
    this.mostBytes = mostBytes;
    this.ageNanos = age.toNanos();
    this.meters = meters;
  }

  boolean isOn() { return mostBytes > 0; }

  /** Has the node report the changes of all keys that this connection reads. */
  Future<TorcReply> track(NodeSocket socket) {
    socket.onPush(this::onPush);
    socket.closed().onSuccess(cause -> clear());
    return socket.demand(TorcCommand.words("CLIENT", "TRACKING", "ON"));
  }

  private void onPush(TorcReply push) {
    var items = push.asList();
    if (items.size() == 2 && items.getFirst().toString().equals("invalidate")) {
      if (items.getLast().isNil()) {
        clear();
      } else {
        items.getLast().asList().forEach(key -> drop(key.asText()));
      }
    }
  }

  /** The cached reply, or else that of the read. A key has one entry, for the last question about it. */
  Future<TorcReply> read(String key, String question, Supplier<Future<TorcReply>> read) {
    long now = System.nanoTime();
    var entry = new Cached(question, now + ageNanos);
    synchronized (this) {
      var known = entries.get(key);
      boolean isValid = known != null && known.question.equals(question) && now - known.untilNanos < 0;
      if (isValid && known.reply != null) {
        meters.onCache(true);
        return Future.succeededFuture(known.reply);
      }
      if (isValid) {
        entry = known;
      } else {
        drop(key);
        entries.put(key, entry);
        weigh(entry, ENTRY_BYTES + 2L * key.length());
      }
    }
    meters.onCache(false);
    var awaited = entry;
    return read.get().andThen(result -> fill(key, awaited, result.result()));
  }

  private synchronized void fill(String key, Cached entry, TorcReply reply) {
    if (reply != null && entry.reply == null && entry.equals(entries.get(key))) {
      entry.reply = reply;
      weigh(entry, reply.weightBytes());
    }
  }

  private void weigh(Cached entry, long moreBytes) {
    entry.bytes += moreBytes;
    bytes += moreBytes;
    while (bytes > mostBytes) {
      bytes -= entries.pollFirstEntry().getValue().bytes;
    }
  }

  synchronized void drop(String key) {
    var entry = entries.remove(key);
    bytes -= entry == null ? 0 : entry.bytes;
  }

  private synchronized void clear() {
    entries.clear();
    bytes = 0;
  }
}
