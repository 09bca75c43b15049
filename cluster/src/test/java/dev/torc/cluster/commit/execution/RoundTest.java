package dev.torc.cluster.commit.execution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.batch.Work;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.TinyOutlines;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.environment.TestSize;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.cluster.sim.workload.RandomCommands;
import dev.torc.commands.keyspace.MemoryKeyspace;
import dev.torc.commands.program.Program;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rounds of random commands on the records of a store must answer as the keyspace in memory does. */
@Tag("system")
class RoundTest {
  private static final int SEEDS = Integer.getInteger("round.seeds", TestSize.of(4, 12));
  private static final int ROUNDS = Integer.getInteger("round.rounds", 60);
  private static final int MOST_RUNS = 60;
  /** The order of these replies is not defined. */
  private static final List<String> UNORDERED = List.of("SMEMBERS $e", "SINTER $e $e", "SUNION $e $e", "HKEYS $h");
  private static final List<String> FURTHER = List.of("SET $s $v PX $t", "PEXPIRE $k $t", "SET $k $v KEEPTTL",
      "RENAME $k $k", "COPY $k $k REPLACE", "SORT $l ALPHA STORE $l", "LINSERT $l AFTER $f $f");
  private static final List<String> FILLING = List.of("RPUSH $l| $f", "HSET $h| $f $v", "SADD $e| $f",
      "ZADD $z| $u $f");

  @Test
  void keysOfTheOwnStoreAnswerAsTheModel() {
    LongStream.range(0, SEEDS).forEach(seed -> new Run(seed, key -> true).check());
  }

  @Test
  void fetchedAndCachedCopiesAnswerAsTheModel() {
    LongStream.range(0, SEEDS).forEach(seed -> new Run(seed, key -> false).check());
  }

  @Test
  void bothKindsOfKeysInOneRequestAnswerAsTheModel() {
    LongStream.range(0, SEEDS).forEach(seed -> new Run(SEEDS + seed, key -> key.bytes().text().endsWith("0")).check());
  }

  @ParameterizedTest
  @CsvSource({"ZLEXCOUNT k [z? +", "ZRANGEBYLEX k [z? +", "ZREVRANGEBYLEX k [a? -"})
  void theBoundsOfAFetchedRangeCountAsItsMemory(String form) {
    var run = new Run(0, key -> false);
    run.writes("ZADD k" + numbered(300, " 0 m#"));
    var job = Run.job(List.of(form.replace("?", "x".repeat(500_000))), false, false);

    run.runAll(List.of(job));

    assertThat(job.fetched().bytes()).isGreaterThan(500_000);
  }

  /** Random commands seldom meet at one field of a hash that is not stored yet. */
  @Test
  void aNewFieldWithAnExpiryAnswersAsTheModel() {
    for (int seed = 0; seed < SEEDS; seed++) {
      var run = new Run(seed, key -> true, "h");
      var commands = new RandomCommands(run.random, "h", 1);
      var creation = Stream.of("HSET h0 f0 1", "HPEXPIRE h0 900 FIELDS 1 f0");
      var lines = Stream.concat(creation, Stream.generate(commands::next).limit(8)).toList();
      run.runAll(List.of(Run.job(lines, true, false))).forEach(run::commit);
    }
  }

  @Test
  void streamsAnswerAsTheModel() {
    for (int seed = 0; seed < SEEDS; seed++) {
      boolean isLocal = seed % 2 == 0;
      new Run(seed, key -> isLocal, "x").check();
    }
  }

  @Test
  void copiesWithoutValuesAnswerAsTheModel() {
    for (int seed = 0; seed < SEEDS; seed++) {
      boolean isLocal = seed % 5 < 2;
      var run = seed % 7 == 0 ? new Run(seed, key -> isLocal, "x") : new Run(seed, key -> isLocal);
      run.omitsValues = true;
      run.check();
    }
  }

  @ParameterizedTest
  @CsvSource({"HSET k# a b, HSET k# f ?;DEL k#, 10", "SADD k# a, SADD k# ?;SET k# v, 10",
      "XADD k * f v, XADD k MAXLEN 1 * f v, 60000"})
  void replacedWritesCountWhileTheyStayInMemory(String creation, String writes, int count) {
    var run = new Run(0, key -> true);
    IntStream.range(0, 10).forEach(i -> run.writes(creation.replace("#", "" + i)));
    var form = writes.replace("?", "x".repeat(1_000_000));
    var lines = IntStream.range(0, count).boxed().flatMap(i -> Stream.of(form.replace("#", "" + i).split(";")));
    var jobs = List.of(Run.job(lines.toList(), true, false));
    var round = new Round<>(jobs, new Round.Setting(run.nowMillis, 0, 6_000, run.isLocal), run.cache);
    long[] counted = {0};

    round.run((program, keyspace, nowMillis, mostBytes) -> {
      var reply = SimPrograms.run(program, keyspace, nowMillis, mostBytes);
      counted[0] = keyspace.writtenBytes();
      return reply;
    }, run::perform, cold -> false, () -> false);

    assertThat(counted[0]).isGreaterThan(500_000);
  }

  /** PFCOUNT ends at the first value that it lacks. A run for each key would exceed {@link #MOST_RUNS}. */
  @Test
  void aCommandOnManyOmittedValuesTakesFewRuns() {
    var run = new Run(0, key -> false);
    var keys = IntStream.range(0, 5 * MOST_RUNS).mapToObj(i -> "sketch" + i).toList();
    keys.forEach(key -> run.writes("PFADD " + key + " " + key));
    keys.forEach(key -> run.cache.drop(Key.of(Bytes.of(key))));
    run.omitsValues = true;

    assertThat(run.writes("PFCOUNT " + String.join(" ", keys)).isEmpty()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"true, 5", "false, 5", "false, 4"})
  void ranksOffsetsAndSearchesSeeTheWritesOfTheirRequest(boolean isLocal, int seed) {
    var run = new Run(seed, key -> isLocal);
    run.writes("ZADD z" + numbered(300, " 1 m#"));
    run.writes("RPUSH l" + numbered(300, " #"));
    var forms = List.of("ZADD z 1 m?", "ZADD z ? m? 1 n?", "ZREM z m? m?", "ZRANK z m?", "ZREVRANK z n?",
        "ZRANGE z ? ?", "ZREVRANGE z ? ?", "ZCOUNT z 1 ?", "ZRANGEBYSCORE z 1 ? LIMIT ? 2", "ZPOPMIN z",
        "ZREVRANGEBYSCORE z ? 1 LIMIT ? 2", "LINDEX l ?", "LSET l ? ?", "LPUSH l ? ?", "LREM l -1 ?", "LREM l 0 ?",
        "LINSERT l AFTER ? ?", "LPOS l ? COUNT 0", "LPOS l ? RANK -1 MAXLEN ?", "LPOS l ? RANK 2");
    for (int round = 0; round < 12; round++) {
      var lines = Stream.generate(() -> run.any(forms)).limit(isLocal ? 150 : 18).map(form -> Pattern
          .compile("\\?").matcher(form).replaceAll(place -> "" + run.random.nextInt(300))).toList();
      run.cache.drop(Key.of(Bytes.of("z")));
      run.cache.drop(Key.of(Bytes.of("l")));
      run.runAll(List.of(Run.job(lines, true, false))).forEach(run::commit);
    }
  }

  @ParameterizedTest
  @CsvSource({"ZCOUNT k 100 900, 1", "ZREVRANK k 500, 2", "ZRANGE k 500 500, 1", "ZRANDMEMBER k 20, 1"})
  void aPositionTakesOneFetchAtAnExecutorThatIsNoReplica(String line, int fetches) {
    var run = new Run(0, key -> false);
    run.writes("ZADD k" + numbered(1_000, " # #"));
    for (int i = 0; i < 3; i++) {
      run.runs = 0;
      run.listed = 0;
      run.reply(line.replace("00", "0" + i));
      assertThat(run.runs).isLessThanOrEqualTo(1 + fetches);
      assertThat(run.listed).isLessThanOrEqualTo(32);
    }
  }

  /**
   * Most members are neighbours in the order of places, as after a scan has removed the others. The request itself adds
   * and removes some. The bound is the quantile 0.9999 of the chi-squared distribution.
   */
  @ParameterizedTest
  @CsvSource({"SET, SADD k #, SREM k #, SRANDMEMBER", "HASH, HSET k # v, HDEL k #, HRANDFIELD",
      "SORTED_SET, ZADD k 1 #, ZREM k #, ZRANDMEMBER"})
  void drawsAreFairAndIndependent(ValueType type, String add, String remove, String draw) {
    var run = new Run(0, key -> true);
    var names = IntStream.range(0, 100_000).mapToObj(i -> "m" + i)
        .filter(name -> name.length() < 3 || Key.place(Element.id(type, Bytes.of(name))) < Key.LAST_PLACE / 100)
        .limit(70).toList();
    run.writes(names.stream().limit(60).map(name -> add.replace("#", name)).toArray(String[]::new));
    var lines = Stream.of(names.stream().skip(60).map(name -> add.replace("#", name)),
        names.stream().skip(30).limit(10).map(name -> remove.replace("#", name)),
        Stream.generate(() -> draw + " k -15").limit(400)).flatMap(it -> it).toArray(String[]::new);
    var drawn = Pattern.compile("m\\d+").matcher(run.reply(lines)).results().map(MatchResult::group).toList();
    var counts = drawn.stream().collect(Collectors.groupingBy(name -> name, TreeMap::new, Collectors.counting()));
    assertThat(counts).hasSize(60).doesNotContainKey(names.get(35));
    assertThat(counts.values().stream().mapToDouble(count -> Math.pow(count - 100, 2) / 100).sum()).isLessThan(108);
    var pairs = IntStream.range(0, 3_000).mapToObj(i -> drawn.get(2 * i) + drawn.get(2 * i + 1)).distinct().count();
    assertThat(pairs).as("3,000 independent pairs out of 3,600 are 2,036 different ones").isBetween(1_950L, 2_120L);
  }

  @Test
  void aReadWaitsWhileTheOwnStoreMakesItsPositions() {
    var run = new Run(0, key -> true);
    run.writes("ZADD k" + numbered(9, " # #"));
    run.countingSteps = 3;
    assertThat(run.reply("ZRANK k 7")).endsWith(":7");
    assertThat(run.countingSteps).isZero();
  }

  @Test
  void aReadThatPassesManyRemovedElementsLeavesTheThreadOfTheExecutor() {
    var run = new Run(0, key -> true);
    run.writes("SADD k" + numbered(300, " m#"));
    var round = new Round<>(List.of(Run.job(List.of("SMEMBERS k"), false, false)),
        new Round.Setting(run.nowMillis, 0, 0, key -> true), new CopyCache(), Lane.SHORT);
    var emptyPages = new ArrayList<Selected.Page>();

    round.run(SimPrograms::run, look -> {
      var root = (StoreAnswer.Seen) run.perform(new StoreStep.Look(look.key(), Selected.NONE, Outlines.WHOLE));
      return look.selected() instanceof Selected.Page page && emptyPages.add(page)
          ? new StoreAnswer.Seen(root.record(), root.summary(), page.fromPlace(), root.survey())
          : root;
    }, key -> false, () -> false);

    assertThat(round.groups().getFirst().overlong()).hasSize(1);
    assertThat(emptyPages).hasSizeBetween(1, 20);
  }

  private static String numbered(int times, String words) {
    return IntStream.range(0, times).mapToObj(i -> words.replace("#", "" + i)).collect(Collectors.joining());
  }

  @Test
  void theLastElementsOfASmallCollectionLeaveNoTombstones() {
    var run = new Run(0, key -> true);
    run.writes("RPUSH q a b");

    assertThat(run.writes("LPOP q 2").elements()).isEmpty();
  }

  @Test
  void aQueueThatTurnsOverInOneBatchWritesOnlyItsNewItems() {
    var run = new Run(0, key -> true);
    run.writes("RPUSH q a b", "PEXPIRE q 5000");

    assertThat(run.writes("RPUSH q c", "LPOP q 2").elements()).singleElement().matches(it -> it.record().hasValue());
    run.writes("LRANGE q 0 -1", "PTTL q");
  }

  @Test
  void anItemThatStaysKeepsTheTombstonesOfTheOthers() {
    var run = new Run(0, key -> true);
    run.writes("RPUSH q a b");

    assertThat(run.writes("LPOP q").elements()).singleElement().matches(it -> !it.record().hasValue());
    run.writes("LRANGE q 0 -1");
  }

  /** A repair may bring an element before the record of its key. */
  @Test
  void anElementThatTheKeyHasNotSeenNeedsItsTombstone() {
    var run = new Run(0, key -> true);
    run.writes("SADD s a");
    var member = Key.of(Bytes.of("s")).element(Element.id(ValueType.SET, Bytes.of("b")));
    run.perform(new StoreStep.Commit(member,
        StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(77, 1), Content.of(Bytes.EMPTY))));

    var groups = run.runAll(List.of(Run.job(List.of("SREM s a b"), false, false)));

    assertThat(groups.getFirst().keys().getFirst().writes().elements()).map(Element::id)
        .containsExactly(member.elementId());
  }

  private record Asked(List<Program> programs, String text, boolean isUnordered) {}

  private static final class Run {
    private final MemoryKeyspace model = new MemoryKeyspace();
    private final CopyCache cache = new CopyCache();
    private final long seed;
    private final Predicate<Key> isLocal;
    private final RandomGenerator random;
    private final MemoryReplicaStore store;
    private final int names;
    private final RandomCommands commands;
    private long nowMillis = 1_000_000;
    private boolean omitsValues;
    /** So many ranges are answered with {@code COUNTING}. */
    private int countingSteps;
    private int runs;
    private int listed;

    Run(long seed, Predicate<Key> isLocal) {
      this(seed, isLocal, List.of("snlhez", "nl", "h", "ez").get((int) (seed % 4)));
    }

    Run(long seed, Predicate<Key> isLocal, String kinds) {
      this.seed = seed;
      this.isLocal = isLocal;
      this.random = new SplittableRandom(seed);
      this.store = new MemoryReplicaStore(new HybridClock(0, 5_000), random);
      this.names = new int[] {3, 8, 100}[(int) (seed % 3)];
      this.commands = new RandomCommands(random, kinds, names);
    }

    void check() {
      for (int i = 0; i < ROUNDS; i++) {
        nowMillis += random.nextInt(4) == 0 ? 0 : random.nextInt(200);
        store.sweepExpired(random.nextInt(2), now());
        var groups = runAll(Stream.generate(this::job).limit(random.nextInt(1, 6)).toList());
        // The other groups are aborted.
        groups.stream().filter(group -> random.nextInt(8) > 0).forEach(this::commit);
      }
    }

    private Round.Job<Asked> job() {
      int dice = random.nextInt(20);
      var lines = dice == 0
          ? List.of(commands.filled(any(UNORDERED)))
          : Stream.generate(this::line).limit(dice < 12 ? 1 : random.nextInt(2, 8)).toList();
      return job(lines, dice >= 16, dice == 0);
    }

    /** Commits the commands on one key as a batch, and compares their replies with the model. */
    StoredRecord writes(String... lines) {
      var group = runAll(List.of(job(List.of(lines), false, false))).getFirst();
      commit(group);
      return group.keys().getFirst().writes();
    }

    /** The reply to the commands as a transaction, which is not committed. */
    String reply(String... lines) {
      var group = runAll(List.of(job(List.of(lines), true, false))).getFirst();
      return SimPrograms.Run.of(group.jobs().getFirst().reply()).orElseThrow().text();
    }

    private static Round.Job<Asked> job(List<String> lines, boolean isTransaction, boolean isUnordered) {
      var programs = !isTransaction
          ? lines.stream().map(SimPrograms::program).toList()
          : List.of(Program.of(0, new Program.Transaction(List.of(), lines.stream().map(SimPrograms::step).toList())));
      var request = SimPrograms.request(0, programs);
      return new Round.Job<>(new Asked(programs, String.join("; ", lines), isUnordered),
          new Work.Program(request.program()),
          request.keys(), request.keys().getFirst(), false, Long.MAX_VALUE, new Fetched(), false, 0);
    }

    private String line() {
      int dice = random.nextInt(20);
      var parts = any(FILLING).split("\\|", 2);
      return dice > 2 ? commands.next() : commands.filled(dice > 0 ? any(FURTHER) : parts[0] + parts[1].repeat(names));
    }

    private String any(List<String> forms) {
      return forms.get(random.nextInt(forms.size()));
    }

    /** Runs the requests until they lack nothing. */
    private List<Round.Group<Asked>> runAll(List<Round.Job<Asked>> jobs) {
      for (int i = 0; i < MOST_RUNS; i++) {
        var round = new Round<>(jobs, new Round.Setting(nowMillis, 0, 6_000, isLocal), cache);
        runs++;
        round.run(SimPrograms::run, this::perform, cold -> false, () -> false);
        assertThat(round.groups()).allMatch(group -> group.torn().isEmpty());
        var needs = round.groups().stream().flatMap(group -> group.needs().stream()).toList();
        if (needs.isEmpty()) {
          return round.groups();
        }
        for (var need : Need.together(needs)) {
          var look = (Need.Look) need;
          var seen = (StoreAnswer.Seen) perform(new StoreStep.Look(look.key(), look.selected(),
              look.isOfValues() ? Outlines.WHOLE : Outlines.LARGE_BYTES));
          listed += seen.survey().listed().size();
          jobs.forEach(job -> job.fetched().onSeen(look, seen));
        }
      }
      throw new AssertionError(
          "seed " + seed + " still fetches for " + jobs.stream().map(job -> job.id().text).toList());
    }

    private void commit(Round.Group<Asked> group) {
      for (var job : group.jobs()) {
        model.beginRequest();
        var expected = SimPrograms.text(SimPrograms.run(job.id().programs, model, nowMillis));
        var reply = SimPrograms.Run.of(job.reply()).orElseThrow().text();
        assertThat(job.id().isUnordered ? sorted(reply) : reply).as("seed %d at %d: %s", seed, nowMillis, job.id().text)
            .isEqualTo(job.id().isUnordered ? sorted(expected) : expected);
      }
      for (var key : group.keys()) {
        assertThat(key.fingerprint()).as("seed %d: what was read of %s", seed, key.key())
            .isEqualTo(fingerprint(key.key()));
        if (!key.writes().isEmpty()) {
          perform(new StoreStep.Commit(key.key(), key.writes()));
          var now = assertThat(fingerprint(key.key())).as("seed %d: %s after %s", seed, key.key(), group.jobs())
              .isNotEqualTo(key.fingerprint());
          if (key.copyAfter() == null) {
            assertThat(key.writes().collectionType()).as("only a trimming leaves no copy").contains(ValueType.STREAM);
          } else {
            now.isEqualTo(key.copyAfter().fingerprint);
          }
        }
      }
      cache.onCommitted(group.keys());
    }

    private static String sorted(String reply) {
      return Stream.of(reply.split(" ")).sorted().collect(Collectors.joining(" "));
    }

    private long fingerprint(Key key) {
      var seen = (StoreAnswer.Seen) perform(new StoreStep.Look(key, Selected.NONE));
      return seen.summary().fingerprint(key, seen.record());
    }

    private StoreAnswer perform(StoreStep step) {
      if (countingSteps > 0 && step instanceof StoreStep.Look look && look.selected() instanceof Selected.Range) {
        countingSteps--;
        return new StoreAnswer.Failed(StoreAnswer.Cause.COUNTING, "the positions are being made");
      }
      var answer = store.perform(List.of(step), now()).getFirst();
      return omitsValues ? TinyOutlines.of(step, answer) : answer;
    }

    private Moment now() {
      return new Moment(nowMillis, nowMillis);
    }
  }
}
