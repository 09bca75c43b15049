package dev.torc.verticles.backup;

import dev.torc.cluster.restore.BackupRound.Step;
import dev.torc.cluster.time.Moment;
import dev.torc.protocol.Bytes;
import dev.torc.verticles.backup.BackupOrder.Progress;
import dev.torc.verticles.config.BackupSettings;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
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

  private final BackupHost host;
  private final ExecutorService threads = Executors
      .newThreadPerTaskExecutor(Thread.ofPlatform().daemon().name("torc-backup").factory());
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

  public NodeBackups(BackupHost host) {
    this.host = host;
    this.startedMillis = host.time().get().steadyMillis();
  }

  public void start() {
    host.steps().discardUpload(false);
    if (!host.settings().target().isEmpty()) {
      threads.execute(this::followSchedule);
    }
  }

  /** @param target as a client has named it */
  public boolean isConfigured(String target) {
    return List.of("", host.settings().target(), host.settings().target() + "/").contains(target);
  }

  /** For the steps of a backup that stays on the nodes. */
  public synchronized BackupHost idleHost() {
    if (upload != null && upload.isCopying()) {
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
    long everyMillis = host.settings().schedule().everyMillis();
    return !host.settings().target().isEmpty() && everyMillis > 0
        && host.wallMillis() - coveredMillis() > everyMillis * 3 / 2;
  }

  public Optional<String> warning() {
    return Optional.of(trouble).filter(it -> !it.isEmpty()).map(it -> "backups fail: " + it.replaceAll("\\s+", " "))
        .or(() -> Optional.of("the scheduled backup is overdue; the logs of the nodes say why")
            .filter(it -> isOverdue()))
        .or(() -> misdating);
  }

  /**
   * A new cluster waits for its first time. It may have been founded empty by mistake, and must not become "latest".
   */
  private long coveredMillis() {
    var now = host.time().get();
    return newestMillis.get() == 0 ? now.wallMillis() - (now.steadyMillis() - startedMillis) : newestMillis.get();
  }

  // ---- the part of this node

  /** It does not block. The reply may come on any thread. */
  public void answer(Bytes order, Consumer<Bytes> reply) {
    var unused = onOrder(BackupOrder.of(order)).thenApply(Progress::encoded).thenAccept(reply);
  }

  private synchronized CompletableFuture<Progress> onOrder(BackupOrder order) {
    if (order.takenMillis() != 0 && List.of("", order.target()).contains(host.settings().target())) {
      newestMillis.accumulateAndGet(order.takenMillis(), Math::max);
      trouble = "";
    }
    if (upload == null || !upload.first.id().equals(order.id())) {
      if (order.step() != Step.PREPARE || isUploading() || threads.isShutdown()) {
        return CompletableFuture
            .completedFuture(Progress.failed(host.view().get().self().id(), isUploading() ? BUSY : "it was restarted"));
      }
      upload = new CopyUpload(order, host, pieces);
      threads.execute(upload);
    }
    return upload.onOrder(order);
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
      var lines = new BackupRun(host, this::onOrder, archive, name).run(isNamed);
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
    return isUploading() || isLeading.get() || !now.isConfirmed() && now.steadyMillis() - startedMillis < LOOK_MILLIS
        ? OptionalLong.empty()
        : host.settings().schedule().due(view.serving().indexOf(view.self().id()), coveredMillis(), triedMillis,
            now.wallMillis());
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
