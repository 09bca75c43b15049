package dev.torc.verticles.backup;

import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.restore.BackupRound.Step;
import dev.torc.engine.BackupSteps;
import dev.torc.verticles.backup.BackupOrder.Progress;
import dev.torc.verticles.backup.archive.BackupArchive;
import dev.torc.verticles.backup.archive.BackupException;
import dev.torc.verticles.backup.archive.BackupManifest;
import dev.torc.verticles.backup.archive.PieceUpload;
import dev.torc.verticles.config.BackupSettings;
import dev.torc.verticles.time.SystemClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The part of this node in one backup or snapshot. It follows the orders on its own thread, and ends if they stop. */
final class CopyUpload implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(CopyUpload.class);
  /** The leader may wait two minutes for the target. */
  private static final long SILENCE_MILLIS = 150_000;
  /** The answer to an order waits so long for the end of a step of the hold. That saves the leader a round trip. */
  private static final long ANSWER_MILLIS = 400;
  private static final int RESTS_BESIDE_CLIENTS = 2;

  final BackupOrder first;

  private final BackupHost host;
  private final PieceUpload pieces;
  private final Consumer<Path> snapshots;
  private final String directoryName;
  private final Member self;
  private volatile Progress progress;
  private volatile boolean isOver;
  private Step wanted = Step.PREPARE;
  private BackupOrder latest;
  /** Ends with the next change of the progress. */
  private CompletableFuture<Progress> change = new CompletableFuture<>();
  private boolean isPrepared;
  private long orderedMillis = SystemClock.now().steadyMillis();
  /** 0 until the copy is complete. */
  private volatile long restedMillis;
  private long commands;

  /** @param snapshots gets the copy of a snapshot, which is not uploaded */
  CopyUpload(BackupOrder first, BackupHost host, PieceUpload pieces, Consumer<Path> snapshots) {
    this.snapshots = snapshots;
    this.directoryName = first.isOfSnapshot() ? BackupSteps.SNAPSHOT + UUID.fromString(first.id()) : BackupSteps.UPLOAD;
    this.first = first;
    this.latest = first;
    this.host = host;
    this.pieces = pieces;
    this.self = host.view().get().self();
    this.progress = new Progress(self.id(), first.attempt(), 0, false, "", SlotSet.NONE, Optional.empty());
  }

  /** A node that has missed a step is no part of the backup. */
  synchronized CompletableFuture<Progress> onOrder(BackupOrder order) {
    orderedMillis = SystemClock.now().steadyMillis();
    var step = order.step();
    if (order.attempt() > latest.attempt()) {
      want(step == Step.PREPARE && wanted == Step.TAKE && progress.steps() > wanted.ordinal() ? step : Step.END, order);
    } else if (step.compareTo(wanted) > 0 && (order.attempt() == latest.attempt() || step == Step.END)) {
      want(step.ordinal() > progress.steps() || progress.attempt() != order.attempt() ? Step.END : step, order);
    }
    if (step == Step.PREPARE && wanted == step && progress.steps() == Step.HOLD.ordinal()) {
      host.steps().stayPrepared();
    }
    return (wanted == Step.HOLD || wanted == Step.TAKE) && progress.steps() == wanted.ordinal()
        ? change.copy().completeOnTimeout(progress, ANSWER_MILLIS, TimeUnit.MILLISECONDS)
        : CompletableFuture.completedFuture(progress);
  }

  private void want(Step step, BackupOrder order) {
    wanted = step;
    latest = order;
    notifyAll();
  }

  private synchronized void report(Progress next) {
    progress = next;
    change.complete(next);
    change = new CompletableFuture<>();
  }

  boolean isOver() { return isOver; }

  boolean isCopying() { return !isOver && restedMillis == 0; }

  @Override
  public void run() {
    Progress last;
    boolean isKept = false;
    try {
      last = first.isOfSnapshot() ? keep() : upload();
      isKept = first.isOfSnapshot();
    } catch (IOException | RuntimeException failed) {
      LOG.warn("this node has no copy in the backup {}: {}", first.name(), failed.getMessage());
      last = Progress.failed(self.id(), String.valueOf(failed.getMessage()));
    } finally {
      if (!isKept) {
        host.steps().discard(directoryName, isCopying() && isPrepared);
      }
      isOver = true;
    }
    report(last);
  }

  private Progress upload() throws IOException {
    try (var archive = new BackupArchive(BackupSettings.checkedTarget("the target", first.target()), host.settings())) {
      if (archive.target().read(first.lease()).isEmpty()) {
        throw new BackupException(archive + " is not the same place on all nodes; check its mount");
      }
      return complete(Optional.of(pieces.upload(copy(), self.id().toString(), self.name(), archive, this::rest)));
    }
  }

  private Progress keep() {
    snapshots.accept(copy());
    return complete(Optional.empty());
  }

  private Progress complete(Optional<BackupManifest.Copy> copy) {
    return new Progress(self.id(), progress.attempt(), Step.END.ordinal(), false, "", progress.whole(), copy);
  }

  private Path copy() {
    host.steps().discard(directoryName, false);
    var order = first;
    do {
      order = attempt(order.attempt());
    } while (order.step() == Step.PREPARE);
    var directory = host.steps().finish(directoryName, first.name(), first.id(), host.policies());
    restedMillis = SystemClock.now().steadyMillis();
    return directory;
  }

  /** Returns the order that follows it: to upload the copy, or to prepare another attempt. */
  private BackupOrder attempt(int number) {
    var steps = host.steps();
    steps.prepare(directoryName);
    isPrepared = true;
    var whole = steps.wholeSlots();
    int holdMillis = advanceTo(Step.HOLD, number, false, whole).holdMillis();
    var id = holdMillis == 0 ? "" : first.id();
    if (holdMillis == 0) {
      steps.hold();
    } else {
      steps.hold(holdMillis, id);
    }
    advanceTo(Step.TAKE, number, false, whole);
    boolean isLate = !steps.take(id);
    var stillWhole = steps.wholeSlots();
    return advanceTo(Step.UPLOAD, number, isLate,
        SlotSet.where(slot -> whole.contains(slot) && stillWhole.contains(slot)));
  }

  /** Returns the next order. */
  private synchronized BackupOrder advanceTo(Step next, int attempt, boolean isLate, SlotSet whole) {
    report(new Progress(self.id(), attempt, next.ordinal(), isLate, "", whole, Optional.empty()));
    while (wanted == Step.END || (wanted != next && latest.attempt() == attempt)) {
      pause(1_000);
    }
    return latest;
  }

  /** Keeps the configured rate, and yields to clients. */
  private synchronized void rest(int bytes) {
    long tookMillis = SystemClock.now().steadyMillis() - restedMillis;
    long before = commands;
    commands = host.commands().getAsLong();
    pause(Math.max(1_000L * bytes / host.settings().maxBytesPerSecond() - tookMillis,
        commands == before ? 0 : RESTS_BESIDE_CLIENTS * tookMillis));
    restedMillis = SystemClock.now().steadyMillis();
  }

  /** A new step ends the pause. */
  @SuppressWarnings("WaitNotInLoop")
  private synchronized void pause(long millis) {
    if (wanted == Step.END || SystemClock.now().steadyMillis() - orderedMillis > SILENCE_MILLIS) {
      throw new BackupException("the backup has ended without it");
    }
    try {
      wait(Math.max(1, millis));
    } catch (InterruptedException interrupted) {
      throw new BackupException("the node stops", interrupted);
    }
  }
}
