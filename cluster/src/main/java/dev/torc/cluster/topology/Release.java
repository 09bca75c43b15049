package dev.torc.cluster.topology;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.ring.Ring;
import dev.torc.cluster.ring.SlotRange;
import dev.torc.cluster.ring.SlotSet;
import dev.torc.cluster.storage.ReapStep;
import dev.torc.cluster.storage.SlotAnswer;
import dev.torc.cluster.storage.SlotStep;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.storage.TreeAnswer;
import dev.torc.cluster.storage.TreeStep;
import dev.torc.cluster.storage.slot.ScanPoint;
import dev.torc.cluster.storage.slot.TreeNodes;
import dev.torc.cluster.storage.slot.Trees;
import dev.torc.cluster.upkeep.Pace;
import dev.torc.cluster.upkeep.TaskContext;
import dev.torc.cluster.version.RecordHash;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.cluster.wire.record.RecordCodec;
import dev.torc.protocol.binary.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/**
 * Drops what this node holds of one slot that it has given away. First each owner compares its tree with this node's.
 * So an owner that has the same records costs one small message. Where the trees differ, the owner is asked for each
 * record, and gets those that it lacks. When all owners have a page of records on disk, this node drops them.
 *
 * <p>
 * If an owner cannot be reached, everything stays, and the slot is tried again later.
 */
final class Release {
  private static final int PAGE_BYTES = 32 << 10;
  private static final long TIMEOUT_MILLIS = 1_000;
  private static final int SHOWN_BYTES = 12;
  private static final int QUESTION_BYTES = 60;

  private final int slot;
  private final int replicas;
  private final Trees trees;
  private final ToIntFunction<Key> replicasOf;
  private final Pace pace;
  private final Consumer<Release> ended;
  /** For each owner, the parts of the tree in which its records differ. */
  private final TreeMap<NodeId, TreeSet<Integer>> differing = new TreeMap<>();
  /** The hashes of this node's parts as they were compared, without the records that it has dropped since. */
  private final TreeMap<Integer, Long> compared = new TreeMap<>();
  private final TreeMap<Key, StoredRecord> page = new TreeMap<>();
  private ScanPoint next;
  private int waiting;
  private boolean isOver;
  /** Whether the next page waits for the pace. */
  private boolean isPaused;
  private long askedMillis;
  /** The epoch by which the owners were chosen. */
  private long epoch;

  Release(int slot, int replicas, Trees trees, ToIntFunction<Key> replicasOf, Pace pace, Consumer<Release> ended) {
    this.slot = slot;
    this.replicas = replicas;
    this.trees = trees;
    this.replicasOf = replicasOf;
    this.pace = pace;
    this.ended = ended;
    this.next = new ScanPoint(slot, 0);
  }

  boolean isOf(int otherSlot, int otherReplicas) {
    return slot == otherSlot && replicas == otherReplicas;
  }

  boolean isOutdated(Ring ring) {
    return ring.since(slot) > epoch;
  }

  /** Answers that come later are ignored. */
  void giveUp() {
    isOver = true;
  }

  private void end() {
    if (!isOver) {
      isOver = true;
      ended.accept(this);
    }
  }

  void begin(TaskContext context) {
    epoch = context.ring().epoch();
    var owners = context.ring().preferenceList(slot, replicas).nodes();
    if (!owners.stream().allMatch(context::isLive)) {
      end();
      return;
    }
    var shown = TreeNodes.parts(slot).stream()
        .map(node -> new TreeStep.Shown(node, trees.hash(replicas, node, SlotSet.ALL))).toList();
    shown.forEach(part -> compared.put(part.node(), part.hash()));
    var scope = new TreeStep.Scope(context.self(), context.ring().digest(), trees.partition(), replicas);
    var together = new Together(this::list, context);
    for (var owner : owners) {
      pace.onBytes((long) SHOWN_BYTES * shown.size());
      together.ask(owner, new TreeStep.Compare(scope, SlotSet.NONE, shown), context,
          answer -> differing.put(owner, differing(answer)));
    }
    together.end(context);
  }

  void onTick(TaskContext context) {
    if (isPaused && pace.mayAsk(context.now().steadyMillis())) {
      isPaused = false;
      list(context);
    }
  }

  /** An owner that cannot compare is asked for each record. */
  private TreeSet<Integer> differing(StoreAnswer answer) {
    var nodes = new TreeSet<Integer>();
    if (answer.content() instanceof TreeAnswer.Compared found) {
      found.nodes().forEach(node -> nodes.add(node.node()));
    } else {
      nodes.addAll(TreeNodes.parts(slot));
    }
    return nodes;
  }

  private void list(TaskContext context) {
    var together = new Together(this::confirm, context);
    together.ask(context.self(), new SlotStep.Records(new SlotRange(slot, slot), next, PAGE_BYTES), context, answer -> {
      page.clear();
      if (!(answer.content() instanceof SlotAnswer.Records records) || !take(records)) {
        end();
      }
    });
    together.end(context);
  }

  /** Returns false if a record cannot be decoded. */
  private boolean take(SlotAnswer.Records records) {
    try {
      records.records().forEach(kept -> page.put(kept.key(), RecordCodec.decode(kept.record().array())));
    } catch (MalformedException broken) {
      return false;
    }
    records.records().forEach(kept -> pace.onBytes(kept.key().bytes().size() + kept.record().size()));
    page.keySet().removeIf(key -> replicasOf.applyAsInt(key) != replicas);
    next = records.next();
    distrustChangedParts();
    return true;
  }

  /** An operation that began before the move may still merge a record here. The comparison says nothing about it. */
  private void distrustChangedParts() {
    compared.forEach((part, hash) -> {
      if (trees.hash(replicas, part, SlotSet.ALL) != hash) {
        differing.values().forEach(parts -> parts.add(part));
      }
    });
  }

  private static int part(Key key) {
    return TreeNodes.parent(TreeNodes.leaf(key));
  }

  /** Each owner syncs once for all questions of a page. If it has the same records, one question is enough. */
  private void confirm(TaskContext context) {
    var lacking = new TreeMap<NodeId, List<Key>>();
    var together = new Together(later -> send(lacking, later), context, true);
    differing.forEach((owner, nodes) -> {
      for (var key : page.keySet()) {
        if (nodes.contains(part(key)) || key.equals(page.firstKey())) {
          together.ask(owner, confirm(key), context, answer -> {
            if (!(answer instanceof StoreAnswer.Confirmed confirmed && confirmed.holds())) {
              lacking.computeIfAbsent(owner, unknown -> new ArrayList<>()).add(key);
            }
          });
        }
      }
    });
    together.end(context);
  }

  private StoreStep.Confirm confirm(Key key) {
    pace.onBytes(QUESTION_BYTES + key.bytes().size());
    return new StoreStep.Confirm(key, page.get(key).version(), true);
  }

  private void send(TreeMap<NodeId, List<Key>> lacking, TaskContext context) {
    if (lacking.isEmpty()) {
      drop(context);
      return;
    }
    var together = new Together(this::confirm, context);
    lacking.forEach((owner, keys) -> keys.forEach(key -> {
      pace.onBytes(page.get(key).valueBytes() + QUESTION_BYTES);
      together.ask(owner, new StoreStep.Merge(key, page.get(key)), context, answer -> {
        if (!(answer instanceof StoreAnswer.Merged)) {
          end();
        }
      });
    }));
    together.end(context);
  }

  private void drop(TaskContext context) {
    var together = new Together(later -> {
      if (next.isEnd()) {
        end();
      } else {
        isPaused = true;
      }
    }, context);
    page.forEach((key, record) -> together.ask(context.self(), new ReapStep.Release(key, record), context,
        answer -> compared.merge(part(key), RecordHash.of(key, record), (all, dropped) -> all ^ dropped)));
    together.end(context);
  }

  private interface Heard {
    void on(StoreAnswer answer);
  }

  /** Some requests, and what follows when all are answered. */
  private final class Together {
    private final Consumer<TaskContext> then;
    private final boolean isSynced;

    private Together(Consumer<TaskContext> then, TaskContext context) {
      this(then, context, false);
    }

    /** @param isSynced whether the answers wait for the disk */
    private Together(Consumer<TaskContext> then, TaskContext context, boolean isSynced) {
      this.then = then;
      this.isSynced = isSynced;
      waiting = 1;
      askedMillis = context.now().steadyMillis();
      pace.onAsked();
    }

    private void ask(NodeId node, StoreStep step, TaskContext context, Heard heard) {
      waiting++;
      context.ask(node, step, TIMEOUT_MILLIS, (answer, later) -> {
        if (!isOver) {
          heard.on(answer);
        }
        end(later);
      });
    }

    /** No further request follows. */
    private void end(TaskContext context) {
      if (--waiting == 0) {
        long now = context.now().steadyMillis();
        if (isSynced) {
          pace.onSynced(now);
        } else {
          pace.onAnswered(now - askedMillis, false, now);
        }
        if (!isOver) {
          then.accept(context);
        }
      }
    }
  }
}
