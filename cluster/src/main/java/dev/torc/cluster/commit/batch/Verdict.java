package dev.torc.cluster.commit.batch;

/** The outcome of a batch. */
public enum Verdict {
  COMMITTED,
  ABORTED
}
