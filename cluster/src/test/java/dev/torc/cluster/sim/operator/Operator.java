package dev.torc.cluster.sim.operator;

import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import dev.torc.cluster.membership.gossip.Address;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.sim.kernel.RandomStream;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.UserChange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * An operator who errs. It sets a cluster up in one of the ways of the manual. Then it makes one mistake after another,
 * while processes are killed at any step. After each mistake it puts the volumes back, and the cluster must serve
 * again. So a majority of the real disks exists at all times.
 */
final class Operator {
  private static final long WELL_MILLIS = 90_000;
  private static final int MAX_MEMBERS = 5;
  private static final List<Address> FOUNDERS = List.of(Site.address("n1"), Site.address("n2"), Site.address("n3"));

  enum Mistake {
    /** Some or all nodes stop, and start in any order. */
    RESTART,
    NO_VOLUME,
    OLD_COPY,
    CLONE,
    JOIN,
    LEAVE,
    REPLACE,
    NEW_ADDRESSES,
    /** An empty machine has the settings of a running member. */
    EMPTY_TWIN,
    ABANDONED_JOIN,
    WILDCARD_HOST
  }

  final Site site;
  private final SimKernel kernel;
  private final RandomStream random;
  private final Client client;
  /** The machines that are meant to run. */
  private final List<Machine> members = new ArrayList<>();

  Operator(long seed, StartMutant mutant) {
    this.site = new Site(seed, mutant);
    this.kernel = site.kernel;
    this.random = kernel.stream("operator", 0);
    this.client = new Client(site);
  }

  void run(List<Mistake> mistakes) {
    if (random.happens(0.5)) {
      foundWithThree();
    } else {
      growFromOne();
    }
    for (var mistake : mistakes) {
      site.trace("=== " + mistake);
      site.hasOtherDisks = List.of(Mistake.NO_VOLUME, Mistake.OLD_COPY, Mistake.CLONE).contains(mistake);
      site.hasFullDisks = random.happens(0.5);
      client.writesAnywhere = random.happens(0.5);
      double fragility = random.happens(0.5) ? 0.03 : 0;
      members.forEach(
          machine -> machine.fragility = mistake == Mistake.CLONE || mistake == Mistake.EMPTY_TWIN ? 0 : fragility);
      switch (mistake) {
        case RESTART -> restart(some());
        case NO_VOLUME -> startWithoutVolumes();
        case OLD_COPY -> returnToCopy();
        case CLONE -> startClone();
        case JOIN -> join("");
        case LEAVE -> leave();
        case REPLACE -> replace();
        case NEW_ADDRESSES -> move();
        case EMPTY_TWIN -> startEmptyTwin();
        case ABANDONED_JOIN -> abandonJoin();
        case WILDCARD_HOST -> announceWildcard();
      }
      awaitWell();
    }
  }

  private void foundWithThree() {
    FOUNDERS.forEach(it -> members.add(site.add(it.host(), new Machine.Settings(it.host(), FOUNDERS, 3, false, ""))));
    for (var founder : shuffled(members)) {
      founder.start();
      pause(2_000);
      if (random.happens(0.5)) {
        any(members).crash();
      }
    }
    awaitWell();
  }

  private void growFromOne() {
    members.add(site.add("n1", new Machine.Settings("n1", random.happens(0.5) ? FOUNDERS : List.of(), 1, false, "")));
    awaitWell();
    if (random.happens(0.3)) {
      announceWildcard();
      awaitWell();
    }
    while (members.size() < Site.REPLICAS) {
      if (random.happens(0.3)) {
        abandonJoin();
        awaitWell();
      }
      members.add(newcomer(""));
      awaitWell();
    }
  }

  private Machine newcomer(String replaces) {
    var name = "n" + (site.machines.size() + 1);
    var seeds = new ArrayList<>(FOUNDERS);
    members.stream().map(it -> it.address).filter(it -> !seeds.contains(it)).forEach(seeds::add);
    return site.add(name, new Machine.Settings(name, seeds, 1, true, replaces));
  }

  private void restart(List<Machine> machines) {
    stopInTurn(machines);
    startInAnyOrder(machines);
  }

  /** The machines that stop first miss writes. */
  private void stopInTurn(List<Machine> machines) {
    for (var machine : shuffled(machines)) {
      machine.stop();
      pause(3_000);
    }
  }

  private void startInAnyOrder(List<Machine> machines) {
    for (var machine : shuffled(machines)) {
      machine.start();
      pause(4_000);
    }
  }

  private void startWithoutVolumes() {
    var empty = some();
    var stopped = new ArrayList<>(random.happens(0.5) ? members : empty);
    stopInTurn(stopped);
    // This member learns nothing of the empty disks, and may be the first one that their volumes meet.
    var absent = stopped.stream().filter(it -> !empty.contains(it)).findFirst().filter(any -> random.happens(0.5));
    absent.ifPresent(stopped::remove);
    var volumes = empty.stream().map(it -> it.volume).toList();
    for (int times = random.happens(0.2) ? 2 : 1; times > 0; times--) {
      empty.forEach(Machine::stop);
      empty.forEach(machine -> machine.volume = new Volume(site));
      startInAnyOrder(stopped);
      makeUsers();
      pause(16_000);
    }
    boolean isAtOnce = absent.isPresent() || random.happens(0.3);
    if (isAtOnce) {
      (absent.isPresent() ? members : empty).forEach(Machine::stop);
    }
    absent.ifPresent(Machine::start);
    for (var machine : shuffled(empty)) {
      machine.stop();
      machine.volume = volumes.get(empty.indexOf(machine));
      machine.start();
      pause(isAtOnce ? 500 : 8_000);
    }
    pause(8_000);
  }

  /** A cluster that was founded by mistake reaches a later epoch than the first one. */
  private void makeUsers() {
    var stranger = members.stream().filter(this::isStranger).findFirst();
    for (int user = 0; stranger.filter(this::isStranger).isPresent() && user <= site.latest().epoch(); user++) {
      stranger.get().node.topologies.change(
          new OperatorChange.ChangeUsers(new UserChange.Set(Bytes.of("user" + user), List.of(), false)), any -> {});
      kernel.runUntil(kernel.now() + 50);
    }
  }

  /** A stranger may join the first cluster at any time. Each further user would then raise the epoch of that one. */
  private boolean isStranger(Machine machine) {
    return machine.node != null && machine.node.cluster() != site.cluster;
  }

  /** All peers have seen the node run beyond its snapshot. Otherwise no node can know that it is one. */
  private void returnToCopy() {
    var machine = any(members);
    var snapshot = machine.volume.copy();
    kernel.runUntil(kernel.now() + (random.happens(0.3) ? 25_000 : 5_000));
    var stopped = new ArrayList<>(some());
    stopped.remove(machine);
    stopped.add(machine);
    stopInTurn(stopped);
    machine.volume = snapshot;
    startInAnyOrder(stopped);
  }

  private void startClone() {
    var original = any(members);
    var clone = site.add("copy" + site.machines.size(), original.settings);
    clone.volume = original.volume.copy();
    int closings = original.closings;
    boolean isUnheard = random.happens(0.4);
    pause(4_000);
    site.isolated.add(isUnheard ? original : clone);
    clone.start();
    // After some seconds without the original, the members accept the copy.
    pause(isUnheard ? 40_000 : 15_000);
    site.isolated.clear();
    kernel.runUntil(kernel.now() + 30_000);
    Law.THE_ORIGINAL_STAYS.require(isUnheard || original.closings == closings, original + " was disturbed");
    Law.THE_ORIGINAL_STAYS.require(
        original.node != null && !original.node.isInDoubt() && clone.failure.contains("is a copy"),
        original + ": " + original.failure + "; its copy: " + clone.failure);
    clone.stop();
  }

  private void startEmptyTwin() {
    var original = any(members);
    var twin = site.add("twin" + site.machines.size(), original.settings.with(addresses(members)));
    twin.announced = Optional.of(original.address);
    twin.resolvesToItself = random.happens(0.5);
    int closings = original.closings;
    twin.start();
    kernel.runUntil(kernel.now() + 10_000);
    if (!twin.resolvesToItself) {
      restart(some());
      pause(10_000);
    }
    Law.THE_ORIGINAL_STAYS.require(original.closings == closings && twin.id().isEmpty(), original + " was disturbed");
    twin.stop();
  }

  /** The seeds connect all members, but some members name only each other. A member may get the address of another. */
  private void move() {
    if (members.size() <= Site.REPLICAS) {
      join("");
      awaitWell();
    }
    var moved = random.happens(0.5) ? shuffled(members) : some();
    stopInTurn(members);
    var free = new ArrayList<>(random.happens(0.3) ? addresses(moved) : List.<Address>of());
    moved.forEach(machine -> free.add(Site.address(machine.settings.name() + "-" + kernel.now())));
    Collections.shuffle(free, random);
    moved.forEach(machine -> machine.address = free.removeLast());
    var order = shuffled(members);
    var late = order.subList(order.size() - 2, order.size());
    for (var machine : order) {
      machine.settings = machine.settings.with(addresses(late.contains(machine) ? late : members));
      machine.start();
      pause(12_000);
    }
    awaitWell();
    members.forEach(machine -> machine.settings = machine.settings.with(addresses(members)));
  }

  private static List<Address> addresses(List<Machine> machines) {
    return machines.stream().map(it -> it.address).toList();
  }

  /** The new node never returns. If it got a slot from a single member, no majority of that slot would be left. */
  private void abandonJoin() {
    var newcomer = newcomer("");
    newcomer.start();
    await("the join begins", 1, () -> site.latest().members().size() > members.size());
    pause(members.size() == 1 ? 0 : 4_000);
    newcomer.stop();
    restart(some());
    awaitServing(() -> members.stream().allMatch(it -> it.node != null));
    var id = newcomer.id().orElseThrow();
    await("the new node is removed", () -> {
      any(members).node.topologies.change(new OperatorChange.Stand(id, Standing.DEAD), any -> {});
      return site.latest().member(id).filter(it -> !it.isDead()).isEmpty();
    });
  }

  /** A member restarts with the defaults of the image. If it is alone, a new node tries to join it. */
  private void announceWildcard() {
    var machine = any(members);
    var refused = members.size() == 1 ? newcomer("") : machine;
    machine.stop();
    machine.announced = Optional.of(Site.WILDCARD);
    refused.failure = "";
    machine.start();
    refused.start();
    await(refused + " names the setting", () -> refused.failure.contains("announce.host"));
    refused.stop();
    machine.stop();
    machine.announced = Optional.empty();
  }

  /** A member misses the join, and then all nodes start in any order. */
  private void join(String replaces) {
    if (members.size() >= MAX_MEMBERS) {
      leave();
      return;
    }
    var absent = random.happens(0.2) ? members : replaces.isEmpty() ? List.of(any(members)) : List.<Machine>of();
    absent.forEach(Machine::stop);
    var newcomer = newcomer(replaces);
    newcomer.fragility = random.happens(0.5) ? 0.1 : 0;
    members.add(newcomer);
    newcomer.start();
    pause(8_000);
    restart(random.happens(0.6) ? members : some());
  }

  private void leave() {
    if (members.size() <= Site.REPLICAS) {
      join("");
      awaitWell();
    }
    var leaving = any(members);
    var id = leaving.id().orElseThrow();
    members.remove(leaving);
    await("the leave begins", () -> {
      members.stream().filter(it -> it.node != null).findFirst()
          .ifPresent(by -> by.node.topologies.change(new OperatorChange.Stand(id, Standing.OUT), any -> {}));
      return site.latest().member(id).filter(TopologyMember::isIn).isEmpty();
    });
    pause(3_000);
    var stopped = new ArrayList<>(some());
    stopped.add(leaving);
    restart(stopped);
    awaitRemoved(leaving);
  }

  /** The replaced machine is switched on again later. */
  private void replace() {
    var dead = any(members);
    dead.stop();
    members.remove(dead);
    kernel.runUntil(kernel.now() + 5_000);
    join(dead.settings.name());
    awaitWell();
    dead.start();
    awaitRemoved(dead);
  }

  private void awaitRemoved(Machine machine) {
    members.forEach(Machine::start);
    site.machines.forEach(it -> it.fragility = 0);
    await(machine + " sets its files aside", () -> machine.volume.hasLeft);
    machine.stop();
  }

  private void awaitWell() {
    site.machines.forEach(machine -> machine.fragility = 0);
    members.forEach(Machine::start);
    await("all members are well", this::isWell);
    awaitServing(this::isWell);
    // The peers learn each other's disks, and the client writes some keys.
    kernel.runUntil(kernel.now() + 2_000);
  }

  private void awaitServing(BooleanSupplier isReady) {
    site.machines.forEach(machine -> machine.fragility = 0);
    client.isPaused = true;
    await("all keys are read", () -> {
      if (isReady.getAsBoolean()) {
        client.readAll(any(members).node);
        kernel.runUntil(kernel.now() + 100);
      }
      return isReady.getAsBoolean() && client.unread() == 0;
    });
    client.isPaused = false;
    await("a write is acknowledged", () -> client.acknowledgedMillis >= kernel.now() - 500);
  }

  private boolean isWell() {
    var latest = site.latest();
    return latest != null && latest.members().size() == members.size() && latest.slotsMoving() == 0
        && latest.members().stream().allMatch(member -> member.isIn() && !member.isChanging())
        && members.stream().map(it -> it.node)
            .allMatch(node -> node != null && node.cluster() == site.cluster && !node.isInDoubt()
                && node.topologies.latest().filter(it -> it.epoch() == latest.epoch()).isPresent()
                && !node.replica.isCatchingUp() && node.replica.links() == members.size() - 1);
  }

  private void await(String what, BooleanSupplier holds) {
    await(what, 500, holds);
  }

  private void await(String what, long stepMillis, BooleanSupplier holds) {
    for (long endMillis = kernel.now() + WELL_MILLIS; !holds.getAsBoolean();) {
      if (kernel.now() > endMillis) {
        Law.THE_CLUSTER_SERVES_AGAIN.require(false, "not in time: " + what + "; " + site.latest() + "; "
            + site.machines.stream().map(Operator::described).toList());
      }
      kernel.runUntil(kernel.now() + stepMillis);
    }
  }

  private static String described(Machine machine) {
    var node = machine.node;
    return machine + " " + machine.id().orElse(null) + (node == null
        ? " is closed: " + machine.failure
        : (node.cluster() == machine.site.cluster ? "" : " is no member: " + machine.failure)
            + (node.isInDoubt() ? " is in doubt" : "") + (node.replica.isCatchingUp() ? " catches up" : "") + " with "
            + node.replica.links() + " links in epoch " + node.topologies.latest().map(it -> it.epoch()).orElse(0L));
  }

  private void pause(long mostMillis) {
    kernel.runUntil(kernel.now() + random.between(0, random.happens(0.3) ? mostMillis / 10 : mostMillis));
  }

  /** At least one member, and often all. */
  private List<Machine> some() {
    return shuffled(members).subList(0, random.happens(0.3) ? members.size() : (int) random.between(1, members.size()));
  }

  private Machine any(List<Machine> machines) {
    return random.oneOf(machines);
  }

  private List<Machine> shuffled(List<Machine> machines) {
    var shuffled = new ArrayList<>(machines);
    Collections.shuffle(shuffled, random);
    return shuffled;
  }
}
