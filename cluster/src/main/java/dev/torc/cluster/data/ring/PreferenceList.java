package dev.torc.cluster.data.ring;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The distinct nodes that hold a slot: its owners in order, the first replica first. While the slot is moving, the next
 * owners that are no owners yet follow. Empty only on an empty ring.
 *
 * @param owners how many of the nodes are owners; they come first
 * @param next the places of the next owners, one bit each; 0 if the slot is not moving
 */
public record PreferenceList(List<NodeId> nodes, int owners, long next) {
  public PreferenceList {
    nodes = List.copyOf(nodes);
  }

  /** The owners of a slot that is not moving. */
  public PreferenceList(List<NodeId> nodes) {
    this(nodes, nodes.size(), 0);
  }

  /** The owners and the next owners of a slot that is moving. */
  public static PreferenceList moving(List<NodeId> owners, List<NodeId> next) {
    var nodes = new ArrayList<>(owners);
    long places = 0;
    for (var node : next) {
      if (!nodes.contains(node)) {
        nodes.add(node);
      }
      places |= 1L << nodes.indexOf(node);
    }
    return new PreferenceList(nodes, owners.size(), places);
  }

  public boolean isMoving() { return next != 0; }

  public int size() {
    return nodes.size();
  }

  /** The replica's place in the list, from 0; -1 for a node that is none. */
  public int indexOf(NodeId node) {
    for (int i = 0; i < nodes.size(); i++) {
      if (nodes.get(i).value() == node.value()) {
        return i;
      }
    }
    return -1;
  }

  public boolean contains(NodeId node) {
    return indexOf(node) >= 0;
  }

  /** Whether the node holds the slot now, and not only after the move. */
  public boolean isOwner(NodeId node) {
    int place = indexOf(node);
    return place >= 0 && place < owners;
  }

  public boolean isNext(NodeId node) {
    int place = indexOf(node);
    return place >= 0 && (next >>> place & 1) != 0;
  }

  /** The list without the nodes that only own the slot after the move. */
  public PreferenceList owned() {
    return isMoving() ? new PreferenceList(nodes.subList(0, owners)) : this;
  }

  /** The nodes that meet the condition, in the same order and roles. */
  public PreferenceList filtered(Predicate<NodeId> condition) {
    var kept = new ArrayList<NodeId>(nodes.size());
    int keptOwners = 0;
    long keptNext = 0;
    for (int i = 0; i < nodes.size(); i++) {
      if (condition.test(nodes.get(i))) {
        keptNext |= (next >>> i & 1) << kept.size();
        keptOwners += i < owners ? 1 : 0;
        kept.add(nodes.get(i));
      }
    }
    return new PreferenceList(kept, keptOwners, keptNext);
  }

  /** Not to be asked of an empty list. */
  public NodeId firstReplica() {
    return nodes.get(0);
  }

  /** Each batch compares the lists of all its keys. The compiler's own method would use two iterators. */
  @Override
  public boolean equals(Object other) {
    if (!(other instanceof PreferenceList that) || owners != that.owners || next != that.next
        || size() != that.size()) {
      return false;
    }
    for (int i = 0; i < nodes.size(); i++) {
      if (!nodes.get(i).equals(that.nodes.get(i))) {
        return false;
      }
    }
    return true;
  }

  @Override
  public int hashCode() {
    int hash = owners;
    for (int i = 0; i < nodes.size(); i++) {
      hash = 31 * hash + nodes.get(i).hashCode();
    }
    return hash;
  }
}
