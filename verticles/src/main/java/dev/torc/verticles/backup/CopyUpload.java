package dev.torc.verticles.backup;

import dev.torc.cluster.message.Member;
import dev.torc.cluster.restore.BackupRound.Step;
import dev.torc.cluster.ring.SlotSet;
import dev.torc.engine.BackupSteps;
import dev.torc.verticles.backup.BackupOrder.Progress;
import dev.torc.verticles.config.BackupSettings;
import dev.torc.verticles.time.SystemClock;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The part of this node in one backup. It follows the orders on its own thread, and ends if they stop. */
final class CopyUpload implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(CopyUpload.class);
  /** The leader may wait two minutes for the target. */
  private static final long SILENCE_MILLIS = 150_000;
  private static final int RESTS_BESIDE_CLIENTS = 2;

  final BackupOrder first;

  private final BackupHost host;
  private final PieceUpload pieces;
  private final Member self;
  private volatile Progress progress;
  private volatile boolean isOver;
  private Step wanted = Step.PREPARE;
  private long orderedMillis = SystemClock.now().steadyMillis();
  /** 0 until the copy is complete. */
  private volatile long restedMillis;
  private long commands;

  CopyUpload(BackupOrder first, BackupHost host, PieceUpload pieces) {
    this.first = first;
    this.host = host;
    this.pieces = pieces;
    this.self = host.view().get().self();
    this.progress = new Progress(self.id(), 0, "", SlotSet.NONE, Optional.empty());
  }

  /** A node that has missed a step is no part of the backup. */
  synchronized Progress onOrder(Step step) {
    orderedMillis = SystemClock.now().steadyMillis();
    if (step.compareTo(wanted) > 0) {
      wanted = step.ordinal() > progress.steps() ? Step.END : step;
      notifyAll();
    }
    return progress;
  }

  boolean isOver() { return isOver; }

  boolean isCopying() { return !isOver && restedMillis == 0; }

  @Override
  public void run() {
    Progress last;
    try (var archive = new BackupArchive(BackupSettings.checkedTarget("the target", first.target()), host.settings())) {
      last = follow(archive);
    } catch (IOException | RuntimeException failed) {
      LOG.warn("this node has no copy in the backup {}: {}", first.name(), failed.getMessage());
      last = Progress.failed(self.id(), String.valueOf(failed.getMessage()));
    } finally {
      host.steps().discardUpload(isCopying() && progress.steps() > Step.HOLD.ordinal());
      isOver = true;
    }
    progress = last;
  }

  private Progress follow(BackupArchive archive) throws IOException {
    if (archive.target.read(first.lease()).isEmpty()) {
      throw new BackupException(archive + " is not the same place on all nodes; check its mount");
    }
    host.steps().discardUpload(false);
    host.steps().prepare(BackupSteps.UPLOAD);
    advanceTo(Step.HOLD);
    host.steps().hold();
    advanceTo(Step.TAKE);
    var whole = host.steps().wholeSlots();
    host.steps().take();
    advanceTo(Step.UPLOAD);
    var directory = host.steps().finish(BackupSteps.UPLOAD, first.name(), first.id(), host.policies());
    restedMillis = SystemClock.now().steadyMillis();
    var copy = pieces.upload(directory, self.id().toString(), self.name(), archive, this::rest);
    return new Progress(self.id(), Step.END.ordinal(), "", whole, Optional.of(copy));
  }

  private synchronized void advanceTo(Step next) {
    progress = new Progress(self.id(), next.ordinal(), "", SlotSet.NONE, Optional.empty());
    while (wanted != next) {
      host.steps().stayPrepared();
      pause(1_000);
    }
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
