/**
 * Commands on the records of keys. {@link dev.torc.cluster.commit.execution.BatchKeyspace} shows records as the
 * keyspace that the interpreter needs, and turns its writes into records again.
 * {@link dev.torc.cluster.commit.execution.Round} runs many requests on one such keyspace, and finds those that share
 * keys.
 */
package dev.torc.cluster.commit.execution;
