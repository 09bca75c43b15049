package dev.torc.cluster.coordinator;

import dev.torc.cluster.commit.executor.Executor;
import dev.torc.cluster.commit.level.GatherCoordination;
import dev.torc.cluster.commit.ordered.ContendedWrites;
import dev.torc.cluster.commit.ordered.OrderedCoordination;
import dev.torc.cluster.commit.ordered.PublicationCoordination;
import dev.torc.cluster.commit.ordered.Publications;
import dev.torc.cluster.commit.ordered.SegmentsWriteCoordination;
import dev.torc.cluster.coordination.element.ElementsCoordination;
import dev.torc.cluster.coordination.keyspace.AcceptLossCoordination;
import dev.torc.cluster.coordination.keyspace.CountCoordination;
import dev.torc.cluster.coordination.keyspace.FlushCoordination;
import dev.torc.cluster.coordination.keyspace.LocalCoordination;
import dev.torc.cluster.coordination.keyspace.ScanCoordination;
import dev.torc.cluster.coordination.keyspace.StrongCountCoordination;
import dev.torc.cluster.coordination.operation.Coordination;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.ReplicaOrder;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.coordination.read.BoundedReadCoordination;
import dev.torc.cluster.coordination.read.ExplainCoordination;
import dev.torc.cluster.coordination.read.RangeCoordination;
import dev.torc.cluster.coordination.read.ReadCoordination;
import dev.torc.cluster.coordination.write.CoalescedWrites;
import dev.torc.cluster.coordination.write.ConfirmCoordination;
import dev.torc.cluster.coordination.write.ForwardCoordination;
import dev.torc.cluster.coordination.write.KeepExpiryCoordination;
import dev.torc.cluster.coordination.write.WriteCoordination;
import dev.torc.cluster.key.Key;
import dev.torc.cluster.message.Format;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.ReadBound;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.message.Terms;
import dev.torc.cluster.ring.PreferenceList;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.storage.element.Selected;
import dev.torc.cluster.version.SegmentedValues;
import dev.torc.protocol.command.option.Level;

/** Chooses the {@link Coordination} for a request, and the node that coordinates a write. */
final class Operations {
  private final Publications publications = new Publications();
  private final CoalescedWrites writes;

  private final Executor executor;
  private final ContendedWrites contended;
  private final ProofGate gate;

  Operations(Executor executor, CoalescedWrites writes, ContendedWrites contended, ProofGate gate) {
    this.gate = gate;
    this.executor = executor;
    this.contended = contended;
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
      case Request.Write write -> writeOf(write, target, context);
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
   * This node coordinates the write if it is a replica of the key. Otherwise it forwards the write to a replica. It
   * also forwards the write in these cases:
   * <ul>
   * <li>Another replica coordinates an earlier write of the same client and key that has no answer yet.
   * <li>The disk of this node is slow, and another replica is not.
   * <li>This node is catching up, and the write has no context. It would supersede only what this node holds.
   * <li>This node has lost the slot, and has not heard of proof yet.
   * </ul>
   */
  private Coordination writeOf(Request.Write write, ReplyTarget target, EventContext context) {
    var replicas = replicas(write.key(), write.terms(), context);
    var earlier = context.affinity().coordinator(write);
    if (context.self().equals(earlier)) {
      return coordinated(write, target, context);
    }
    boolean isReplica = replicas.contains(context.self());
    boolean follows = earlier != null && context.isLive(earlier);
    boolean mustForward = !gate.mayStamp(write, context);
    boolean lacksPast = mustForward
        || isReplica && write.causality().context().isEmpty() && context.isCatchingUp(write.key().slot());
    if (isReplica && !follows && !lacksPast && !context.isSlow(context.self())) {
      return coordinated(write, target, context);
    }
    var order = ReplicaOrder.of(replicas, write.level(), context);
    order = lacksPast ? order.selfLast(context) : order;
    return follows || !isReplica || mustForward || !order.at(0).equals(context.self()) && !context.isSlow(order.at(0))
        ? new ForwardCoordination(write, follows ? order.from(earlier) : order, target)
        : coordinated(write, target, context);
  }

  /**
   * The operation with this node as its coordinator; null if the request waits for one that it shares. Two nodes with
   * slow disks do not forward a write to each other.
   */
  Coordination here(Request.ToReplica asked, ReplyTarget target, EventContext context) {
    return switch (asked) {
      case Request.Write write -> coordinated(write, target, context);
      case Request.Execute execute -> executor.of(execute, target, context);
    };
  }

  /** The write with another replica as its coordinator, because the disk of this node is full or unreadable. */
  Coordination elsewhere(Request.Write write, ReplyTarget target, Outcome refused, EventContext context) {
    var replicas = replicas(write.key(), write.terms(), context);
    var others = replicas.filtered(node -> !node.equals(context.self()));
    return new ForwardCoordination(write, ReplicaOrder.of(others, write.level(), context), refused, target);
  }

  private Coordination coordinated(Request.Write write, ReplyTarget target, EventContext context) {
    if (!gate.mayStamp(write, context)) {
      context.reply(target, ProofGate.NOT_PROVEN_YET);
      return null;
    }
    context.affinity().give(target, context.self());
    if (contended.takes(write, context)) {
      writes.flush(write, context);
      contended.add(write, target, context);
      return null;
    }
    if (!(target instanceof ReplyTarget.Part) && writes.isReplaced(write, target, context)) {
      return null;
    }
    return write.keepsExpiry()
        ? new KeepExpiryCoordination(write, target)
        : new WriteCoordination(write, target, context);
  }

  private static PreferenceList replicas(Key key, Terms terms, EventContext context) {
    return context.ring().preferenceList(key.slot(), terms.replicas());
  }
}
