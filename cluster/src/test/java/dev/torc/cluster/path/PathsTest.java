package dev.torc.cluster.path;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.policy.Policy;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.path.order.KeyOrderTest;
import dev.torc.cluster.path.port.KeyEvents;
import dev.torc.cluster.path.port.Loop;
import dev.torc.cluster.path.port.Precedence;
import dev.torc.cluster.path.port.ReadSizes;
import dev.torc.cluster.path.port.Requests;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.path.request.KeyRequests;
import dev.torc.cluster.pubsub.notification.ChangedKeys;
import dev.torc.cluster.pubsub.notification.KeyEvent;
import dev.torc.cluster.quorum.requirement.DefaultLevels;
import dev.torc.cluster.quorum.requirement.Requirements;
import dev.torc.cluster.quorum.session.RecentWrites;
import dev.torc.cluster.quorum.session.Session;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.kernel.KernelLoop;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.commands.run.KeyspaceEvent;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.command.option.Level;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes hold each key. */
class PathsTest implements Requests, KeyEvents, ReadSizes {
  private static final Bytes A = Bytes.of("a");
  private static final Ring RING = Ring
      .of(IntStream.rangeClosed(1, 3).mapToObj(i -> new RingMember(new NodeId(i), 0, 1, "", "")).toList(), 3);

  private final PolicyTable policies = PolicyTable.EMPTY
      .with(Bytes.of("merge:"), policy(Optional.empty(), Optional.of(KvCommand.Mode.MERGE)))
      .with(Bytes.of("count:"), policy(Optional.of(KvCommand.Conflict.COUNTER), Optional.empty()))
      .with(Bytes.of("latest:"), policy(Optional.of(KvCommand.Conflict.LATEST), Optional.empty()))
      .with(Bytes.of("one:"), Optional.of(new Policy(Optional.empty(), Optional.of(Level.ONE), Optional.empty(),
          OptionalInt.empty(), Optional.empty())));
  private final SimKernel kernel = new SimKernel(1, false);
  private final Loop loop = new KernelLoop(kernel, () -> new Moment(kernel.now(), 1_700_000_000_000L),
      new SplittableRandom(1), Runnable::run);
  private final KeyRequests requests = new KeyRequests(loop, this, this,
      new Requirements(DefaultLevels.of(Level.SLOPPY, Level.SLOPPY), 60_000, () -> policies), () -> RING, 3_600_000,
      this);
  private final Paths paths = new Paths(requests);
  private final ConnectionTerms by = ConnectionTerms.fresh(1);
  private final Dot dot = new Dot(7, Hlc.atMillis(loop.wallMillis()));
  private final List<Request> sent = new ArrayList<>();
  private final List<Outcome> outcomes = new ArrayList<>();
  private int acknowledged = 1;
  private boolean isOneDown;
  private Outcome confirmed = new Outcome.Confirmed(2, true, true);
  private Outcome read = new Outcome.Found(StoredRecord.EMPTY.replacedBy(Content.of(A), VersionVector.EMPTY, dot), 2,
      0);

  private static Optional<Policy> policy(Optional<KvCommand.Conflict> conflict, Optional<KvCommand.Mode> mode) {
    return Optional.of(new Policy(conflict, Optional.empty(), Optional.empty(), OptionalInt.empty(), mode));
  }

  @ParameterizedTest
  @CsvSource({"one, k, MERGED, quorum", "1, k, MERGED, quorum", "any, k, MERGED, quorum",
      "local_quorum, k, MERGED, local_quorum", "sloppy, k, ELSE_MERGED, quorum", "quorum, k, ONLY, quorum",
      "2, k, ONLY, quorum", "3, k, ONLY, 3", "all, k, ONLY, all", "strong, k, ONLY, quorum",
      "quorum, merge:k, MERGED, quorum", "strong, merge:k, ONLY, quorum"})
  void theLevelAndTheModeChooseThePath(String level, String key, String path, String ofOrdered) {
    var terms = by.withLevels(Optional.empty(), Optional.of(Level.parse(level)));

    assertThat(choose("SADD " + key + " m", terms)).hasToString(path);
    assertThat(requests.requirement(Bytes.of(key), terms).orderedWrite(3)).hasToString(ofOrdered);
  }

  @ParameterizedTest
  @CsvSource({"ZADD k 1 m, MERGED", "ZADD k NX 1 m, ONLY", "ZADD k INCR 1 m, ONLY", "GEOADD k 1 1 m, MERGED",
      "GEOADD k XX 1 1 m, ONLY", "SPOP k, ONLY", "SET k v NX, ONLY", "INCR k, ONLY", "BITFIELD k GET u8 0, MERGED",
      "BITFIELD k SET u8 0 1, ONLY", "XREAD STREAMS k 0, MERGED", "XREAD BLOCK 1 STREAMS k 0, ONLY",
      "LSET k first v, MERGED", "EVAL return 0, ONLY", "KV.GET k, OWN", "DBSIZE, OWN"})
  void atAWeakLevelTheRowDecidesWhetherACommandMerges(String line, String path) {
    assertThat(choose(line, at(Level.ONE))).hasToString(path);
  }

  @Test
  void aPlainCommandJoinsOrderedOnesOnlyAtAMajorityAndWithFewKeys() {
    assertThat(choose("GET k", by)).isEqualTo(new CommandPath.Plain(true, CommandPath.Ordered.ELSE_PLAIN));
    assertThat(choose("GET k", at(Level.ONE))).isEqualTo(new CommandPath.Plain(false, CommandPath.Unordered.MERGED));
    assertThat(choose("GET k", at(Level.STRONG))).isEqualTo(CommandPath.Ordered.ONLY);
    assertThat(choose("MGET" + " k".repeat(128), by).mayJoin()).isTrue();
    assertThat(choose("MGET" + " k".repeat(129), by).mayJoin()).isFalse();
  }

  @Test
  void anIncrementOfACounterThatMergesIsPlainAndJoinsNothing() {
    assertThat(choose("INCR count:k", by).inRun()).isInstanceOf(CommandPath.Plain.class);
    assertThat(choose("INCR count:k", at(Level.STRONG))).isEqualTo(CommandPath.Ordered.ONLY);
  }

  @Test
  void oneKeyThatNeedsAMajorityOrdersTheWholeCommand() {
    assertThat(choose("SMOVE merge:a merge:b m", at(Level.QUORUM))).isEqualTo(CommandPath.Unordered.MERGED);
    assertThat(choose("SMOVE merge:a b m", at(Level.QUORUM))).isEqualTo(CommandPath.Ordered.ONLY);
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET k", "SET k v", "SET k v KEEPTTL", "MGET a b", "MSET a 1 b 2", "EXISTS a b", "DEL k",
      "SADD k m", "HGETALL k", "GET latest:k", "MSET one:a 1 b 2", "SMOVE merge:a b m"})
  void byDefaultACommandOfRedisIsOrderedAndHasNoWeakerPath(String line) {
    assertThat(choose(pathsAt(DefaultLevels.AUTO), line, by)).isEqualTo(CommandPath.Ordered.ONLY);
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET %s", "SET %s v", "SADD %s m", "INCR %s", "DEL %s"})
  void whatNamesOneLevelOrLetsCommandsMergeIsSloppyOtherwise(String form) {
    var auto = pathsAt(DefaultLevels.AUTO);
    for (var key : List.of("merge:k", "count:k", "one:k")) {
      assertThat(choose(auto, form.formatted(key), by)).isEqualTo(choose(form.formatted(key), by));
    }
    var line = form.formatted("k");
    var reader = by.withLevels(Optional.of(Level.QUORUM), Optional.empty());
    assertThat(choose(auto, line, reader)).isEqualTo(choose(line, reader));
    assertThat(choose(pathsAt(new DefaultLevels(Optional.of(Level.QUORUM), Optional.empty())), line, by))
        .isEqualTo(choose(line, reader));
  }

  @Test
  void byDefaultTheKvCommandsAreSloppy() {
    var requirement = pathsAt(DefaultLevels.AUTO).requests().requirement(A, by);
    assertThat(List.of(requirement.read().level(), requirement.write().level())).containsOnly(Level.SLOPPY);
  }

  private Paths pathsAt(DefaultLevels levels) {
    return new Paths(
        new KeyRequests(loop, this, this, new Requirements(levels, 60_000, () -> policies), () -> RING, 3_600_000,
            this));
  }

  private ConnectionTerms at(Level level) {
    return by.withLevels(Optional.of(level), Optional.of(level));
  }

  private CommandPath choose(String line, ConnectionTerms terms) {
    return choose(paths, line, terms);
  }

  private static CommandPath choose(Paths paths, String line, ConnectionTerms terms) {
    return paths.choose(CommandTable.find(Bytes.of(line.substring(0, (line + " ").indexOf(' ')))),
        KeyOrderTest.parse(line),
        terms);
  }

  @Test
  void aWriteBelowAMajorityIsBroughtThereOnceBeforeAnOrderedRequestOnItsKey() {
    write();
    order("other", false);
    order("a", false);
    order("a", false);

    assertThat(kinds()).containsExactly("Write", "Ordered", "Read", "Ordered", "Ordered");
    assertThat(((Request.Read) sent.get(2)).bound().after().covers(dot)).isTrue();
  }

  @Test
  void aSummarizedWriteIsReadAtAllReplicasUntilItExpires() {
    write();
    by.writes().weak().summarize();
    order("other", true);
    order("a", false);
    by.writes().weak().expire(dot.hlc() + 1);
    order("a", false);

    assertThat(kinds()).containsExactly("Write", "Ordered", "Read", "Ordered", "Ordered");
    assertThat(((Request.Ordered) sent.get(1)).levels()).as("for undeclared keys").isNotEqualTo(ChosenLevels.MAJORITY);
    assertThat(((Request.Read) sent.get(2)).level()).isEqualTo(Level.ALL);
  }

  @Test
  void aSummarizedWriteThatOnlyFallbacksHoldRefusesAnOrderedRequest() {
    acknowledged = 0;
    write();
    by.writes().weak().summarize();
    order("a", false);

    assertThat(outcomes.getLast()).isInstanceOf(Outcome.Refused.class);
  }

  @ParameterizedTest
  @CsvSource({"0, 2, 0", "129, 2, 129", "1024, 2, 1024", "1025, 2, 1025", "5000, 2, 5000", "5000, 1, 1024"})
  void waitConfirmsEachWriteUnlessItsAcknowledgementsAreEnough(int writes, int wanted, int asked) {
    IntStream.range(0, writes).forEach(i -> by.writes().wrote(Key.of(Bytes.of("k" + i)), dot, 2));

    assertThat(waitFor(wanted)).isEqualTo(RespValue.integer(wanted));
    assertThat(sent.stream().flatMap(it -> ((Request.Confirm) it).writes().stream()).distinct()).hasSize(asked);
  }

  @Test
  void waitReadsFewElementsAtOnce() {
    var ids = Optional.of(IntStream.range(1_000, 2_000).mapToObj(i -> Bytes.of("f" + i)).toList());
    IntStream.range(0, 100)
        .forEach(i -> by.writes().wrote(new RecentWrites.Subject(Key.of(Bytes.of("k" + i)), ids), dot, 2));

    assertThat(waitFor(2)).isEqualTo(RespValue.integer(2));
    assertThat(sent).allMatch(it -> ((Request.Confirm) it).writes().size() < 10);
    assertThat(sent.stream().mapToInt(it -> ((Request.Confirm) it).writes().size()).sum()).isEqualTo(100);
  }

  @Test
  void manyWaitsLeaveRoomInTheCoordinatorAndCountTheLiveReplicasAtTheirTimeout() {
    isOneDown = true;
    var waits = new WaitCommands(this, requests, true);
    var replies = new ArrayList<RespValue>();
    for (int client = 0; client < 50; client++) {
      var writes = new RecentWrites();
      IntStream.range(0, 1_500).forEach(i -> writes.wrote(Key.of(Bytes.of("k" + i)), dot, 1));
      waits.run(new KeyspaceCommand.Wait(2, 500), writes, () -> false, replies::add);
    }

    assertThat(sent.stream().mapToInt(it -> ((Request.Confirm) it).writes().size()).sum()).isLessThan(10_000);
    kernel.runUntil(kernel.now() + 1_000);
    assertThat(replies).hasSize(50).containsOnly(RespValue.integer(1));
  }

  @Test
  void anOldWriteWithoutAHolderFailsOnlyOneWait() {
    by.writes().wrote(Key.of(A), new Dot(7, 1), 1);
    confirmed = new Outcome.Confirmed(0, false, true);

    assertThat(waitFor(1)).isEqualTo(RespValue.ZERO);
    assertThat(by.writes().ask(1, false, false, false).writes()).isEmpty();
  }

  private RespValue waitFor(int replicas) {
    var replies = new ArrayList<RespValue>();
    new WaitCommands(this, requests, true).run(new KeyspaceCommand.Wait(replicas, 0), by.writes(), () -> false,
        replies::add);
    return replies.getFirst();
  }

  @Test
  void aWriteOnAMajorityNeedsNoRead() {
    acknowledged = 2;
    write();
    order("a", true);

    assertThat(kinds()).containsExactly("Write", "Ordered");
  }

  @Test
  void ifThatFailsOnlyARequestThatNamesTheKeyIsRefused() {
    read = new Outcome.Refused(Outcome.Reason.READ_LEVEL, "no replica has it");
    write();
    order("other", true);
    order("a", false);

    assertThat(kinds()).containsExactly("Write", "Read", "Ordered", "Read");
    assertThat(outcomes.getLast()).isEqualTo(read);
  }

  @Test
  void theConnectionAndItsSessionLearnWhatABatchHasWritten() {
    var session = new Session();
    requests.ask(ordered("a"), by.withSession(Optional.of(session)), outcomes::add);

    assertThat(session.seen(Key.of(A)).covers(dot)).isTrue();
    assertThat(by.writes().latest().values())
        .containsOnly(new RecentWrites.Write(RecentWrites.Subject.whole(Key.of(A)), dot, 3, 3));
  }

  /** Other time limits rely on the longest time that a request may take. */
  @Test
  void noRequestLastsLongerThanTheLongestThatIsAllowed() {
    var usual = requests.requirement(A, by).read();
    assertThat(
        LongStream.of(600_000, 60_001, 5, 0).map(it -> requests.terms(usual, Optional.empty(), it).timeoutMillis()))
        .containsExactly(60_000L, 60_000L, 5L, 0L);
  }

  private void write() {
    requests.ask(requests.put(A, Content.of(A), false, by), by, outcomes::add);
  }

  private static Request ordered(String key) {
    return new Request.Ordered(List.of(Key.of(Bytes.of(key))), Bytes.EMPTY, ChosenLevels.MAJORITY, 0, false, false);
  }

  private void order(String key, boolean usesAnyKey) {
    requests.ask(ordered(key), usesAnyKey, by, outcomes::add);
  }

  private List<String> kinds() {
    return sent.stream().map(request -> request.getClass().getSimpleName()).toList();
  }

  @Override
  public void request(Request request, Consumer<Outcome> outcome) {
    sent.add(request);
    if (isOneDown && request instanceof Request.Confirm it) {
      boolean isAll = it.replicas() < 2;
      kernel.after(isAll ? 1 : it.timeoutMillis(), () -> outcome.accept(new Outcome.Confirmed(1, true, isAll)));
      return;
    }
    outcome.accept(switch (request) {
      case Request.Write write -> new Outcome.Written(dot, false, Context.NOTHING, acknowledged);
      case Request.Ordered ordered -> new Outcome.Executed(Bytes.EMPTY,
          List.of(new Outcome.Executed.Version(ordered.keys().getFirst(), VersionVector.of(dot), true)), true, 3);
      case Request.Confirm confirm -> confirmed;
      default -> read;
    });
  }

  @Override
  public void requestAll(List<? extends Request> all, ObjIntConsumer<Outcome> each) {
    IntStream.range(0, all.size()).forEach(place -> request(all.get(place), outcome -> each.accept(outcome, place)));
  }

  @Override
  public void onSeen(long hlc) {
    assertThat(hlc).isNotNegative();
  }

  @Override
  public boolean reachesMajority(Key key) {
    return true;
  }

  @Override
  public void announce(Effect.Event event) {}

  @Override
  public boolean isOn() { return false; }

  @Override
  public void onCommitted(KeyspaceEvent event) {
    send(KeyEvent.of(event));
  }

  @Override
  public void send(KeyEvent event) {
    throw new AssertionError(event);
  }

  @Override
  public boolean isTracked() { return false; }

  @Override
  public void onChanged(ChangedKeys keys, long client) {}

  @Override
  public void onOvertaken(Precedence precedence) {}

  @Override
  public void onAwaited(List<Key> keys) {}

  @Override
  public long knownBytes(Bytes key) {
    return 0;
  }

  @Override
  public long expectedBytes(Bytes key) {
    return 0;
  }

  @Override
  public void onRead(Bytes key, long bytes) {}

  @Override
  public long mostOpenBytes() {
    return 0;
  }
}
