package dev.torc.cluster.membership.detection;

import dev.torc.cluster.data.ring.IdTable;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.MemberDigest;
import dev.torc.cluster.network.message.Suspicion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * Decides which peers are up.
 *
 * <p>
 * When a peer's silence is too unlikely ({@link PhiAccrual}), this node probes the peer, directly and through other
 * members. If no answer comes, the peer is <em>unreached</em>. If this node is one of the peer's monitors, it also
 * votes against the peer. The peer is <em>down</em> when the votes of two monitors have stood for some seconds and no
 * later heartbeat has refuted them. Only a later heartbeat is a sign of life, whichever member reports it.
 *
 * <p>
 * Each of these rules prevents one kind of false alarm:
 * <ul>
 * <li>Messages get lost. A peer is probed on several ways before it is reported.
 * <li>A single link can break. One vote alone does not make a peer down.
 * <li>A peer can pause for some seconds. Votes must stand for longer than that.
 * <li>This node can pause, or be isolated. Then it does not vote ({@link OwnPauses}).
 * </ul>
 * If fewer than two of a peer's monitors are up, the peer does not become down, even if it is dead. Each node still
 * finds that it does not reach the peer, and sends its requests to other replicas. In a cluster of two nodes one vote
 * is enough, because each node has only one monitor.
 *
 * <p>
 * Sources: Hayashibara et al. (2004); Das, Gupta, Motivala, "SWIM" (2002); Dadgar, Phillips, Currey, "Lifeguard"
 * (2017). Times are in milliseconds that this node was awake.
 */
public final class Detector {
  private static final Comparator<Suspicion> BY_PAIR = Comparator.comparing(Suspicion::suspect)
      .thenComparing(Suspicion::observer);
  private static final int TRANSMISSIONS = 3;
  /**
   * After much loss, nearly all peers have a refuted vote, and few of their heartbeats fit into a datagram. So each is
   * passed on for at most so many rounds. A member that has missed one gets it in an exchange of digests.
   */
  private static final int REFUTATION_ROUNDS = 8;
  private static final int VOTES = 2;
  /** How often the peers are reviewed that this node does not monitor. There may be a thousand of them. */
  private static final int REVIEW_MILLIS = 5_000;
  /** Limits the probes of peers that this node does not monitor, for the case that all fall silent at once. */
  private static final int MAX_PROBES = 8;

  private final NodeId self;
  private final DetectionConfig config;
  private final Rhythm rhythm;
  private final Monitors monitors;
  private final OwnPauses pauses;
  private final Rumours<Suspicion> votes;
  private final Rumours<NodeId> refuted;
  private final Suspicions suspicions = new Suspicions();
  private final IdTable<Peer> peers = new IdTable<>();
  private List<Peer> watched = List.of();
  private final List<Peer> probed = new ArrayList<>();
  private final TreeSet<NodeId> away = new TreeSet<>();
  private long nextReviewMillis = Long.MIN_VALUE;

  /**
   * @param intervalMillis between two heartbeats of a peer
   * @param digestsPerInterval how many heartbeats of random members arrive in one interval
   */
  public Detector(NodeId self, DetectionConfig config, int intervalMillis, int digestsPerInterval, OwnPauses pauses,
      RandomGenerator random) {
    this.self = self;
    this.config = config;
    this.rhythm = new Rhythm(intervalMillis, digestsPerInterval, PhiAccrual.sigmas(config.suspectAt()));
    this.monitors = new Monitors(self, config.monitors());
    this.pauses = pauses;
    this.votes = new Rumours<>(TRANSMISSIONS, BY_PAIR, random);
    this.refuted = new Rumours<>(TRANSMISSIONS, Comparator.<NodeId>naturalOrder(), random);
  }

  /** Carries out the probes of a {@link Detector} and receives its results. */
  public interface Context {
    void probe(NodeId peer);

    /** The peer was heard for the first time, or again after it was unreached or down. */
    void onUp(NodeId peer);

    void onUnreached(NodeId peer);

    void onDown(NodeId peer);
  }

  /** The votes to pass on to other members. */
  public Rumours<Suspicion> votes() {
    return votes;
  }

  /** The peers whose latest heartbeat refutes a vote. The heartbeat is passed on to other members. */
  public Rumours<NodeId> refuted() {
    return refuted;
  }

  /** @param ids all members that have not left, this node among them, by id; the silence of a new one starts now */
  public void onMembers(List<NodeId> ids, long nowMillis) {
    monitors.onMembers(ids);
    var left = new TreeMap<NodeId, Peer>();
    peers.values().forEach(peer -> left.put(peer.id, peer));
    for (NodeId id : ids) {
      if (!id.equals(self) && left.remove(id) == null) {
        peers.put(id, new Peer(id, nowMillis));
      }
    }
    left.values().forEach(this::remove);
    peers.values().forEach(peer -> peer.isWatched = false);
    watched = monitors.watched().stream().map(peers::get).toList();
    watched.forEach(peer -> peer.isWatched = true);
    peers.values().forEach(peer -> peer.expect(rhythm, peers.size()));
  }

  private void remove(Peer peer) {
    peers.remove(peer.id);
    probed.remove(peer);
    away.remove(peer.id);
    dropVotes(peer.id);
  }

  /** Drops the votes against a peer, and stops passing them on. Returns whether there were any. */
  private boolean dropVotes(NodeId suspect) {
    var dropped = suspicions.drop(suspect);
    dropped.forEach(votes::drop);
    return !dropped.isEmpty();
  }

  /**
   * Another member reports a peer's heartbeat. If this node knows no later one, that member does not need to hear that
   * the peer is alive.
   */
  public void onHearsay(MemberDigest digest) {
    Peer peer = peers.get(digest.id());
    if (peer != null && !peer.isNewerThan(digest.generation(), digest.heartbeat())) {
      refuted.onSent(peer.id, 1, peers.size() + 1);
    }
  }

  /** Takes a heartbeat of a member. Ignores it if a later one is known, or if the member has left. */
  public void observe(MemberDigest digest, long nowMillis, Context context) {
    Peer peer = peers.get(digest.id());
    if (peer == null || !peer.isOlderThan(digest.generation(), digest.heartbeat())) {
      return;
    }
    boolean isBack = !peer.isHeard || away.remove(peer.id);
    peer.onHeartbeat(digest, nowMillis);
    peer.expect(rhythm, peers.size());
    if (dropVotes(peer.id)) {
      refuted.add(peer.id);
    }
    if (isBack) {
      context.onUp(peer.id);
    }
  }

  /** Takes another member's vote against a peer. */
  public void onSuspicion(Suspicion vote) {
    Peer peer = peers.get(vote.suspect());
    if (peer == null || !monitors.isMonitor(vote.observer(), vote.suspect())) {
      return;
    }
    if (peer.isNewerThan(vote.generation(), vote.heartbeat())) {
      if (canRefute(vote)) {
        refuted.add(peer.id);
      }
      return;
    }
    if (peer.isOlderThan(vote.generation(), vote.heartbeat())) {
      // The observer heard this heartbeat before it voted. So it refutes older votes, but is no sign of life now.
      boolean isMine = suspicions.isSuspectedBy(self, peer.id);
      peer.generation = vote.generation();
      peer.heartbeat = vote.heartbeat();
      dropVotes(peer.id);
      if (isMine) {
        vote(peer);
      }
    }
    if (suspicions.add(vote)) {
      votes.add(vote);
    }
  }

  /** Whether this node reaches the suspect, and knows a later heartbeat of it than the vote names. */
  public boolean canRefute(Suspicion vote) {
    Peer peer = peers.get(vote.suspect());
    return peer != null && !peer.isAway() && peer.isNewerThan(vote.generation(), vote.heartbeat());
  }

  /** To be called after each round of gossip. */
  public void onRound() {
    refuted.onRound(REFUTATION_ROUNDS);
  }

  public void onTick(long nowMillis, Context context) {
    if (nowMillis >= nextReviewMillis) {
      nextReviewMillis = nowMillis + REVIEW_MILLIS;
      peers.values().forEach(peer -> review(peer, nowMillis, context));
    } else {
      watched.forEach(peer -> review(peer, nowMillis, context));
    }
    endProbes(nowMillis, context);
    for (NodeId confirmed : suspicions.confirmed(nowMillis, config.standMillis(), this::neededVotes)) {
      Peer peer = peers.get(confirmed);
      if (!peer.isDown) {
        peer.isDown = true;
        away.add(confirmed);
        context.onDown(confirmed);
      }
    }
  }

  private void review(Peer peer, long nowMillis, Context context) {
    if (peer.isDown || nowMillis < peer.suspectAtMillis || probed.contains(peer)) {
      return;
    }
    boolean owesVote = peer.isWatched && pauses.mayVote(nowMillis) && !suspicions.isSuspectedBy(self, peer.id)
        && !suspicions.isFull(peer.id);
    if (owesVote || !peer.isUnreached && (peer.isWatched || probed.size() < MAX_PROBES)) {
      peer.probeEndsMillis = nowMillis + config.probeMillis();
      probed.add(peer);
      context.probe(peer.id);
    }
  }

  private void endProbes(long nowMillis, Context context) {
    for (Peer peer : List.copyOf(probed)) {
      if (nowMillis < peer.suspectAtMillis) {
        probed.remove(peer);
      } else if (nowMillis >= peer.probeEndsMillis) {
        probed.remove(peer);
        if (!peer.isUnreached) {
          peer.isUnreached = true;
          away.add(peer.id);
          context.onUnreached(peer.id);
        }
        if (isIsolated(nowMillis)) {
          pauses.holdVotes(nowMillis);
        }
        if (peer.isWatched && pauses.mayVote(nowMillis)) {
          vote(peer);
        }
      }
    }
  }

  /** A member that has just joined may not have been heard of yet. */
  private void vote(Peer peer) {
    if (peer.heartbeat < 0) {
      return;
    }
    var vote = new Suspicion(peer.id, peer.generation, peer.heartbeat, self);
    if (suspicions.add(vote)) {
      votes.add(vote);
    }
  }

  /**
   * Whether more than half of the peers that this node monitors are silent. Then this node is probably the one that is
   * cut off. If it monitors only one peer, it cannot tell.
   */
  private boolean isIsolated(long nowMillis) {
    int silent = 0;
    for (Peer peer : watched) {
      silent += peer.isDown || nowMillis >= peer.suspectAtMillis ? 1 : 0;
    }
    return watched.size() > 1 && 2 * silent > watched.size();
  }

  private int neededVotes(NodeId suspect) {
    return Math.min(VOTES, monitors.of(suspect).size());
  }

  /** The members that monitor this node. */
  public List<NodeId> ownMonitors() {
    return monitors.of(self);
  }

  /** Whether this node is a monitor of the peer. */
  public boolean isWatched(NodeId id) {
    return peers.get(id) instanceof Peer peer && peer.isWatched;
  }

  /** The peers that are down or unreached. */
  public List<NodeId> away() {
    return List.copyOf(away);
  }

  /** Whether the peer was heard and is neither down nor unreached. */
  public boolean isUp(NodeId id) {
    Peer peer = peers.get(id);
    return peer != null && peer.isHeard && !peer.isAway();
  }

  /** The votes that stand. */
  public List<Suspicion> suspicions() {
    return suspicions.all();
  }

  public HealthReport report(long nowMillis) {
    var healths = new ArrayList<PeerHealth>(peers.size());
    for (Peer peer : peers.values()) {
      var observers = new ArrayList<>(suspicions.observers(peer.id));
      if (peer.isUnreached && !observers.contains(self)) {
        observers.add(self);
      }
      healths.add(new PeerHealth(peer.id, peer.phi(nowMillis), peer.isDown, observers.stream().sorted().toList()));
    }
    return new HealthReport(healths, suspicions.all());
  }
}
