package dev.torc.cluster.repair.antientropy;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.TreeAnswer;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.slot.TreeNodes;
import dev.torc.cluster.data.storage.slot.Trees;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.upkeep.ByteRate;
import dev.torc.cluster.runtime.upkeep.RequestWindow;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.function.BiConsumer;

/**
 * Compares this node's tree with a peer's and repairs the keys that differ. This node sends hashes of tree nodes, and
 * the peer answers with the hashes of the children where it differs. Where these differ from this node's, the children
 * are sent next, down to the leaves. So d differing keys of n cost O(d log n) bytes, and equal trees cost one small
 * message each way.
 *
 * <p>
 * A {@link LeafLook} finds the keys in which a leaf differs. Each is read again a second later
 * ({@link DifferenceRecheck}). If it still differs, each node gets the other's record and merges it.
 *
 * <p>
 * The walk goes down before it goes sideways, and pauses while many keys wait for their second look. So it needs little
 * memory even if all keys differ. The second look reads outlines, and large records then travel in pieces. New requests
 * start only in {@link #onTick}.
 */
final class TreeExchange {
  static final long SECOND_LOOK_MILLIS = 1_000;
  private static final int SHOWN = 32;
  private static final int MAX_IN_FLIGHT = 64;
  private static final int WAITING_LEAVES = 256;
  private static final int WAITING_KEYS = 4_096;
  /** Approximate bytes of a message and its answer without their contents. */
  private static final int HEAD_BYTES = 80;
  private static final int NODE_BYTES = 12;
  private static final int CHILDREN_BYTES = 132;
  private static final int RECORD_BYTES = 40;

  /** A record whose outline has shown that the other node lacks it. */
  private record Large(Key key, boolean isMine, long bytes) {}

  private record Waiting(LeafLook.Differing first, long sinceMillis) {}

  private final NodeId peer;
  private final TreeStep.Scope scope;
  private final SlotSet among;
  private final Trees trees;
  private final ByteRate rate;
  private final RequestWindow window;
  private final AntiEntropyConfig config;
  private final ArrayDeque<Integer> nodes = new ArrayDeque<>();
  private final ArrayDeque<TreeStep.Digests> leaves = new ArrayDeque<>();
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
  private final ArrayDeque<Large> large = new ArrayDeque<>();

  /** Of the names in both queues. That of an element may be as large as a value. */
  private long nameBytes;

  /** The bytes of large names and values that are on their way. */
  private long openBytes;

  private int underWay;
  private boolean incomplete;
  private boolean isGivenUp;
  private long divergent;
  private long repaired;
  private long bytes;

  TreeExchange(NodeId peer, TreeStep.Scope scope, SlotSet among, Trees trees, ByteRate rate,
      AntiEntropyConfig config) {
    this.peer = peer;
    this.scope = scope;
    this.among = among;
    this.trees = trees;
    this.rate = rate;
    this.window = new RequestWindow(config.timeoutMillis());
    this.config = config;
    nodes.add(TreeNodes.ROOT);
  }

  boolean isDone() {
    return underWay == 0 && nodes.isEmpty() && leaves.isEmpty() && waiting.isEmpty() && large.isEmpty();
  }

  boolean isComplete() { return isDone() && !incomplete; }

  long divergent() {
    return divergent;
  }

  long repaired() {
    return repaired;
  }

  long bytes() {
    return bytes;
  }

  /** Drops all work that has not started. */
  void giveUp() {
    incomplete = true;
    isGivenUp = true;
    nodes.clear();
    leaves.clear();
    waiting.clear();
    large.clear();
    nameBytes = 0;
  }

  void onTick(TaskContext context) {
    long now = context.now().steadyMillis();
    while (openBytes < Outlines.PIECE_BYTES && underWay < window.size() && rate.hasRoom(now)) {
      if (!large.isEmpty()) {
        send(large.poll(), context);
      } else if (!waiting.isEmpty() && now - waiting.peek().sinceMillis >= SECOND_LOOK_MILLIS) {
        lookAgain(new DifferenceRecheck(waiting.poll().first), context);
      } else if (!leaves.isEmpty() && waiting.size() < WAITING_KEYS && nameBytes < Outlines.PIECE_BYTES) {
        new LeafLook(leaves.poll(), peer, config.mostListed(), this).begin(context);
      } else if (!nodes.isEmpty() && leaves.size() < WAITING_LEAVES) {
        compare(context);
      } else {
        return;
      }
    }
  }

  private void compare(TaskContext context) {
    var shown = new ArrayList<TreeStep.Shown>();
    while (shown.size() < SHOWN && !nodes.isEmpty()) {
      int node = nodes.poll();
      shown.add(new TreeStep.Shown(node, hash(node)));
    }
    count((long) NODE_BYTES * shown.size());
    ask(peer, new TreeStep.Compare(scope, among, shown), context, (answer, then) -> {
      if (answer instanceof TreeAnswer.Compared compared) {
        count((long) CHILDREN_BYTES * compared.nodes().size());
        compared.nodes().forEach(this::descend);
      } else {
        giveUp();
      }
    });
  }

  private void descend(TreeAnswer.Differing differing) {
    if (TreeNodes.isLeaf(differing.node())) {
      leaves.add(TreeStep.Digests.of(scope, differing.node()));
    }
    for (int i = 0; i < differing.children().size(); i++) {
      int child = TreeNodes.child(differing.node(), i);
      if (hash(child) != differing.children().get(i)) {
        nodes.push(child);
      }
    }
  }

  private long hash(int node) {
    return trees.hash(scope.replicas(), node, among);
  }

  void onDiffering(LeafLook.Differing key, TaskContext context) {
    nameBytes += key.key().bytes().size();
    waiting.add(new Waiting(key, context.now().steadyMillis()));
  }

  /** This part needs a look of its own. */
  void onLeft(TreeStep.Digests part) {
    if (!isGivenUp) {
      leaves.push(part);
    }
  }

  private void lookAgain(DifferenceRecheck look, TaskContext context) {
    nameBytes -= look.key().bytes().size();
    fetch(context.self(), look, context);
    fetch(peer, look, context);
  }

  private void fetch(NodeId node, DifferenceRecheck look, TaskContext context) {
    var fetch = new StoreStep.Fetch(look.key(), StoreStep.Fetch.NO_LIMIT).outlining(Outlines.LARGE_BYTES);
    ask(node, fetch, 0, context, (answer, then) -> {
      // A record from a replica that is catching up is fine here, because it is merged.
      if (!(answer.content() instanceof StoreAnswer.Held held)) {
        onFailure(answer);
        return;
      }
      boolean isMine = node.equals(then.self());
      count(isMine ? 0 : RECORD_BYTES + held.record().heldBytes());
      look.onHeld(isMine, held.record());
      if (look.isComplete()) {
        repair(look, then);
      }
    });
  }

  private void repair(DifferenceRecheck look, TaskContext context) {
    divergent += look.isDivergent() ? 1 : 0;
    boolean lacksHere = look.lacks(true);
    boolean lacksThere = look.lacks(false);
    if (lacksHere) {
      copy(look.key(), look.theirs(), false, context);
    }
    if (lacksThere) {
      copy(look.key(), look.mine(), true, context);
    }
    if (lacksHere || lacksThere) {
      repaired++;
      context.announce(Effect.Event.REPAIRED_BY_COMPARISON);
    }
  }

  private void send(Large record, TaskContext context) {
    nameBytes -= record.key.bytes().size();
    count(record.isMine ? 0 : RECORD_BYTES + record.bytes);
    ask(record.isMine ? context.self() : peer, new StoreStep.Fetch(record.key, StoreStep.Fetch.NO_LIMIT), record.bytes,
        context, (answer, then) -> {
          if (answer.content() instanceof StoreAnswer.Held held) {
            copy(record.key, held.record(), record.isMine, then);
          } else {
            onFailure(answer);
          }
        });
  }

  /** Counts the name and the values of the step until it is answered. */
  private void ask(NodeId node, StoreStep.OnKey step, long valueBytes, TaskContext context,
      BiConsumer<StoreAnswer, TaskContext> then) {
    long held = step.key().bytes().size() + valueBytes;
    openBytes += held;
    ask(node, step, context, (answer, later) -> {
      openBytes -= held;
      then.accept(answer, later);
    });
  }

  /** Merges the record of one node into the other. */
  private void copy(Key key, StoredRecord record, boolean isMine, TaskContext context) {
    if (!Outlines.isWhole(record)) {
      if (!isGivenUp) {
        nameBytes += key.bytes().size();
        large.add(new Large(key, isMine, record.valueBytes()));
      }
      return;
    }
    count(isMine ? RECORD_BYTES + record.valueBytes() : 0);
    ask(isMine ? peer : context.self(), new StoreStep.Merge(key, record), record.valueBytes(), context,
        (answer, then) -> {
          if (!(answer instanceof StoreAnswer.Merged)) {
            onFailure(answer);
          }
        });
  }

  void onFailure(StoreAnswer answer) {
    incomplete = true;
    if (!(answer instanceof StoreAnswer.Failed failed) || failed.cause() != StoreAnswer.Cause.DISK) {
      giveUp();
    }
  }

  void ask(NodeId node, StoreStep step, TaskContext context, BiConsumer<StoreAnswer, TaskContext> then) {
    long asked = context.now().steadyMillis();
    underWay++;
    count(node.equals(peer) ? HEAD_BYTES : 0);
    context.ask(node, step, config.timeoutMillis(), (answer, later) -> {
      underWay--;
      window.onAnswered(1, later.now().steadyMillis() - asked, MAX_IN_FLIGHT);
      then.accept(answer, later);
    });
  }

  void count(long more) {
    bytes += more;
    rate.onBytes(more);
  }
}
