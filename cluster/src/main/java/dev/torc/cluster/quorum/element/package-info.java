/**
 * Operations on the elements of collections, such as the fields of a hash. They consist of ordinary reads and writes.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.quorum.element.ElementsCoordination}.
 */
package dev.torc.cluster.quorum.element;
