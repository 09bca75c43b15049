package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.commit.execution.Round;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimConnection;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.commands.keyspace.Keyspace;
import dev.torc.commands.program.Program;
import dev.torc.commands.program.ProgramRequest;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Requests that work too much for the executor's own thread. Few elements keep the test quick, so a request with the
 * word {@code long} counts as such. A test holds or delays its rounds to make it last.
 */
@Tag("system")
class LongRequestTest {
  private static final long TIMEOUT_MILLIS = 2_000;
  private static final String LREM = "LREM {a}list 0 long";
  private static final String PUSH = "RPUSH {a}list x";

  private final Schedule test = new Schedule();
  private int[] nodes;

  private void begin(int size, String... otherKeys) {
    test.timeoutMillis = TIMEOUT_MILLIS;
    var keys = new ArrayList<>(List.of(otherKeys));
    keys.add("a");
    nodes = test.begin(size, false, keys.toArray(String[]::new)).withQuickDisks().replicas("a");
    test.cluster.useInterpreter(LongRequestTest::run);
  }

  private static Bytes run(Bytes program, Keyspace keyspace, long nowMillis, long mostBytes) {
    var reply = SimPrograms.run(program, keyspace, nowMillis, mostBytes);
    var first = ProgramRequest.decode(program).programs().getFirst().work();
    keyspace.checkpoint(!(first instanceof Program.Words it && it.words().getFirst().isWord("RPUSH"))
        && SimPrograms.text(first).contains("long"));
    return reply;
  }

  @AfterEach
  void noInvariantIsBroken() {
    assertThat(test.cluster.violations().found()).isEmpty();
  }

  /** Each line is a transaction of so many equal commands. # stands for 700 keys. */
  @ParameterizedTest
  @CsvSource({"100, SORT {a}set LIMIT 0 1", "200, SINTERCARD 2 {a}set {a}set", "1, SRANDMEMBER {a}set -40000",
      "40, LCS {a}text {a}text LEN", "1, PFCOUNT#", "40000, STRLEN {a}text"})
  void workOfAnyKindMovesARequestAside(int times, String line) {
    begin(3);
    test.send(nodes[0], "SADD {a}set" + numbered(" ", 0, 200), "SET {a}text " + "x".repeat(500)).reply();
    var pipeline = Collections.nCopies(5, "SRANDMEMBER {a}set -10000").toArray(String[]::new);
    assertThat(test.send(nodes[0], pipeline).reply()).startsWith("*10000");
    assertThat(test.count(Effect.Event.COMMAND_ASIDE)).as("a pipeline of medium commands").isZero();

    var steps = Collections.nCopies(times, SimPrograms.step(line.replace("#", numbered(" {a}", 0, 700))));
    var sent = test.send(nodes[0],
        SimPrograms.request(0, List.of(Program.of(0, new Program.Transaction(List.of(), steps)))));

    assertThat(answer(sent)).startsWith("*" + times + " ").doesNotContain("-");
    assertThat(test.count(Effect.Event.COMMAND_ASIDE)).isOne();
  }

  @ParameterizedTest
  @CsvSource({"BITCOUNT {a}text", "DIGEST {a}text"})
  void eachPassOverALargeStringCountsAsWork(String line) {
    begin(3);
    answer(test.send(nodes[0], "SET {a}text " + "x".repeat(100_000)));

    var steps = Collections.nCopies(400, SimPrograms.step(line));
    var sent = test.send(nodes[0],
        SimPrograms.request(0, List.of(Program.of(0, new Program.Transaction(List.of(), steps)))));

    assertThat(answer(sent)).startsWith("*400 ");
    assertThat(test.count(Effect.Event.COMMAND_ASIDE)).isOne();
  }

  @Test
  void aMediumCommandRunsOnceAsideWithoutAClaimOrAnotherId() {
    begin(3);
    var rounds = test.watch((node, effect) -> isAside(effect));
    var claims = test.watch((node, effect) -> SimNode.stepOf(effect).orElse(null) instanceof BatchStep.LongClaim);
    var sends = watchSends();

    assertThat(answer(test.send(nodes[1], "RPUSH {a}list" + " x".repeat(5_200)))).isEqualTo(":5200");

    assertThat(List.of(rounds.size(), claims.size(), sends.size())).containsExactly(1, 0, 1);
  }

  @Test
  void onlyWritesOfItsKeysWaitAndEachLaterDeadlineHasAnotherId() {
    begin(3, "other");
    test.send(nodes[0], "RPUSH {a}list long").reply();
    var sends = watchSends();
    var writers = new ArrayList<Schedule.Sent>();
    test.cluster.delayRoundsAside(test.config().maxTimeoutMillis() * 2 / 3);
    var first = test.send(nodes[1], LREM);
    test.pass(TIMEOUT_MILLIS);
    for (int node : nodes) {
      writers.add(test.send(node, PUSH));
    }
    assertThat(test.send(nodes[2], "INCR other").reply()).isEqualTo(":1");
    assertThat(test.send(nodes[2], "LLEN {a}list").reply()).isEqualTo(":1");

    test.pass(test.config().maxTimeoutMillis() / 2);
    assertThat(writers).noneMatch(Schedule.Sent::isAnswered);

    assertThat(answer(first)).isEqualTo(":1");
    assertThat(writers.stream().map(this::answer)).allMatch(reply -> reply.startsWith(":")).doesNotHaveDuplicates();
    var renewed = sends.stream().filter(it -> it.sinceMillis() == sends.getFirst().sinceMillis()).toList();
    assertThat(renewed.stream().map(Request.Execute::id)).hasSizeGreaterThan(1).doesNotHaveDuplicates();
    assertThat(sends.stream().mapToLong(Request.Execute::deadlineMillis).max().orElseThrow())
        .isGreaterThan(sends.getFirst().sinceMillis() + test.config().maxTimeoutMillis() * 5 / 4);
  }

  /** Its node then admits other requests in its place. */
  @Test
  void aWriterBehindLongWorkAsksForMoreTimeAtOnce() {
    begin(3);
    test.cluster.delayRoundsAside(test.config().maxTimeoutMillis() / 2);
    test.send(nodes[0], "APPEND a long");
    test.pass(TIMEOUT_MILLIS);
    var sends = watchSends();

    Arrays.stream(nodes).forEach(node -> test.send(node, "APPEND a v"));
    test.pass(100);

    assertThat(sends).filteredOn(it -> it.extension() == Request.Extension.FURTHER).hasSize(2);
  }

  @Test
  void aTransactionThatAWriteHasOvertakenClaimsAllItsKeys() {
    begin(3);
    test.useAnchors(nodes[0]);
    var votes = test.hold((node, effect) -> SimNode.stepOf(effect).orElse(null) instanceof BatchStep.Prepare);
    var claims = test.watch((node, effect) -> SimNode.stepOf(effect).orElse(null) instanceof BatchStep.LongClaim it
        && it.claim().keys().size() == 500);
    var steps = IntStream.range(0, 500).mapToObj(i -> SimPrograms.step("APPEND {a}" + i + " long")).toList();
    var sent = test.send(nodes[0],
        SimPrograms.request(0, List.of(Program.of(0, new Program.Transaction(List.of(), steps)))));

    test.pass(20);
    test.call(test.connect(nodes[1]), "SET {a}499 v");
    votes.release();

    assertThat(answer(sent)).startsWith("*500 ").endsWith(":5");
    assertThat(claims).isNotEmpty();
  }

  @Test
  void aQueueOfLongCommandsOnOneKeyMayBeLongerThanAnyDeadline() {
    begin(3);
    var sent = IntStream.range(0, 9).mapToObj(i -> test.send(nodes[i % 3], "APPEND a long")).toList();
    eachRoundTakes(test.config().maxTimeoutMillis() / 6, () -> sent.stream().allMatch(Schedule.Sent::isAnswered));

    assertThat(sent.stream().map(Schedule.Sent::reply))
        .containsExactlyInAnyOrderElementsOf(IntStream.rangeClosed(1, 9).mapToObj(i -> ":" + 4 * i).toList());
  }

  @Test
  void longScriptsDoNotStopACommandAndLongCommandsDoNotStopAMediumOne() {
    begin(3);
    var rounds = test.hold((node, effect) -> isAside(effect));
    IntStream.range(0, 3).forEach(i -> test.send(nodes[1], "EVAL call 1 {a}s" + i + " INCRBY {a}s" + i + " long"));
    test.pass(TIMEOUT_MILLIS);
    rounds.drop();
    assertThat(test.send(nodes[1], LREM).reply()).isEqualTo(":0");

    rounds = test.hold((node, effect) -> isAside(effect));
    IntStream.range(0, 3).forEach(i -> test.send(nodes[1], "APPEND {a}c" + i + " long"));
    test.pass(3 * TIMEOUT_MILLIS);
    rounds.drop();
    assertThat(test.send(nodes[1], LREM).reply()).isEqualTo(":0");
  }

  @Test
  void aLongReadHoldsItsKeyOnlyAfterAWriteHasSpoiltIt() {
    begin(3);
    var reply = new ArrayList<String>();
    var check = test.hold(BatchStep.Check.class, Schedule.ANY);
    var read = test.send(nodes[0], "LPOS {a}list long");
    check.awaitOne();
    reply.add(test.send(nodes[0], "RPUSH {a}list long").reply());
    var again = test.hold((node, effect) -> isAside(effect));
    check.release();
    again.awaitOne();
    var writer = test.send(nodes[1], "LPUSH {a}list x");
    reply.add(test.send(nodes[0], "LLEN {a}list").reply());
    test.pass(100);
    assertThat(writer.isAnswered()).isFalse();
    again.release();

    assertThat(reply).containsExactly(":1", ":1");
    assertThat(List.of(answer(read), answer(writer))).containsExactly(":0", ":2");
  }

  @Test
  void aLongCommandSucceedsBesideAWriterAtAnotherExecutor() {
    begin(3);
    var errors = new ArrayList<String>();
    var command = test.send(nodes[0], LREM);
    keepWriting(test.connect(nodes[1]), PUSH, errors, command::isAnswered);
    eachRoundTakes(5 * TIMEOUT_MILLIS, command::isAnswered);

    assertThat(command.reply()).isEqualTo(":0");
    assertThat(errors).isEmpty();
  }

  /** Both requests still have their first deadline when the executor dies. */
  @Test
  void aLongCommandAndTheWriterBehindItOutlastTheirExecutor() {
    begin(3);
    var trial = test.hold((node, effect) -> isAside(effect));
    var sends = watchSends();
    var command = test.send(nodes[1], "APPEND a long");
    trial.awaitOne();
    var writer = test.send(nodes[2], "APPEND a x");
    test.pass(20);
    trial.drop();
    test.cluster.node(nodes[0]).stop(false);
    eachRoundTakes(5 * TIMEOUT_MILLIS, () -> command.isAnswered() && writer.isAnswered());

    assertThat(List.of(command.reply(), writer.reply())).allMatch(reply -> reply.startsWith(":")).contains(":5");
    assertThat(sends).noneMatch(it -> it.sending() == Request.Sending.AFTER_LOSS);
  }

  /** The next executor asks for more time before it has seen a vote. A new id would apply the command again. */
  @Test
  void aCommandThatItsLostExecutorHasCommittedGetsNoNewId() {
    begin(3);
    var answers = test.hold((node, effect) -> node.index() == nodes[0] && effect instanceof Effect.Answer it
        && it.message() instanceof PeerMessage.Forwarded);
    var command = test.send(nodes[1], "APPEND a long");
    answers.awaitOne();
    test.pass(20);
    test.cluster.node(nodes[0]).stop(false);
    eachRoundTakes(5 * TIMEOUT_MILLIS, command::isAnswered);

    assertThat(List.of(command.reply(), test.send(nodes[2], "STRLEN a").reply())).containsExactly(":4", ":4");
  }

  @Test
  void aLargeReplyOutlastsItsExecutor() {
    begin(3);
    test.send(nodes[0], "SADD a " + "x".repeat(50_000)).reply();
    var round = test.hold((node, effect) -> node.index() == nodes[0] && effect instanceof Effect.Execute);
    var command = test.send(nodes[1], "SADD a y", "SREM a y", "SRANDMEMBER a -100");
    round.awaitOne();
    test.cluster.node(nodes[0]).stop(false);

    assertThat(answer(command).substring(0, 10)).isEqualTo(":1 :1 *100");
  }

  /** A trimming leaves no trace that a copy could follow. */
  @Test
  void aCopyClaimsASourceWhoseChangesItCannotFollow() {
    begin(3);
    test.cluster.useInterpreter(SimPrograms.scaledDown(true, false));
    var client = test.connect(nodes[1]);
    IntStream.range(0, 10).forEach(i -> test.call(client, "XADD {a}from * f v"));
    var pages = test.hold((node, effect) -> effect instanceof Effect.Send && SimNode.stepOf(effect)
        .filter(step -> step instanceof StoreStep.Merge).isPresent());
    var copied = test.pipe(client, "COPY {a}from {a}to");
    var errors = new ArrayList<String>();
    keepWriting(test.connect(nodes[2]), "XADD {a}from MAXLEN 10 * f v", errors, () -> !copied.isEmpty());
    pages.awaitOne();
    test.pass(100);
    pages.release();
    test.passUntil(() -> !copied.isEmpty());

    assertThat(copied).containsExactly(":1");
    assertThat(test.call(client, "XLEN {a}to")).containsExactly(":10");
    assertThat(errors).isEmpty();
  }

  @Test
  void aCommandReadsMoreFromOtherNodesThanItMayKeep() {
    begin(7, "runs", "list");
    nodes = test.replicas("runs");
    assertThat(test.replicas("list")).doesNotContain(nodes[0]);
    test.cluster.node(nodes[0]).coordinator().executor().share(0, 1, () -> 1, 100_000);
    IntStream.range(0, 4).forEach(i -> test.send(nodes[0], "SET {list}" + i + " " + "x".repeat(70_000)).reply());

    assertThat(answer(test.send(nodes[0], "BITOP OR runs" + numbered(" {list}", 0, 4)))).isEqualTo(":70000");
  }

  @Test
  void aLargeMergedWriteGoesInParts() {
    begin(3);
    var client = test.connect(nodes[0]).at(Level.ONE);
    test.call(client, "SADD {a}to old");
    var writes = new ArrayList<Integer>();
    client.observedBy(request -> {
      if (request instanceof Request.WriteElements it) {
        writes.add(it.writes().size());
      }
      return outcome -> {};
    });

    assertThat(test.call(client, "SADD {a}from" + numbered(" ", 0, 5_100), "SUNIONSTORE {a}to {a}from", "SCARD {a}to"))
        .containsExactly(":5100", ":5100", ":5100");
    assertThat(writes).hasSize(12).allMatch(elements -> elements <= 1_000);
  }

  /** While a node joins or leaves, epochs may follow each other faster than a long run ends. */
  @Test
  void aRunWithoutPiecesOutlastsAnEpoch() {
    nodes = test.begin(4, true, "a").replicas("a");
    test.cluster.useInterpreter(LongRequestTest::run);
    test.hold(SlotStep.IsReady.class, Schedule.ANY);
    var rounds = test.watch((node, effect) -> isAside(effect));
    var first = test.hold((node, effect) -> isAside(effect));
    var read = test.send(nodes[0], "LPOS {a}list long");
    first.awaitOne();
    long epoch = test.cluster.node(nodes[0]).ring().epoch();
    test.cluster.node(nodes[1]).topology()
        .change(new OperatorChange.Stand(test.cluster.node(nodes[2]).id(), TopologyMember.Standing.OUT));
    test.pass(3_000);
    assertThat(test.cluster.node(nodes[0]).ring().epoch()).isGreaterThan(epoch);
    first.release();

    assertThat(read.outcome()).isInstanceOf(Outcome.Executed.class);
    assertThat(rounds).hasSize(1);
  }

  @Test
  void aReadThatRemovesAnExpiredFieldDoesNotSpoilALongCommand() {
    begin(3);
    test.send(nodes[0], "HSET {a}hash f v g v", "HPEXPIRE {a}hash 200 FIELDS 1 f").reply();
    var rounds = test.watch((node, effect) -> isAside(effect));
    test.cluster.delayRoundsAside(400);
    var command = test.send(nodes[0], "HSET {a}hash long v");
    test.pass(300);
    var read = test.send(nodes[0], "HLEN {a}hash");

    assertThat(List.of(answer(command), answer(read))).containsExactly(":1", ":2");
    assertThat(rounds).hasSize(1);
  }

  /** A run aside drops keys that it has packed, and reads them again. */
  @Test
  void aKeyCountsOnceAgainstTheLimitOfATransaction() {
    begin(3);
    var steps = Collections.nCopies(35, SimPrograms.step("EXISTS" + numbered(" {a}", 0, 4_000)));
    var sent = test.send(nodes[0],
        SimPrograms.request(0, List.of(Program.of(0, new Program.Transaction(List.of(), steps)))));

    assertThat(answer(sent)).startsWith("*35 :0");
  }

  @Test
  void itsExecutorHoldsMoreKeysThanItClaims() {
    begin(3);
    var rounds = test.hold((node, effect) -> isAside(effect));
    var command = test.send(nodes[0], "DEL {a}long" + numbered(" {a}", 0, 300));
    rounds.awaitOne();
    var writer = test.send(nodes[0], "INCR {a}299");
    test.pass(100);
    assertThat(writer.isAnswered()).isFalse();
    rounds.release();

    assertThat(List.of(answer(command), answer(writer))).containsExactly(":0", ":1");
  }

  /** After a first part alone, the other members would be lost, also for a repetition of the command. */
  @Test
  void aMergedWriteThatReplacesItsSourceIsOneWrite() {
    begin(3);
    var client = test.connect(nodes[0]).at(Level.ONE);
    test.call(client, "SADD {a}all" + numbered(" ", 0, 5_100), "SADD {a}more new");
    var writes = watchWrites(client);

    assertThat(test.call(client, "SUNIONSTORE {a}all {a}all {a}more")).containsExactly(":5101");
    assertThat(writes.stream().map(it -> it.writes().size()).toList()).containsExactly(5_101);
  }

  /** A consumer may pop between two parts. */
  @ParameterizedTest
  @CsvSource({"LPUSH", "RPUSH"})
  void thePartsOfAMergedPushKeepTheOrderOfItsItems(String push) {
    begin(3);
    var client = test.connect(nodes[0]).at(Level.ONE);
    var writes = watchWrites(client);

    assertThat(test.call(client, push + " {a}list" + numbered(" ", 0, 5_100))).containsExactly(":5100");
    var earliest = writes.stream().map(part -> part.writes().stream()
        .mapToInt(it -> Integer.parseInt(it.content().value().text())).min().orElseThrow()).toList();
    assertThat(earliest).containsExactly(0, 1_000, 2_000, 3_000, 4_000, 5_000);
  }

  // ---- Helpers.

  private static List<Request.WriteElements> watchWrites(SimConnection client) {
    var writes = new ArrayList<Request.WriteElements>();
    client.observedBy(request -> {
      if (request instanceof Request.WriteElements it) {
        writes.add(it);
      }
      return outcome -> {};
    });
    return writes;
  }

  private static String numbered(String prefix, int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> prefix + i).collect(Collectors.joining());
  }

  private static boolean isAside(Effect effect) {
    return effect instanceof Round<?> it && it.lane().isAside();
  }

  private List<Request.Execute> watchSends() {
    var sent = new ArrayList<Request.Execute>();
    test.hold((node, effect) -> effect instanceof Effect.Send send && send.message() instanceof PeerMessage.Forward it
        && it.request() instanceof Request.Execute request && !sent.add(request));
    return sent;
  }

  private String answer(Schedule.Sent sent) {
    for (int second = 0; second < 20 && !sent.isAnswered(); second++) {
      test.pass(1_000);
    }
    return sent.reply();
  }

  private void eachRoundTakes(long millis, BooleanSupplier isDone) {
    test.cluster.delayRoundsAside(millis);
    for (int second = 0; second < 600 && !isDone.getAsBoolean(); second++) {
      test.pass(1_000);
    }
  }

  private void keepWriting(SimConnection client, String line, List<String> errors, BooleanSupplier isDone) {
    client.send(line, reply -> {
      if (reply.text().startsWith("-")) {
        errors.add(reply.text());
      }
      if (!isDone.getAsBoolean()) {
        keepWriting(client, line, errors, isDone);
      }
    });
  }
}
