package dev.torc.cluster.membership.sentinel;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SplitMix64;
import dev.torc.cluster.data.time.Moment;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * The master of one bucket of names.
 *
 * @param version counts the changes
 * @param atMillis in wall time. Of two choices with one version the earlier one stays, because it has more clients
 */
public record MasterChoice(int bucket, long version, long atMillis, NodeId node) {
  static final int BUCKETS = 64;

  private static final Comparator<MasterChoice> ORDER = Comparator.comparingLong(MasterChoice::version)
      .thenComparingLong(it -> -it.atMillis).thenComparing(MasterChoice::node);

  static int bucketOf(Bytes name) {
    return Slot.of(name) % BUCKETS;
  }

  /** Nodes with the same candidates choose the same one. Each version has another order of them. */
  static MasterChoice among(List<NodeId> candidates, int bucket, long version, Moment now) {
    long salt = SplitMix64.mix(version * BUCKETS + bucket);
    return new MasterChoice(bucket, version, now.wallMillis(),
        Collections.max(candidates, Comparator.comparingLong(node -> SplitMix64.mix(node.value() ^ salt))));
  }

  boolean supersedes(MasterChoice other) {
    return ORDER.compare(this, other) > 0;
  }

  static MasterChoice read(ByteReader in) {
    return new MasterChoice(in.u8() % BUCKETS, in.varint(), in.varint(), new NodeId(in.i64()));
  }

  ByteWriter write(ByteWriter out) {
    return out.u8(bucket).varint(version).varint(atMillis).i64(node.value());
  }
}
