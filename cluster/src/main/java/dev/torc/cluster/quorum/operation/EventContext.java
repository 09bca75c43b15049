package dev.torc.cluster.quorum.operation;

import dev.torc.cluster.data.batch.Place;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.link.PeerEstimates;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Terms;
import dev.torc.cluster.quorum.requirement.Requirements;
import dev.torc.cluster.runtime.effect.Effect;
import java.util.List;

/** What an operation can see and do while it handles one event. */
public interface EventContext {
  Moment now();

  NodeId self();

  Ring ring();

  /**
   * The {@link Format} of the cluster. A step, a change or a field of a later format is not used, because some member
   * would refuse it.
   */
  int format();

  CoordinatorConfig config();

  Requirements requirements();

  /** The replicas of a key, under its policy. */
  default Place place(Key key) {
    return Place.of(key, requirements().replicas(key), ring());
  }

  /** The replicas of a key in the present ring, for the N of a request. */
  default PreferenceList replicas(Key key, Terms terms) {
    return ring().preferenceList(key.slot(), terms.replicas());
  }

  /** Whether the node is up, as far as this coordinator knows. This node always is. */
  boolean isLive(NodeId node);

  /** Whether the node, or this node itself, is asked after the others because it is slow. */
  boolean isSlow(NodeId node);

  /**
   * Whether the node, or this node itself, is asked after the others because it is catching up, unfit or has just come
   * up.
   */
  boolean isBehind(NodeId node);

  /** What the node, or this node itself, has last reported. */
  Fitness fitness(NodeId node);

  /** What this event loop has measured of its peers. */
  PeerEstimates estimates();

  /** For how long, beyond its round trip, no byte of the node has arrived while it owes an answer. */
  long silentMillis(NodeId node);

  /** Whether this node's own store may lack records of the slot. */
  boolean isCatchingUp(int slot);

  /** As {@link dev.torc.cluster.data.storage.slot.SlotStates#needsProof} of this node's store. */
  boolean needsProof(int slot);

  /** As {@link dev.torc.cluster.data.batch.LedgerState#unsettled} of this node's ledger. */
  List<NodeId> unsettledVoters();

  /** How long to wait for the node's answer before another is asked. */
  long expectedMillis(NodeId node);

  /** The highest HLC that this coordinator has seen. */
  long seenHlc();

  /** A higher HLC is further ahead than clocks may differ. */
  long furthestHlc();

  /** What this coordinator knows about the age of versions. */
  StalenessBounds stalenessBounds();

  /** The stored data that the operations of this coordinator hold. */
  HeldValues values();

  /** Has the node's store perform the step. The node may be this one. The answer goes to the operation. */
  void ask(Coordination operation, NodeId replica, StoreStep step);

  /**
   * Has the stores of nodes in other data centres perform the step. Each data centre gets one message.
   *
   * @return the nodes that get the step from another one. If such a message is lost, the operation does not learn it
   */
  List<NodeId> askThrough(Coordination operation, List<NodeId> replicas, StoreStep step);

  /** Answers a step that this node has passed on for another coordinator. */
  void passBack(long origin, long id, StoreAnswer answer);

  /** Has the node's store perform a step whose answer is not needed. It may be lost. */
  void tell(NodeId replica, StoreStep step);

  /** A client has seen a write of this time. */
  void onSeen(long hlc);

  boolean isOpen(Coordination operation);

  void forward(Coordination operation, NodeId replica, Request.Execute request);

  /** Starts an operation as a part of another. */
  void open(Coordination operation);

  /** Starts the operation for the request, as for a client of this node. */
  void open(Request request, ReplyTarget target);

  /** Starts a write. It may first pause for the batches of its key. */
  void write(Request.Write write, ReplyTarget target);

  /** The same for a write that this replica must acknowledge. */
  void writeAt(NodeId replica, Request.Write write, ReplyTarget target);

  /** Starts the operation for the request with this node as its coordinator. */
  void openHere(Request.ToReplica request, ReplyTarget target);

  /** Sends the outcome to the operation's target. Does not end the operation. */
  void reply(Coordination operation, Outcome outcome);

  void reply(ReplyTarget target, Outcome outcome);

  /** Ends the operation. Later answers are ignored. */
  void end(Coordination operation);

  /** Answers to the operation's requests so far are ignored. */
  void dropCalls(Coordination operation);

  /**
   * Calls {@link Coordination#onWake} after this time, if the operation is still open. The call can be late by one tick
   * and 8 ms.
   */
  void wakeAfter(Coordination operation, long millis);

  /** Calls {@link Coordination#onLate} once more after this time. */
  void lateAfter(Coordination operation, long millis);

  void announce(Effect.Event event);

  /** Whether too many operations are open to keep any of them open only for hints. */
  boolean isCrowded();
}
