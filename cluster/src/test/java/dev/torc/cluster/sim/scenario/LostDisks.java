package dev.torc.cluster.sim.scenario;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.sim.Simulation;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One seeded run in which any number of disks is lost. It has one to five nodes, any N, and one or two data centres.
 * Each round writes beside nodes that are down, stops all nodes, takes disks away, and starts the nodes in any order
 * among requests. Then disks return one by one, or the operator accepts the loss.
 *
 * <p>
 * The judge does not use the rule of the core. It tries each majority of a key's replicas: if all disks of one are
 * lost, an acknowledged write may be lost.
 */
final class LostDisks {
  enum Law {
    /** A read at a majority has the last acknowledged value or an error, unless the loss was accepted. */
    NO_SILENT_LOSS,
    /** No read at any level takes the answer of an empty replica for the key. */
    EMPTY_IS_NOT_ABSENT,
    /** Empty replicas alone acknowledge no write, and are part of no majority. */
    NO_WRITE_ON_EMPTY_DISKS,
    /** A slot without proof does not become whole. */
    STAYS_INCOMPLETE,
    /** Each node refuses each request for such a slot, and names the command. */
    REFUSES_AND_SAYS_WHY,
    /** Each other slot serves without an operator, and all do after the acceptance. */
    SERVES
  }

  /** What the run has met. */
  enum Case {
    PROVEN,
    UNPROVEN,
    RETURNED,
    ACCEPTED
  }

  private static final int ROUNDS = 2;
  private static final long SETTLE_MILLIS = 6_000;
  private static final List<Level> READ_LEVELS = List.of(Level.ONE, Level.SLOPPY, Level.LOCAL_QUORUM, Level.QUORUM,
      Level.ALL, Level.STRONG);
  private static final List<String> NAMES = List.of("a", "b", "c", "d");

  final Map<Law, String> broken = new EnumMap<>(Law.class);
  final Map<Case, Integer> cases = new EnumMap<>(Case.class);

  private final long seed;
  private final SplittableRandom random;
  private final SimCluster cluster;
  /** For each key, the last acknowledged value and those of later writes without a certain outcome. */
  private final Map<String, TreeSet<String>> allowed = new TreeMap<>();
  /** The records on the disks that are away, by node. */
  private final Map<Integer, Map<Key, StoredRecord>> away = new TreeMap<>();
  private int writes;

  LostDisks(long seed, Mutant mutant) {
    this.seed = seed;
    this.random = new SplittableRandom(seed);
    int nodes = 1 + (int) (seed % 5);
    int replicas = random.nextBoolean() ? Math.min(3, nodes) : random.nextInt(1, nodes + 1);
    var config = SimConfig.calm(nodes, random.nextBoolean() ? SimConfig.Sync.ALWAYS : SimConfig.Sync.EVERYSEC, 400)
        .withReplicas(replicas).withCenters(random.nextInt(4) == 0 ? 2 : 1).losingDisks();
    this.cluster = new SimCluster(new SimKernel(seed, false), config, mutant);
    cluster.oracle().leaveOut(NAMES.stream().flatMap(name -> Stream.of(key(name), beside(name))).toList());
    cluster.oracle().rest();
    NAMES.forEach(name -> allowed.put(name, new TreeSet<>(List.of("nil"))));
  }

  LostDisks run() {
    cluster.nodes().forEach(SimNode::start);
    cluster.links().look(1);
    Simulation.keepTime(cluster);
    for (int round = 0; round < ROUNDS; round++) {
      writeBesideDownNodes();
      loseDisks();
      startAmongRequests();
      judge();
      while (!away.isEmpty() && random.nextInt(3) > 0) {
        returnDisk();
        judge();
      }
      acceptLoss();
      judge();
    }
    return this;
  }

  private void writeBesideDownNodes() {
    shuffled().stream().limit(random.nextInt((cluster.config().replicas() + 1) / 2)).forEach(node -> node.stop(false));
    pass(1_000);
    for (var name : NAMES) {
      var value = "v" + writes++;
      var request = random.nextBoolean()
          ? write(key(name), value, Level.QUORUM)
          : SimPrograms.request("SET " + name + " " + value);
      ask(anyUp(), request, outcome -> {
        if (isSuccess(outcome)) {
          allowed.get(name).clear();
        }
        allowed.get(name).add(value);
      });
    }
    pass(2_500);
  }

  /** All writes are older than a second, so a power cut alone loses none. */
  private void loseDisks() {
    cluster.nodes().forEach(node -> node.disk().sync());
    boolean powerFails = random.nextBoolean();
    cluster.nodes().stream().filter(SimNode::isUp).forEach(node -> node.stop(powerFails));
    for (var node : shuffled().subList(0, random.nextInt(cluster.nodes().size() + 1))) {
      away.put(node.index(), new TreeMap<>(node.disk().store().records()));
      node.disk().lose(false);
    }
    pass(1_000);
  }

  private void startAmongRequests() {
    for (var node : shuffled()) {
      node.start();
      for (int i = random.nextInt(1, 8); i > 0; i--) {
        NAMES.forEach(name -> askEarly(anyUp(), name));
        pass(random.nextInt(200));
      }
    }
  }

  /** The node may not know yet that the slot has no proof. */
  private void askEarly(SimNode node, String name) {
    var level = READ_LEVELS.get(random.nextInt(READ_LEVELS.size()));
    boolean areAllLost = away.keySet().containsAll(owners(name));
    ask(node, Asked.read(key(name), level), outcome -> {
      if (outcome instanceof Outcome.Found found && (found.replicas() > 0 || level == Level.STRONG)) {
        check(!areAllLost, Law.EMPTY_IS_NOT_ABSENT, name + " at " + level + ": " + outcome);
        check(READ_LEVELS.indexOf(level) < READ_LEVELS.indexOf(Level.QUORUM)
            || allowed.get(name).contains(text(found.record())), Law.NO_SILENT_LOSS, name + ": " + outcome);
      }
    });
    var writeLevel = random.nextBoolean() ? Level.QUORUM : Level.ONE;
    ask(node, write(beside(name), "v" + writes++, writeLevel), outcome -> {
      long intact = owners(name).stream().map(cluster::node)
          .filter(it -> it.isUp() && !it.disk().store().needsProof(key(name).slot())).count();
      check(!isSuccess(outcome) || intact >= writeLevel.required(owners(name).size()), Law.NO_WRITE_ON_EMPTY_DISKS,
          name + " at " + writeLevel + ": " + outcome);
    });
  }

  private void judge() {
    pass(SETTLE_MILLIS);
    for (var name : NAMES) {
      boolean mayBeLost = mayBeLost(name);
      cases.merge(mayBeLost ? Case.UNPROVEN : Case.PROVEN, away.isEmpty() ? 0 : 1, Integer::sum);
      cluster.nodes().forEach(mayBeLost ? node -> expectRefusals(node, name) : node -> expectValue(node, name));
    }
    pass(1_500);
  }

  private void expectRefusals(SimNode node, String name) {
    int slot = key(name).slot();
    check(!away.containsKey(node.index()) || !owners(name).contains(node.index())
        || !node.disk().store().wholeness(slot).isWhole(), Law.STAYS_INCOMPLETE, name + " at " + node.index());
    var range = List.of(new SlotRange(slot, slot));
    var requests = new ArrayList<Request>(List.of(SimPrograms.request("APPEND {" + name + "}beside x"),
        write(beside(name), "any", Level.ANY), new Request.Scan(0, SlotRange.ALL, ScanPoint.START, 10,
            Optional.empty(), Level.QUORUM),
        new Request.CountAll(0, SlotRange.ALL), new Request.CountHere(0, range),
        new Request.ScanHere(0, range, ScanPoint.START, 10)));
    READ_LEVELS.forEach(level -> requests.addAll(
        List.of(Asked.read(key(name), level), write(beside(name), "refused", level))));
    requests.forEach(request -> ask(node, request,
        outcome -> check(outcome instanceof Outcome.Refused it && it.detail().contains("accept-loss"),
            Law.REFUSES_AND_SAYS_WHY, request + " at " + node.index() + ": " + outcome)));
  }

  private void expectValue(SimNode node, String name) {
    for (var level : List.of(Level.QUORUM, Level.STRONG)) {
      ask(node, Asked.read(key(name), level), outcome -> {
        check(isSuccess(outcome), Law.SERVES, name + " at " + node.index() + ": " + outcome);
        check(!(outcome instanceof Outcome.Found found) || allowed.get(name).contains(text(found.record())),
            Law.NO_SILENT_LOSS, name + " is not among " + allowed.get(name) + ": " + outcome);
      });
    }
  }

  /** As the salvage of a former disk: the slots that never became whole get its records, and have kept their writes. */
  private void returnDisk() {
    var node = cluster.node(List.copyOf(away.keySet()).get(random.nextInt(away.size())));
    var records = away.remove(node.index());
    var store = node.disk().store();
    node.stop(false);
    for (int slot : cluster.oracle().slots()) {
      if (store.needsProof(slot)) {
        var steps = new ArrayList<StoreStep>();
        records.entrySet().stream().filter(it -> it.getKey().slot() == slot)
            .forEach(it -> steps.add(new StoreStep.Merge(it.getKey(), it.getValue())));
        steps.add(new SlotStep.Complete(slot, store.wholeness(slot).since(), true));
        store.perform(steps, node.moment());
        cases.merge(Case.RETURNED, 1, Integer::sum);
      }
    }
    store.forget(false);
    node.directory().returnTo(node.directory().snapshot());
    node.start();
  }

  /** A value that a remaining replica holds must survive the acceptance. */
  private void acceptLoss() {
    for (var name : NAMES.stream().filter(this::mayBeLost).toList()) {
      cases.merge(Case.ACCEPTED, 1, Integer::sum);
      var left = owners(name).stream().filter(it -> !away.containsKey(it))
          .map(it -> cluster.node(it).disk().store().records().getOrDefault(key(name), StoredRecord.EMPTY))
          .reduce(StoredRecord.EMPTY, StoredRecord::merge);
      // A hint on another node may bring a later value.
      allowed.get(name).add(text(left));
      cluster.nodes().forEach(node -> node.disk().store().hints().all().forEach(
          (id, hint) -> allowed.get(name)
              .addAll(id.key().equals(key(name)) ? List.of(text(hint.record())) : List.of())));
    }
    var slots = SlotSet.of(NAMES.stream().filter(this::mayBeLost).mapToInt(name -> key(name).slot()).toArray());
    ask(anyUp(), new Request.AcceptLoss(slots.ranges()),
        outcome -> check(isSuccess(outcome), Law.SERVES, "the acceptance: " + outcome));
    away.clear();
  }

  private boolean mayBeLost(String name) {
    var owners = owners(name);
    return IntStream.range(0, 1 << owners.size()).filter(some -> 2 * Integer.bitCount(some) > owners.size())
        .anyMatch(majority -> IntStream.range(0, owners.size())
            .allMatch(i -> (majority >> i & 1) == 0 || away.containsKey(owners.get(i))));
  }

  private List<Integer> owners(String name) {
    return cluster.ring().preferenceList(key(name).slot()).nodes().stream().map(cluster::indexOf).toList();
  }

  private void ask(SimNode node, Request request, Consumer<Outcome> then) {
    cluster.clients().ask(node.index(), request, -1, false, then);
  }

  private void check(boolean holds, Law law, String detail) {
    if (!holds) {
      broken.putIfAbsent(law, "seed " + seed + " at " + cluster.kernel().now() + " ms, without the disks "
          + away.keySet() + " of " + cluster.nodes().size() + ", N " + cluster.config().replicas() + ": " + detail);
    }
  }

  private List<SimNode> shuffled() {
    var nodes = new ArrayList<>(cluster.nodes());
    Collections.shuffle(nodes, random);
    return nodes;
  }

  private SimNode anyUp() {
    return shuffled().stream().filter(SimNode::isUp).findFirst().orElseThrow();
  }

  private void pass(long millis) {
    cluster.kernel().runUntil(cluster.kernel().now() + millis);
  }

  private static boolean isSuccess(Outcome outcome) {
    return outcome != null && !(outcome instanceof Outcome.Refused || outcome instanceof Outcome.Uncertain);
  }

  private static String text(StoredRecord record) {
    return record.latestLive(0).map(it -> it.content().value().text()).orElse("nil");
  }

  private static Request write(Key key, String value, Level level) {
    return Asked.write(key, Content.of(Bytes.of(value)), level);
  }

  private static Key key(String name) {
    return Schedule.key(name);
  }

  /** Another key of the same slot. */
  private static Key beside(String name) {
    return Schedule.key("{" + name + "}beside");
  }
}
