package dev.torc.cluster.repair.recovery;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.TreeAnswer;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.storage.slot.ScanRanges;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.List;
import java.util.function.Consumer;

/**
 * Compares the rest of a large leaf with a source, page by page, so that only the spans that differ are copied. A
 * collection lies in one leaf. If a whole page differs, or an answer fails, all the rest is copied.
 *
 * <p>
 * The last place is always copied. Only a page of records says whether the source has lost writes meanwhile.
 */
final class LeafDifference {
  private final RangeCatchUp catchUp;
  private final NodeId source;
  private final Consumer<ScanRanges> differing;
  private final Consumer<ScanRanges> ended;
  private TreeStep.Digests rest;

  /** @param ended gets the last part that must be copied */
  LeafDifference(RangeCatchUp catchUp, NodeId source, TreeStep.Digests part, Consumer<ScanRanges> differing,
      Consumer<ScanRanges> ended) {
    this.catchUp = catchUp;
    this.source = source;
    this.rest = part;
    this.differing = differing;
    this.ended = ended;
  }

  void compare(TaskContext context) {
    catchUp.send(context.self(), rest, context, (answer, later) -> {
      if (answer instanceof TreeAnswer.Digested own && !catchUp.isDropped()) {
        var page = rest.between(rest.from(), rest.endOf(own));
        catchUp.send(source, new TreeStep.Divide(page, TreeAnswer.Digest.sum(own.keys())), later,
            (divided, last) -> onDivided(page, own.keys(), divided, last));
      } else {
        copyFrom(rest.from());
      }
    });
  }

  private void onDivided(TreeStep.Digests page, List<TreeAnswer.Digest> own, StoreAnswer answer, TaskContext context) {
    if (!(answer instanceof TreeAnswer.Divided divided) || !divided.isWithin(page)) {
      copyFrom(rest.from());
      return;
    }
    var parts = divided.differing(page.from(), own);
    var end = divided.end();
    if (parts.bounds().equals(List.of(page.from(), end))) {
      copyFrom(rest.from());
    } else if (end.equals(rest.to())) {
      var last = ScanPoint.ofNumber(end.number() - 1);
      differing.accept(parts.before(last));
      copyFrom(last);
    } else {
      differing.accept(parts);
      rest = rest.between(end, rest.to());
      compare(context);
    }
  }

  private void copyFrom(ScanPoint point) {
    ended.accept(new ScanRanges(List.of(point, rest.to())));
  }
}
