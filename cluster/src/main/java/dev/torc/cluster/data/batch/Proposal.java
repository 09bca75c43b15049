package dev.torc.cluster.data.batch;

/**
 * A value of the Paxos instance that decides a batch.
 *
 * @param ballot {@link #EXECUTOR} or greater, except for {@link #NEAR}
 */
public record Proposal(long ballot, Verdict verdict) {
  /** The ballot of the executor. It needs no promises, because no round has a lower one. */
  public static final long EXECUTOR = 0;

  /** What a yes on the near path accepts. An abort of the executor overrides it. */
  public static final Proposal NEAR = new Proposal(EXECUTOR - 1, Verdict.COMMITTED);
}
