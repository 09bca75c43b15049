package dev.torc.cluster.membership.topology;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.SlotAnswer;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.TreeAnswer;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.storage.slot.TreeNodes;
import dev.torc.cluster.data.storage.slot.Trees;
import dev.torc.cluster.data.version.RecordHash;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.cluster.runtime.upkeep.ByteRate;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import dev.torc.protocol.binary.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/**
 * Drops what this node holds of neighbouring slots that it has given to the same owners. First each owner compares its
 * tree with this node's. So an owner that has the same records costs one small message. Where the trees differ, the
 * owner is asked for each record, and gets those that it lacks. When all owners have a page of records on disk, this
 * node drops them.
 *
 * <p>
 * If an owner cannot be reached, everything stays, and the slots are tried again later.
 */
final class Release {
  private static final int PAGE_BYTES = 32 << 10;
  private static final long TIMEOUT_MILLIS = 1_000;
  private static final int SHOWN_BYTES = 12;
  private static final int QUESTION_BYTES = 60;

  private final SlotRange slots;
  private final int replicas;
  private final Trees trees;
  private final ToIntFunction<Key> replicasOf;
  private final ByteRate rate;
  private final StepWindow window;
  private final Consumer<TaskContext> onProgress;
  /** For each owner, the parts of the tree in which its records differ. */
  private final TreeMap<NodeId, TreeSet<Integer>> differing = new TreeMap<>();
  /** The hashes of this node's parts as they were compared, without the records that it has dropped since. */
  private final TreeMap<Integer, Long> compared = new TreeMap<>();
  private final TreeMap<Key, StoredRecord> page = new TreeMap<>();
  private SlotStep.Records next;
  private int waiting;
  private boolean isOver;
  private boolean awaitsPage;
  private boolean isReading;
  private long pageBytes;
  /** The epoch by which the owners were chosen. */
  private long epoch;

  /** @param onProgress called when the open requests are answered */
  Release(SlotRange slots, int replicas, Trees trees, ToIntFunction<Key> replicasOf, ByteRate rate,
      StepWindow window, Consumer<TaskContext> onProgress) {
    this.slots = slots;
    this.replicas = replicas;
    this.trees = trees;
    this.replicasOf = replicasOf;
    this.rate = rate;
    this.window = window;
    this.onProgress = onProgress;
    this.next = new SlotStep.Records(slots, new ScanPoint(slots.from(), 0), PAGE_BYTES);
  }

  boolean covers(int slot, int otherReplicas) {
    return slots.covers(slot) && replicas == otherReplicas;
  }

  boolean isOutdated(Ring ring) {
    return IntStream.rangeClosed(slots.from(), slots.to()).anyMatch(slot -> ring.since(slot) > epoch);
  }

  /** Answers that come later are ignored. */
  void end() {
    isOver = true;
  }

  boolean isOver() { return isOver; }

  /** Whether {@link #readPage} must follow. */
  boolean awaitsPage() {
    return awaitsPage;
  }

  boolean isReading() { return isReading; }

  int heldRecords() {
    return page.size();
  }

  long heldBytes() {
    return pageBytes;
  }

  /** Returns false if one of the owners is down. */
  boolean begin(TaskContext context) {
    epoch = context.ring().epoch();
    var owners = context.ring().preferenceList(slots.from(), replicas).nodes();
    if (!owners.stream().allMatch(context::isLive)) {
      return false;
    }
    var shown = IntStream.rangeClosed(slots.from(), slots.to()).mapToObj(TreeNodes::parts).flatMap(List::stream)
        .map(node -> new TreeStep.Shown(node, trees.hash(replicas, node, SlotSet.ALL))).toList();
    shown.forEach(part -> compared.put(part.node(), part.hash()));
    var scope = new TreeStep.Scope(context.self(), context.ring().digest(), trees.partition(), replicas);
    var together = new Together(later -> awaitsPage = true);
    for (var owner : owners) {
      rate.onBytes((long) SHOWN_BYTES * shown.size());
      together.ask(owner, new TreeStep.Compare(scope, SlotSet.NONE, shown), context,
          answer -> differing.put(owner, differing(answer)));
    }
    together.end(context);
    return true;
  }

  /** An owner that cannot compare is asked for each record. */
  private TreeSet<Integer> differing(StoreAnswer answer) {
    var nodes = new TreeSet<Integer>();
    if (answer.content() instanceof TreeAnswer.Compared found) {
      found.nodes().forEach(node -> nodes.add(node.node()));
    } else {
      nodes.addAll(compared.keySet());
    }
    return nodes;
  }

  void readPage(TaskContext context) {
    awaitsPage = false;
    isReading = true;
    var together = new Together(this::confirm);
    together.ask(context.self(), next, context, answer -> {
      isReading = false;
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
    pageBytes = records.bytes();
    rate.onBytes(pageBytes);
    page.keySet().removeIf(key -> replicasOf.applyAsInt(key) != replicas);
    next = next.following(records);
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

  /** Each owner syncs once for many questions. If it has the same records, one question is enough. */
  private void confirm(TaskContext context) {
    var lacking = new TreeMap<NodeId, List<Key>>();
    var together = new Together(later -> send(lacking, later));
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
    rate.onBytes(QUESTION_BYTES + key.bytes().size());
    return new StoreStep.Confirm(key, page.get(key).version(), true);
  }

  private void send(TreeMap<NodeId, List<Key>> lacking, TaskContext context) {
    if (lacking.isEmpty()) {
      drop(context);
      return;
    }
    var together = new Together(this::confirm);
    lacking.forEach((owner, keys) -> keys.forEach(key -> {
      rate.onBytes(page.get(key).valueBytes() + QUESTION_BYTES);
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
      page.clear();
      pageBytes = 0;
      isOver = next.from().isEnd();
      awaitsPage = !isOver;
    });
    page.forEach((key, record) -> together.ask(context.self(), new ReapStep.Release(key, record), context,
        answer -> compared.merge(part(key), RecordHash.of(key, record), (all, dropped) -> all ^ dropped)));
    together.end(context);
  }

  /** Some requests, and what follows when all are answered. */
  private final class Together {
    private final Consumer<TaskContext> then;

    private Together(Consumer<TaskContext> then) {
      this.then = then;
      waiting = 1;
    }

    private void ask(NodeId node, StoreStep step, TaskContext context, Consumer<StoreAnswer> heard) {
      waiting++;
      window.whenFree(free -> send(node, step, free, heard), context);
    }

    /** A release that has ended sends nothing more. */
    private boolean send(NodeId node, StoreStep step, TaskContext context, Consumer<StoreAnswer> heard) {
      if (isOver) {
        return false;
      }
      context.ask(node, step, TIMEOUT_MILLIS, (answer, later) -> {
        if (!isOver) {
          heard.accept(answer);
        }
        window.onAnswer(later);
        end(later);
      });
      return true;
    }

    /** No further request follows. */
    private void end(TaskContext context) {
      if (--waiting == 0) {
        if (!isOver) {
          then.accept(context);
        }
        onProgress.accept(context);
      }
    }
  }
}
