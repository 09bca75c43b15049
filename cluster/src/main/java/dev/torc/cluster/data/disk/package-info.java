/**
 * What the members know of each other's disks. A directory alone cannot know that it is an older copy, or that its node
 * has run on another disk meanwhile. Its peers store that.
 *
 * <p>
 * Start with {@link dev.torc.cluster.data.disk.Disk}, then {@link dev.torc.cluster.data.disk.KnownDisks}.
 */
package dev.torc.cluster.data.disk;
