package dev.torc.verticles.loop;

import dev.torc.cluster.data.storage.slot.ProofState;
import dev.torc.cluster.membership.fitness.AwaitedHints;
import dev.torc.cluster.repair.recovery.CatchUpState;

/** The progress of a node's background work, as its tasks last reported it. Any thread may read it. */
public final class UpkeepFigures {
  private volatile CatchUpState catchUp = CatchUpState.NONE;
  private volatile boolean knowsCatchUp;
  private volatile ProofState proof = ProofState.NONE;
  private volatile AwaitedHints.State awaitedHints = AwaitedHints.State.UNKNOWN;

  public CatchUpState catchUp() {
    return catchUp;
  }

  public void onCatchUp(CatchUpState state) {
    catchUp = state;
    knowsCatchUp = true;
  }

  /** False until the first report. */
  public boolean knowsCatchUp() {
    return knowsCatchUp;
  }

  public ProofState proof() {
    return proof;
  }

  public void onProof(ProofState state) {
    proof = state;
  }

  public AwaitedHints.State awaitedHints() {
    return awaitedHints;
  }

  public void onAwaitedHints(AwaitedHints.State state) {
    awaitedHints = state;
  }
}
