/**
 * What clients learn about changes of keys: notifications, and the invalidations of their caches. The node of a client
 * reports its writes. The first live replica of a key reports that the key has expired.
 *
 * <p>
 * Start with {@link dev.torc.cluster.pubsub.notification.KeyEvent},
 * {@link dev.torc.cluster.pubsub.notification.ExpiryWatch} and
 * {@link dev.torc.cluster.pubsub.notification.ChangeWatch}.
 */
package dev.torc.cluster.pubsub.notification;
