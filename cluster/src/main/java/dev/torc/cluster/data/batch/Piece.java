package dev.torc.cluster.data.batch;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.protocol.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Some keys of a batch that is too large for one step. They stay encoded, because millions of objects would lengthen
 * the pauses of the garbage collector. The elements of one key may be in several pieces.
 *
 * @param replicas of each of these keys
 * @param head encoded {@link KeyPart}s
 * @param tail the elements of the last one, if they are spilled
 * @param writes whether any of them is written
 */
public record Piece(List<NodeId> replicas, Bytes head, Optional<Spool.Part> tail, boolean writes) {

  /** The pieces of a batch have one spool at most. */
  public static Optional<Spool> spoolOf(List<Piece> pieces) {
    return pieces.isEmpty()
        ? Optional.empty()
        : pieces.stream().flatMap(piece -> piece.tail.stream()).findFirst().map(Spool.Part::spool);
  }

  public long size() {
    return (long) head.size() + tail.map(Spool.Part::size).orElse(0);
  }

  /** The encoded {@link KeyPart}s; empty if the spool cannot be read. */
  public Optional<Bytes> parts() {
    return tail.isEmpty() ? Optional.of(head) : tail.get().read().map(elements -> {
      var all = Arrays.copyOf(head.array(), head.size() + elements.size());
      System.arraycopy(elements.array(), 0, all, head.size(), elements.size());
      return Bytes.of(all);
    });
  }
}
