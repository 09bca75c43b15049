package dev.torc.cluster.data.storage.slot;

/**
 * Whether a replica's data of a slot is complete. A replica that may have lost acknowledged writes is <em>catching
 * up</em>. It takes new writes, but its answers do not count towards a quorum, because they may lack a write. It votes
 * on no batch. If it lacks its <em>promises</em>, the rows of its ledger, it takes no part in the decision of batches
 * either.
 *
 * <p>
 * A replica that was away for longer than other nodes keep hints for it is catching up, too. It still has every write
 * that it acknowledged itself. So other replicas can copy from it, and it needs fewer of them to be whole again.
 *
 * @param since the store's era ({@link dev.torc.cluster.data.storage.StepContext#era}) in which the loss happened; 0:
 *   the slot is whole
 * @param wasAway whether it lacks only writes that others acknowledged while it was away
 */
public record Wholeness(long since, boolean isCatchingUp, boolean lacksPromises, boolean wasAway) {
  public static final Wholeness WHOLE = new Wholeness(0, false, false);

  public Wholeness {
    if (since < 0 || (since > 0) != (isCatchingUp || lacksPromises) || wasAway && (!isCatchingUp || lacksPromises)) {
      throw new IllegalArgumentException(
          "a slot cannot be in this state: era " + since + ", catching up " + isCatchingUp
              + ", without promises " + lacksPromises + ", away " + wasAway);
    }
  }

  public Wholeness(long since, boolean isCatchingUp, boolean lacksPromises) {
    this(since, isCatchingUp, lacksPromises, false);
  }

  /** The state after another loss. */
  public Wholeness forget(long era, boolean promises) {
    return new Wholeness(era, true, lacksPromises || promises);
  }

  /** The state after an absence. */
  public Wholeness miss(long era) {
    return isWhole() || wasAway ? new Wholeness(era, true, false, true) : forget(era, false);
  }

  public boolean isWhole() { return since == 0; }

  /** Whether a write may be missing that this replica itself acknowledged. */
  public boolean hasForgotten() {
    return isCatchingUp && !wasAway;
  }
}
