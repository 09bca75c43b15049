package dev.torc.verticles.backup.changes;

import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.engine.ChangeLog;
import dev.torc.engine.config.EngineException;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.verticles.backup.archive.BackupArchive;
import dev.torc.verticles.backup.changes.StreamHead.SegmentId;
import dev.torc.verticles.gossip.ClusterView;
import dev.torc.verticles.time.SystemClock;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ObjLongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that uploads the {@link ChangeLog} of its node. It shares nothing with backups, so these do not delay it.
 * The members of the council also upload each topology and each table of policies.
 */
public final class ChangeUpload {
  /** With {@code clock.max-skew} and the time of an upload, the target is less than 10 s behind. */
  private static final long EVERY_MILLIS = 2_500;

  private static final Logger LOG = LoggerFactory.getLogger(ChangeUpload.class);
  private static final long SEGMENT_BYTES = 4 << 20;
  /** A stop waits so long for its last upload. */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
  /** A lag beyond {@code clock.max-skew} by this time is a warning. */
  private static final long LATE_MILLIS = 30_000;
  private static final int MAX_VERSIONS = 256;

  /** A topology or a table of policies that waits for its upload. */
  private record Version(long seenSteadyMillis, ObjLongConsumer<ChangeArchive> write) {}

  private final ChangeHost host;
  private final ChangeLog log;
  private final Thread thread = Thread.ofPlatform().daemon().name("torc-changes").unstarted(this::run);
  private final Semaphore wakes = new Semaphore(0);
  private final BlockingQueue<Version> versions = new ArrayBlockingQueue<>(MAX_VERSIONS);
  private final AtomicLong uploadedBytes = new AtomicLong();
  private long seenEpoch;
  private PolicyTable seenPolicies;
  /** As the target has it; null before the first upload. */
  private volatile StreamHead uploaded;
  /** The steady time that corresponds to the closed time at the target, or at which the log was last off. */
  private volatile long coveredSteadyMillis;
  private volatile String trouble = "";
  private volatile boolean hasLeft;
  private volatile boolean isStopping;
  /** The epoch of the last turn, and the time of that turn. */
  private long lastEpoch;
  private long lastTurnMillis;

  public ChangeUpload(ChangeHost host) {
    this.host = host;
    this.log = host.changes();
    this.coveredSteadyMillis = host.time().get().steadyMillis();
  }

  public void start() {
    thread.start();
  }

  /** How far the stream at the target is behind; empty while the log is off. */
  public OptionalLong lagSeconds() {
    return log.isOn()
        ? OptionalLong.of(Math.max(0, host.time().get().steadyMillis() - coveredSteadyMillis) / 1_000)
        : OptionalLong.empty();
  }

  /** Of the segments since the start. */
  public long uploadedBytes() {
    return uploadedBytes.get();
  }

  private boolean isLate() { return lagSeconds().orElse(0) * 1_000 > host.skewMillis() + LATE_MILLIS; }

  public Optional<String> warning() {
    return Optional.of("changes are not uploaded, so a restore may not reach the present: "
        + (trouble.isEmpty() ? "the target is slow, or an ordered command is not decided" : trouble))
        .filter(it -> isLate());
  }

  /** Notes what a restore needs of a new view. It does not block. */
  public synchronized void onView(ClusterView view) {
    var topology = view.ring().topology();
    if (log.isOn() && topology.isPresent()
        && topology.get().council().stream().anyMatch(seat -> seat.node().equals(view.self().id()))) {
      if (topology.get().epoch() > seenEpoch) {
        note(topology.get());
      }
      if (!view.policies().equals(seenPolicies)) {
        note(view.policies());
      }
    }
  }

  /** Precedes a backup, so that also a target that was emptied has what a restore from that backup needs. */
  public synchronized void repeatView() {
    var view = host.view().get();
    if (log.isOn()) {
      view.ring().topology().ifPresent(this::note);
      note(view.policies());
    }
  }

  private void note(Topology topology) {
    seenEpoch = topology.epoch();
    note((archive, millis) -> archive.write(millis, topology));
  }

  private void note(PolicyTable policies) {
    seenPolicies = policies;
    note((archive, millis) -> archive.write(millis, PolicyTable.of(policies.entries())));
  }

  private void note(ObjLongConsumer<ChangeArchive> write) {
    var version = new Version(host.time().get().steadyMillis(), write);
    while (!versions.offer(version)) {
      versions.poll();
    }
    wakes.release();
  }

  /** The node is no member any more. */
  public void onRemoved() {
    hasLeft = true;
  }

  /** Uploads the rest, unless the target is slow. The node must take no more steps. */
  public void stop() {
    isStopping = true;
    wakes.release();
    try {
      if (thread.isAlive() && !thread.join(STOP_TIMEOUT)) {
        LOG.warn("the last changes are not uploaded; they stay on the disk for the next start");
        thread.interrupt();
      }
    } catch (InterruptedException hurried) {
      Thread.currentThread().interrupt();
    }
  }

  private void run() {
    try (var archive = new BackupArchive(host.settings().target(), host.settings())) {
      long nextMillis = SystemClock.now().steadyMillis();
      for (boolean isLast = false; !isLast;) {
        boolean unused = wakes.tryAcquire(nextMillis - SystemClock.now().steadyMillis(), TimeUnit.MILLISECONDS);
        wakes.drainPermits();
        isLast = isStopping;
        nextMillis = SystemClock.now().steadyMillis() + EVERY_MILLIS;
        turn(archive, isLast);
      }
    } catch (InterruptedException stopped) {
      LOG.debug("the upload of changes ends");
    }
  }

  private void turn(BackupArchive archive, boolean isLast) {
    if (!log.isOn() || !host.view().get().isFormed()) {
      coveredSteadyMillis = host.time().get().steadyMillis();
      return;
    }
    var changes = new ChangeArchive(archive, host.cluster());
    try {
      upload(changes, log.close(isLast), isLast);
      trouble = "";
    } catch (RuntimeException failed) {
      var why = String.valueOf(failed.getMessage()).replaceAll("\\s+", " ");
      if (trouble.isEmpty() && !(failed instanceof EngineException && uploaded == null)) {
        LOG.warn("changes are not uploaded: {}", why);
      }
      trouble = why;
    }
    uploadedBytes.addAndGet(changes.segmentBytes());
  }

  /** The head names a segment only when the database has synced that it is uploaded. */
  private void upload(ChangeArchive archive, ChangeLog.Cut cut, boolean isLast) {
    var view = host.view().get();
    onView(view);
    uploadVersions(archive);
    var stream = cut.stream();
    var last = stream.position().size() == 0
        ? SegmentId.NONE
        : SegmentId.read(new ByteReader(stream.position().array()));
    var head = new StreamHead(view.self().id(), stream.id(), stream.beginMillis(), stream.reason(), cut.closedMillis(),
        last, epochAt(cut, view), hasLeft && isLast && cut.isWhole());
    var before = archive.find(head);
    if (before.filter(it -> it.last().number() > last.number()).isPresent()) {
      log.end("the data directory was an older copy");
      return;
    } else if (hasLost(before, head)) {
      log.end("the target has lost segments, or was not mounted");
      return;
    } else if (before.isEmpty()) {
      archive.write(head.closedAt(0));
    }
    long closedBefore = before.map(StreamHead::closedMillis).orElse(0L);
    uploadRows(archive, cut, head.closedAt(Math.max(closedBefore, cut.closedMillis())), closedBefore)
        .ifPresent(complete -> {
          archive.write(complete);
          uploaded = complete;
          var now = host.time().get();
          coveredSteadyMillis = now.steadyMillis() - (now.wallMillis() - complete.closedMillis());
        });
  }

  /** A stream's first head precedes its segments, and its head never goes back. */
  private boolean hasLost(Optional<StreamHead> found, StreamHead next) {
    return found
        .map(it -> uploaded != null && uploaded.id() == it.id() && it.last().number() < uploaded.last().number())
        .orElse(next.last().number() > 0);
  }

  /** A head counts only if the target has its epoch. So it names none that is newer than it needs. */
  private long epochAt(ChangeLog.Cut cut, ClusterView view) {
    long epoch = cut.closedMillis() <= lastTurnMillis ? lastEpoch : view.epoch();
    lastEpoch = view.epoch();
    lastTurnMillis = cut.storedMillis();
    return epoch;
  }

  /** Returns the head with the new segments; empty if the stream has ended. Only the last segment closes the time. */
  private Optional<StreamHead> uploadRows(ChangeArchive archive, ChangeLog.Cut cut, StreamHead first,
      long closedBefore) {
    var head = first;
    for (boolean isLast = false; !isLast;) {
      var page = log.read(cut, SEGMENT_BYTES).orElse(null);
      if (page == null) {
        return Optional.empty();
      }
      isLast = page.isLast();
      if (!page.rows().isEmpty()) {
        head = archive.append(head.closedAt(isLast ? first.closedMillis() : closedBefore), cut.storedMillis(),
            page.rows());
        if (!log.onUploaded(cut, page, Bytes.of(head.last().write(new ByteWriter(0)).toArray()))) {
          return Optional.empty();
        }
      }
    }
    return Optional.of(head);
  }

  private void uploadVersions(ChangeArchive archive) {
    for (var version = versions.peek(); version != null; version = versions.peek()) {
      var now = host.time().get();
      version.write.accept(archive, now.wallMillis() - (now.steadyMillis() - version.seenSteadyMillis));
      versions.remove(version);
    }
  }
}
