package dev.torc.cluster.sim.scenario;

import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.DiskStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * One seed of an operator who returns to snapshots and starts nodes without volumes. A read at {@code QUORUM} gives the
 * last acknowledged value or an error, and after each episode all nodes serve again.
 */
class OutdatedDisksRun extends DiskSchedule {
  private static final String[] KEYS = {"a", "b", "c", "d", "e", "f"};
  private static final String NIL = "nil";
  private static final int EPISODES = 2;

  enum Episode {
    SNAPSHOT,
    SNAPSHOT_WHILE_NUMBERS_ARE_LOST,
    TWO_SNAPSHOTS,
    NO_VOLUME,
    TWO_WITHOUT_VOLUMES
  }

  enum Fault {
    DELETED_KEY_IS_BACK,
    WRITE_IS_LOST,
    ACTOR_IS_USED_AGAIN,
    NO_SERVICE,
    BROKEN_INVARIANT
  }

  final TreeSet<Fault> faults = new TreeSet<>();
  private final TreeMap<String, String> values = new TreeMap<>();
  private Random random;
  private int writes;

  /** The seed chooses further episodes behind the first one. */
  OutdatedDisksRun run(long ofRun, Episode first) {
    seed = ofRun;
    random = new Random(Long.hashCode(ofRun * 0x9e3779b97f4a7c15L));
    begin(SimConfig.calm(3 + random.nextInt(3), SimConfig.Sync.ALWAYS, 400), false, KEYS);
    for (int i = 0; i < EPISODES && faults.isEmpty(); i++) {
      var nodes = new ArrayList<>(IntStream.of(replicas(KEYS[0])).boxed().toList());
      Collections.shuffle(nodes, random);
      play(i == 0 ? first : Episode.values()[random.nextInt(Episode.values().length)], nodes.get(0), nodes.get(1),
          nodes.get(2));
      check(settles(), Fault.NO_SERVICE);
      cluster.nodes().forEach(node -> readAll(node.index(), Level.QUORUM, true));
      readAll(0, Level.ALL, true);
      cluster.nodes().forEach(node -> check(Collections.disjoint(node.disk().store().actors().values(), formerActors),
          Fault.ACTOR_IS_USED_AGAIN));
    }
    check(cluster.violations().found().isEmpty(), Fault.BROKEN_INVARIANT);
    return this;
  }

  private void play(Episode episode, int one, int other, int third) {
    List.of(KEYS).forEach(key -> write(one, key, "v" + writes++, Level.ALL));
    switch (episode) {
      case SNAPSHOT -> returnToSnapshot(one, other, false);
      case SNAPSHOT_WHILE_NUMBERS_ARE_LOST -> returnToSnapshot(one, other, true);
      case TWO_SNAPSHOTS -> returnToTwoSnapshots(one, other, third);
      case NO_VOLUME -> forgetVolume(one, other);
      case TWO_WITHOUT_VOLUMES -> forgetTwoVolumes(one, other, third);
    }
  }

  /** If no number is stored, the snapshot is not recognised. So nothing may be reaped then. */
  private void returnToSnapshot(int one, int other, boolean areNumbersLost) {
    var numbers = hold((node, effect) -> areNumbersLost
        && SimNode.stepOf(effect).orElse(null) instanceof DiskStep.Witness);
    var snapshot = cluster.node(one).directory().snapshot();
    changeAll(other, Level.ALL);
    pass(random.nextInt(3) == 0 ? 2_500 : REAPING_MILLIS);
    stop(one);
    cluster.node(one).directory().returnTo(snapshot);
    numbers.drop();
    startWithInterruptions(one);
  }

  /** Only the snapshots have the last value of the first key, and neither is the latest of its node. */
  private void returnToTwoSnapshots(int one, int other, int third) {
    var missed = hold(StoreStep.Merge.class, ANY, third);
    write(one, KEYS[0], "v" + writes++, Level.QUORUM);
    var first = cluster.node(one).directory().snapshot();
    var second = cluster.node(other).directory().snapshot();
    write(one, KEYS[0], values.get(KEYS[0]), Level.QUORUM);
    pass(2_500);
    stop(one, other);
    cluster.node(one).directory().returnTo(first);
    cluster.node(other).directory().returnTo(second);
    missed.drop();
    start(one, other);
    pass(4_000);
    readAll(third, Level.QUORUM, false);
    send(third, new Request.AcceptLoss(SlotRange.ALL)).outcome();
  }

  /** The empty disk catches up in some slots, and keys are deleted and reaped. */
  private void forgetVolume(int one, int other) {
    int behind = random.nextInt(KEYS.length + 1);
    var slots = keepBehind(one, slot -> IntStream.range(1, behind).anyMatch(i -> key(KEYS[i]).slot() == slot));
    for (int starts = 1 + random.nextInt(2); starts > 0; starts--) {
      unmount(one);
      start(one);
      pass(random.nextInt(3) == 0 ? random.nextInt(400) : 8_000);
    }
    changeAll(other, Level.QUORUM);
    pass(REAPING_MILLIS);
    mount(one);
    slots.drop();
    startWithInterruptions(one);
  }

  /** Only the two volumes have the last value of the first key. */
  private void forgetTwoVolumes(int one, int other, int third) {
    stop(third);
    pass(1_000);
    write(one, KEYS[0], "v" + writes++, Level.QUORUM);
    for (int starts = 1 + random.nextInt(6); starts > 0; starts--) {
      unmount(one, other);
      start(one, other);
      if (!cluster.node(third).isUp()) {
        start(third);
      }
      pass(random.nextInt(3_000));
    }
    if (cluster.node(third).isUp()) {
      readAll(third, Level.QUORUM, false);
    }
    mount(one);
    startWithInterruptions(one);
    pass(random.nextInt(3_000));
    mount(other);
    startWithInterruptions(other);
  }

  private void startWithInterruptions(int node) {
    start(node);
    while (random.nextInt(3) == 0) {
      pass(random.nextInt(500));
      if (random.nextBoolean()) {
        stop(node);
      } else {
        unmount(node);
        start(node);
        pass(random.nextInt(200));
        mount(node);
      }
      start(node);
    }
  }

  /** The first key is always deleted. */
  private void changeAll(int node, Level level) {
    for (var key : KEYS) {
      write(node, key, key.equals(KEYS[0]) || random.nextBoolean() ? NIL : "v" + writes++, level);
    }
  }

  private void write(int node, String key, String value, Level level) {
    var content = value.equals(NIL) ? Content.TOMBSTONE : Content.of(Bytes.of(value));
    check(send(node, Asked.write(key(key), content, level)).outcome() instanceof Outcome.Written,
        Fault.NO_SERVICE);
    values.put(key, value);
  }

  private void readAll(int node, Level level, boolean mustServe) {
    if (!cluster.node(node).isUp()) {
      return;
    }
    values.forEach((key, value) -> {
      var read = send(node, Asked.read(key(key), level));
      if (read.outcome() instanceof Outcome.Found) {
        check(read.reply().equals(value), value.equals(NIL) ? Fault.DELETED_KEY_IS_BACK : Fault.WRITE_IS_LOST);
      } else {
        check(!mustServe, Fault.NO_SERVICE);
      }
    });
  }

  private void check(boolean holds, Fault otherwise) {
    if (!holds) {
      cluster.kernel().trace(() -> "FAULT " + otherwise);
      faults.add(otherwise);
    }
  }
}
