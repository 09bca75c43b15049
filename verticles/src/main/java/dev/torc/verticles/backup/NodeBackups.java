package dev.torc.verticles.backup;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.restore.BackupRound.Step;
import dev.torc.commands.run.CommandLimits;
import dev.torc.protocol.Bytes;
import dev.torc.verticles.backup.BackupOrder.Progress;
import dev.torc.verticles.backup.archive.BackupArchive;
import dev.torc.verticles.backup.archive.BackupException;
import dev.torc.verticles.backup.archive.BackupManifest;
import dev.torc.verticles.backup.archive.PieceUpload;
import dev.torc.verticles.backup.changes.ChangeArchive;
import dev.torc.verticles.backup.changes.ChangeUpload;
import dev.torc.verticles.backup.changes.GapWatch;
import dev.torc.verticles.config.BackupSettings;
import dev.torc.verticles.transfer.KeyPages;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The backups of one node: those that it leads, its part in those of others, and the schedule. Any thread may use it.
 */
public final class NodeBackups implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeBackups.class);
  private static final long TICK_MILLIS = 500;
  private static final long LOOK_MILLIS = 900_000;
  private static final String BUSY = "another backup is being made";
  /** Each node leads one snapshot at a time. */
  private static final int MAX_SNAPSHOT_COPIES = 4;
  private static final int SNAPSHOT_ATTEMPTS = 5;
  private static final long MAX_SNAPSHOT_PAUSE_MILLIS = 2_000;

  private final BackupHost host;
  private final ExecutorService threads = Executors
      .newThreadPerTaskExecutor(Thread.ofPlatform().daemon().name("torc-backup").factory());
  private final ChangeUpload changes;
  private final GapWatch gaps;
  private final PieceUpload pieces = new PieceUpload();
  private final AtomicBoolean isLeading = new AtomicBoolean();
  /** When the newest backup was taken; 0 if none is known. */
  private final AtomicLong newestMillis = new AtomicLong();
  /** Steady time. */
  private final long startedMillis;
  private volatile String trouble = "";
  /** Names a backup that a wrong clock has dated. */
  private volatile Optional<String> misdating = Optional.empty();
  /** The last one; null before the first. */
  private CopyUpload upload;
  /** The same for snapshots. One may be taken while a backup is uploaded. */
  private CopyUpload snapshot;
  /** By the ids of their snapshots. */
  private final Map<String, SnapshotCopy> copies = new ConcurrentHashMap<>();

  public NodeBackups(BackupHost host) {
    this.host = host;
    this.changes = new ChangeUpload(host.forChanges());
    this.gaps = new GapWatch(host.forChanges(), changes);
    this.startedMillis = host.time().get().steadyMillis();
  }

  public void start() {
    host.steps().discardTemporary();
    if (!host.settings().target().isEmpty()) {
      threads.execute(this::followSchedule);
    }
    if (host.settings().isScheduled()) {
      changes.start();
      threads.execute(this::retainChanges);
    }
  }

  /** It outlasts {@link #close}. */
  public ChangeUpload changes() {
    return changes;
  }

  /** @param target as a client has named it */
  public boolean isConfigured(String target) {
    return List.of("", host.settings().target(), host.settings().target() + "/").contains(target);
  }

  /** For the steps of a backup that stays on the nodes. */
  public synchronized BackupHost idleHost() {
    if (isCopying()) {
      throw new BackupException(BUSY);
    }
    return host;
  }

  /** Of the newest backup; empty if none is known. */
  public OptionalLong ageSeconds() {
    return newestMillis.get() == 0
        ? OptionalLong.empty()
        : OptionalLong.of(Math.max(0, host.wallMillis() - newestMillis.get()) / 1_000);
  }

  /** Whether a scheduled backup is half an interval late. */
  public boolean isOverdue() {
    return host.settings().isScheduled()
        && host.wallMillis() - coveredMillis() > host.settings().schedule().everyMillis() * 3 / 2;
  }

  public Optional<String> warning() {
    return Optional.of(trouble).filter(it -> !it.isEmpty()).map(it -> "backups fail: " + it.replaceAll("\\s+", " "))
        .or(() -> Optional.of("the scheduled backup is overdue; the logs of the nodes say why")
            .filter(it -> isOverdue()))
        .or(() -> misdating);
  }

  public Optional<String> changesWarning() {
    return changes.warning().or(gaps::warning);
  }

  /** The schedule of a new cluster waits for its first time. {@link GapWatch} asks for the first backup. */
  private long coveredMillis() {
    var now = host.time().get();
    return newestMillis.get() == 0 ? now.wallMillis() - (now.steadyMillis() - startedMillis) : newestMillis.get();
  }

  // ---- the part of this node

  /** It does not block. The reply may come on any thread. */
  public void answer(Bytes order, Consumer<Bytes> reply) {
    var unused = answer(order).thenAccept(reply);
  }

  private CompletableFuture<Bytes> answer(Bytes order) {
    return SnapshotCopy.Question.of(order).map(this::onQuestion)
        .orElseGet(() -> onOrder(BackupOrder.of(order)).thenApply(Progress::encoded));
  }

  private CompletableFuture<Bytes> onQuestion(SnapshotCopy.Question question) {
    var copy = copies.get(question.snapshot());
    return copy == null
        ? CompletableFuture
            .completedFuture(SnapshotCopy.failed("it was restarted, or the snapshot was read too slowly"))
        : copy.onQuestion(question.piece());
  }

  private synchronized CompletableFuture<Progress> onOrder(BackupOrder order) {
    if (order.takenMillis() != 0 && List.of("", order.target()).contains(host.settings().target())) {
      newestMillis.accumulateAndGet(order.takenMillis(), Math::max);
      trouble = "";
      gaps.onBackup();
    }
    var part = order.isOfSnapshot() ? snapshot : upload;
    if (part == null || !part.first.id().equals(order.id())) {
      boolean isBusy = isCopying() || (order.isOfSnapshot() ? copies.size() >= MAX_SNAPSHOT_COPIES : isUploading());
      if (order.step() != Step.PREPARE || isBusy || threads.isShutdown()) {
        return CompletableFuture
            .completedFuture(Progress.failed(host.view().get().self().id(), isBusy ? BUSY : "it was restarted"));
      }
      part = new CopyUpload(order, host, pieces, directory -> serve(order.id(), directory));
      if (order.isOfSnapshot()) {
        snapshot = part;
      } else {
        upload = part;
      }
      threads.execute(part);
    }
    return part.onOrder(order);
  }

  private void serve(String id, Path directory) {
    var copy = new SnapshotCopy(directory, host.view().get().members().size());
    copies.put(id, copy);
    threads.execute(() -> {
      copy.run();
      copies.remove(id);
    });
  }

  private synchronized boolean isCopying() {
    return Stream.of(upload, snapshot).anyMatch(part -> part != null && part.isCopying());
  }

  private synchronized boolean isUploading() { return upload != null && !upload.isOver(); }

  // ---- leading

  /**
   * The result is a text for the operator.
   *
   * @param target empty for the configured one
   * @param name empty for one of the present time
   */
  public CompletableFuture<String> make(String target, String name) {
    var result = new CompletableFuture<String>();
    threads.execute(() -> {
      try {
        var address = target.isEmpty() ? host.settings().target() : BackupSettings.checkedTarget("the target", target);
        result.complete(lead(address, name.isEmpty() ? nameOf(host.wallMillis()) : name, !name.isEmpty()));
      } catch (InterruptedException | RuntimeException failed) {
        result.completeExceptionally(failed);
      }
    });
    return result;
  }

  /**
   * The keys of a {@link ClusterSnapshot}, taken when they are read. Each member must have format 7.
   *
   * @param partBytes of the snapshot are on this disk at a time
   */
  public KeyPages snapshot(CommandLimits limits, long partBytes, Predicate<Key> isWanted) {
    return pages -> {
      try (var taken = takeSnapshot()) {
        taken.read(limits, partBytes, isWanted, pages);
      } catch (InterruptedException interrupted) {
        throw new BackupException("the node stops", interrupted);
      }
    };
  }

  /** A node fixes one copy at a time, so two leaders may defeat each other. */
  private ClusterSnapshot takeSnapshot() throws InterruptedException {
    for (int attempt = 1;; attempt++) {
      var taken = new ClusterSnapshot(host, this::onOrder,
          (node, question) -> node.equals(host.view().get().self().id())
              ? answer(question).thenApply(List::of)
              : host.peers().apply(node, question));
      try {
        taken.take();
        return taken;
      } catch (BackupException failed) {
        taken.close();
        if (attempt == SNAPSHOT_ATTEMPTS || !failed.getMessage().contains(BUSY)) {
          throw failed;
        }
        Thread.sleep(ThreadLocalRandom.current().nextLong(MAX_SNAPSHOT_PAUSE_MILLIS));
      }
    }
  }

  /** Clusters may share a target. */
  private String nameOf(long millis) {
    return Instant.ofEpochSecond(millis / 1_000).toString().replace(":", "") + "-"
        + HexFormat.of().toHexDigits(host.view().get().ring().cluster(), 4);
  }

  private String lead(String address, String name, boolean isNamed) throws InterruptedException {
    if (address.isEmpty()) {
      throw new BackupException("this node has no torc.backup.target; give torc backup a NAME, or a target with --to");
    } else if (!host.view().get().isFormed()) {
      throw new BackupException("a backup at a target needs a formed cluster");
    } else if (isUploading() || !isLeading.compareAndSet(false, true)) {
      throw new BackupException(BUSY);
    }
    try (var archive = new BackupArchive(address, host.settings())) {
      changes.repeatView();
      var lines = new BackupRun(host, this::onOrder, UUID.randomUUID().toString(), name).upload(archive, isNamed);
      lines.forEach(line -> LOG.info("backup: {}", line));
      return String.join("\n", lines);
    } finally {
      isLeading.set(false);
    }
  }

  private void followSchedule() {
    long nextLookMillis = startedMillis;
    long triedMillis = 0;
    while (!threads.isShutdown()) {
      try {
        Thread.sleep(TICK_MILLIS);
        var now = host.time().get();
        // The time steps back if the clock of a single node was wrong.
        long before = triedMillis > now.wallMillis() ? 0 : triedMillis;
        triedMillis = before;
        if (BackupManifest.isAhead(newestMillis.get(), now.wallMillis())) {
          newestMillis.set(0);
          nextLookMillis = now.steadyMillis();
        }
        if (host.view().get().isFormed() && (now.steadyMillis() >= nextLookMillis || due(before, now).isPresent())) {
          triedMillis = due(before, now).isPresent() ? now.wallMillis() : before;
          nextLookMillis = now.steadyMillis() + LOOK_MILLIS;
          look();
          var due = due(before, host.time().get());
          if (due.isPresent()) {
            triedMillis = now.wallMillis();
            lead(host.settings().target(), nameOf(due.getAsLong()), false);
          }
        } else if (host.view().get().isFormed() && !isBusy() && gaps.isDue(now)) {
          LOG.info("a backup begins, because none reaches the present");
          lead(host.settings().target(), nameOf(host.wallMillis()) + BackupManifest.EXTRA, false);
        }
      } catch (InterruptedException stopped) {
        return;
      } catch (RuntimeException failed) {
        trouble = String.valueOf(failed.getMessage());
        LOG.warn("backups fail: {}", trouble);
      }
    }
  }

  /** Without a confirmed time for long, the own clock counts. A backup matters more than its date. */
  private OptionalLong due(long triedMillis, Moment now) {
    var view = host.view().get();
    return isBusy() || !now.isConfirmed() && now.steadyMillis() - startedMillis < LOOK_MILLIS
        ? OptionalLong.empty()
        : host.settings().schedule().due(view.serving().indexOf(view.self().id()), coveredMillis(), triedMillis,
            now.wallMillis());
  }

  private boolean isBusy() { return isUploading() || isCopying() || isLeading.get(); }

  /** A day of changes has thousands of objects. So each node deletes its own, on a thread that delays no backup. */
  private void retainChanges() {
    while (!threads.isShutdown()) {
      try {
        Thread.sleep(Math.min(LOOK_MILLIS, host.settings().schedule().everyMillis()));
        var view = host.view().get();
        if (host.changes().isOn() && view.isFormed() && host.time().get().isConfirmed()) {
          try (var archive = new BackupArchive(host.settings().target(), host.settings())) {
            var uploaded = new ChangeArchive(archive, host.cluster());
            if (view.serving().indexOf(view.self().id()) == 0) {
              uploaded.retain(host.wallMillis());
            }
            uploaded.trim(view.self().id());
          }
        }
      } catch (InterruptedException stopped) {
        return;
      } catch (BackupException failed) {
        LOG.warn("old changes were not deleted: {}", failed.getMessage());
      }
    }
  }

  private void look() {
    try (var archive = new BackupArchive(host.settings().target(), host.settings())) {
      var own = archive.list(unreadable -> LOG.warn(unreadable.getMessage())).stream()
          .filter(it -> it.cluster().equals(host.cluster())).toList();
      long nowMillis = host.wallMillis();
      var misdated = archive.misdated(own, nowMillis);
      newestMillis.set(own.stream().filter(it -> !misdated.contains(it))
          .mapToLong(BackupManifest::takenMillis).max().orElse(0));
      misdating = misdated.stream().findFirst()
          .map(it -> it.misdating(nowMillis) + ". The schedule ignores it, and torc backups --delete removes it");
      misdating.ifPresent(LOG::warn);
    }
  }

  @Override
  public synchronized void close() {
    threads.shutdownNow();
  }
}
