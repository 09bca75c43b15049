package dev.torc.cluster.network.message;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The databases in which a member holds keys. Gossip spreads them, so each node can list all databases without a
 * request.
 *
 * @param keys by database, in the slots that the member counts. It is 0 if other members count all of its keys
 */
public record DatabaseSizes(SortedMap<Integer, Long> keys) {
  public static final DatabaseSizes NONE = new DatabaseSizes(Collections.emptySortedMap());

  /** The slots that a node counts: those whose first serving replica it is, in whichever data centre. */
  public static List<SlotRange> countedBy(NodeId node, Ring ring, List<NodeId> serving) {
    var servers = new TreeSet<>(serving);
    return ring.ranges().stream()
        .filter(range -> firstOf(ring.preferenceList(range.from()).owned().nodes(), servers).equals(node)).toList();
  }

  private static NodeId firstOf(List<NodeId> owners, Set<NodeId> servers) {
    for (var owner : owners) {
      if (servers.contains(owner)) {
        return owner;
      }
    }
    return owners.getFirst();
  }

  /** The sizes in the whole cluster, if these are the node's own. */
  public DatabaseSizes plus(List<Member> livePeers) {
    var sums = new TreeMap<>(keys);
    for (var peer : livePeers) {
      peer.load().databases().keys.forEach((database, count) -> sums.merge(database, count, Long::sum));
    }
    return new DatabaseSizes(sums);
  }

  /** Whether a database has got its first key. Gossip spreads that sooner than a change of the counts. */
  public boolean addsTo(DatabaseSizes earlier) {
    return !earlier.keys.keySet().containsAll(keys.keySet());
  }

  public void write(ByteWriter out) {
    out.all(List.copyOf(keys.entrySet()), (size, to) -> to.u8(size.getKey()).varint(size.getValue()));
  }

  public static DatabaseSizes read(ByteReader in) {
    var keys = new TreeMap<Integer, Long>();
    for (int left = in.count(2); left > 0; left--) {
      keys.put(in.below(Key.DATABASES), in.varint());
    }
    return keys.isEmpty() ? NONE : new DatabaseSizes(keys);
  }
}
