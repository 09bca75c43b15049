/**
 * Removes what is left of deleted keys. A tombstone is dropped only when all replicas hold it and no older copy of the
 * key can come back. Expired collections and the elements of deleted ones are removed here too.
 *
 * <p>
 * Start with {@link dev.torc.cluster.repair.reaping.Reaper}, which gives the rules. {@code KeyReaping} removes one key.
 */
package dev.torc.cluster.repair.reaping;
