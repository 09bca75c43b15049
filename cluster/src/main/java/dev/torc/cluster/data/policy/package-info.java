/**
 * Settings for key prefixes that differ from the cluster's defaults: conflicts, levels, N, and modes. They are the same
 * on all nodes. A change at run time is merged by one rule and gossiped.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.data.policy.Policy}, {@link dev.torc.cluster.data.policy.PolicyTable}.
 */
package dev.torc.cluster.data.policy;
