package dev.torc.verticles.metrics;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.slot.ProofState;
import dev.torc.cluster.repair.recovery.CatchUpState;
import dev.torc.verticles.loop.UpkeepFigures;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records the progress of catching up for INFO and metrics, and logs when it begins, waits, lacks proof and ends. */
public final class CatchUpReport implements Consumer<CatchUpState> {
  private static final Logger LOG = LoggerFactory.getLogger(CatchUpReport.class);

  private final UpkeepFigures figures;
  private final Function<NodeId, String> name;
  private int loggedSoleSlots;
  private int loggedUnproven;
  private int lastUnproven;

  public CatchUpReport(UpkeepFigures figures, Function<NodeId, String> name) {
    this.figures = figures;
    this.name = name;
  }

  public void onProof(ProofState now) {
    var before = figures.proof();
    if (!before.hasUnproven() && now.hasUnproven()) {
      complain(now);
    } else if (before.hasUnproven() && !now.hasUnproven()) {
      LOG.info("no slot waits for lost data any more");
    }
    figures.onProof(now);
  }

  private void complain(ProofState proof) {
    loggedUnproven = proof.unproven().size();
    LOG.error("{}", proof.complaint(name));
  }

  @Override
  public void accept(CatchUpState now) {
    var before = figures.catchUp();
    // During a salvage the number grows each second. It is logged again when it has stopped.
    int unproven = figures.proof().unproven().size();
    if (unproven > loggedUnproven && unproven == lastUnproven) {
      complain(figures.proof());
    }
    lastUnproven = unproven;
    if (before.pending() == 0 && now.pending() > 0) {
      LOG.warn(
          "this replica may have lost writes that it acknowledged; {} of its {} slots do not count in read quorums"
              + " until they have caught up",
          now.pending(), now.slots());
    } else if (before.pending() > 0 && now.pending() == 0) {
      LOG.info("caught up: {} records were checked, and every slot counts in read quorums", now.records());
    }
    if (now.pending() == 0 && now.soleSlots() > loggedSoleSlots) {
      LOG.warn("keys of prefixes with N 1 may be lost in {} slots, because this node was their only replica",
          now.soleSlots() - loggedSoleSlots);
      loggedSoleSlots = now.soleSlots();
    }
    if (now.isWaiting() && !before.isWaiting() && !figures.proof().hasUnproven()) {
      LOG.warn("catching up waits: too few of the other replicas can be reached");
    }
    figures.onCatchUp(now);
  }
}
