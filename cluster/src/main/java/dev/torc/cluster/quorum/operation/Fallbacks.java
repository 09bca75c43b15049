package dev.torc.cluster.quorum.operation;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.storage.FarWrites;
import dev.torc.cluster.data.version.StoredRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * The fallbacks of one operation: the live nodes after the preference list, nearest first. Each node replaces one
 * replica only, so each answer is from another node. The nodes are looked up when the first one is needed.
 */
public final class Fallbacks {
  private final Key key;
  private final PreferenceList replicas;
  /** Whether this node can be a fallback. */
  private final boolean withSelf;
  private List<NodeId> candidates;
  private final List<NodeId> taken = new ArrayList<>(2);
  private final List<Integer> places = new ArrayList<>(2);
  private int next;

  private Fallbacks(Key key, PreferenceList replicas, boolean withSelf) {
    this.key = key;
    this.replicas = replicas;
    this.withSelf = withSelf;
  }

  /** For a read. This node may hold a hint itself if it is no replica. */
  public static Fallbacks ofRead(Key key, PreferenceList replicas) {
    return new Fallbacks(key, replicas, true);
  }

  /** For a write that this node coordinates: the other nodes. */
  public static Fallbacks ofWrite(Key key, PreferenceList replicas) {
    return new Fallbacks(key, replicas, false);
  }

  /**
   * For a write that this node coordinates: the nodes that may hold its record.
   *
   * @param withSelf whether this node has no copy of the write that is counted
   */
  public static Fallbacks ofWrite(Key key, PreferenceList replicas, StoredRecord record, boolean withSelf,
      EventContext context) {
    var fallbacks = new Fallbacks(key, replicas, withSelf);
    int count = replicas.owned().size();
    if (!context.ring().isKeptByAll(count) && !FarWrites.isAllOf(record)) {
      fallbacks.candidates = context.ring().keepers(key.slot(), count).stream()
          .filter(node -> !replicas.contains(node)).toList();
    }
    return fallbacks;
  }

  /** Whether fewer keepers of the key are live than a write needs, so that it must be one of the {@link FarWrites}. */
  public static boolean areFar(Key key, PreferenceList replicas, int required, EventContext context) {
    int count = replicas.owned().size();
    return !context.ring().isKeptByAll(count) && !replicas.nodes().stream().allMatch(context::isLive)
        && context.ring().keepers(key.slot(), count).stream().filter(context::isLive).count() < required;
  }

  /**
   * Whether this node is in the ring and stays there, so that it can be a fallback for some key. A node that leaves may
   * have reported already that it holds no hint.
   */
  public static boolean isMember(EventContext context) {
    return context.ring().members().stream().anyMatch(member -> member.id().equals(context.self()))
        && !context.ring().isLeaving(context.self());
  }

  /** How many fallbacks are live, including this node if it is no replica. */
  public static int live(Key key, PreferenceList replicas, EventContext context) {
    int live = 0;
    for (var fallback : context.ring().fallbacks(key.slot(), replicas.size())) {
      live += context.isLive(fallback) ? 1 : 0;
    }
    return live;
  }

  /** The next fallback, for the replica at this place; null if none is left. */
  public NodeId take(int place, EventContext context) {
    if (candidates == null) {
      candidates = context.ring().fallbacks(key.slot(), replicas.size());
    }
    while (next < candidates.size()) {
      var candidate = candidates.get(next++);
      if ((withSelf || !candidate.equals(context.self())) && context.isLive(candidate)) {
        taken.add(candidate);
        places.add(place);
        return candidate;
      }
    }
    return null;
  }

  /** Whether no later fallback replaces the same replica. */
  public boolean isLatest(NodeId node) {
    return latest(placeOf(node)).equals(node);
  }

  /** The last fallback for the replica at this place. There must be one. */
  public NodeId latest(int place) {
    return taken.get(places.lastIndexOf(place));
  }

  /** The place of the replica that the node replaces. */
  public int placeOf(NodeId node) {
    return places.get(taken.indexOf(node));
  }
}
