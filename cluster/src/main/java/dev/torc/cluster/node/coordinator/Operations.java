package dev.torc.cluster.node.coordinator;

import dev.torc.cluster.commit.executor.Executor;
import dev.torc.cluster.commit.level.GatherCoordination;
import dev.torc.cluster.commit.ordered.OrderedCoordination;
import dev.torc.cluster.commit.ordered.PublicationCoordination;
import dev.torc.cluster.commit.ordered.Publications;
import dev.torc.cluster.commit.ordered.SegmentsWriteCoordination;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.SegmentedValues;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.ReadBound;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.element.ElementsCoordination;
import dev.torc.cluster.quorum.keyspace.AcceptLossCoordination;
import dev.torc.cluster.quorum.keyspace.CountCoordination;
import dev.torc.cluster.quorum.keyspace.FlushCoordination;
import dev.torc.cluster.quorum.keyspace.LocalCoordination;
import dev.torc.cluster.quorum.keyspace.ScanCoordination;
import dev.torc.cluster.quorum.keyspace.StrongCountCoordination;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.cluster.quorum.read.BoundedReadCoordination;
import dev.torc.cluster.quorum.read.ExplainCoordination;
import dev.torc.cluster.quorum.read.RangeCoordination;
import dev.torc.cluster.quorum.read.ReadCoordination;
import dev.torc.cluster.quorum.write.ConfirmCoordination;
import dev.torc.cluster.quorum.write.WriteQueue;
import dev.torc.protocol.command.option.Level;

/** Chooses the {@link Coordination} for a request. */
final class Operations {
  private final Publications publications = new Publications();
  private final WriteQueue writes;
  private final Executor executor;

  Operations(Executor executor, WriteQueue writes) {
    this.executor = executor;
    this.writes = writes;
  }

  /** The operation for a request of a client of this node; null if the request waits for one that it shares. */
  Coordination of(Request asked, ReplyTarget target, EventContext context) {
    return switch (asked) {
      case Request.Ordered ordered -> OrderedCoordination.of(ordered, executor, target);
      case Request.Swap swap -> OrderedCoordination.of(swap, executor, target, context.now().wallMillis());
      case Request.Once once -> OrderedCoordination.of(once, executor, target, context.now().wallMillis());
      case Request.Publish publish -> new PublicationCoordination(publish, executor, publications, target);
      case Request.Execute execute -> executor.of(execute, target, context);
      case Request.Write write when write.level() == Level.STRONG ->
        OrderedCoordination.of(write, executor, target);
      case Request.Write write when SegmentedValues.areSeenBy(write.causality()) ->
        new SegmentsWriteCoordination(write, executor, target);
      case Request.WriteElements write -> new ElementsCoordination(write, target);
      case Request.Read read when read.selected() instanceof Selected.Range range ->
        new RangeCoordination(read, range, target);
      case Request.Read read when read.selected() != Selected.NONE ->
        new ReadCoordination(read, target, context);
      case Request.Read read when read.level() == Level.STRONG ->
        OrderedCoordination.of(read, executor, target);
      case Request.Read read when read.bound().maxStaleMillis() != ReadBound.ANY_AGE ->
        new BoundedReadCoordination(read, target);
      case Request.Read read ->
        new ReadCoordination(read, target, context);
      case Request.Write write -> queued(write, null, target, context);
      case Request.Scan scan -> new ScanCoordination(scan, target);
      case Request.Explain explain -> new ExplainCoordination(explain, target);
      case Request.Confirm confirm -> new ConfirmCoordination(confirm, target);
      case Request.CountAll count when count.isStrong() && context.format() > Format.SIXTH ->
        new StrongCountCoordination(count, target);
      case Request.CountAll count -> new CountCoordination(count, target);
      case Request.CountHere count ->
        new LocalCoordination(new StoreStep.Count(count.database(), count.ranges()), target);
      case Request.ScanHere scan ->
        new LocalCoordination(new StoreStep.Scan(scan.database(), scan.ranges(), scan.from(), scan.limit()), target);
      case Request.Flush flush -> new FlushCoordination(flush, target);
      case Request.Gather gather -> GatherCoordination.of(gather, target);
      case Request.AcceptLoss accept -> new AcceptLossCoordination(accept, target);
    };
  }

  /**
   * The operation with this node as its coordinator; null if the request is queued. Only a node of format 6 forwards a
   * write. It may have chosen this replica because a session needs the elements here.
   */
  Coordination here(Request.ToReplica asked, ReplyTarget target, EventContext context) {
    return switch (asked) {
      case Request.Write write -> queued(write, write.elements().isEmpty() ? null : context.self(), target, context);
      case Request.Execute execute -> executor.of(execute, target, context);
    };
  }

  private Coordination queued(Request.Write write, NodeId holder, ReplyTarget target, EventContext context) {
    writes.add(write, holder, target, context);
    return null;
  }
}
