package dev.torc.cluster.commit.batch;

/**
 * A value of the Paxos instance that decides a batch.
 *
 * @param ballot {@link #EXECUTOR} or greater
 */
public record Proposal(long ballot, Verdict verdict) {
  /** The ballot of the executor. It needs no promises, because no ballot is lower. */
  public static final long EXECUTOR = 0;
}
