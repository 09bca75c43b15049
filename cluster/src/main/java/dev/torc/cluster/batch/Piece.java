package dev.torc.cluster.batch;

import dev.torc.cluster.ring.NodeId;
import dev.torc.protocol.Bytes;
import java.util.List;

/**
 * Some keys of a batch that is too large for one step. They stay encoded, because millions of objects would lengthen
 * the pauses of the garbage collector. The elements of one key may be in several pieces.
 *
 * @param replicas of each of these keys
 * @param parts encoded {@link KeyPart}s
 * @param writes whether any of them is written
 */
public record Piece(List<NodeId> replicas, Bytes parts, boolean writes) {}
