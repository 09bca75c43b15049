package dev.torc.cluster.membership.gossip;

import dev.torc.cluster.data.policy.Policy;
import dev.torc.cluster.data.policy.PolicyEntry;
import dev.torc.cluster.data.policy.PolicyLayers;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.data.time.ConfirmedTime;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.membership.detection.ClockWatch;
import dev.torc.cluster.membership.detection.Detector;
import dev.torc.cluster.membership.detection.HealthReport;
import dev.torc.cluster.membership.detection.OwnPauses;
import dev.torc.cluster.membership.detection.Rumours;
import dev.torc.cluster.membership.gossip.GossipEffect.ClockJudged;
import dev.torc.cluster.membership.gossip.GossipEffect.FetchState;
import dev.torc.cluster.membership.gossip.GossipEffect.Formed;
import dev.torc.cluster.membership.gossip.GossipEffect.MembersChanged;
import dev.torc.cluster.membership.gossip.GossipEffect.NewcomerRefused;
import dev.torc.cluster.membership.gossip.GossipEffect.Outlived;
import dev.torc.cluster.membership.gossip.GossipEffect.PoliciesChanged;
import dev.torc.cluster.membership.gossip.GossipEffect.Refused;
import dev.torc.cluster.membership.gossip.GossipEffect.RingChanged;
import dev.torc.cluster.membership.gossip.GossipEffect.SendGossip;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.GossipMessage;
import dev.torc.cluster.network.message.GossipMessage.Ack;
import dev.torc.cluster.network.message.GossipMessage.Ack2;
import dev.torc.cluster.network.message.GossipMessage.Beat;
import dev.torc.cluster.network.message.GossipMessage.Ping;
import dev.torc.cluster.network.message.GossipMessage.Policies;
import dev.torc.cluster.network.message.GossipMessage.Pong;
import dev.torc.cluster.network.message.GossipMessage.State;
import dev.torc.cluster.network.message.GossipMessage.Syn;
import dev.torc.cluster.network.message.GossipMessage.Want;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberAccess;
import dev.torc.cluster.network.message.MemberDigest;
import dev.torc.cluster.network.message.MemberState;
import dev.torc.cluster.network.message.NodeLoad;
import dev.torc.cluster.network.message.Suspicion;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Keeps the list of members the same on all nodes by gossip, without a leader.
 *
 * <p>
 * At each interval a node raises its heartbeat and sends it to its monitors and to some random peers. Recent changes go
 * with it, and digests of random members. If a digest names an entry that the receiver lacks, the receiver asks for the
 * entry. In every tenth round two nodes exchange digests in three messages ({@link Syn}, {@link Ack}, {@link Ack2}). If
 * their tables still differ after that, one fetches the whole state of the other over TCP. A change reaches all of n
 * nodes in O(log n) rounds. The {@link Detector} decides from the heartbeats which peers are up.
 *
 * <p>
 * Messages may be lost, late or repeated. Each is complete in itself, and every entry is merged by one rule
 * ({@link MemberTable}), so the order of messages does not matter. Now and then a node also sends to a peer that is
 * down. So the halves of a partition find each other again. {@link Founding} describes how the first nodes form a ring.
 *
 * <p>
 * Sources: Demers et al., "Epidemic algorithms for replicated database maintenance" (1987); van Renesse et al., "A
 * gossip-style failure detection service" (1998).
 */
public final class Gossiper {
  private static final int ROUNDS_PER_EXCHANGE = 10;
  /** An entry is large, and a member that missed one asks for it. So it is passed on less often than a vote. */
  private static final int TRANSMISSIONS = 1;
  /** Clients wait for the first confirmed time. So in these rounds the monitors are asked for it at each tick. */
  private static final int FIRST_ROUNDS = 2;
  private static final long FETCH_AGAIN_MILLIS = 500;
  private static final int MAX_REPORTED_NEWCOMERS = 1_000;

  private final GossipConfig config;
  private final MemberTable table;
  private final OwnEntry own;
  private final Rumours<NodeId> changedEntries;
  private final OwnPauses pauses = new OwnPauses();
  private final Detector detector;
  private final Composer composer;
  private final Targets targets;
  private final PolicyGossip policies;
  private final ClockWatch clocks;
  private final Reconciliation reconciliation = new Reconciliation();
  private final Announcements announcements = new Announcements();
  private final TreeSet<NodeId> reportedNewcomers = new TreeSet<>();

  private boolean started;
  /** Whether this node cannot be a member. Then it sends nothing more. */
  private boolean refused;
  /** Whether this node may be a copy of another one, or has no identity yet. Then it sends and founds nothing. */
  private boolean isHeld;
  private long awakeMillis;
  private long nextRoundMillis;
  private long round;
  /** The {@link MemberTable#structure} that the lists of members were made from. */
  private int structure = -1;
  /** Whether an entry has changed since the last announcement. */
  private boolean changed = true;
  /** The topology that this node follows; empty until the cluster has agreed on its first one. */
  private Optional<Topology> topology = Optional.empty();
  private long epoch;
  private long nextFetchMillis = Long.MIN_VALUE;
  /** When to ask again for the members to be persisted, after that has failed. */
  private long savesAtMillis;
  private ConfirmedTime time = ConfirmedTime.NONE;

  /**
   * @param self as configured, with a generation that was raised and synced before; its place in the ring is taken from
   *   {@code persisted}
   * @param seeds the addresses at which to find a first peer; this node may be among them
   * @param persisted the entries of the last {@link MembersChanged}, of this run or an earlier one; empty at the first
   *   start
   * @param policies those of the configuration, and those of the last {@link PoliciesChanged}
   */
  public Gossiper(Member self, List<Address> seeds, List<Member> persisted, PolicyLayers policies, GossipConfig config,
      RandomGenerator random) {
    this.config = config;
    this.table = new MemberTable(self, persisted);
    this.own = new OwnEntry(table);
    this.changedEntries = new Rumours<>(TRANSMISSIONS, Comparator.<NodeId>naturalOrder(), random);
    this.detector = new Detector(self.id(), config.detection(), config.intervalMillis(),
        config.fanout() * Composer.DIGESTS, pauses, random);
    this.composer = new Composer(config, table, changedEntries, detector, random);
    var others = seeds.stream().filter(seed -> !seed.equals(new Address(self.host(), self.peerPort()))).toList();
    this.targets = new Targets(config, others, table, detector, random);
    this.policies = new PolicyGossip(config, self.id(), policies, () -> Format.ofCluster(members()), random);
    this.clocks = new ClockWatch(config.maxClockSkewMillis(), pauses);
  }

  private CurrentEvent event(Moment now) {
    awakeMillis = pauses.awake(now);
    followMembers();
    return new CurrentEvent(now, config, table, targets);
  }

  /** Keeps this node out of gossip until {@link #release}. A member still learns from what arrives. */
  public void hold() {
    isHeld = true;
  }

  /** The next tick begins a round. */
  public void release(Moment now) {
    isHeld = false;
    changed = true;
    nextRoundMillis = now.steadyMillis();
  }

  // What a node sends by itself.

  /** To be called some ten times a second. The first call reports what is known from the start. */
  public List<GossipEffect> onTick(Moment now) {
    if (refused) {
      return List.of();
    }
    var event = event(now);
    if (!started) {
      started = true;
      nextRoundMillis = now.steadyMillis();
      start(event);
    }
    detector.onTick(awakeMillis, event);
    boolean isSilent = isSilent();
    settle(event);
    boolean isAccused = own.takeAccusation();
    if (!refused && (now.steadyMillis() >= nextRoundMillis || isAccused)) {
      nextRoundMillis = Math.max(Math.min(nextRoundMillis, now.steadyMillis()) + config.intervalMillis(),
          now.steadyMillis() + config.intervalMillis() / 2);
      policies.dropExpired(now);
      policies.news().ifPresent(event.effects::add);
      if (!isSilent) {
        sendRound(event);
      }
      clocks.review(detector::isUp)
          .ifPresent(clock -> event.effects.add(new ClockJudged(clock.isTrusted(), clock.behindMillis())));
    }
    time = formed() ? clocks.confirm(detector.ownMonitors(), now) : time;
    if (round <= FIRST_ROUNDS) {
      askForTime(event);
    }
    return withoutMessagesIfSilent(event.effects);
  }

  private void start(CurrentEvent event) {
    for (Member peer : table.peers()) {
      detector.observe(peer.digest(), awakeMillis, event);
    }
    if (formed()) {
      changedEntries.add(table.self().id());
    }
  }

  /**
   * A heartbeat goes to all monitors and to some random peers. An exchange goes to one of those peers in every tenth
   * round, and to all of them until the cluster has formed. The traffic does not grow with the number of members.
   */
  private void sendRound(CurrentEvent event) {
    round++;
    own.renew(awakeMillis);
    clocks.onRound(table.self().digest(), event.now);
    long wallMillis = event.now.wallMillis();
    var live = targets.live(config.fanout(), Optional.empty());
    beat(live, event);
    detector.onRound();
    if (!formed()) {
      live.forEach(peer -> event.send(peer, composer.syn(wallMillis, policies.digest(), epoch)));
    } else if (round % ROUNDS_PER_EXCHANGE == 1 && !live.isEmpty()) {
      event.send(live.getFirst(), composer.syn(wallMillis, policies.digest(), epoch));
    }
    askForTime(event);
    targets.seed(live.isEmpty())
        .ifPresent(seed -> event.send(seed, composer.syn(wallMillis, policies.digest(), epoch)));
    targets.dead().ifPresent(dead -> event.send(dead, composer.syn(wallMillis, policies.digest(), epoch)));
  }

  private void askForTime(CurrentEvent event) {
    if (formed() && !refused && clocks.needsSamples(event.now)) {
      detector.ownMonitors().stream().filter(detector::isUp)
          .forEach(monitor -> event.send(monitor, new Ping(config.cluster(), table.self().id(), monitor, false)));
    }
  }

  /** The random peers get digests of other members with the heartbeat. The monitors get the heartbeat alone. */
  private void beat(List<NodeId> live, CurrentEvent event) {
    long wallMillis = event.now.wallMillis();
    live.forEach(peer -> event.send(peer, composer.beat(wallMillis, policies.digest(), epoch, 1, Composer.DIGESTS)));
    var monitors = new TreeSet<>(detector.ownMonitors());
    live.forEach(monitors::remove);
    if (!monitors.isEmpty()) {
      var beat = composer.beat(wallMillis, policies.digest(), epoch, monitors.size(), 0);
      monitors.forEach(monitor -> event.send(monitor, beat));
    }
  }

  // What a node answers.

  /** @param from the sender, to which the answer goes in the format of the message */
  public List<GossipEffect> onGossip(GossipMessage message, Contact from, Moment now) {
    if (refused || !message.cluster().equals(config.cluster()) || isHeld && !formed() || isForeign(message)) {
      return List.of();
    }
    var event = event(now);
    receive(message, from, event);
    settle(event);
    if (!refused) {
      event.effects.addAll(event.answers);
    }
    boolean isOfStranger = message instanceof Beat beat && table.member(beat.sender().id()) == null;
    if (formed() && !refused && !isOfStranger) {
      var pages = policies.onGossip(message, now);
      policies.news().ifPresent(event.effects::add);
      pages.forEach(page -> event.send(from, page));
    }
    return withoutMessagesIfSilent(event.effects);
  }

  /**
   * Whether the message is from a member of another cluster with the same name. Such a cluster arises at the members'
   * addresses if nodes start without their volumes. Its topology and its policies must not reach this one.
   */
  public boolean isForeign(GossipMessage message) {
    var entries = switch (message) {
      case Syn syn -> syn.entries();
      case State state -> state.entries();
      default -> List.<Member>of();
    };
    return formed()
        && entries.stream().anyMatch(it -> it.state() == MemberState.NORMAL && it.founders() != self().founders());
  }

  private void receive(GossipMessage message, Contact from, CurrentEvent event) {
    switch (message) {
      case Beat beat -> onBeat(beat, from, event);
      case Syn syn -> onSyn(syn, from, event);
      case Ack ack -> onAck(ack, from, event);
      case Ack2 ack2 -> learnEntries(ack2.entries(), event);
      case Want want -> sendWanted(want.wants(), from, event);
      case Ping ping -> onPing(ping, from, event);
      case Pong pong -> onPong(pong, event);
      case State state -> {
        learnEntries(state.entries(), event);
        learnVotes(state.suspicions());
      }
      case Policies page -> {
        // PolicyGossip takes them, once the cluster has formed.
      }
    }
  }

  /** Votes come last, because a later heartbeat in the same message refutes them. */
  private void onBeat(Beat beat, Contact from, CurrentEvent event) {
    learnEntries(beat.entries(), event);
    composer.successorOf(beat.sender()).ifPresent(later -> sendWanted(List.of(later.id()), from, event));
    watchClock(beat.sender(), beat.wallMillis(), beat.digests(), from, event);
    fetchIfLater(beat.epoch(), from, event);
    var want = composer.want(beat);
    learnDigest(beat.sender(), event);
    learnDigests(beat.digests(), event);
    learnVotes(beat.suspicions());
    if (!want.wants().isEmpty()) {
      event.answer(from, want);
    }
  }

  private void onSyn(Syn syn, Contact from, CurrentEvent event) {
    learnEntries(syn.entries(), event);
    if (!syn.entries().isEmpty()) {
      watchClock(syn.entries().getFirst().digest(), syn.wallMillis(), syn.digests(), from, event);
    }
    fetchIfLater(syn.epoch(), from, event);
    event.answer(from, composer.ack(syn, detector.suspicions()));
    learnDigests(syn.digests(), event);
    fetchIfViewsDiffer(syn.view(), from, event);
  }

  /** The votes in it may be old. If the sender has missed the end of one, it alone gets the entry of the suspect. */
  private void onAck(Ack ack, Contact from, CurrentEvent event) {
    learnEntries(ack.entries(), event);
    learnDigests(ack.beats(), event);
    var missed = ack.suspicions().stream().filter(detector::canRefute).map(Suspicion::suspect);
    sendWanted(Stream.concat(ack.wants().stream(), missed).toList(), from, event);
    learnVotes(ack.suspicions().stream().filter(vote -> !detector.canRefute(vote)).toList());
    fetchIfViewsDiffer(ack.view(), from, event);
  }

  private void watchClock(MemberDigest sender, long theirWallMillis, List<MemberDigest> digests, Contact from,
      CurrentEvent event) {
    if (!detector.isUp(sender.id())) {
      return;
    }
    clocks.observe(sender.id(), theirWallMillis, digests, event.now, awakeMillis);
    if (clocks.isFarAhead(theirWallMillis, event.now.wallMillis())) {
      event.answer(from, composer.echo(event.now.wallMillis(), policies.digest(), epoch, sender));
    }
  }

  private void sendWanted(List<NodeId> wants, Contact from, CurrentEvent event) {
    if (!wants.isEmpty()) {
      event.answer(from, composer.ack2(wants));
    }
  }

  /** The state of the other node contains its topology. */
  private void fetchIfLater(long theirEpoch, Contact from, CurrentEvent event) {
    if (epoch > 0 && theirEpoch > epoch && awakeMillis >= nextFetchMillis) {
      nextFetchMillis = awakeMillis + FETCH_AGAIN_MILLIS;
      event.effects.add(new FetchState(from));
    }
  }

  private void fetchIfViewsDiffer(long theirView, Contact from, CurrentEvent event) {
    reconciliation.onView(theirView == table.view(), from, awakeMillis).ifPresent(event.answers::add);
  }

  /**
   * The answer carries a heartbeat that is later than any that the asking node can know. The time of this node follows,
   * for {@link ClockWatch}.
   */
  private void onPing(Ping ping, Contact from, CurrentEvent event) {
    if (ping.target().equals(table.self().id())) {
      own.beat();
      event.answer(from, new Pong(config.cluster(), ping.asker(), table.self().digest(), ping.isRelayed()));
      if (!ping.isRelayed() && table.member(ping.asker()) instanceof Member asker) {
        event.answer(from, composer.echo(event.now.wallMillis(), policies.digest(), epoch, asker.digest()));
      }
    } else if (!ping.isRelayed()) {
      relay(ping.target(), new Ping(config.cluster(), ping.asker(), ping.target(), true), event);
    }
  }

  private void onPong(Pong pong, CurrentEvent event) {
    learnDigest(pong.target(), event);
    if (pong.isRelayed() && !pong.asker().equals(table.self().id())) {
      relay(pong.asker(), new Pong(config.cluster(), pong.asker(), pong.target(), false), event);
    }
  }

  private void relay(NodeId to, GossipMessage message, CurrentEvent event) {
    Member member = table.member(to);
    if (member != null) {
      event.answer(targets.contact(member), message);
    }
  }

  // What a node learns.

  /** The detector must know a new member before its heartbeat, so this runs before anything is observed. */
  private void followMembers() {
    if (structure == table.structure()) {
      return;
    }
    structure = table.structure();
    var all = table.members().stream().filter(member -> member.state() != MemberState.LEFT).map(Member::id).toList();
    var peers = all.stream().filter(id -> !id.equals(table.self().id())).toList();
    detector.onMembers(all, awakeMillis);
    composer.onMembers(peers);
    targets.onMembers(peers);
  }

  private void learnEntries(List<Member> entries, CurrentEvent event) {
    var heard = new ArrayList<MemberDigest>();
    for (Member entry : entries) {
      if (entry.id().equals(table.self().id())) {
        own.compare(entry);
      } else {
        merge(entry, heard, event);
      }
    }
    followMembers();
    heard.forEach(digest -> detector.observe(digest, awakeMillis, event));
  }

  /** A change of the figures alone is not passed on. A member that lacks it asks for the entry. */
  private void merge(Member entry, List<MemberDigest> heard, CurrentEvent event) {
    Member before = table.member(entry.id());
    switch (table.merge(entry)) {
      case STALE -> changedEntries.onSent(entry.id(), 1, table.size());
      case REFUSED -> reportNewcomer(entry, event);
      case ANOTHER_LIFE -> event.send(targets.contact(entry), composer.ack2(List.of(entry.id())));
      case BEAT -> heard.add(entry.digest());
      case CHANGED -> {
        heard.add(entry.digest());
        changed = true;
        boolean hasOtherFitness = before != null && !before.load().fitness().equals(entry.load().fitness());
        if (hasOtherFitness) {
          event.effects.add(new GossipEffect.FitnessChanged(entry.id()));
        }
        if (before == null || hasOtherFitness || !before.standsAs(entry)
            || entry.load().databases().addsTo(before.load().databases())) {
          changedEntries.add(entry.id());
        }
      }
    }
  }

  private void reportNewcomer(Member newcomer, CurrentEvent event) {
    if (reportedNewcomers.size() < MAX_REPORTED_NEWCOMERS && reportedNewcomers.add(newcomer.id())) {
      event.effects.add(new NewcomerRefused(newcomer));
    }
  }

  private void learnDigests(List<MemberDigest> digests, CurrentEvent event) {
    for (MemberDigest digest : digests) {
      detector.onHearsay(digest);
      learnDigest(digest, event);
    }
  }

  private void learnDigest(MemberDigest digest, CurrentEvent event) {
    if (digest.id().equals(table.self().id())) {
      own.compare(digest);
    } else {
      table.merge(digest);
      detector.observe(digest, awakeMillis, event);
    }
  }

  private void learnVotes(List<Suspicion> votes) {
    for (Suspicion vote : votes) {
      if (vote.suspect().equals(table.self().id())) {
        own.refute(vote);
      } else {
        detector.onSuspicion(vote);
      }
    }
  }

  // What follows from it.

  /** After a change: takes the next step of the founding, then announces what has changed. */
  private void settle(CurrentEvent event) {
    if (refused) {
      return;
    }
    if (own.laterLife().isPresent()) {
      refused = true;
      event.effects.add(new Outlived(own.laterLife().getAsLong()));
      return;
    }
    boolean wasChanged = changed;
    changed = false;
    if (announcements.isOwed() ? awakeMillis < savesAtMillis : !wasChanged) {
      return;
    }
    for (boolean again = true; again && !formed() && !isHeld;) {
      again = found(event);
    }
    if (!refused) {
      announcements.announce(table, event.effects);
    }
  }

  /** Returns whether the next step of the founding may follow at once. */
  private boolean found(CurrentEvent event) {
    Member self = table.self();
    return switch (Founding.judge(self, table.members(), config)) {
      case Founding.Verdict.Wait() -> false;
      case Founding.Verdict.Publish(int position, long founders) ->
        publish(self.withStanding(MemberState.FOUNDING, founders, position));
      case Founding.Verdict.Form() -> publish(
          self.withStanding(MemberState.NORMAL, self.founders(), self.position()));
      case Founding.Verdict.Refuse(String reason) -> {
        refused = true;
        event.effects.add(new Refused(reason));
        yield false;
      }
    };
  }

  private boolean publish(Member self) {
    table.setSelf(self.revised());
    changedEntries.add(self.id());
    return true;
  }

  /**
   * The entries of the last {@link MembersChanged} could not be persisted. This node sends nothing until they are,
   * because other nodes might build on what it does not know after a restart. It asks again at each interval.
   *
   * @param behind the effects after it, none of which was performed
   * @return those of them that are to be performed all the same
   */
  public List<GossipEffect> onUnsaved(List<GossipEffect> behind) {
    announcements.onUnsaved(behind);
    savesAtMillis = awakeMillis + config.intervalMillis();
    return withoutMessagesIfSilent(behind).stream()
        .filter(effect -> !(effect instanceof RingChanged) && !(effect instanceof Formed)).toList();
  }

  private List<GossipEffect> withoutMessagesIfSilent(List<GossipEffect> effects) {
    return isSilent() ? effects.stream().filter(effect -> !(effect instanceof SendGossip)).toList() : effects;
  }

  private boolean isSilent() { return isHeld || announcements.isOwed(); }

  /**
   * A client of this node changes the policy of a prefix.
   *
   * @param policy is added to the prefix's policy; empty to remove that
   * @return a {@link PoliciesChanged}, and messages to some peers; nothing if the cluster has not formed or has no room
   * for another prefix
   */
  public List<GossipEffect> onPolicy(Bytes prefix, Optional<Policy> policy, Moment now) {
    var effects = new ArrayList<GossipEffect>();
    if (!refused && formed() && policies.change(prefix, policy, now)) {
      policies.news().ifPresent(effects::add);
      for (NodeId peer : targets.live(config.fanout(), Optional.empty())) {
        effects.add(new SendGossip(targets.contact(table.member(peer)), policies.latest(false)));
      }
    }
    return withoutMessagesIfSilent(effects);
  }

  /** Takes changed policies from a member whose client waits for them to be in force here. */
  public List<GossipEffect> onPolicies(List<PolicyEntry> entries, Moment now) {
    if (!refused && formed()) {
      policies.onEntries(entries, now);
    }
    return policies.news().<List<GossipEffect>>map(List::of).orElse(List.of());
  }

  /**
   * This node follows another topology. From the second epoch on, it alone decides who is a member. The other members
   * hear of it at once.
   */
  public List<GossipEffect> onTopology(Topology latest, Moment now) {
    var event = event(now);
    topology = Optional.of(latest);
    epoch = latest.epoch();
    if (epoch > Topology.FIRST_EPOCH) {
      changed |= table.admit(latest.members().stream().map(TopologyMember::id).toList());
      followMembers();
    }
    return settleAndBeat(event);
  }

  /**
   * This node begins or ends to serve clients. The other members hear of it at once, and send new requests elsewhere.
   */
  public List<GossipEffect> onService(Member.Service service, Moment now) {
    return announce(table.self().withService(service), now);
  }

  /** This node has another key or certificate, or its connections have changed. The others hear of it at once. */
  public List<GossipEffect> onAccess(MemberAccess access, Moment now) {
    return refused || access.equals(table.self().access()) ? List.of() : announce(table.self().withAccess(access), now);
  }

  /** This node has judged its fitness. The others hear of a change at once. */
  public List<GossipEffect> onFitness(Fitness fitness, Moment now) {
    var self = table.self();
    var effects = new ArrayList<GossipEffect>();
    if (!refused && !fitness.equals(self.load().fitness())) {
      effects.addAll(announce(self.withLoad(self.load().with(fitness)), now));
      effects.add(new GossipEffect.FitnessChanged(self.id()));
    }
    return effects;
  }

  private List<GossipEffect> announce(Member self, Moment now) {
    var event = event(now);
    publish(self);
    changed = true;
    return settleAndBeat(event);
  }

  private List<GossipEffect> settleAndBeat(CurrentEvent event) {
    settle(event);
    if (formed() && !refused) {
      beat(targets.live(config.fanout(), Optional.empty()), event);
    }
    return withoutMessagesIfSilent(event.effects);
  }

  /** Takes the entry of a node that has just joined through this one. */
  public void onJoined(Member newcomer) {
    if (table.merge(newcomer) == MemberTable.Merge.CHANGED) {
      changed = true;
      changedEntries.add(newcomer.id());
    }
  }

  /** Takes this node's load, which the other members get with one of the next rounds. */
  public void onLoad(NodeLoad newLoad) {
    own.onLoad(newLoad);
  }

  // What a node knows.

  /** As of the last tick. Gossip itself gets the machine's time, because it compares the clocks. */
  public ConfirmedTime time() {
    return time;
  }

  public PolicyLayers policies() {
    return policies.layers();
  }

  /** Whether the last digest of policies from a peer is recent, and was equal to that of this node. */
  public boolean hasConfirmedPolicies(Moment now) {
    return policies.isConfirmed(now);
  }

  /** All known members by id, with this node and those that left. */
  public List<Member> members() {
    return List.copyOf(table.members());
  }

  public Member self() {
    return table.self();
  }

  /**
   * Whether to send requests to the node: it is this one, or a peer that is neither down nor unreached. A held node
   * sends none.
   */
  public boolean alive(NodeId id) {
    return id.equals(table.self().id()) || !isHeld && detector.isUp(id);
  }

  public HealthReport health(Moment now) {
    return detector.report(pauses.awake(now)).withWrongClocks(clocks.wrongPeers());
  }

  /** The answer to a node that fetches the whole state. */
  public State state() {
    return new State(config.cluster(), members(), detector.suspicions(), topology, Optional.empty(),
        policies().changed().entries());
  }

  /** Whether there is a ring and this node is in it. */
  public boolean formed() {
    return table.self().state() == MemberState.NORMAL;
  }

  /** The members of the ring by id; empty until the cluster has formed. */
  public List<RingMember> ringMembers() {
    return formed() ? table.ringMembers() : List.of();
  }
}
