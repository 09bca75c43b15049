package dev.torc.cluster.data.batch;

/** The outcome of a batch. */
public enum Verdict {
  COMMITTED,
  ABORTED
}
