package dev.torc.compat.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.TestSize;
import dev.torc.compat.memory.Case.Level;
import dev.torc.compat.memory.Case.Mode;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.RedisServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Background work meets more data than a node has heap. Each step continues with the data of the one before. */
@Tag("system")
@Tag("alone")
class LargeDataUpkeepTest {
  private static final String SHAPES = System.getProperty("memory.shape",
      TestSize.of("one-hash", "slot-string|one-(hash|stream|zset)|few-list"));
  // .ci/long also runs: memory.shape=one-hash
  private static final boolean IS_SAMPLE = !TestSize.IS_FULL && System.getProperty("memory.shape") == null;
  private static final String[] SETTINGS = {"gossip.interval=250ms", "gossip.down-after=2s", "antientropy.interval=2s",
      "antientropy.max-bytes-per-second=1GiB", "topology.max-bytes-per-second=1GiB"};
  /** No reply shows that a node has swept expired data. So the test watches the nodes for this time. */
  private static final Duration SWEEP = Duration.ofSeconds(TestSize.of(3, 15));

  private final List<String> findings = new ArrayList<>();
  private SmallNodes nodes;
  private Twins twins;
  private Shape shape;
  private List<Integer> replicas;

  private record Step(String name, Runnable work) {}

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  void noRepairMoveRestartOrExpiryEndsANode() {
    assertThat(Shape.matching(SHAPES)).isNotEmpty();
    for (var next : Shape.matching(SHAPES)) {
      shape = next;
      var steps = steps();
      while (!steps.isEmpty()) {
        runUntilAFault(steps);
      }
    }
    assertThat(findings).isEmpty();
  }

  /** The short size draws one of the steps that take long. */
  private List<Step> steps() {
    var steps = new ArrayList<>(List.of(new Step("a new disk", this::newDisk),
        new Step("a move", () -> nodes.leave(replicas.getLast())), new Step("a restart", this::restart)));
    if (IS_SAMPLE) {
      steps.retainAll(List.of(steps.get(Math.floorMod(Scale.SEED, steps.size()))));
    }
    steps.addFirst(new Step("hints", this::hints));
    steps.add(new Step("expiry", () -> expire(shape.type() == Shape.Type.HASH)));
    if (!IS_SAMPLE) {
      steps.addFirst(new Step("missed writes", this::missedWrites));
      if (shape.type() == Shape.Type.HASH) {
        steps.add(new Step("expiry of the key", () -> expire(false)));
      }
    }
    return steps;
  }

  /** Removes the steps that have run. */
  private void runUntilAFault(List<Step> steps) {
    try (var redis = RedisServer.startRecent("redis"); var cluster = new SmallNodes(4, SETTINGS)) {
      nodes = cluster;
      twins = new Twins(nodes, redis);
      nodes.start(nodes.all());
      replicas = nodes.replicas(shape.keys().getFirst());
      boolean isSound = true;
      while (isSound && !steps.isEmpty()) {
        isSound = run(steps.removeFirst());
      }
    }
  }

  private boolean run(Step step) {
    long startNanos = System.nanoTime();
    var faults = new ArrayList<String>();
    try {
      if (!List.of("hints", "missed writes").contains(step.name())) {
        twins.topUp(shape);
      }
      step.work().run();
      faults.addAll(twins.differences(shape));
    } catch (RuntimeException | AssertionError failed) {
      faults.add(Replies.brief(failed));
    }
    faults.addAll(0, nodes.faults(Scale.MAX_HELD_MIB));
    System.out.println((faults.isEmpty() ? "ok    " : "FAULT ") + shape + " | " + step.name() + " | "
        + (System.nanoTime() - startNanos) / 1_000_000 + " ms | " + faults);
    faults.forEach(fault -> findings.add(shape + " | " + step.name() + ": " + fault));
    return faults.isEmpty();
  }

  /** A fallback holds all data as hints, and serves reads and removals by name. A listing needs two replicas. */
  private void hints() {
    twins.remove(shape.keys());
    var down = replicas.subList(0, shape.type() == Shape.Type.STRING || shape.type() == Shape.Type.HASH ? 2 : 1);
    stop(down);
    twins.topUp(shape);
    ask("EXISTS $keys");
    ask(switch (shape.type()) {
      case STRING -> "STRLEN $key";
      case HASH -> "HSTRLEN $key $id";
      case LIST -> "LPOS $key absent";
      case STREAM -> "XPENDING $key group";
      case SET -> "SCARD $key";
      case ZSET -> "ZCOUNT $key -inf +inf";
      case NAMES -> "HLEN $key";
    });
    ask(switch (shape.type()) {
      case HASH -> "HDEL $key $later";
      case LIST -> "LTRIM $key 0 0";
      case STREAM -> "XTRIM $key MAXLEN 1";
      case ZSET -> "ZREMRANGEBYRANK $key 1 -1";
      case STRING, SET, NAMES -> "DEL $keys";
    });
    twins.topUp(shape);
    nodes.start(down);
    nodes.await("all hints are delivered", () -> nodes.running().stream()
        .allMatch(node -> nodes.info(node).lines().noneMatch(line -> line.matches(".*\\bhints=[1-9].*"))));
  }

  /** The hints are lost with the disk of the fallback, so anti-entropy has to repair the replica. */
  private void missedWrites() {
    var down = replicas.subList(0, 1);
    stop(down);
    twins.topUp(shape);
    var fallback = nodes.all().stream().filter(node -> !replicas.contains(node)).toList();
    nodes.kill(fallback);
    fallback.forEach(nodes::removeDisk);
    nodes.start(List.of(down.getFirst(), fallback.getFirst()));
    for (var key : shape.keys()) {
      nodes.await("the replicas of " + key + " agree",
          () -> nodes.copies(key).stream().allMatch(copy -> copy.fields().get("in_sync").equals(1L)));
    }
  }

  private void newDisk() {
    nodes.kill(replicas.subList(0, 1));
    nodes.removeDisk(replicas.getFirst());
    nodes.start(replicas.subList(0, 1));
  }

  private void restart() {
    var members = nodes.running();
    nodes.kill(members);
    nodes.start(members);
  }

  private void expire(boolean byFields) {
    var template = byFields ? "HPEXPIRE $key 1000 FIELDS $n $ids" : "PEXPIRE $key 1000";
    try (var node = nodes.connect(nodes.running().getFirst()); var model = twins.redis().connect()) {
      var requests = Form.requests(template, shape);
      assertThat(Replies.pipeline(node, requests)).isEqualTo(Replies.pipeline(model, requests));
    }
    Eventually.pass(SWEEP.plusSeconds(1));
  }

  private void stop(List<Integer> down) {
    nodes.kill(down);
    nodes.awaitService();
  }

  /** The step continues after a wrong answer. */
  private void ask(String template) {
    System.out.println("      " + shape + " | hints | " + template);
    var faults = new Trial(twins, new Case(shape, Form.parse(". s " + template), Mode.ALONE, Level.SLOPPY, false))
        .run();
    faults.forEach(fault -> findings.add(shape + " | hints | " + template + ": " + fault));
  }
}
