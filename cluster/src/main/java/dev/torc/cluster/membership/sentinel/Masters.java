package dev.torc.cluster.membership.sentinel;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.time.Moment;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The masters as one node knows them. A bucket of names gets its master when a client first asks for it. Any node
 * replaces a master that it finds unfit, under the next version, and gossip spreads the greatest version.
 *
 * <p>
 * Two nodes that do not reach each other replace each other, until the choice falls on a node that both reach.
 */
public final class Masters {
  /** A connection that was only reset is open again within this time. */
  static final long UNFIT_MILLIS = 300;
  /** A node that starts or returns replaces no other node for this time, because it still lacks links. */
  static final long SETTLE_MILLIS = 3_000;
  static final long ISOLATED_MILLIS = 500;

  private static final long GOSSIP_MILLIS = 1_000;
  private static final int FANOUT = 3;

  /**
   * What a node sees of its data centre.
   *
   * @param peers those that it reaches, and that take part
   * @param fit the nodes that it reaches, and that may be masters. It may be one of them
   * @param reachesHalf of all members, with itself
   */
  public record Outlook(List<NodeId> peers, List<NodeId> fit, boolean reachesHalf) {}

  /** What the shell performs. */
  public interface Effects {
    void send(NodeId to, Bytes gossip);

    void onSwitch(Bytes name, NodeId from, NodeId to);

    /** This node was a master, and is unfit. Many clients ask again only when their connection ends. */
    void onDeposed();

    /** This node cannot know the masters any more, or can again. */
    void onIsolation(boolean isIsolated);
  }

  private final NodeId self;
  private final List<Bytes> configured;
  private final RandomGenerator random;
  private final Effects effects;
  private final Map<Integer, MasterChoice> choices = new TreeMap<>();
  private final AskedNames asked = new AskedNames();
  private final Map<NodeId, Long> unfitSinceMillis = new TreeMap<>();
  private Outlook outlook = new Outlook(List.of(), List.of(), false);
  private long reachSinceMillis = Long.MIN_VALUE / 2;
  private long gossipAtMillis = Long.MIN_VALUE;
  private boolean hasNews;
  private boolean isIsolated = true;
  /** Whether a bucket has had this node as its master since it was last deposed. */
  private boolean mayHaveClients;
  private long deposedMillis = Long.MIN_VALUE / 2;

  public Masters(NodeId self, List<Bytes> configured, RandomGenerator random, Effects effects) {
    this.self = self;
    this.configured = configured;
    this.random = random;
    this.effects = effects;
  }

  public boolean isIsolated() { return isIsolated; }

  /** Whether some Sentinel may still send clients to this node. */
  public boolean mayBeNamed(Moment now) {
    return mayHaveClients || now.steadyMillis() - deposedMillis < SETTLE_MILLIS;
  }

  public List<Bytes> names() {
    return Stream.concat(configured.stream(), asked.names().stream()).distinct().toList();
  }

  /** A client of this user asks for the name. */
  public void onAsked(Bytes user, Bytes name) {
    hasNews |= asked.onAsked(user, name);
  }

  public MasterChoice masterOf(Bytes name, Moment now) {
    int bucket = MasterChoice.bucketOf(name);
    if (!choices.containsKey(bucket)) {
      adopt(MasterChoice.among(outlook.fit.isEmpty() ? List.of(self) : outlook.fit, bucket, 1, now));
    }
    return choices.get(bucket);
  }

  /** False if no other node is fit. */
  public boolean replace(MasterChoice old, Moment now) {
    var others = outlook.fit.stream().filter(node -> !node.equals(old.node())).toList();
    if (!others.isEmpty()) {
      adopt(MasterChoice.among(others, old.bucket(), old.version() + 1, now));
    }
    return !others.isEmpty();
  }

  public void onGossip(Bytes gossip) {
    var in = new ByteReader(gossip.array());
    for (var name : in.all(ByteReader::bytes)) {
      hasNews |= asked.onGossip(name);
    }
    in.all(MasterChoice::read).forEach(this::adopt);
  }

  private void adopt(MasterChoice choice) {
    var old = choices.get(choice.bucket());
    if (old != null && !choice.supersedes(old)) {
      return;
    }
    choices.put(choice.bucket(), choice);
    hasNews = true;
    if (old != null && !old.node().equals(choice.node())) {
      Stream.concat(asked.names().stream(), configured.stream()).distinct()
          .filter(name -> MasterChoice.bucketOf(name) == choice.bucket())
          .forEach(name -> effects.onSwitch(name, old.node(), choice.node()));
    }
  }

  /** Called several times a second. */
  public void onTick(Outlook next, Moment now) {
    var before = outlook;
    outlook = next;
    reachSinceMillis = next.reachesHalf == before.reachesHalf ? reachSinceMillis : now.steadyMillis();
    long steadyMillis = now.steadyMillis() - reachSinceMillis;
    if (isIsolated == next.reachesHalf && (isIsolated || steadyMillis >= ISOLATED_MILLIS)) {
      isIsolated = !isIsolated;
      effects.onIsolation(isIsolated);
    }
    if (!choices.isEmpty()) {
      replaceUnfit(next.reachesHalf && steadyMillis >= SETTLE_MILLIS, now);
      gossip(before.peers, now);
      reviewOwnClients(now);
    }
  }

  private void replaceUnfit(boolean isSettled, Moment now) {
    unfitSinceMillis.keySet().removeIf(node -> outlook.fit.contains(node) || !isMaster(node));
    for (var choice : List.copyOf(choices.values())) {
      if (!outlook.fit.contains(choice.node())) {
        long sinceMillis = unfitSinceMillis.computeIfAbsent(choice.node(), first -> now.steadyMillis());
        if (choice.node().equals(self)
            ? outlook.reachesHalf
            : isSettled && now.steadyMillis() - sinceMillis >= UNFIT_MILLIS) {
          replace(choice, now);
        }
      }
    }
  }

  private boolean isMaster(NodeId node) {
    return choices.values().stream().anyMatch(choice -> choice.node().equals(node));
  }

  private void reviewOwnClients(Moment now) {
    if (!isIsolated && isMaster(self)) {
      mayHaveClients = true;
    } else if (mayHaveClients && (isIsolated || !outlook.fit.contains(self))) {
      mayHaveClients = false;
      deposedMillis = now.steadyMillis();
      effects.onDeposed();
    }
  }

  /** A peer that has just connected may have started without any choices, so it gets them at once. */
  private void gossip(List<NodeId> earlierPeers, Moment now) {
    var receivers = new TreeSet<>(outlook.peers);
    earlierPeers.forEach(receivers::remove);
    if (hasNews || now.steadyMillis() >= gossipAtMillis) {
      var drawn = new ArrayList<>(outlook.peers);
      Collections.shuffle(drawn, random);
      drawn.stream().limit(hasNews ? FANOUT : 1).forEach(receivers::add);
      hasNews = false;
      gossipAtMillis = now.steadyMillis() + GOSSIP_MILLIS;
    }
    receivers
        .forEach(peer -> effects.send(peer, new ByteWriter(256).all(asked.names(), (name, out) -> out.bytes(name))
            .all(List.copyOf(choices.values()), MasterChoice::write).finish()));
  }
}
