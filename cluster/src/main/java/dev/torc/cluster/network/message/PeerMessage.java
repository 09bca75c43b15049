package dev.torc.cluster.network.message;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.protocol.Bytes;
import java.util.List;

/**
 * The messages that nodes exchange over TCP: requests, and answers on the same connection. Each request has an id that
 * its sender never uses again, not even after a restart.
 */
public sealed interface PeerMessage {
  /** The sender's clock. */
  long hlc();

  /** One request or answer with its id. */
  sealed interface Single extends PeerMessage {
    long id();
  }

  /**
   * A request with a deadline in wall time of the sender. After it the receiver refuses the request. So no copy on the
   * way can be applied later.
   */
  sealed interface Ask extends Single {
    long deadlineMillis();
  }

  /**
   * A step for the receiver's store.
   *
   * @param isOfTask marks a step as background work that requests use too, such as a merge
   */
  record Perform(long id, long deadlineMillis, long hlc, StoreStep step, boolean isOfTask) implements Ask {
    public Perform(long id, long deadlineMillis, long hlc, StoreStep step) {
      this(id, deadlineMillis, hlc, step, false);
    }
  }

  /**
   * A step for the receiver's store, and for other nodes in its data centre. The receiver passes it on and returns the
   * answers.
   */
  record Spread(Perform perform, List<Further> further) implements Ask {
    public static final int MAX_FURTHER = 64;

    /** @param id the sender's id of the step at this node */
    public record Further(NodeId node, long id) {}

    public Spread {
      further = List.copyOf(further);
      if (further.isEmpty() || further.size() > MAX_FURTHER) {
        throw new IllegalArgumentException(further.size() + " further nodes, not 1 to " + MAX_FURTHER);
      }
    }

    @Override
    public long id() {
      return perform.id;
    }

    @Override
    public long hlc() {
      return perform.hlc;
    }

    @Override
    public long deadlineMillis() {
      return perform.deadlineMillis;
    }
  }

  record Performed(long id, long hlc, StoreAnswer answer) implements Single {}

  /** A request for the receiver to coordinate as a replica. */
  record Forward(long id, long deadlineMillis, long hlc, Request.ToReplica request) implements Ask {}

  record Forwarded(long id, long hlc, Outcome outcome) implements Single {}

  /** How nodes agree on the topology. It is answered with messages of the same kind. */
  record OfTopology(long id, long hlc, NodeId from, TopologyMessage message) implements Single {}

  /** What nodes tell each other about their clients. */
  enum Subject {
    /** A message to the clients that listen to a channel. */
    CHANNEL,
    /** A message to the clients that listen to a shard channel. */
    SHARD,
    /** A question about the clients that listen to channels. */
    CENSUS,
    /** The answer to any question. */
    COUNTED,
    /** Something has happened to a key. */
    KEY,
    /** Clients of the sender wait for elements of these keys. */
    AWAITED,
    /** A key has got an element that clients of the receiver wait for. */
    ADDED,
    /** Clients of the sender cache keys, so it wants to know which keys change. */
    TRACKING,
    /** The answer to it, and each later report. */
    CHANGED,
    /** A question about the slow log. */
    SLOW_LOG,
    /** A question about the figures that the console shows. */
    FIGURES,
    /** A waiting client of the sender is overtaken, or waits no more. */
    PRECEDENCE,
    /** A question that ends the long scripts of the receiver. */
    KILL,
    /** The masters that the Sentinel protocol names. */
    MASTERS,
    /** A question that has the receiver do its part of a backup. */
    BACKUP,
    /** The receipt of a pop, or its withdrawal. */
    RECEIPT,
    /** A question that shows only that the receiver runs. */
    PRESENCE,
    /** Clients of the sender wait in XREAD for these streams. */
    FOLLOWED,
    /** The answer to it: entries that were added to such streams. */
    ENTRIES,
    /** A question that is answered when a changed setting is in force at the receiver. */
    SETTING,
    /** The slot map of the sender announces these slots at the receiver, unlike usual. From format 7 on. */
    STAND_IN,
    /** An envelope of the broadcast of messages and events. It replaces the three older subjects. From format 7 on. */
    ENVELOPE,
    /** A question that names, lists or pauses the connections of the receiver. From format 7 on. */
    CLIENTS;

    /** Whether notices with such subjects arrive in their order, and wait for room on their link. */
    public boolean keepsOrder() {
      return this == ENVELOPE || this == COUNTED || this == CHANNEL || this == SHARD || this == KEY || this == ADDED
          || this == ENTRIES;
    }
  }

  /**
   * A notice that concerns no data. It may be lost.
   *
   * @param name of the channel, or of the question. For a key that has expired, it is the wall time of the sender
   */
  record Notice(Subject subject, Bytes name, Bytes text) implements PeerMessage {
    /** It concerns no data. */
    @Override
    public long hlc() {
      return 0;
    }
  }

  /**
   * Several messages of one event to one node, in order. Each part has its own id and deadline, and is answered
   * separately.
   *
   * @param parts {@value #MIN_PARTS} to {@value #MAX_PARTS}
   */
  record Together(List<Single> parts) implements PeerMessage {
    public static final int MIN_PARTS = 2;
    public static final int MAX_PARTS = 4096;

    public Together {
      if (parts.size() < MIN_PARTS || parts.size() > MAX_PARTS) {
        throw new IllegalArgumentException(parts.size() + " parts, not " + MIN_PARTS + " to " + MAX_PARTS);
      }
    }

    /** The highest clock of all parts. */
    @Override
    public long hlc() {
      long latest = parts.getFirst().hlc();
      for (int i = 1; i < parts.size(); i++) {
        latest = Math.max(latest, parts.get(i).hlc());
      }
      return latest;
    }
  }
}
