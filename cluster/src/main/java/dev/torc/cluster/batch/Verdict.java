package dev.torc.cluster.batch;

/** The outcome of a batch. */
public enum Verdict {
  COMMITTED,
  ABORTED
}
