package dev.torc.cluster.membership.start;

import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.membership.copies.DirectoryLabel;
import dev.torc.cluster.membership.copies.DiskVerdict;
import dev.torc.cluster.membership.gossip.Address;
import dev.torc.cluster.membership.start.Answers.Answer;
import dev.torc.cluster.membership.start.StartEffect.Role;
import dev.torc.cluster.network.message.GossipMessage.State;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberDigest;
import dev.torc.cluster.network.message.MemberState;
import dev.torc.cluster.network.wire.gossip.JoinRequest;
import dev.torc.cluster.network.wire.gossip.MembershipNotice;
import dev.torc.cluster.network.wire.gossip.MembershipNotice.Named;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedSet;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Decides who a node is, for the whole life of its process. It works in rounds: it reads the directory, asks other
 * nodes, and judges their answers. Rounds repeat until the node is a confirmed member.
 *
 * <p>
 * The difficulty is that an empty directory may be a new node or a missing volume, and a full one may be a copy. The
 * node that answers may be outdated, or belong to another cluster at the same address. So these rules hold:
 * <ol>
 * <li>A cluster's id is the digest of its founders. A member ignores the answers of other clusters.
 * <li>Files are set aside as removed only for an epoch that is later than the directory's own.
 * <li>Silence decides nothing. A node that is to join waits, and a member runs in doubt without sending gossip.
 * <li>Founders cannot wait for members that may not exist. So members send a {@link MembershipNotice} to each peer that
 * they do not hear, and a founder of a younger cluster gives way.
 * <li>Of two processes with one identity, the one that never left stays. An empty directory takes an identity only
 * after its process has ended.
 * <li>A node gets the policies before it acts as a member, because they say which slots it holds.
 * </ol>
 *
 * <p>
 * {@link DiskVerdict} decides whether a directory is the latest of its node. {@code Founding} forms a new cluster, and
 * {@link Restoring} one that begins from a backup.
 */
public final class Start {
  /** The pause between two rounds. The shell ticks at least so often. */
  public static final long ROUND_MILLIS = 300;
  /** A process counts as ended if the members get no heartbeat from it in so many rounds. */
  private static final int QUIET_ROUNDS = 10;
  /** A founder that gossip has refused asks so often for its former identity. */
  private static final int ROUNDS_AFTER_REFUSAL = 10;
  /** Founders change their keys while they meet. So a running node accepts the refusal of its key only after this. */
  private static final int KEY_REFUSALS = 3;
  private static final int ROUNDS_PER_NOTICE = 5;
  /** About so many members notify a silent peer each time, however large the cluster is. */
  private static final int NOTICE_SENDERS = 4;

  private final StartConfig config;
  private final RandomGenerator random;
  private final Optional<Restoring> restoring;
  /** The nodes to ask beside the seeds and the members of the directory. */
  private final SequencedSet<Address> heardOf = new LinkedHashSet<>();
  private final List<StartEffect> effects = new ArrayList<>();
  private Directory directory;
  /** As it was before the running node raised its generation. */
  private DirectoryLabel label;
  private Ring ring = Ring.empty();
  /** Empty while no node runs. */
  private Optional<Role> role = Optional.empty();
  private boolean isSettled;
  private boolean hasEnded;
  /** Whether this process has been a confirmed member. */
  private boolean neverLeft;
  private OptionalLong laterLife = OptionalLong.empty();
  private Optional<String> refusal = Optional.empty();
  private int refusedRounds;
  private int keyRefusals;
  /** The node's latest heartbeat from another process, and for how many rounds it has not changed. */
  private Optional<MemberDigest> elsewhere = Optional.empty();
  private int quietRounds;
  /** Whether a cluster has named a member whose identity this empty directory is to take. */
  private boolean isSuccessor;
  /** Whether that member has answered at this node's address, and this node has not answered there since. */
  private boolean isAddressTaken;
  /** Whether the cluster has taken this identity in before. The node may have run since, on another disk. */
  private boolean joinsAgain;
  /** Of all members that answered before the request to join. */
  private PolicyTable policiesAtJoin = PolicyTable.EMPTY;
  private String reported = "";
  private long nextRoundMillis = Long.MIN_VALUE;
  private long rounds;

  public Start(StartConfig config, RandomGenerator random) {
    this.config = config;
    this.random = random;
    this.restoring = config.restoresWith().map(others -> new Restoring(config.address(), others, random));
  }

  /**
   * The first call begins the start.
   *
   * @param members as the running node knows them; empty while none runs
   * @param isAlive whether gossip hears a member. True for the node itself
   */
  public List<StartEffect> onTick(List<Member> members, Predicate<NodeId> isAlive, Moment now) {
    if (!hasEnded && now.steadyMillis() >= nextRoundMillis) {
      nextRoundMillis = now.steadyMillis() + ROUND_MILLIS;
      if (++rounds % ROUNDS_PER_NOTICE == 0) {
        notifySilentPeer(members, isAlive);
      }
      if (!isSettled) {
        effects.add(new StartEffect.Read());
      }
    }
    return taken();
  }

  // A round.

  public List<StartEffect> onDirectory(Directory read) {
    if (role.isPresent() && directory.self().isPresent() && read.self().isEmpty()) {
      // The running node knows better than a file that it is just writing, or has lost.
      return List.of();
    }
    directory = read;
    if (role.isPresent()) {
      isSettled = directory.isFormed() && role.get() != Role.IN_DOUBT;
      neverLeft |= isSettled;
      // A node in doubt must know the entry of this run, to tell its own answers from those of a copy.
      if (!isSettled && role.get() != Role.MEMBER
          && (role.get() != Role.IN_DOUBT || self().generation() > label.generation())) {
        ask();
      }
    } else if (isOfYoungerCluster()) {
      effects.add(new StartEffect.CheckWrites());
    } else if (directory.self().isEmpty()) {
      findIdentity();
    } else if (Address.isWildcard(config.address().host()) && !Address.isWildcard(self().host())
        && !directory.others().isEmpty()) {
      fail(unreachable("this member", config.address()));
    } else {
      // If a node joined with format 4, its stored entry may be one generation ahead of its identity file.
      var own = directory.label().orElseThrow();
      label = new DirectoryLabel(own.id(), Math.max(own.generation(), self().generation()), own.known());
      heardOf.add(Address.of(self()));
      ask();
    }
    return taken();
  }

  /** The members of a directory name its node, also if the file with its identity is lost. */
  private void findIdentity() {
    var named = directory.members().stream()
        .filter(it -> it.name().equals(config.name()) && it.state() != MemberState.LEFT).toList();
    if (directory.label().isEmpty() && named.size() == 1 && directory.cluster() != 0) {
      Collections.addAll(effects, new StartEffect.RestoreIdentity(named.getFirst()), new StartEffect.Read());
    } else if (directory.label().isEmpty() && directory.hasLeft() && !config.joins()) {
      fail("the node of this directory has left its cluster; its files are in the directory removed.… there. torc join"
          + " adds a new node here. To found another cluster, remove these files");
    } else {
      effects.add(new StartEffect.CheckWrites());
    }
  }

  /** @param holdsWrites whether the database of a notified node, or of one without a cluster, holds a write */
  public List<StartEffect> onWrites(boolean holdsWrites) {
    if (holdsWrites && isOfYoungerCluster()) {
      fail(bothClusters(directory.notice().orElseThrow()));
    } else if (holdsWrites) {
      // Only a member that knows this node can take it further.
      refusal = refusal.or(() -> Optional.of("the data directory holds records, but no identity of a node named "
          + config.name() + ". Restore the file torc.node, or start with an empty directory"));
      ask();
    } else if (isOfYoungerCluster()) {
      ring = Ring.empty();
      Collections.addAll(effects, new StartEffect.Abandon(), new StartEffect.Read());
    } else {
      ask();
    }
    return taken();
  }

  private void ask() {
    var nodes = new LinkedHashSet<>(config.seeds());
    directory.others().forEach(member -> nodes.add(Address.of(member)));
    directory.notice().ifPresent(notice -> nodes.add(address(notice.sender())));
    nodes.addAll(heardOf);
    var self = directory.self().filter(any -> !role.equals(Optional.of(Role.FOUNDER)));
    // The own address of a cloned machine leads to its original.
    nodes.add(config.address());
    nodes.removeIf(node -> self.isEmpty() && !isSuccessor && node.equals(config.address()));
    effects.add(new StartEffect.Ask(List.copyOf(nodes), self, directory.members()));
    heardOf.addAll(nodes);
  }

  /** @param keyRefusal why the node cannot get the key that the others demand; empty if it needs none, or has it */
  public List<StartEffect> onAnswers(Answers answers, Optional<String> keyRefusal, Moment now) {
    nextRoundMillis = now.steadyMillis() + ROUND_MILLIS;
    keyRefusals = keyRefusal.isPresent() ? keyRefusals + 1 : 0;
    if (keyRefusal.isPresent() && (role.isEmpty() || keyRefusals >= KEY_REFUSALS)) {
      fail("the cluster does not take this node in: " + keyRefusal.get());
    } else if (directory.self().isEmpty()) {
      judgeAsNew(answers, now);
    } else if (!role.equals(Optional.of(Role.FOUNDER))) {
      judgeAsMember(answers);
    }
    return taken();
  }

  // A node without a cluster.

  private void judgeAsNew(Answers all, Moment now) {
    var members = all.where(answer -> answer.cluster() != 0
        && directory.notice().filter(notice -> notice.founders() != answer.cluster()).isEmpty());
    // A seed may have missed the node's join, or its last runs. So all members are asked.
    if (heardOf.addAll(members.entries().map(Address::of).filter(it -> !it.equals(config.address())).toList())) {
      effects.add(new StartEffect.Read());
      return;
    }
    var knowing = members.clusters().stream().filter(it -> former(members.of(it)).isPresent()).toList();
    var latest = members.latest().filter(answer -> answer.epoch() > 0);
    var wildcard = members.entries().filter(it -> Address.isWildcard(it.host())
        && members.all().stream().anyMatch(answer -> answer.isFrom(it.id()))).findFirst();
    isAddressTaken &= all.all().stream().noneMatch(it -> it.from().equals(config.address()) && it.isNew());
    if (refusal.isEmpty() && directory.notice().isEmpty() && directory.label().isEmpty()
        && restoring.filter(it -> it.isPossible(members)).isPresent()) {
      restore(restoring.get().next(all));
    } else if (knowing.size() == 1) {
      resume(members.of(knowing.getFirst()), now);
    } else if (refusal.isPresent()) {
      if (latest.isPresent() || ++refusedRounds >= ROUNDS_AFTER_REFUSAL) {
        fail(refusal.get());
      }
    } else if (members.clusters().size() > 1) {
      hold("nodes of the clusters " + members.clusters().stream().map(Long::toHexString).toList() + " answer at its"
          + " seeds. Stop the nodes of the wrong one");
    } else if (wildcard.isPresent()) {
      fail("this node cannot join: " + unreachable(wildcard.get().name(), Address.of(wildcard.get())));
    } else if (latest.isPresent()) {
      var able = members.where(answer -> answer.epoch() == latest.get().epoch()).all();
      policiesAtJoin = members.policies();
      enter(able.get(random.nextInt(able.size())), now);
    } else {
      begin(now);
    }
  }

  private static String unreachable(String member, Address wildcard) {
    return member + " announces the host " + wildcard.host() + ", at which no other node can reach it. Set its"
        + " torc.announce.host, and restart it";
  }

  private void restore(StartEffect step) {
    switch (step) {
      case StartEffect.Wait it -> hold(it.why());
      case StartEffect.PrepareRestored prepare -> {
        if (!restoring.orElseThrow().isAlone()) {
          hold("it restores its part of the backup");
        }
        Collections.addAll(effects, prepare, new StartEffect.Read());
      }
      case StartEffect.InstallRestored install -> {
        close();
        Collections.addAll(effects, install, new StartEffect.Read());
      }
      default -> effects.add(step);
    }
  }

  /** @param found with the nonce of the wanted cluster, if there is one; empty if no backup gives that cluster */
  public List<StartEffect> onBackup(Optional<RestoreId> found) {
    if (restoring.orElseThrow().onChosen(found)) {
      close();
    }
    effects.add(new StartEffect.Read());
    return taken();
  }

  /** The member that this node has been. */
  private Optional<Member> former(Answers cluster) {
    return cluster.latest().stream().flatMap(answer -> answer.state().entries().stream())
        .flatMap(entry -> cluster.entry(entry.id()).stream())
        .filter(entry -> directory.hasId(entry.id()) || config.describes(entry))
        .filter(entry -> cluster.topology().filter(it -> !it.hasMember(entry.id())).isEmpty()).findFirst();
  }

  /** A cluster knows this node. It may be the one that the node is founding. */
  private void resume(Answers cluster, Moment now) {
    var former = former(cluster).orElseThrow();
    boolean isFounding = role.equals(Optional.of(Role.FOUNDER));
    if (directory.hasId(former.id()) && (isFounding || former.founders() == 0 && refusal.isEmpty())) {
      begin(now);
    } else if (isFounding) {
      // It may have founded another cluster since the directory was read.
      close();
      effects.add(new StartEffect.Read());
    } else if (!isSuccessor) {
      isSuccessor = true;
      effects.add(new StartEffect.Read());
    } else if (!yieldsToMember(former, cluster)) {
      takeOver(former, cluster.latest().orElseThrow().state(), cluster.policies(), now);
    }
  }

  /** Whether the member may still run. If its address leads to another machine, it may also just restart there. */
  private boolean yieldsToMember(Member former, Answers cluster) {
    var own = cluster.where(answer -> answer.isFrom(former.id())).all();
    isAddressTaken |= own.stream().anyMatch(answer -> answer.from().equals(config.address()));
    boolean beats = elsewhere.filter(former.digest()::isNewerThan).isPresent();
    if ((isQuiet(former) || former.heartbeat() == 0 || cluster.suspect(former)) && own.isEmpty() && !isAddressTaken) {
      return false;
    }
    var why = "another process runs as " + former.name() + " at " + Address.of(former) + ". To add a node, give it its"
        + " own torc.name and torc.announce.host. To replace that process, stop it, and move its address here";
    if (!own.isEmpty() && refusal.isPresent()) {
      fail(why);
    } else if ((beats || !own.isEmpty()) && refusal.isEmpty()) {
      hold(why);
    }
    return true;
  }

  /** Called once in a round, with the latest entry of another process that has this node's identity. */
  private boolean isQuiet(Member latest) {
    quietRounds = elsewhere.filter(it -> !latest.digest().isNewerThan(it)).isPresent() ? quietRounds + 1 : 0;
    elsewhere = quietRounds == 0 ? Optional.of(latest.digest()) : elsewhere;
    return latest.generation() == 0 || latest.service() == Member.Service.STOPPING || quietRounds >= QUIET_ROUNDS;
  }

  private void takeOver(Member former, State state, PolicyTable policies, Moment now) {
    close();
    keep(policies);
    keepOrigin(false, now);
    effects.add(new StartEffect.TakeOver(former, state));
    open(new StartEffect.Open(Role.MEMBER));
  }

  /** A cluster runs that does not know this node. */
  private void enter(Answer member, Moment now) {
    if (!config.joins()) {
      fail("the cluster runs already (it answers at " + member.from() + "); start this node with torc join, so that it"
          + " is added");
      return;
    }
    var prefixes = member.otherPolicies(config.policies());
    if (!prefixes.isEmpty()) {
      effects
          .add(new StartEffect.Warn("torc.cluster.policies differs from that of " + member.from() + " for the prefixes "
              + String.join(", ", prefixes) + ". Give this node the same setting, and restart it"));
    }
    joinsAgain = directory.label().filter(it -> member.state().topology().orElseThrow().hasMember(it.id())).isPresent();
    keepOrigin(false, now);
    effects.add(new StartEffect.Join(member.from()));
  }

  /** @param answer empty if none came */
  public List<StartEffect> onJoinAnswer(NodeId self, Optional<JoinRequest.Answer> answer, Moment now) {
    var state = answer.flatMap(JoinRequest.Answer::state);
    var entry = state.stream().flatMap(it -> it.entries().stream()).filter(it -> it.id().equals(self)).findFirst();
    var policies = policiesAtJoin.merge(state.map(State::policies).orElse(List.of()));
    if (answer.isPresent() && answer.get().refusal().isPresent() && !answer.get().equals(JoinRequest.Answer.LATER)) {
      fail("the cluster does not take this node in: " + answer.get().refusal().get());
    } else if (entry.isEmpty()) {
      hold("no member can take it in yet");
    } else if (joinsAgain) {
      takeOver(entry.get(), state.orElseThrow(), policies, now);
    } else {
      close();
      keep(policies);
      open(new StartEffect.Open(Role.MEMBER, state.orElseThrow().topology(), state.get().entries()));
    }
    return taken();
  }

  /** No member has answered. */
  private void begin(Moment now) {
    if (directory.notice().isPresent()) {
      var notice = directory.notice().orElseThrow();
      hold(notice.sender() + " knows it as a member, and does not answer now. If the cluster "
          + Long.toHexString(notice.founders())
          + " is gone for good, delete the file torc.claim and restart this node");
    } else if (config.joins() && heardOf.stream().allMatch(config.address()::equals)) {
      fail("torc.cluster.seeds names no node of the cluster to join");
    } else if (config.joins() || isSuccessor) {
      hold("no node of the cluster answers at " + String.join(", ", heardOf.stream().map(Address::toString).toList())
          + " (the port for other nodes)");
    } else if (!role.equals(Optional.of(Role.FOUNDER))) {
      close();
      keepOrigin(true, now);
      open(new StartEffect.Open(Role.FOUNDER));
    }
  }

  private void hold(String why) {
    report(why);
    if (!role.equals(Optional.of(Role.WAITING))) {
      close();
      open(new StartEffect.Open(Role.WAITING, Optional.empty(), List.of(), restoring.flatMap(Restoring::identity)));
    }
  }

  /**
   * Gossip has shown that this founder cannot found its cluster.
   *
   * @param members all that it has heard of
   */
  public List<StartEffect> onRefused(String reason, List<Member> members) {
    members.forEach(member -> heardOf.add(Address.of(member)));
    refusal = Optional.of(reason);
    return startAgain();
  }

  // A member.

  private void judgeAsMember(Answers all) {
    var id = label.id();
    var cluster = all.of(directory.cluster());
    var peers = cluster.where(answer -> !answer.isFrom(id));
    var topology = peers.topology();
    var twins = cluster.where(answer -> answer.isFrom(id)).entries()
        .filter(it -> it.id().equals(id) && !isOfThisRun(it)).toList();
    var known = peers.entry(id).filter(it -> !isOfThisRun(it));
    if (refusal.isPresent()) {
      fail(refusal.get());
    } else if (twins.stream().anyMatch(it -> Address.of(it).equals(config.address()))) {
      failAsCopy(config.address());
    } else if (known.map(Address::of).filter(it -> !it.equals(config.address()) && heardOf.add(it)).isPresent()) {
      effects.add(new StartEffect.Read());
    } else if (topology.isPresent() && !topology.get().hasMember(id)
        && directory.topology().filter(own -> own.epoch() < topology.get().epoch()).isPresent()) {
      close();
      effects.add(new StartEffect.Remove());
      fail("this node was removed from the cluster while it was off; its files are in the directory removed.… of its"
          + " data directory. torc join adds a new node here");
    } else if (yieldsToTwin(twins.stream().findFirst(), known)) {
      stayInDoubt();
    } else {
      // Founders that have not formed their cluster know of no other disk.
      judgeDisk(peers, directory.isAlone()
          || !directory.isFormed() && !all.of(0).where(answer -> !answer.isFrom(id)).all().isEmpty());
    }
  }

  /**
   * Whether another process may run as this node. A node that has moved to another address looks like one, until the
   * heartbeats from its former address have ended.
   *
   * @param twin the entry with which another process has answered as this node
   * @param known this node as the other members know it
   */
  private boolean yieldsToTwin(Optional<Member> twin, Optional<Member> known) {
    var latest = known.orElse(self());
    var original = directory.notice().filter(notice -> notice.senderId().equals(label.id()))
        .map(notice -> address(notice.sender()));
    if (Address.of(latest).equals(config.address()) && !(original.isPresent() && twin.isPresent())) {
      return false;
    }
    boolean hasEndedThere = isQuiet(latest) || known.isEmpty();
    // A copy that is started again becomes a member if the original is just reopening, and does not answer.
    if (twin.isPresent() && neverLeft && !twin.map(Address::of).equals(original)) {
      report("another process runs as this node at " + Address.of(twin.get()) + ". That one must stop");
      sendNotice(twin.get());
    } else if (twin.isPresent()) {
      failAsCopy(Address.of(twin.get()));
    }
    return twin.isPresent() || !hasEndedThere;
  }

  private void failAsCopy(Address original) {
    fail("another process runs as this node, " + self().id() + ", at " + original + ": the data directory is a copy of"
        + " its directory. The two processes would destroy each other's writes. Remove the copy, and start here with an"
        + " empty directory");
  }

  /** @param needsNoAnswer whether no other node can know a later disk */
  private void judgeDisk(Answers peers, boolean needsNoAnswer) {
    var verdict = DiskVerdict.of(role.isPresent() ? label.runningAs(self()) : label,
        peers.all().stream().map(Answer::state).toList(), laterLife, ring(peers));
    if (verdict.kind() == DiskVerdict.Kind.UNCONFIRMED && (!needsNoAnswer || laterLife.isPresent())) {
      stayInDoubt();
      return;
    }
    if (verdict.isOutdated()) {
      close();
      keep(peers.policies());
      effects.add(new StartEffect.Supersede(verdict));
    } else {
      keep(peers.policies());
    }
    laterLife = OptionalLong.empty();
    if (role.isEmpty()) {
      open(new StartEffect.Open(Role.MEMBER, peers.topology().filter(it -> it.hasMember(label.id())), List.of()));
    } else if (role.get() == Role.IN_DOUBT) {
      role = Optional.of(Role.MEMBER);
      effects.add(new StartEffect.Confirm());
    }
  }

  /** The directory has the latest topology if an operator has declared members dead at this node. */
  private Ring ring(Answers peers) {
    var latest = Stream.concat(peers.topology().stream(), directory.topology().stream())
        .max(Comparator.comparingLong(Topology::epoch));
    if (latest.isPresent() && !ring.topology().map(Topology::epoch).equals(latest.map(Topology::epoch))) {
      ring = Ring.of(latest.get(), ring);
    }
    return ring;
  }

  /** A node on an empty disk may take the entry of this run from an answer, and pass it on. */
  private boolean isOfThisRun(Member entry) {
    return role.isPresent() && entry.generation() == self().generation() && entry.generation() > label.generation()
        && !entry.isOfAnotherLifeThan(self());
  }

  private void stayInDoubt() {
    if (role.isEmpty() && !hasEnded) {
      open(new StartEffect.Open(Role.IN_DOUBT));
    }
  }

  /**
   * A peer knows that another process has run as this node, in that generation.
   *
   * @param members all that the running node has heard of
   */
  public List<StartEffect> onOutlived(long generation, List<Member> members) {
    members.forEach(member -> heardOf.add(Address.of(member)));
    laterLife = OptionalLong.of(Math.max(generation, laterLife.orElse(0)));
    return startAgain();
  }

  /** A later epoch of the node's own cluster lacks the running node. */
  public List<StartEffect> onRemoved() {
    if (!hasEnded) {
      close();
      Collections.addAll(effects, new StartEffect.Remove(), new StartEffect.Leave());
      hasEnded = true;
    }
    return taken();
  }

  // Membership notices.

  private void notifySilentPeer(List<Member> members, Predicate<NodeId> isAlive) {
    var silent = members.stream().filter(it -> it.state() != MemberState.LEFT && !isAlive.test(it.id())).toList();
    if (!silent.isEmpty() && directory.isFormed() && random.nextInt(members.size()) < NOTICE_SENDERS * silent.size()) {
      sendNotice(silent.get(random.nextInt(silent.size())));
    }
  }

  private void sendNotice(Member member) {
    effects.add(new StartEffect.SendNotice(Address.of(member),
        new MembershipNotice(config.cluster(), directory.cluster(), directory.origin().sinceMillis(), Named.of(member),
            new Named(config.name(), config.address().host(), config.address().port()), self().id())));
  }

  /**
   * A notice has arrived with its proof. A node cannot tell a founding from a missing volume, but the members can.
   * Their cluster is at least as old as the sender's directory. So two clusters never both give way.
   */
  public List<StartEffect> onMembershipNotice(MembershipNotice notice) {
    if (hasEnded || role.isEmpty() || !notice.receiver().name().equals(config.name())
        || !address(notice.receiver()).equals(config.address())) {
      return List.of();
    }
    var origin = directory.origin();
    var sender = address(notice.sender());
    if (!isSettled && (!directory.isFormed() || notice.founders() == directory.cluster())) {
      heardOf.add(sender);
    } else if (notice.founders() == directory.cluster()) {
      if (notice.senderId().equals(self().id()) && !sender.equals(config.address())) {
        // Otherwise a service manager would bring the copy back before its heartbeats count as ended.
        close();
        effects.add(new StartEffect.KeepNotice(notice));
        failAsCopy(sender);
      }
    } else if (origin.isFounder() && notice.sinceMillis() < origin.sinceMillis()) {
      close();
      effects.add(new StartEffect.KeepNotice(notice));
      return startAgain();
    }
    return taken();
  }

  private boolean isOfYoungerCluster() {
    return directory.cluster() != 0
        && directory.notice().filter(notice -> notice.founders() != directory.cluster()).isPresent();
  }

  private String bothClusters(MembershipNotice notice) {
    return "this node has founded the cluster " + Long.toHexString(directory.cluster()) + " on an empty directory, and"
        + " has accepted writes there. But " + notice.sender() + " knows it as a member of the older cluster "
        + Long.toHexString(notice.founders()) + ". To return to the older cluster without these writes, start this node"
        + " on its former volume or on an empty directory, with a member in torc.cluster.seeds. To keep the new"
        + " cluster, stop all nodes of the older one, and delete the file torc.claim in the data directory";
  }

  // The effects.

  private List<StartEffect> startAgain() {
    if (!hasEnded) {
      close();
      effects.add(new StartEffect.Read());
    }
    return taken();
  }

  private void open(StartEffect.Open open) {
    role = Optional.of(open.role());
    refusal = Optional.empty();
    effects.add(open);
    if (open.role() == Role.MEMBER || open.role() == Role.FOUNDER) {
      laterLife = OptionalLong.empty();
      nextRoundMillis = Long.MIN_VALUE;
    }
  }

  private void close() {
    if (role.isPresent()) {
      role = Optional.empty();
      isSettled = false;
      effects.add(new StartEffect.Close());
    }
  }

  private void keep(PolicyTable policies) {
    if (!policies.entries().isEmpty()) {
      effects.add(new StartEffect.KeepPolicies(policies));
    }
  }

  private void keepOrigin(boolean isFounder, Moment now) {
    effects.add(new StartEffect.KeepOrigin(new Directory.Origin(now.wallMillis(), isFounder)));
  }

  private void report(String why) {
    if (!why.equals(reported)) {
      reported = why;
      effects.add(new StartEffect.Wait(why));
    }
  }

  private void fail(String reason) {
    close();
    hasEnded = true;
    effects.add(new StartEffect.Fail(reason));
  }

  private List<StartEffect> taken() {
    var taken = List.copyOf(effects);
    effects.clear();
    return taken;
  }

  private Member self() {
    return directory.self().orElseThrow();
  }

  private static Address address(Named node) {
    return new Address(node.host(), node.peerPort());
  }
}
