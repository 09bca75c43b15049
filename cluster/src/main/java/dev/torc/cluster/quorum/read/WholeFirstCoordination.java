package dev.torc.cluster.quorum.read;

import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.CompositeCoordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.Refusals;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.protocol.collection.ValueType;

/**
 * A read of some elements, after a read of all. A replica has missed a write that replaced the whole collection. With
 * the record of the key, it would hide the old elements. So it gets all new ones at the same time, up to {@value #MOST}
 * of them. Then the first read begins again.
 */
final class WholeFirstCoordination extends CompositeCoordination {
  private static final int MOST = 1_000;

  private final Request.Read read;
  private final ValueType type;

  WholeFirstCoordination(Request.Read read, ValueType type, ReplyTarget target) {
    super(target, read.terms().timeoutMillis());
    this.read = read;
    this.type = type;
  }

  @Override
  public void start(EventContext context) {
    var whole = new Request.Read(read.key(), read.terms(), read.bound().outlining(Outlines.WHOLE),
        new Selected.Page(type, 0, MOST));
    context.open(ReadCoordination.onlyRepairing(whole, new ReplyTarget.Part(this), context));
  }

  /** Without an answer, the first read does what it can. */
  @Override
  public void onPart(Outcome outcome, EventContext context) {
    context.end(this);
    var rest = read.with(read.terms().within(restMillis(read.key(), context)));
    context.open(ReadCoordination.afterWhole(rest, target(), context));
  }

  @Override
  public void onTimeout(EventContext context) {
    finish(Refusals.readAnswers(read.level(), 1, 0, within(context)), context);
  }
}
