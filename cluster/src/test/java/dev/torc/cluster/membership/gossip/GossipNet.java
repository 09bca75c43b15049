package dev.torc.cluster.membership.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.policy.PolicyLayers;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.membership.detection.DetectionConfig;
import dev.torc.cluster.membership.detection.PeerHealth;
import dev.torc.cluster.membership.gossip.GossipEffect.FetchState;
import dev.torc.cluster.membership.gossip.GossipEffect.Formed;
import dev.torc.cluster.membership.gossip.GossipEffect.MembersChanged;
import dev.torc.cluster.membership.gossip.GossipEffect.PoliciesChanged;
import dev.torc.cluster.membership.gossip.GossipEffect.SendGossip;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.GossipMessage;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberState;
import dev.torc.cluster.network.wire.gossip.GossipCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Gossipers on one thread, under one seed. The network loses, repeats and delays messages. Nodes pause, and their
 * clocks start at different times and run at different speeds. Every datagram is encoded and measured, and decoded
 * except in large nets.
 */
final class GossipNet {
  static final int TICK_MILLIS = 100;
  static final int CLUSTER_PORT = 7_501;
  /** The address of no node in this net. */
  static final Contact ELSEWHERE = new Contact("h", 1, 1);
  /** Bytes of the IPv4 and UDP headers. */
  static final int HEADER_BYTES = 28;

  final List<Node> nodes = new ArrayList<>();
  final Random random;
  double loss, duplication;
  int maxDelayMillis = 5, largestDatagram;
  long datagrams, datagramBytes, stateBytes;
  boolean decodes = true;
  /** Whether messages from the first node to the second are lost. */
  BiPredicate<Node, Node> cut = (from, to) -> from.group != to.group;
  /** Messages that are dropped before they are sent. */
  Predicate<SendGossip> unsent = send -> false;
  /** Whether the time passes in small steps for a node that was paused, so that it cannot notice the pause. */
  boolean hidesPauses;
  private final TreeMap<String, List<Node>> byHost = new TreeMap<>();
  private final Agenda agenda = new Agenda();
  private final GossipConfig config;
  private Object lastMessage;
  private int lastFormat;
  private byte[] lastDatagram;

  /** A net whose nodes have just formed a cluster. */
  static GossipNet formed(int seed, int nodes, long limitMillis) {
    GossipNet net = new GossipNet(seed, GossipNet.defaults("c", nodes)).addAndStart(nodes);
    net.run(900);
    net.runUntilFormed(limitMillis);
    net.run(1_000);
    return net;
  }

  /** A net of nodes that restart with the data of an earlier cluster, some time after all are back. */
  static GossipNet standing(int seed, int nodes, GossipConfig config) {
    var net = new GossipNet(seed, config);
    net.decodes = nodes < 500;
    for (int i = 0; i < nodes; i++) {
      net.add();
    }
    var entries = new ArrayList<Member>();
    net.nodes.forEach(node -> entries.add(
        node.entry().withGeneration(1).withStanding(MemberState.NORMAL, 17, entries.size())));
    net.nodes.forEach(node -> {
      node.disk = new ArrayList<>(entries);
      // The node's own entry is from its last run, so that it starts as the others know it already.
      node.disk.replaceAll(entry -> entry.id().equals(node.id) ? entry.withGeneration(0) : entry);
      net.agenda.after(net.random.nextInt(800), node::start);
    });
    net.run(10_000);
    net.nodes.forEach(node -> node.events.clear());
    return net;
  }

  GossipNet(long seed, GossipConfig config) {
    this.random = new Random(seed);
    this.config = config;
  }

  final class Node {
    Address address;
    final NodeId id = new NodeId(random.nextLong());
    final long clockZero = random.nextInt(1_000_000);
    final double clockSpeed = 0.98 + random.nextDouble() * 0.04;
    final List<GossipEffect> events = new ArrayList<>();
    private final List<Runnable> inbox = new ArrayList<>();
    List<Member> disk = List.of();
    /** Empty for the first node and one in the middle. */
    List<Address> seeds = List.of();
    PolicyLayers policiesOnDisk = PolicyLayers.EMPTY;
    Gossiper gossiper;
    long generation, life, run, suspendedMillis;
    /** The format of the release that this node runs. */
    int format = Format.CURRENT;
    boolean up, sleeps, diskFails;
    int group, failedSaves;
    /** How long datagrams wait in a queue of this node, while its ticks are on time. */
    int backlogMillis;
    /** The latest one that the node has heard of; empty in tests without topologies. */
    Optional<Topology> topology = Optional.empty();

    Node(Address address) {
      this.address = address;
    }

    void follow(Topology latest) {
      if (topology.isEmpty() || topology.get().epoch() < latest.epoch()) {
        topology = Optional.of(latest);
        perform(gossiper.onTopology(latest, moment()));
      }
    }

    Member entry() {
      return Member.founding(id, "node-" + address.host(), generation, address.host(), 7_001, address.port(), "zone",
          "dc", 1).inLife(life).inFormat(format).withPorts(new Member.ClientPorts(CLUSTER_PORT, 0));
    }

    void start() {
      generation++;
      run++;
      up = true;
      events.clear();
      gossiper = new Gossiper(entry(),
          seeds.isEmpty() ? List.of(nodes.get(0).address, nodes.get(nodes.size() / 2).address) : seeds, disk,
          policiesOnDisk, config, new Random(random.nextLong()));
      tick(run);
    }

    void moveTo(int port) {
      address = new Address(address.host(), port);
    }

    void kill() {
      up = false;
      inbox.clear();
    }

    /** Pauses the node. After that it gets the waiting messages, with a tick after each. */
    void sleep(long millis) {
      sleeps = true;
      long asleep = run;
      long since = nowMillis();
      agenda.after(millis, () -> wake(asleep, since));
    }

    private void wake(long asleep, long since) {
      sleeps = false;
      if (up && run == asleep) {
        long slept = nowMillis() - since;
        for (long step = 0; hidesPauses && step < slept; step += TICK_MILLIS) {
          perform(gossiper.onTick(moment().plus(step - slept)));
        }
        perform(gossiper.onTick(moment()));
        while (!inbox.isEmpty()) {
          inbox.removeFirst().run();
          perform(gossiper.onTick(moment()));
        }
      }
    }

    private void tick(long ofRun) {
      if (up && run == ofRun) {
        if (!sleeps) {
          perform(gossiper.onTick(moment()));
        }
        agenda.after(TICK_MILLIS + random.nextInt(20), () -> tick(ofRun));
      }
    }

    Moment moment() {
      return new Moment(clockZero + (long) (nowMillis() * clockSpeed), nowMillis() + suspendedMillis);
    }

    void perform(List<GossipEffect> effects) {
      for (GossipEffect effect : effects) {
        switch (effect) {
          case MembersChanged unsaved when diskFails -> {
            failedSaves++;
            perform(gossiper.onUnsaved(effects.subList(effects.indexOf(unsaved) + 1, effects.size())));
            return;
          }
          case SendGossip send -> transmit(this, send);
          case FetchState fetch -> agenda.after(2 + random.nextInt(maxDelayMillis), () -> fetch(this, fetch));
          case MembersChanged changed -> {
            disk = changed.members();
            events.add(effect);
          }
          case PoliciesChanged changed -> {
            policiesOnDisk = changed.policies();
            events.add(effect);
          }
          default -> events.add(effect);
        }
      }
    }

    private void receive(long ofRun, Runnable arrival) {
      if (up && run == ofRun) {
        if (sleeps) {
          inbox.add(arrival);
        } else {
          arrival.run();
        }
      }
    }

    boolean formed() {
      return up && gossiper.formed() && events.contains(new Formed());
    }

    long ringDigest() {
      return Ring.of(gossiper.ringMembers(), 3).digest();
    }

    PeerHealth health(Node peer) {
      return gossiper.health(moment()).of(peer.id).orElseThrow();
    }

    <T extends GossipEffect> List<T> saw(Class<T> type) {
      return events.stream().filter(type::isInstance).map(type::cast).toList();
    }
  }

  Node add() {
    return addAt(new Address("host-" + nodes.size(), 17_001));
  }

  Node addAt(Address address) {
    var node = new Node(address);
    nodes.add(node);
    byHost.computeIfAbsent(address.host(), host -> new ArrayList<>()).add(node);
    return node;
  }

  GossipNet addAndStart(int count) {
    for (int i = 0; i < count; i++) {
      add();
    }
    nodes.forEach(node -> agenda.after(random.nextInt(800), node::start));
    return this;
  }

  long nowMillis() {
    return agenda.nowMillis();
  }

  void run(long millis) {
    agenda.run(millis);
  }

  void later(long millis, Runnable event) {
    agenda.after(millis, event);
  }

  /** @return the milliseconds until all nodes that are up had formed */
  long runUntilFormed(long limitMillis) {
    return runUntil(limitMillis,
        () -> nodes.stream().allMatch(node -> node.gossiper != null && (!node.up || node.formed())));
  }

  /** @return the milliseconds until it held, checked every tenth of a second */
  long runUntil(long limitMillis, BooleanSupplier holds) {
    long start = nowMillis();
    while (!holds.getAsBoolean()) {
      assertThat(nowMillis() - start).as("in time").isLessThan(limitMillis);
      run(100);
    }
    return nowMillis() - start;
  }

  private void transmit(Node from, SendGossip send) {
    if (unsent.test(send)) {
      return;
    }
    byte[] datagram = measure(send);
    for (int copies = random.nextDouble() < duplication ? 2 : 1; copies > 0; copies--) {
      if (random.nextDouble() >= loss) {
        agenda.after(1 + random.nextInt(maxDelayMillis), () -> deliver(from, send, datagram));
      }
    }
  }

  byte[] measure(SendGossip send) {
    byte[] datagram = send.message() == lastMessage && send.to().format() == lastFormat
        ? lastDatagram
        : GossipCodec.encode(send.message(), send.to().format());
    lastMessage = send.message();
    lastFormat = send.to().format();
    lastDatagram = datagram;
    if (datagram.length > config.maxDatagramBytes()) {
      throw new AssertionError("a datagram of " + datagram.length + " bytes: " + send.message());
    }
    largestDatagram = Math.max(largestDatagram, datagram.length);
    datagrams++;
    datagramBytes += datagram.length + HEADER_BYTES;
    return datagram;
  }

  private void deliver(Node from, SendGossip send, byte[] datagram) {
    var message = decodes ? GossipCodec.decode(datagram) : send.message();
    for (Node to : byHost.getOrDefault(send.to().host(), List.of())) {
      if (to.address.port() == send.to().port() && !cut.test(from, to)) {
        assertThat(send.to().format()).as("the format of a datagram to %s", to.id).isLessThanOrEqualTo(to.format);
        var sender = new Contact(from.address.host(), from.address.port(), send.to().format());
        Runnable arrival = () -> to.receive(to.run,
            () -> to.perform(to.gossiper.onGossip(message, sender, to.moment())));
        if (to.backlogMillis == 0) {
          arrival.run();
        } else {
          agenda.after(to.backlogMillis, arrival);
        }
      }
    }
  }

  /** TCP needs both directions. */
  private void fetch(Node by, FetchState fetch) {
    for (Node from : byHost.getOrDefault(fetch.from().host(), List.of())) {
      if (from.up && !from.sleeps && from.gossiper != null && !cut.test(from, by) && !cut.test(by, from)) {
        var all = from.gossiper.state();
        // To encode the topology for each of a thousand nodes takes long.
        byte[] told = GossipCodec.encode(decodes
            ? all
            : new GossipMessage.State(all.cluster(), all.entries(), all.suspicions()), fetch.from().format());
        var state = GossipCodec.decode(told);
        stateBytes += told.length;
        by.receive(by.run, () -> {
          by.perform(by.gossiper.onGossip(state, fetch.from(), by.moment()));
          all.topology().ifPresent(by::follow);
        });
      }
    }
  }

  /** The default settings of a node. */
  static GossipConfig defaults(String cluster, int expect) {
    return new GossipConfig(cluster, 1_000, 3, GossipConfig.MAX_DATAGRAM_BYTES, DetectionConfig.DEFAULT, expect, 3,
        5_000);
  }
}
