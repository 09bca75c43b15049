package dev.torc.cluster.sim.operator;

import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.membership.gossip.Address;
import dev.torc.cluster.membership.start.Answers;
import dev.torc.cluster.membership.start.Directory;
import dev.torc.cluster.membership.start.Start;
import dev.torc.cluster.membership.start.StartConfig;
import dev.torc.cluster.membership.start.StartEffect;
import dev.torc.cluster.membership.start.StartEffect.Role;
import dev.torc.cluster.network.message.GossipMessage.State;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.wire.gossip.JoinRequest;
import dev.torc.cluster.network.wire.gossip.MembershipNotice;
import dev.torc.cluster.sim.kernel.RandomStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A machine with one address. Its process is the shell of the real {@link Start}: it performs one effect at a time, and
 * may be killed after each step. A service manager starts a process again that has failed.
 */
final class Machine {
  private static final long RESTART_MILLIS = 2_000;
  private static final long SILENCE_MILLIS = 1_000;
  private static final long JOIN_MILLIS = 6_000;

  final Site site;
  final RandomStream random;
  Settings settings;
  Address address;
  /** Empty if it announces its own address. */
  Optional<Address> announced = Optional.empty();
  /** Whether the announced address leads this machine to itself, as by its file of hosts. */
  boolean resolvesToItself;
  Volume volume;
  /** Null while no node runs. */
  Node node;
  /** The chance that the process is killed after a step. */
  double fragility;
  String failure = "";
  /** How often a node of this machine was closed by its own start. */
  int closings;
  /** Null while no process runs. */
  private Start start;
  private boolean isWanted;
  private boolean isBusy;
  private final ArrayDeque<Runnable> steps = new ArrayDeque<>();
  private final ArrayDeque<Supplier<List<StartEffect>>> events = new ArrayDeque<>();

  /** @param replaces the name of a member; empty for none */
  record Settings(String name, List<Address> seeds, int expect, boolean joins, String replaces) {
    Settings with(List<Address> otherSeeds) {
      return new Settings(name, otherSeeds, expect, joins, replaces);
    }
  }

  Machine(Site site, Settings settings, Address address) {
    this.site = site;
    this.random = site.kernel.nextStream("machine");
    this.settings = settings;
    this.address = address;
    this.volume = new Volume(site);
  }

  /** The operator has disabled the service of a node that has left. */
  void start() {
    isWanted = !volume.hasLeft;
    if (isWanted && start == null) {
      site.trace(this + " starts");
      start = new Start(
          new StartConfig(Site.CLUSTER, settings.name, announced.orElse(address), settings.seeds, settings.joins,
              Optional.empty(), PolicyTable.EMPTY),
          site.kernel.nextStream("start"));
    }
  }

  void stop() {
    isWanted = false;
    site.trace(this + " is stopped");
    end();
  }

  /** The service manager starts it again. */
  void crash() {
    site.trace(this + " ends");
    end();
    site.kernel.after(RESTART_MILLIS, () -> {
      if (isWanted) {
        start();
      }
    });
  }

  private void end() {
    start = null;
    node = null;
    isBusy = false;
    steps.clear();
    events.clear();
  }

  void onTick() {
    if (node != null) {
      node.onTick();
    }
    if (start != null && !isBusy) {
      add(events.isEmpty()
          ? start.onTick(node == null ? List.of() : node.gossiper.members(), id -> node.gossiper.alive(id), site.now())
          : events.remove().get());
    }
  }

  /** An event of the running node. */
  void post(Node from, Function<Start, List<StartEffect>> event) {
    events.add(() -> node == from ? event.apply(start) : List.of());
  }

  private void add(List<StartEffect> effects) {
    effects.forEach(effect -> steps.add(() -> perform(effect)));
    isBusy = false;
    while (!isBusy && !steps.isEmpty()) {
      steps.remove().run();
      if (start != null && fragility > 0 && random.happens(fragility)) {
        crash();
      }
    }
  }

  /** The process does nothing else meanwhile. */
  private void await(long millis, Supplier<List<StartEffect>> then) {
    var process = start;
    isBusy = true;
    site.kernel.after(millis, () -> {
      if (start == process) {
        add(then.get());
      }
    });
  }

  private void perform(StartEffect effect) {
    if (!(effect instanceof StartEffect.Read || effect instanceof StartEffect.Ask
        || effect instanceof StartEffect.SendNotice)) {
      site.trace(this + " " + described(effect));
    }
    switch (effect) {
      case StartEffect.Read read -> await(1, () -> start.onDirectory(read()));
      case StartEffect.CheckWrites check -> await(1,
          () -> start.onWrites(!volume.store.records().isEmpty() && site.mutant != StartMutant.ABANDONS_WRITES));
      case StartEffect.Ask ask -> ask(ask.nodes());
      case StartEffect.Join join -> join(join.member());
      case StartEffect.SendNotice it -> send(it.to(), it.notice());
      case StartEffect.KeepOrigin it -> volume.origin = it.origin();
      case StartEffect.KeepNotice it -> volume.notice = Optional.of(it.notice());
      case StartEffect.KeepPolicies it -> volume.policies = volume.policies.merge(it.policies());
      case StartEffect.RestoreIdentity it -> volume.identity = site.mutant == StartMutant.PUBLISHES_BEFORE_ITS_IDENTITY
          ? Optional.of(new Volume.Identity(site.newId(), 0))
          : Optional.of(new Volume.Identity(it.self().id(), it.self().generation()));
      case StartEffect.TakeOver it -> {
        Law.LATEST_DISKS_STAY.require(site.hasOtherDisks || settings.joins && volume.store.records().isEmpty(),
            this + " takes itself over");
        volume.takeOver(it.former(), it.state()).reversed().forEach(steps::addFirst);
      }
      case StartEffect.Supersede it -> {
        Law.LATEST_DISKS_STAY.require(site.hasOtherDisks, this + " sets its database aside");
        volume.supersede(it.verdict());
      }
      case StartEffect.Abandon abandon -> {
        Law.NO_WRITE_IS_ABANDONED.require(volume.store.records().isEmpty(), this + " abandons records");
        volume.abandon().reversed().forEach(steps::addFirst);
      }
      case StartEffect.ChooseBackup choose -> throw new AssertionError("no machine restores a backup");
      case StartEffect.PrepareRestored prepare -> throw new AssertionError("no machine restores a backup");
      case StartEffect.InstallRestored install -> throw new AssertionError("no machine restores a backup");
      case StartEffect.Remove remove -> remove();
      case StartEffect.Open open -> open(open);
      case StartEffect.Confirm confirm -> node.confirm();
      case StartEffect.Close close -> {
        closings++;
        node = null;
      }
      case StartEffect.Warn warn -> throw new AssertionError(warn);
      case StartEffect.Wait wait -> failure = wait.why();
      case StartEffect.Fail fail -> {
        failure = fail.reason();
        crash();
      }
      case StartEffect.Leave leave -> stop();
    }
  }

  private static String described(StartEffect effect) {
    return switch (effect) {
      case StartEffect.Open open -> "Open " + open.role();
      case StartEffect.TakeOver it -> "TakeOver " + it.former().digest();
      case StartEffect.Supersede it -> "Supersede " + it.verdict().kind() + " " + it.verdict().salvaged().size();
      default -> effect.toString();
    };
  }

  private Directory read() {
    var read = volume.read();
    return site.mutant != StartMutant.TAKES_ANY_EPOCH_FOR_LATER
        ? read
        : new Directory(read.label(), read.founder(), read.members(),
            read.topology().map(it -> it.without(it.members(), Topology.FIRST_EPOCH)), read.origin(), read.notice(),
            read.hasLeft());
  }

  private void ask(List<Address> nodes) {
    var answers = new ArrayList<Answers.Answer>();
    long millis = random.between(2, random.happens(0.1) ? SILENCE_MILLIS : 20);
    nodes.forEach(to -> site.kernel.after(random.between(1, millis - 1),
        () -> site.reached(this, to).ifPresent(other -> answers.add(new Answers.Answer(to, asHeard(other.state()))))));
    boolean isSilent = nodes.stream().anyMatch(to -> site.isSilent(this, to));
    await(isSilent ? SILENCE_MILLIS : millis,
        () -> start.onAnswers(new Answers(answers), Optional.empty(), site.now()));
  }

  private State asHeard(State state) {
    return site.mutant != StartMutant.TRUSTS_ANSWERS_OF_OTHER_CLUSTERS || volume.cluster() == 0
        ? state
        : new State(state.cluster(),
            state.entries().stream().map(it -> it.withStanding(it.state(), volume.cluster(), it.position())).toList(),
            state.suspicions(), state.topology(), state.disks(), state.policies());
  }

  private void join(Address member) {
    var self = entry(volume.next(false));
    var process = start;
    var isWaiting = new boolean[] {true};
    Consumer<Optional<JoinRequest.Answer>> answered = answer -> {
      if (start == process && isWaiting[0]) {
        isWaiting[0] = false;
        await(2, () -> start.onJoinAnswer(self.id(), answer, site.now()));
      }
    };
    isBusy = true;
    site.kernel.after(JOIN_MILLIS, () -> answered.accept(Optional.empty()));
    site.reached(this, member).ifPresent(other -> other.topologies.takeIn(self, settings.replaces,
        () -> start == process && isWaiting[0], answer -> answered.accept(Optional.of(answer))));
  }

  private void send(Address to, MembershipNotice notice) {
    boolean isToCopy = notice.receiver().name().equals(settings.name);
    if (site.mutant != (isToCopy ? StartMutant.ENDURES_ITS_COPY : StartMutant.SENDS_NO_NOTICES)) {
      var sent = site.mutant != StartMutant.YIELDS_TO_YOUNGER_CLUSTERS
          ? MembershipNotice.decode(notice.encode())
          : new MembershipNotice(notice.cluster(), notice.founders(), 0, notice.receiver(), notice.sender(),
              notice.senderId());
      site.reached(this, to).ifPresent(other -> other.machine.post(other, its -> its.onMembershipNotice(sent)));
    }
  }

  private void remove() {
    Law.MEMBERS_KEEP_THEIR_FILES.require(
        volume.cluster() != site.cluster || !site.latest().hasMember(volume.identity.orElseThrow().id()),
        this + " sets its files aside");
    volume = new Volume(site);
    volume.hasLeft = true;
    isWanted = false;
  }

  private void open(StartEffect.Open open) {
    var role = open.role() == Role.WAITING && site.mutant == StartMutant.FOUNDS_AFTER_SILENCE
        ? Role.FOUNDER
        : open.role();
    var identity = role == Role.WAITING ? new Volume.Identity(site.newId(), 1) : volume.next(role == Role.FOUNDER);
    if (!open.members().isEmpty()) {
      volume.topology = open.topology();
      volume.members = open.members();
    }
    volume.policies = site.cluster == 0 ? site.policies() : volume.policies;
    Law.MEMBERS_KNOW_THE_POLICIES.require(volume.cluster() != site.cluster || volume.policies.equals(site.policies()),
        this + " runs without them");
    node = new Node(this, entry(identity), role, open.topology());
    node.onTick();
  }

  private Member entry(Volume.Identity identity) {
    return Member.founding(identity.id(), settings.name, identity.generation(), announced.orElse(address).host(), 7_001,
        address.port(),
        "", "", 1).inLife(random.nextLong());
  }

  Address resolve(Address to) {
    return to.equals(Site.WILDCARD) || resolvesToItself && announced.equals(Optional.of(to)) ? address : to;
  }

  Optional<NodeId> id() {
    return volume.identity.map(Volume.Identity::id);
  }

  @Override
  public String toString() {
    return address.host();
  }
}
