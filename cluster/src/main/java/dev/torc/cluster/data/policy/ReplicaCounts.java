package dev.torc.cluster.data.policy;

import dev.torc.cluster.data.key.Key;
import dev.torc.protocol.collection.ValueType;
import java.util.List;
import java.util.TreeSet;

/**
 * The N of each key, from the policies. It decides which replicas hold the key. A store groups the hashes of its keys
 * by N, so it must know when N changes, but no other change of the policies.
 */
public final class ReplicaCounts {
  /** All keys have the cluster's default N. */
  public static final ReplicaCounts UNIFORM = new ReplicaCounts(PolicyTable.EMPTY, List.of(0), 0);
  private static final long FNV_PRIME = 0x100000001b3L;

  private final PolicyTable table;
  private final List<Integer> inUse;
  private final long digest;

  private ReplicaCounts(PolicyTable table, List<Integer> inUse, long digest) {
    this.table = table;
    this.inUse = inUse;
    this.digest = digest;
  }

  public static ReplicaCounts of(PolicyTable table) {
    var counts = new TreeSet<Integer>();
    counts.add(0);
    long digest = 0;
    for (var entry : table.said()) {
      int replicas = entry.policy().orElseThrow().replicas().orElse(0);
      if (replicas != 0) {
        counts.add(replicas);
        for (byte b : entry.prefix().array()) {
          digest = (digest ^ b & 0xff) * FNV_PRIME;
          // Such a byte can begin the id of an element. Trees of format 4 may have that element under another N.
          digest += Byte.toUnsignedInt(b) <= ValueType.SEGMENTS.ordinal() ? 1 : 0;
        }
        digest = (digest + 1 ^ replicas << 8) * FNV_PRIME;
      }
    }
    return counts.size() == 1 ? UNIFORM : new ReplicaCounts(table, List.copyOf(counts), digest);
  }

  /** 0 for the cluster's default N. */
  public int of(Key key) {
    return digest == 0 ? 0 : table.resolve(key.name()).replicas().orElse(0);
  }

  /** Each N that a key can have, ascending. 0 is the cluster's default. */
  public List<Integer> inUse() {
    return inUse;
  }

  /**
   * Equal if all prefixes have equal N. Otherwise different, except with negligible probability. 0 if no prefix sets N.
   */
  public long digest() {
    return digest;
  }
}
