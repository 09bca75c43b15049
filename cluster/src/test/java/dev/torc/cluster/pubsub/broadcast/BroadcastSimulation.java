package dev.torc.cluster.pubsub.broadcast;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.commands.keyspace.KeyLink;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Publishers, committing scripts and subscribers at each node of a small cluster, beside one fault. A command gets its
 * place among the commits of its keys at once, and its node learns the result later.
 */
final class BroadcastSimulation {
  private static final long FAULT_MILLIS = 1_000;
  private static final long END_MILLIS = 8_000;
  private static final long QUIET_MILLIS = 4_000;
  /** Gossip notices a silent node after so long, and declares it down after twice as long. */
  private static final long NOTICE_MILLIS = 1_500;
  private static final int KEYS = 3;
  private static final int KINDS = Message.Kind.CHANNEL.bit();

  enum Fault {
    NONE,
    DEATH,
    FREEZE,
    CUT_FROM_ONE_PEER,
    /** Its peers cannot reach it, or it cannot reach them. */
    ONE_WAY,
    ISOLATION,
    /** It learns late that its request is committed. */
    LATE_RESULT
  }

  /** Each one lacks a rule. */
  enum Mutant {
    NONE,
    IGNORES_GAPS,
    RELAYS_NOTHING,
    HAS_NO_LINKS,
    IGNORES_REFUSALS
  }

  private final SimKernel kernel;
  private final Random random;
  private final Fault fault;
  private final Mutant mutant;
  private final List<Node> nodes = new ArrayList<>();
  private final long[] lastHlc = new long[KEYS];
  private final long healMillis;
  private final boolean isDeaf;
  final MessageHistory history = new MessageHistory();
  /** Of the commands and subscriptions at the nodes that are well. */
  final List<Long> waitsMillis = new ArrayList<>();
  int errorsOfWellNodes;
  int wrongCounts;

  BroadcastSimulation(long seed, Fault fault, Mutant mutant) {
    this.kernel = new SimKernel(seed, false);
    this.random = new Random(seed * 0x9e37_79b9_7f4a_7c15L);
    this.fault = fault;
    this.mutant = mutant;
    this.healMillis = fault == Fault.DEATH ? Long.MAX_VALUE : FAULT_MILLIS + (50L << random.nextInt(8)) * 4 / 5;
    this.isDeaf = random.nextBoolean();
    int size = 3 + 2 * random.nextInt(2);
    IntStream.range(0, size).forEach(index -> nodes.add(new Node(index, size)));
  }

  /** The node 0 gets the fault. */
  BroadcastSimulation run() {
    for (var node : nodes) {
      node.gossip();
      kernel.every(20, () -> node.ifAwake(() -> node.broadcast.onTick(now())));
      kernel.every(250, () -> node.ifAwake(node::gossip));
      node.later(100, node::subscribe);
      node.later(300, () -> node.publish(false));
      node.later(300, () -> node.publish(true));
    }
    kernel.runUntil(END_MILLIS + QUIET_MILLIS);
    history.subscriptions().forEach(it -> it.isClosed |= it.node == 0 && fault == Fault.DEATH);
    return this;
  }

  int size() {
    return nodes.size();
  }

  private Moment now() {
    return new Moment(kernel.now(), 1_000_000 + kernel.now());
  }

  private boolean lasts(long sinceMillis) {
    return kernel.now() >= FAULT_MILLIS + sinceMillis && kernel.now() < healMillis;
  }

  private boolean isCut(int from, int to) {
    return lasts(0) && switch (fault) {
      case NONE, FREEZE, LATE_RESULT -> false;
      case DEATH, ISOLATION -> from == 0 || to == 0;
      case CUT_FROM_ONE_PEER -> from + to == 1;
      case ONE_WAY -> (isDeaf ? to : from) == 0;
    };
  }

  private final class Node implements Subscribers {
    private final int index;
    private final Broadcast broadcast;
    /** By sender. Each link has its own delay, and keeps its order. */
    private final long[] delayMillis;
    private final long[] arrivalMillis;
    private final List<Deque<Envelope>> sockets = new ArrayList<>();
    private MessageHistory.Subscription subscription;
    private boolean isListening;

    private Node(int index, int size) {
      this.index = index;
      this.broadcast = new Broadcast(new NodeId(index + 1), random.nextLong(),
          new Broadcast.Limits(2_000, 1 << 20, 2 * NOTICE_MILLIS),
          this, (to, envelope) -> nodes.get((int) to.value() - 1).receive(index, envelope), now());
      this.delayMillis = random.longs(size, 1, 20).toArray();
      this.arrivalMillis = new long[size];
      IntStream.range(0, size).forEach(peer -> sockets.add(new ArrayDeque<>()));
    }

    private boolean isAwake() { return index > 0 || !lasts(0) || (fault != Fault.DEATH && fault != Fault.FREEZE); }

    private void ifAwake(Runnable event) {
      if (isAwake()) {
        event.run();
      }
    }

    /** After a freeze, the events that have waited run in any order. */
    private void later(long millis, Runnable event) {
      kernel.after(millis, () -> {
        if (isAwake()) {
          event.run();
        } else if (fault == Fault.FREEZE) {
          later(healMillis - kernel.now() + random.nextInt(30), event);
        }
      });
    }

    private void receive(int from, Envelope whole) {
      if (isCut(from, index)) {
        return;
      }
      var sent = mutant != Mutant.RELAYS_NOTHING
          ? whole
          : new Envelope(whole.sender(), whole.number(), whole.sent(), whole.wanted(), whole.relayed(), whole.ack(),
              List.of(), whole.part());
      sockets.get(from).add(
          EnvelopeCodec.decode(EnvelopeCodec.header(sent), sent.part().map(EnvelopeCodec::body).orElse(Bytes.EMPTY)));
      arrivalMillis[from] = Math.max(arrivalMillis[from], kernel.now() + delayMillis[from] + random.nextInt(3));
      later(arrivalMillis[from] - kernel.now(), () -> broadcast.onEnvelope(sockets.get(from).remove(), now()));
    }

    private void gossip() {
      boolean isSilent = fault == Fault.FREEZE || isCut(0, 2) || isCut(2, 0);
      broadcast.onMembers(nodes.stream().filter(other -> other.index != index).map(other -> {
        boolean isAway = lasts(NOTICE_MILLIS)
            && (isCut(index, other.index) || isCut(other.index, index) || (isSilent && other.index == 0));
        return new Broadcast.Member(new NodeId(other.index + 1), !isAway,
            isSilent && other.index == 0 && lasts(2 * NOTICE_MILLIS), 0);
      }).toList(), now());
    }

    private void subscribe() {
      long begin = kernel.now();
      if (isListening) {
        subscription = history.subscribe(index);
        return;
      }
      broadcast.listen(KINDS, isCertain -> {
        isListening = true;
        onReply(begin, isCertain);
        subscription = history.subscribe(index);
      }, now());
    }

    private void publish(boolean commits) {
      if (kernel.now() > END_MILLIS) {
        return;
      }
      Runnable next = () -> later(random.nextInt(40), () -> publish(commits));
      if (!broadcast.reachesMajority() || (commits && index == 0 && (isCut(0, 2) || isCut(2, 0)))) {
        later(10, next);
        return;
      }
      var keys = commits ? random.ints(2, 0, KEYS).distinct().boxed().toList() : List.<Integer>of();
      var command = history.begin(keys);
      var message = new Message(Message.Kind.CHANNEL, BigEndian.of((long) command.id), Bytes.EMPTY);
      var announcement = new Announcement(List.of(message), commit(keys), false);
      long resultMillis = fault == Fault.LATE_RESULT && index == 0 && lasts(0)
          ? healMillis - kernel.now()
          : random.nextInt(40);
      later(commits ? resultMillis : 0, () -> announce(announcement, command, next));
    }

    private List<KeyLink> commit(List<Integer> keys) {
      var links = new ArrayList<KeyLink>();
      for (int key : mutant == Mutant.HAS_NO_LINKS ? List.<Integer>of() : keys) {
        links.add(new KeyLink(key, lastHlc[key], Math.max(lastHlc[key] + 1, Hlc.atMillis(now().wallMillis()))));
        lastHlc[key] = links.getLast().hlc();
      }
      return links;
    }

    private void announce(Announcement announcement, MessageHistory.Command command, Runnable next) {
      long begin = kernel.now();
      broadcast.announce(announcement, reception -> {
        onReply(begin, reception.isCertain());
        wrongCounts += reception.receivers(0) == nodes.size() && reception.ownReceivers(0) == 1 ? 0 : 1;
        if (reception.isCertain() || mutant == Mutant.IGNORES_REFUSALS) {
          history.acknowledge(command);
        }
        next.run();
      }, now());
      later(0, () -> broadcast.flush(now()));
    }

    private void onReply(long beginMillis, boolean isCertain) {
      if (index > 0) {
        waitsMillis.add(kernel.now() - beginMillis);
        errorsOfWellNodes += isCertain ? 0 : 1;
      }
    }

    @Override
    public Parcel address(Message message, boolean isOwn) {
      var to = subscription;
      return to == null ? Parcel.EMPTY : new Parcel() {
        @Override
        public int receivers() {
          return 1;
        }

        @Override
        public void deliver() {
          if (!to.isClosed) {
            to.received.add(history.command((int) BigEndian.read(message.name())));
          }
        }

        @Override
        public void disconnect() {
          throw new AssertionError("no announcement is final");
        }
      };
    }

    @Override
    public void disconnect(int kinds, String reason) {
      if (subscription != null && (kinds & KINDS) != 0 && mutant != Mutant.IGNORES_GAPS) {
        subscription.isClosed = true;
        subscription = null;
        later(50, this::subscribe);
      }
    }
  }
}
