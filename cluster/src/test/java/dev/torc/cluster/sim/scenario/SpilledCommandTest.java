package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.commit.execution.Round;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A single command that changes more elements than its executor holds is one batch. Here it holds three. */
class SpilledCommandTest {
  private static final int SIZE = 12;
  /** Two such names or values fill a piece. */
  private static final String PADDING = "x".repeat(25_000);
  private static final String STREAM = "XGROUP CREATE k g 0 MKSTREAM; XGROUP CREATE k other 0; @XADD k 1-# f v;"
      + " XREADGROUP GROUP g c~ COUNT 8 STREAMS k >; XREADGROUP GROUP g d COUNT 2 STREAMS k >;"
      + " XREADGROUP GROUP other c COUNT 10 STREAMS k >";

  /** Words in brackets, and a line with @, are repeated for each number. A tilde stands for the padding. */
  enum Large {
    LTRIM("RPUSH k [#]", "LTRIM k 3 -4", "LRANGE k 0 -1"),
    BY_RANK("ZADD k [# m#~]", "ZREMRANGEBYRANK k 2 8", "ZRANGE k 0 -1"),
    BY_SCORE("ZADD k [# m#~]", "ZREMRANGEBYSCORE k 2 (9", "ZRANGE k 0 -1"),
    BY_NAME("ZADD k [# m#~]", "ZREMRANGEBYLEX k [m2 (m8", "ZRANGE k 0 -1"),
    HEXPIRE("HSET k [f# v#~]", "HEXPIREAT k 4102444800 NX FIELDS 13 [f#] f1", "HEXPIRETIME k FIELDS 12 [f#]"),
    HEXPIRE_IN_THE_PAST("HSET k [f#~ v] last v", "HEXPIREAT k 1 FIELDS 13 [f#~] f1~", "HGETALL k"),
    HEXPIRE_OF_THE_KEY("HSET k [f#~ v]", "HEXPIREAT k 1 FIELDS 12 [f#~]", "HLEN k"),
    HPERSIST("HSETEX k EXAT 4102444800 FIELDS 12 [f# v#~]", "HPERSIST k FIELDS 13 [f#] f1",
        "HEXPIRETIME k FIELDS 12 [f#]"),
    DELREF(STREAM, "XTRIM k MAXLEN 5 DELREF", "XINFO GROUPS k"),
    ACKED(STREAM + "; XGROUP DESTROY k other; XACK k g 1-1 1-2 1-4 1-6 1-7", "XTRIM k MAXLEN 1 ACKED", "XRANGE k - +"),
    XADD(STREAM, "XADD k MAXLEN 0 DELREF 2-1 f v", "XINFO GROUPS k"),
    DESTROY(STREAM, "XGROUP DESTROY k g", "XINFO GROUPS k"),
    DELCONSUMER(STREAM, "XGROUP DELCONSUMER k g c~", "XPENDING k g");

    private final List<String> filling;
    private final String command;
    private final String read;

    Large(String filling, String command, String read) {
      this.filling = List.of(filling.split("; "));
      this.command = expanded(command);
      this.read = expanded(read);
    }
  }

  private final Schedule test = new Schedule();
  private int[] nodes;
  private Level level = Level.QUORUM;
  // What the read answers before and after the command, and its reply, if it is not spilled.
  private String before;
  private String reply;
  private String after;

  private static IntStream numbers() {
    return IntStream.rangeClosed(1, SIZE);
  }

  private static String expanded(String form) {
    var line = form.replace("~", PADDING);
    int open = line.indexOf('[');
    int close = line.indexOf(']');
    return close < 0
        ? line
        : numbers().mapToObj(i -> line.substring(open + 1, close).replace("#", "" + i))
            .collect(Collectors.joining(" ", line.substring(0, open), line.substring(close + 1)));
  }

  private void fill(Large large) {
    call(nodes[0], "DEL k");
    for (var line : large.filling) {
      if (line.startsWith("@")) {
        var lines = numbers().mapToObj(i -> line.substring(1).replace("#", "" + i)).toArray(String[]::new);
        test.send(nodes[0], lines).reply();
      } else {
        call(nodes[0], expanded(line));
      }
    }
  }

  private void begin(int size, Large large) {
    test.timeoutMillis = 2_000;
    nodes = test.begin(size, false, "k").withQuickDisks().replicas("k");
    fill(large);
    before = call(nodes[0], large.read);
    reply = call(nodes[0], large.command);
    after = call(nodes[0], large.read);
    assertThat(after).isNotEqualTo(before);
    fill(large);
    test.cluster.useInterpreter(SimPrograms.spilling());
  }

  private String call(int node, String line) {
    return answer(test.send(node, line));
  }

  private String answer(Schedule.Sent sent) {
    for (int i = 0; i < 30_000 && !sent.isAnswered(); i++) {
      test.pass(10);
    }
    return sent.reply();
  }

  @AfterEach
  void noInvariantIsBroken() {
    assertThat(test.cluster.violations().found()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void aReaderSeesAllOfItOrNothing(Large large) {
    begin(3, large);
    var pieces = test.watch((node, effect) -> SimNode.stepOf(effect).orElse(null) instanceof BatchStep.Stage);
    var seen = new ArrayList<Schedule.Sent>();

    var sent = test.send(nodes[1], large.command);
    for (int i = 0; i < 100 && !sent.isAnswered(); i++) {
      seen.add(test.sendAlone(nodes[i % nodes.length], large.read));
      test.pass(10);
    }

    assertThat(sent.reply()).isEqualTo(reply);
    assertThat(pieces).isNotEmpty();
    assertThat(seen.stream().map(this::answer)).isSubsetOf(before, after);
    assertThat(call(nodes[2], large.read)).isEqualTo(after);
    assertThat(test.cluster.spools().open()).isZero();
  }

  /** The power fails at each further time, until the command is answered before that. */
  @ParameterizedTest
  @EnumSource(names = {"BY_RANK", "HEXPIRE", "DESTROY"})
  @Tag("system")
  void aPowerCutOfAllNodesLeavesAllOfItOrNothing(Large large) {
    begin(3, large);
    var seen = new ArrayList<String>();
    boolean wasAnswered = false;
    for (int millis = 5; !wasAnswered && millis < 2_000; millis += 1 + millis / 6) {
      var sent = test.send(nodes[0], large.command);
      test.pass(millis);
      wasAnswered = sent.isAnswered();
      test.cluster.nodes().forEach(node -> node.stop(true));
      test.cluster.nodes().forEach(SimNode::start);
      test.pass(2_000);

      seen.add(call(nodes[1], large.read));
      if (!seen.getLast().equals(before)) {
        test.cluster.useInterpreter(SimPrograms::run);
        fill(large);
        test.cluster.useInterpreter(SimPrograms.spilling());
      }
    }

    assertThat(seen).containsOnly(before, after).endsWith(after);
  }

  @ParameterizedTest
  @ValueSource(classes = {BatchStep.Stage.class, BatchStep.PrepareStaged.class, BatchStep.End.class})
  void itIsAppliedOnceIfItsExecutorIsCutOffBefore(Class<? extends BatchStep> step) {
    begin(3, Large.BY_RANK);
    var lost = test.hold(step, nodes[0]);
    var sent = test.send(nodes[1], Large.BY_RANK.command);
    lost.awaitOne();

    test.part(nodes[0], nodes[1]);
    test.part(nodes[0], nodes[2]);

    assertThat(answer(sent)).isEqualTo(reply);
    assertThat(call(nodes[2], Large.BY_RANK.read)).isEqualTo(after);
  }

  @Test
  void aReplicaThatWasCutOffGetsItFromTheSpoolAsHints() {
    begin(3, Large.BY_RANK);
    var lost = test.hold(BatchStep.class, Schedule.ANY, nodes[2]);
    assertThat(call(nodes[0], Large.BY_RANK.command)).isEqualTo(reply);
    lost.drop();

    test.pass(10_000);

    assertThat(test.call(test.connect(nodes[2]).at(Level.ONE), "ZCARD k")).containsExactly(":5");
    assertThat(test.cluster.spools().open()).isZero();
  }

  @Test
  void theNextCommandOfItsRequestSeesIt() {
    begin(3, Large.LTRIM);

    assertThat(test.call(test.connect(nodes[1]).at(Level.STRONG), "RPUSH k a b", "LTRIM k 3 -4", "LINDEX k 0",
        "LINDEX k -1")).containsExactly(":14", "+OK", "$1 4", "$2 11");
  }

  /** Sends the line as a client does, whose node may finish a command in parts. */
  private String callInLine(String line) {
    var replies = test.pipe(test.connect(nodes[0]).at(level), line);
    for (int i = 0; i < 60_000 && replies.isEmpty(); i++) {
      test.pass(10);
    }
    return replies.getFirst();
  }

  /** The ids of the batches without pieces, from now on. */
  private Set<Long> watchSmallBatches() {
    var ids = new TreeSet<Long>();
    test.watch((node, effect) -> SimNode.stepOf(effect).orElse(null) instanceof BatchStep.Prepare it
        && ids.add(it.batch().header().id()));
    return ids;
  }

  private void assertEndsInParts(Large large, String line) {
    var parts = watchSmallBatches();
    assertThat(callInLine(line)).isEqualTo(reply);
    assertThat(parts).hasSizeGreaterThan(1);
    assertThat(call(nodes[2], large.read)).isEqualTo(after);
    assertThat(test.cluster.spools().open()).isZero();
  }

  private void assertIsRefusedAtStrong(Large large, String line) {
    level = Level.STRONG;
    assertThat(callInLine(line)).startsWith("-ERR ").contains("up to 2000 elements at a time");
    assertThat(call(nodes[2], large.read)).isEqualTo(before);
    assertThat(test.cluster.spools().open()).isZero();
  }

  @ParameterizedTest
  @EnumSource
  void atStrongItIsRefusedIfTheReplicasHaveNoRoomForItsMerge(Large large) {
    begin(3, large);
    test.cluster.nodes().forEach(node -> node.disk().ledger().roomBytes = 1);
    assertIsRefusedAtStrong(large, large.command);
  }

  @ParameterizedTest
  @EnumSource(names = {"BY_RANK", "HEXPIRE", "XADD"})
  void atStrongItIsRefusedIfItsSpoolHasNoRoom(Large large) {
    begin(3, large);
    test.cluster.spools().areFull = true;
    assertIsRefusedAtStrong(large, large.command);
    assertIsRefusedAtStrong(large, once(large));
  }

  @Test
  @Tag("system")
  void atStrongItIsRefusedIfItsRunLeavesNoTimeBeforeTheDeadlineOfItsClient() {
    begin(3, Large.BY_RANK);
    test.cluster.delayRoundsAside(12_000);
    assertIsRefusedAtStrong(Large.BY_RANK, once(Large.BY_RANK));
  }

  @ParameterizedTest
  @EnumSource
  void itRunsInPartsIfTheReplicasHaveNoRoomForItsMerge(Large large) {
    begin(3, large);
    test.cluster.nodes().forEach(node -> node.disk().ledger().roomBytes = 1);
    long startMillis = test.cluster.kernel().now();
    assertEndsInParts(large, large.command);
    assertThat(test.cluster.kernel().now() - startMillis).as("no piece keeps its lock").isLessThan(2_000);
  }

  @Test
  void itDoesNotRunInPartsBecauseDisksFail() {
    begin(3, Large.BY_RANK);
    test.cluster.nodes().forEach(node -> node.disk().fill());
    var parts = watchSmallBatches();
    assertThat(callInLine(Large.BY_RANK.command)).startsWith("-");
    assertThat(parts).isEmpty();
  }

  @Test
  void itStaysOneBatchIfAMajorityHasRoom() {
    begin(3, Large.BY_RANK);
    test.cluster.node(nodes[2]).disk().ledger().roomBytes = 1;
    var parts = watchSmallBatches();
    assertThat(callInLine(Large.BY_RANK.command)).isEqualTo(reply);
    assertThat(parts).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"BY_RANK", "HEXPIRE", "XADD"})
  void itRunsInPartsIfItsSpoolHasNoRoom(Large large) {
    begin(3, large);
    test.cluster.spools().areFull = true;
    assertEndsInParts(large, large.command);
  }

  @ParameterizedTest
  @EnumSource(names = {"LTRIM", "DELREF", "DESTROY"})
  void itRunsInPartsBesideAMemberOfFormatSix(Large large) {
    begin(3, large);
    test.cluster.useInterpreter(SimPrograms.besideFormatSix());
    level = Level.STRONG;
    assertEndsInParts(large, large.command);
  }

  private String once(Large large) {
    return "KV.ONCE id " + (test.cluster.node(nodes[0]).moment().wallMillis() + 20_000) + " 1 " + large.command;
  }

  @Test
  @Tag("system")
  void itRunsInPartsIfItsRunLeavesNoTimeBeforeTheDeadlineOfItsClient() {
    begin(3, Large.BY_RANK);
    test.cluster.delayRoundsAside(12_000);
    assertEndsInParts(Large.BY_RANK, once(Large.BY_RANK));
  }

  @Test
  @Tag("system")
  void itRunsInPartsIfAFailedAttemptLeavesNoTimeBeforeTheDeadlineOfItsClient() {
    begin(3, Large.HEXPIRE);
    test.cluster.delayRoundsAside(8_500);
    test.hold(BatchStep.Stage.class, Schedule.ANY);
    var longRuns = test.watch((node, effect) -> effect instanceof Round<?> it
        && it.lane().mostMillis() > test.timeoutMillis);
    assertEndsInParts(Large.HEXPIRE, once(Large.HEXPIRE));
    assertThat(longRuns).as("it begins no run that cannot end").hasSize(1);
  }

  @Test
  void disksThatAreNearlyFullTakeARemoval() {
    begin(3, Large.DELREF);
    test.cluster.nodes().forEach(node -> node.disk().fillNearly());

    assertThat(call(nodes[0], "XTRIM k MAXLEN 5 DELREF")).isEqualTo(reply);
    assertThat(call(nodes[0], "XGROUP DESTROY k g")).isEqualTo(":1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void itWritesNothingIfItsSpoolFails(boolean isFull) {
    begin(3, Large.XADD);
    test.cluster.spools().areFull = isFull;
    test.cluster.spools().areUnreadable = !isFull;

    assertThat(call(nodes[0], Large.XADD.command)).containsIgnoringCase("disk").contains("nothing was");

    assertThat(call(nodes[1], "XLEN k")).isEqualTo(":12");
    assertThat(call(nodes[1], Large.XADD.read)).isEqualTo(before);
    assertThat(test.cluster.spools().open()).isZero();
  }

  @Test
  @Tag("system")
  void itGetsMoreTimeAlsoAfterAFailedAttempt() {
    begin(3, Large.BY_RANK);
    long longMillis = test.config().maxTimeoutMillis();
    test.cluster.nodes().forEach(node -> node.coordinators()
        .forEach(loop -> loop.executor().allowForLongWork(longMillis, 3 * longMillis)));
    test.cluster.delayRoundsAside(longMillis / 3);
    var lost = test.hold(BatchStep.Stage.class, Schedule.ANY);
    var sent = test.send(nodes[0], Large.BY_RANK.command);
    test.pass(longMillis / 2);
    lost.drop();
    assertThat(answer(sent)).isEqualTo(reply);
  }

  @Test
  void itGetsMoreTimeThanOtherLongRequests() {
    begin(3, Large.BY_RANK);
    long longMillis = test.config().maxTimeoutMillis();
    test.cluster.nodes().forEach(node -> node.coordinators()
        .forEach(loop -> loop.executor().allowForLongWork(longMillis, 3 * longMillis)));
    test.cluster.delayRoundsAside(test.timeoutMillis);
    var runs = test.watch((node, effect) -> {
      long millis = effect instanceof Round<?> it ? it.lane().mostMillis() : 0;
      if (millis > test.timeoutMillis && millis < longMillis) {
        // The run leaves no time for the pieces.
        test.cluster.delayRoundsAside(millis - 5);
      }
      return millis > longMillis;
    });

    assertThat(call(nodes[1], Large.BY_RANK.command)).isEqualTo(reply);
    assertThat(runs).hasSize(1);
  }
}
