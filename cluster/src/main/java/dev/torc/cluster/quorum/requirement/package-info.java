/**
 * What a request must achieve for a key: its number of replicas, its levels and its conflict rule. They follow from the
 * request, its connection, the policies and the configuration. Each path and each executor resolves them here. Read
 * {@link dev.torc.cluster.quorum.requirement.Requirements} first.
 */
package dev.torc.cluster.quorum.requirement;
