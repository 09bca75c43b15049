package dev.torc.cluster.quorum.read;

import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.CompositeCoordination;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import java.util.List;

/**
 * The repair for a read of outlines, which cannot send them to the replicas that are behind. It reads the records that
 * differ with their values, one piece at a time and at the same level. Each of these reads repairs its piece. The
 * outcome is the last of them, or the first error.
 */
final class OutlineRepair extends CompositeCoordination {
  /** Other replicas have answered, and they lack a write of the outline. */
  static final Outcome MISSED = new Outcome.Refused(Outcome.Reason.READ_LEVEL, "a repair has missed a write");

  private final Request.Read read;
  private final StoredRecord outline;
  private List<Element> left;
  private List<Element> piece;

  /**
   * @param read with the time that is left
   * @param outline the merged record of the key, with the elements that differ
   */
  OutlineRepair(Request.Read read, StoredRecord outline, ReplyTarget target) {
    super(target, read.terms().timeoutMillis());
    this.read = read;
    this.outline = outline;
    this.left = outline.elements();
  }

  @Override
  public void start(EventContext context) {
    long bytes = outline.withElements(List.of()).valueBytes();
    int size = 0;
    while (size < left.size() && (size == 0 || bytes < Outlines.PIECE_BYTES)) {
      bytes += left.get(size).id().size() + left.get(size++).record().valueBytes();
    }
    if (!context.values().reserve(this, bytes, context)) {
      return;
    }
    piece = left.subList(0, size);
    left = left.subList(size, left.size());
    var ids = size == 0 ? Selected.NONE : new Selected.Ids(piece.stream().map(Element::id).toList());
    context.open(new Request.Read(read.key(), read.terms().within(leftMillis(context)),
        read.bound().outlining(Outlines.WHOLE), ids), new ReplyTarget.Part(this));
  }

  @Override
  public void onRoom(EventContext context) {
    start(context);
  }

  /** The holder for a read with this target. */
  static Coordination holder(Coordination read, EventContext context) {
    return read.target() instanceof ReplyTarget.Part part && part.whole() instanceof OutlineRepair repair
        && context.isOpen(repair) ? repair : read;
  }

  @Override
  public void onPart(Outcome outcome, EventContext context) {
    if (outcome instanceof Outcome.Found found && !covers(found.record())) {
      finish(MISSED, context);
    } else if (outcome instanceof Outcome.Found && !left.isEmpty()) {
      context.values().release(this);
      start(context);
    } else {
      finish(outcome, context);
    }
  }

  private boolean covers(StoredRecord found) {
    return found.version().covers(outline.version())
        && piece.stream().allMatch(it -> found.element(it.id()).version().covers(it.record().version()));
  }

  /** The read whose part this is has the same timeout, and answers. */
  @Override
  public void onTimeout(EventContext context) {
    context.end(this);
  }
}
