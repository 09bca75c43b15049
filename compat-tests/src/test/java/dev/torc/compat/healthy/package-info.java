/**
 * Healthy nodes give no error, whatever happens on them at the same time. Read
 * {@link dev.torc.compat.healthy.ActivityPairsTest} first.
 */
package dev.torc.compat.healthy;
