/**
 * Shows where a running node spends its processor time. The profiler is loaded into the node's process while it runs,
 * so a node needs no preparation.
 *
 * <p>
 * Read first: {@link dev.torc.cli.profile.ProfileCommand}, {@link dev.torc.cli.profile.Profiler}.
 */
package dev.torc.cli.profile;
