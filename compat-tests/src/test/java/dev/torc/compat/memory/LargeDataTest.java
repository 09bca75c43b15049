package dev.torc.compat.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.TestSize;
import dev.torc.compat.process.RedisServer;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.table.CommandTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Each command on keys meets more data than a node has heap, alone and in a script. The run continues after a fault, so
 * that it lists all faults. The README of this module names the properties that select cases.
 */
@Tag("system")
@Tag("alone")
class LargeDataTest {
  private static final int NODES = Integer.getInteger("memory.nodes", 4);
  private static final String SHAPE = System.getProperty("memory.shape", "");
  private static final String COMMAND = System.getProperty("memory.command", "");
  // .ci/long also runs: memory.shape=slot-string memory.command=GETRANGE memory.path=ONE.at.no
  // .ci/long also runs: memory.shape=few-names memory.command=HGETALL|HSCAN memory.path=ONE
  // .ci/long also runs: memory.shape=few-zset memory.command=ZREMRANGEBYRANK memory.path=ONE.at.no
  private static final String PATH = System.getProperty("memory.path", "");
  private static final boolean HAS_FEW_SHAPES = !TestSize.IS_FULL && COMMAND.isEmpty();
  /** The short size has these shapes, and one that the seed draws. */
  private static final String PINNED_SHAPES = "slot-string|one-(hash|list|stream)";
  /** So many cases of each shape are drawn from those that are not expensive. */
  private static final int CHEAP_CASES = TestSize.of(6, 20);
  /** Commands that touch keys without naming them. */
  private static final Set<String> ON_ALL_KEYS = Set.of("flushall", "flushdb", "scan", "keys", "randomkey", "dbsize",
      "multi", "exec", "cluster|countkeysinslot", "cluster|getkeysinslot", "kv.size", "kv.scan", "kv.once");

  private final List<String> findings = new ArrayList<>();
  /** Null if the next case needs a new cluster. */
  private SmallNodes nodes;

  @Test
  void eachCommandOnKeysHasAForm() {
    var withForm = Form.all().stream().flatMap(form -> form.specs().stream()).map(CommandSpec::name).toList();
    var onKeys = CommandTable.withSubcommands().stream()
        .filter(spec -> !spec.keySpecs().isEmpty() && !spec.group().equals("pubsub")).map(CommandSpec::name);
    assertThat(Stream.concat(onKeys, ON_ALL_KEYS.stream()).filter(name -> !withForm.contains(name))).isEmpty();
    assertThat(Form.all()).allMatch(form -> Shape.all().stream().anyMatch(form::fits));
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  void noCommandEndsANodeAndSmallOnesSucceed() {
    int count = shapes().stream().mapToInt(shape -> cases(shape).size()).sum();
    System.out.println(count + " cases with the seed " + Scale.SEED);
    assertThat(count).isPositive();
    try (var redis = RedisServer.startRecent("redis")) {
      for (var shape : shapes()) {
        cases(shape).forEach(tried -> run(tried, redis));
        if (TestSize.IS_FULL) {
          discardNodes(); // This frees the disk.
        }
      }
    } finally {
      discardNodes();
    }
    assertThat(findings).isEmpty();
  }

  private static List<Shape> shapes() {
    if (!SHAPE.isEmpty() || !HAS_FEW_SHAPES) {
      return Shape.matching(SHAPE.isEmpty() ? ".*" : SHAPE);
    }
    var others = Shape.matching("(?!" + PINNED_SHAPES + ").*");
    return Stream.concat(Shape.matching(PINNED_SHAPES).stream(),
        Stream.of(others.get(new Random(Scale.SEED).nextInt(others.size())))).toList();
  }

  /** Reads come first and expensive cases last, so that few cases have to write the data again. */
  private static List<Case> cases(Shape shape) {
    var cases = Form.all().stream().filter(form -> form.fits(shape))
        .filter(form -> COMMAND.isEmpty() || form.template().matches("(?i)(" + COMMAND + ")( .*)?"))
        .flatMap(form -> (PATH.isEmpty() ? Case.onDrawnPaths(shape, form) : Case.onAllPaths(shape, form)).stream())
        .filter(tried -> Pattern.compile(PATH).matcher(tried.path()).find()).toList();
    return (COMMAND.isEmpty() ? sample(shape, cases) : cases).stream().sorted(
        Comparator.comparing((Case tried) -> tried.form().has('x')).thenComparing(tried -> !tried.form().onlyReads()))
        .toList();
  }

  /** The pinned cases, and some cheap and some expensive ones that the seed draws. */
  private static List<Case> sample(Shape shape, List<Case> cases) {
    var drawn = new ArrayList<>(cases);
    Collections.shuffle(drawn, new Random(Scale.SEED));
    boolean isPinned = shape.toString().matches(PINNED_SHAPES);
    var cheap = drawn.stream().filter(tried -> !tried.form().has('x')).limit(CHEAP_CASES);
    var expensive = drawn.stream().filter(tried -> tried.form().has('x')).limit(TestSize.of(isPinned ? 0 : 1, 2));
    var pinned = cases.stream().filter(tried -> isPinned && tried.isPinned());
    return Stream.of(cheap, expensive, pinned).flatMap(some -> some).distinct().toList();
  }

  private void run(Case tried, RedisServer redis) {
    long startNanos = System.nanoTime();
    var twins = twins(redis);
    var trial = new Trial(twins, tried);
    var faults = new ArrayList<String>();
    boolean isBroken = false;
    try {
      twins.topUp(tried.shape());
      nodes.faults(Integer.MAX_VALUE).forEach(fault -> faults.add("before the case, " + fault));
      faults.addAll(trial.run());
      tidy(tried, twins, !faults.isEmpty());
      nodes.running().forEach(nodes::info);
    } catch (RuntimeException | AssertionError failed) {
      isBroken = true;
      faults.add(Replies.brief(failed));
    }
    faults.addAll(0, nodes.faults(tried.mayBeRefused() ? Integer.MAX_VALUE : Scale.MAX_HELD_MIB));
    System.out.println((faults.isEmpty() ? "ok    " : "FAULT ") + tried + " | "
        + (System.nanoTime() - startNanos) / 1_000_000 + " ms | " + (faults.isEmpty() ? trial.outcome() : faults));
    if (!faults.isEmpty()) {
      findings.add(tried + ": " + faults);
    }
    if (isBroken || !nodes.ended().isEmpty()) {
      discardNodes();
    }
  }

  /** A write that has failed, or that has the mark r, may leave other data in the nodes than in Redis. */
  private static void tidy(Case tried, Twins twins, boolean hasFailed) {
    if (tried.form().onlyReads()) {
      return;
    }
    twins.remove(tried.shape().keys().stream().map(Shape::destination).toList());
    if (hasFailed || tried.form().has('r')) {
      twins.remove(tried.shape().keys());
    }
  }

  private Twins twins(RedisServer redis) {
    if (nodes == null) {
      nodes = new SmallNodes(NODES);
      nodes.start(nodes.all());
      try (var model = redis.connect()) {
        model.call("FLUSHALL");
      }
    }
    return new Twins(nodes, redis);
  }

  private void discardNodes() {
    if (nodes != null) {
      nodes.close();
      nodes = null;
    }
  }
}
