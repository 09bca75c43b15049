package dev.torc.cluster.repair.recovery;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.slot.ScanRanges;
import dev.torc.cluster.data.storage.slot.TreeNodes;
import dev.torc.cluster.data.storage.slot.Trees;
import dev.torc.cluster.data.version.RecordHash;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Brings the records of a slot range from the other replicas, in rounds. The sources compare their trees with what this
 * node holds. A source without a difference is <em>covered</em>. The first other one sends the leaves that differ, and
 * is covered then. So an empty node gets each record once, and a copy that was interrupted resumes where it was.
 *
 * <p>
 * This node's trees must come from records that were read since the disk was opened ({@link Trees#isRead}). Older trees
 * may still contain the lost records. Without such trees, only the records of this copy count as held.
 *
 * <p>
 * A source that cannot compare sends all its records. One that fails is asked again when another one has sent its
 * records.
 */
final class Copying {
  /** Approximate bytes for each node of a tree that is sent. */
  private static final int SHOWN_BYTES = 12;

  private final RangeCatchUp catchUp;
  private final Trees trees;
  private final SlotSums stored;
  /** The sources that are not covered, in the order in which they send. */
  private final List<NodeId> remaining;
  private final TreeSet<NodeId> failed = new TreeSet<>();
  private final TreeSet<NodeId> covered = new TreeSet<>();
  /** Of the last comparison. */
  private final List<Difference> differingTrees = new ArrayList<>();

  /** @param leaves counted from the first one of the range */
  private record Difference(NodeId source, TreeStep.Scope scope, BitSet leaves) {}

  Copying(RangeCatchUp catchUp, Trees trees) {
    this.catchUp = catchUp;
    this.trees = trees;
    this.stored = new SlotSums(catchUp.range());
    this.remaining = new ArrayList<>(catchUp.sources());
  }

  /** Neighbouring ranges begin with different sources. */
  void begin(TaskContext context) {
    remaining.removeIf(source -> !context.isLive(source));
    Collections.rotate(remaining, -catchUp.range().from() / CatchUp.RANGE_SLOTS);
    compare(context);
  }

  private void compare(TaskContext context) {
    remaining.removeIf(source -> !context.isLive(source));
    differingTrees.clear();
    var counts = trees.inUse();
    var held = remaining.isEmpty() ? List.<SlotSums>of() : held(counts);
    if (held.isEmpty() || (covered.isEmpty() && held.stream().allMatch(SlotSums::areNone))) {
      download(source -> ScanRanges.of(catchUp.range()), context);
      return;
    }
    var differing = new TreeMap<NodeId, BitSet>();
    remaining.forEach(source -> differing.put(source, new BitSet()));
    for (int i = 0; i < counts.size(); i++) {
      compare(counts.get(i), held.get(i), differing, context);
    }
    catchUp.then(later -> {
      remaining.stream().filter(source -> differing.get(source).isEmpty()).forEach(covered::add);
      remaining.removeAll(covered);
      download(source -> SlotSums.parts(differing.get(source), held), later);
    });
  }

  private void compare(int replicas, SlotSums held, TreeMap<NodeId, BitSet> differing, TaskContext context) {
    var scope = new TreeStep.Scope(context.self(), context.ring().digest(), trees.partition(), replicas);
    var step = new TreeStep.Compare(scope, SlotSet.NONE, held.shown());
    differing.forEach((source, leaves) -> {
      catchUp.onBytes((long) SHOWN_BYTES * step.nodes().size());
      catchUp.ask(source, step, context, answer -> {
        var ofTree = held.differing(answer.content());
        leaves.or(ofTree);
        differingTrees.add(new Difference(source, scope, ofTree));
      });
    });
  }

  /** One for each N. None if the trees are not valid and keys have different N, because a page does not name these. */
  private List<SlotSums> held(List<Integer> counts) {
    if (areTreesValid()) {
      return counts.stream().map(replicas -> SlotSums.held(catchUp.range(), replicas, trees)).toList();
    }
    return counts.size() == 1 ? List.of(stored) : List.of();
  }

  /** A replica that was only away has lost no record, so its trees are valid even if they were saved before. */
  private boolean areTreesValid() {
    return (catchUp.wasAway() && trees.isComplete())
        || IntStream.rangeClosed(catchUp.range().from(), catchUp.range().to()).allMatch(trees::isRead);
  }

  private void download(Function<NodeId, ScanRanges> lacking, TaskContext context) {
    var next = remaining.stream().filter(source -> !failed.contains(source)).findFirst();
    if (next.isEmpty()) {
      catchUp.onCovered(covered::contains, context);
      return;
    }
    var parts = lacking.apply(next.get());
    stored.clear(parts);
    var download = new Download(catchUp, next.get(), parts, stored, leaf -> comparable(next.get(), leaf));
    catchUp.run(download, context);
    catchUp.then(later -> onEnded(next.get(), download.state(), later));
  }

  /** Present if the leaf differs in one tree only, and this node holds records of it. */
  private Optional<TreeStep.Scope> comparable(NodeId source, int leaf) {
    int index = leaf - TreeNodes.leaf(catchUp.range().from(), 0);
    var scopes = differingTrees.stream().filter(it -> it.source.equals(source) && index >= 0 && it.leaves.get(index))
        .map(Difference::scope).toList();
    return scopes.size() == 1 && areTreesValid()
        && trees.hash(scopes.getFirst().replicas(), leaf, SlotSet.ALL) != RecordHash.NONE
            ? Optional.of(scopes.getFirst())
            : Optional.empty();
  }

  private void onEnded(NodeId source, Download.State state, TaskContext context) {
    switch (state) {
      case DONE -> {
        covered.add(source);
        remaining.remove(source);
        failed.clear();
        compare(context);
      }
      case SOURCE_FAILED -> {
        failed.add(source);
        if (failed.containsAll(remaining)) {
          catchUp.onCovered(covered::contains, context);
        } else {
          compare(context);
        }
      }
      case OPEN, STORE_FAILED -> catchUp.fail(context);
    }
  }
}
