package dev.torc.cluster.commit.execution;

import dev.torc.cluster.data.key.Murmur3;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Element;
import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.SortPosition;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The orders at which uncommitted writes have added an element, or hidden one of the copy. It says in logarithmic time
 * how far these writes shift a rank. It is a treap whose nodes sum up their subtrees.
 */
final class WrittenOrders {
  static final long UNKNOWN = -1;

  static final class Node {
    final Bytes order;
    Node left;
    Node right;
    /** Null if the writes leave no element here. */
    KeyElement added;
    /** How many elements of the copy lie before it. The copy never changes. */
    long copiedBefore = UNKNOWN;
    private final long priority;
    private boolean hides;
    private long sum;

    private Node(Bytes order, long priority) {
      this.order = order;
      this.priority = priority;
    }

    /** How far it shifts the ranks behind it. */
    int shift() {
      return (added == null ? 0 : 1) - (hides ? 1 : 0);
    }

    /** The same for all nodes of its left subtree. */
    long leftShift() {
      return sum(left);
    }

    private Node with(Node newLeft, Node newRight) {
      left = newLeft;
      right = newRight;
      sum = sum(left) + shift() + sum(right);
      return this;
    }
  }

  private final ValueType type;
  private Node root;
  private long made;

  WrittenOrders(ValueType type) {
    this.type = type;
  }

  /** Null if nothing is written. */
  Node root() {
    return root;
  }

  /** The change of an element is replaced. Each may be null. */
  void set(Bytes id, KeyState.Change before, KeyState.Change now) {
    if (before != null) {
      before.now().ifPresent(element -> edit(id, element.position(), node -> node.added = null));
    }
    if ((before == null) != (now == null)) {
      (now == null ? before : now).old().ifPresent(position -> edit(id, position, node -> node.hides = now != null));
    }
    if (now != null) {
      now.now().ifPresent(element -> edit(id, element.position(), node -> node.added = element));
    }
  }

  /** The added elements before an order, minus the hidden ones. Without an order, all count. */
  long shiftBefore(Optional<Bytes> order) {
    long shift = 0;
    for (var node = root; node != null;) {
      if (order.isEmpty() || node.order.compareTo(order.get()) < 0) {
        shift += node.leftShift() + node.shift();
        node = node.right;
      } else {
        node = node.left;
      }
    }
    return shift;
  }

  private void edit(Bytes id, SortPosition position, Consumer<Node> change) {
    root = edit(root,
        Selected.Range.isOrdered(type)
            ? Element.order(type, position.name(), position.order())
            : Selected.Range.orderByPlace(id),
        change);
  }

  private Node edit(Node tree, Bytes order, Consumer<Node> change) {
    var node = tree == null ? new Node(order, Murmur3.mix(++made)) : tree;
    int side = order.compareTo(node.order);
    if (side == 0) {
      change.accept(node);
      return node.added == null && !node.hides ? join(node.left, node.right) : node.with(node.left, node.right);
    }
    var child = edit(side < 0 ? node.left : node.right, order, change);
    if (child == null || child.priority <= node.priority) {
      return side < 0 ? node.with(child, node.right) : node.with(node.left, child);
    }
    return side < 0
        ? child.with(child.left, node.with(child.right, node.right))
        : child.with(node.with(node.left, child.left), child.right);
  }

  private static Node join(Node left, Node right) {
    if (left == null || right == null) {
      return left == null ? right : left;
    }
    return left.priority > right.priority
        ? left.with(left.left, join(left.right, right))
        : right.with(join(left, right.left), right.right);
  }

  private static long sum(Node tree) {
    return tree == null ? 0 : tree.sum;
  }
}
