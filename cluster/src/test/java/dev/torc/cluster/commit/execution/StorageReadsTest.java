package dev.torc.cluster.commit.execution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.commit.batch.Work;
import dev.torc.cluster.environment.TestSize;
import dev.torc.cluster.key.Key;
import dev.torc.cluster.storage.MemoryReplicaStore;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.time.HybridClock;
import dev.torc.cluster.time.Moment;
import dev.torc.commands.program.Program;
import dev.torc.commands.program.ProgramHost;
import dev.torc.commands.program.ProgramLimits;
import dev.torc.commands.program.ProgramRequest;
import dev.torc.commands.program.ProgramResult;
import dev.torc.commands.program.ProgramRunner;
import dev.torc.commands.run.CommandLimits;
import dev.torc.commands.run.Segmentation;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.EventClasses;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.protocol.rdb.DumpPayload;
import dev.torc.script.Script;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Counts what each command on keys reads from a store, with collections of two sizes, alone and in the loop of a
 * script. In a line, {@code #} counts the turns of the loop, and {@code @} does so from the middle of the collections
 * on.
 */
class StorageReadsTest {
  private static final int TURNS = TestSize.of(10, 60);
  private static final int TIMES = 3;
  private static final Filled SMALL = new Filled(520);
  private static final Filled LARGE = new Filled(520 * TIMES);

  /** Their cost does not depend on the size of a collection. */
  private static final String STEADY = """
      GET a; SET l v; SETNX l v; SETEX l 9 v; PSETEX l 9 v; GETSET a v; GETDEL a; GETEX a EX 9; MGET a l; MSET h v
      MSETNX h v; APPEND a v; STRLEN a; GETRANGE a 0 1; SUBSTR a 0 1; SETRANGE a # v; INCR a; DECR a; INCRBY a 2
      DECRBY a 2; INCRBYFLOAT a 2; LCS a a; DELEX a; DELIFEQ a 1; DIGEST a; SETBIT a # 1; GETBIT a #; BITCOUNT a
      BITPOS a 1; BITOP OR l a; BITFIELD a SET u4 # 1; BITFIELD_RO a GET u4 #; PFADD p #; PFCOUNT p; PFMERGE p p
      DEL l; UNLINK z; EXISTS h; TOUCH s; TYPE x; TTL h; PTTL h; EXPIRETIME h; PEXPIRETIME h; PERSIST h; EXPIRE h 9
      PEXPIRE z 9; EXPIREAT l 1; PEXPIREAT s 1; OBJECT ENCODING h; OBJECT IDLETIME h; OBJECT REFCOUNT h; OBJECT FREQ no
      MEMORY USAGE h; RESTORE l 0 PAYLOAD REPLACE
      HGET h @; HMGET h @ #; HEXISTS h @; HSTRLEN h @; HLEN h; HSET h @ v; HMSET h new# v; HSETNX h @ v; HDEL h @
      HINCRBY h @ 1; HINCRBYFLOAT h @ 1; HRANDFIELD h 2; HSCAN h 0; HEXPIRE h 9 FIELDS 1 @; HPEXPIRE h 9 FIELDS 1 @
      HEXPIREAT h 9999999 FIELDS 1 @; HPEXPIREAT h 1 FIELDS 1 @; HTTL h FIELDS 1 @; HPTTL h FIELDS 1 @
      HEXPIRETIME h FIELDS 1 @; HPEXPIRETIME h FIELDS 1 @; HPERSIST h FIELDS 1 @; HGETEX h EX 9 FIELDS 1 @
      HGETDEL h FIELDS 1 @; HSETEX h EX 9 FIELDS 1 @ v
      SADD s new#; SREM s @; SISMEMBER s @; SMISMEMBER s @ #; SCARD s; SMOVE s few @; SPOP s; SRANDMEMBER s 2; SSCAN s 0
      SINTER s few; SINTERCARD 2 s few; SINTERSTORE d s few; SDIFF few s; SDIFFSTORE d few s; SINTERCARD 2 s s LIMIT 2
      LPUSH l v; RPUSH l v; LPUSHX l v; RPUSHX l v; LPOP l; RPOP l 2; LLEN l; LMPOP 1 l LEFT; LMOVE l l LEFT RIGHT
      RPOPLPUSH l d; BLPOP l 0; BRPOP l 0; BLMPOP 0 1 l RIGHT; BLMOVE l d LEFT LEFT 0; BRPOPLPUSH l l 0; LTRIM l 1 -2
      LINDEX l -#; LSET l # v; LSET l -# v; LRANGE l # #; LREM l 1 #; LPOS l #; LINSERT l AFTER # v; KV.LRANGE l   3
      ZADD z # @; ZINCRBY z 9 @; ZREM z @; ZSCORE z @; ZMSCORE z @ #; ZCARD z; ZRANDMEMBER z; ZSCAN z 0; ZPOPMIN z
      ZPOPMAX z; ZMPOP 1 z MIN; BZPOPMIN z 0; BZPOPMAX z 0; BZMPOP 0 1 z MAX; ZRANGE z # #; ZRANGEBYSCORE z @ @
      ZREVRANGEBYSCORE z @ 0 LIMIT 0 2; ZRANGEBYLEX lex [# + LIMIT 0 2; ZREVRANGEBYLEX lex [# - LIMIT 0 2
      ZREMRANGEBYSCORE z 0 #; ZREMRANGEBYLEX lex [@ [@; ZREMRANGEBYRANK z 0 0; ZRANK z #; ZCOUNT z @ @
      ZINTER 2 z few; ZINTERCARD 2 z few; ZINTERSTORE d 2 z few; ZDIFF 2 few z; ZDIFFSTORE d 2 few z
      ZINTERCARD 2 z s LIMIT 2; ZRANGEBYSCORE z 0 +inf LIMIT # 1
      GEOADD z 1 1 @; GEOPOS z @; GEOHASH z @; GEODIST z @ #; GEORADIUS z 9 9 1 km; GEORADIUS_RO z 9 9 1 km
      GEORADIUSBYMEMBER z place 1 km; GEORADIUSBYMEMBER_RO z place 1 km; GEOSEARCH z FROMLONLAT 9 9 BYRADIUS 1 km
      GEOSEARCHSTORE d z FROMLONLAT 9 9 BYBOX 1 1 km
      XADD x * f v; XADD x MINID # * f v; XLEN x; XRANGE x @ + COUNT 2; XREVRANGE x @ - COUNT 2; XDEL x @
      XTRIM x MINID #; XSETID x 99999; XREAD COUNT 2 STREAMS x @; XREADGROUP GROUP fresh c COUNT 2 STREAMS x >
      XACK x g @; XPENDING x g; XPENDING x g @ + 2; XCLAIM x g d 0 @; XAUTOCLAIM x g d 0 @ COUNT 2; XINFO STREAM x
      XINFO GROUPS x; XINFO CONSUMERS x g; XGROUP CREATE x g# 0; XGROUP SETID x g @; XGROUP CREATECONSUMER x g c#
      XPENDING x g - + 9 calm; XREADGROUP GROUP g calm STREAMS x 0; XGROUP DELCONSUMER x g calm
      XDELEX x DELREF IDS 1 @; XACKDEL x g IDS 1 @; MSETEX 1 l v EX 9
      """;

  /** They skip to an index. A loop over neighbours does that once. */
  private static final String SKIPPING = """
      LINDEX l @; LINDEX l -@; LSET l @ v; LSET l -@ v; LRANGE l @ @; ZRANGE z @ @; ZREVRANGE z @ @
      ZRANGESTORE d z @ @; ZREMRANGEBYRANK z @ @
      """;

  /** They read or count a share of a collection. */
  private static final String LINEAR = """
      HGETALL h; HKEYS h; HVALS h; SMEMBERS s; SUNION s few; SUNIONSTORE d s few; ZUNION 1 z; ZUNIONSTORE d 1 z; SORT l
      SORT_RO s; DUMP h; COPY z d; RENAME l d; RENAMENX s d; MOVE h 1; LREM l 0 @; LPOS l @; LINSERT l AFTER @ v
      ZRANK z @; ZREVRANK z @; ZCOUNT z 0 @; ZLEXCOUNT lex - [3; XGROUP DESTROY x g; XGROUP DELCONSUMER x g busy
      """;

  private static Stream<String> lines(String all) {
    return all.lines().flatMap(line -> Stream.of(line.split("; ")));
  }

  private static List<Bytes> words(String line) {
    return Stream.of(line.split(" ")).map(Bytes::of).map(it -> it.isWord("PAYLOAD") ? DumpPayload.of(it) : it).toList();
  }

  private static CommandSpec row(String line) {
    return CommandTable.find(words(line));
  }

  /** Torc's commands on single records read no element, and neither do those that only name keys. */
  @Test
  void eachCommandOnKeysHasALine() {
    var named = lines(STEADY + SKIPPING + LINEAR).map(line -> row(line).name()).toList();
    assertThat(CommandTable.withSubcommands().stream()
        .filter(it -> !it.keySpecs().isEmpty() && !it.name().startsWith("kv.") && !named.contains(it.name())
            && !List.of("scripting", "transactions", "pubsub").contains(it.group()))
        .map(CommandSpec::name)).isEmpty();
  }

  static Stream<String> steady() {
    return lines(STEADY);
  }

  static Stream<String> skipping() {
    return lines(SKIPPING);
  }

  static Stream<String> linear() {
    return lines(LINEAR);
  }

  @ParameterizedTest
  @MethodSource("steady")
  void aShortAnswerCostsTheSameInALargerCollection(String line) {
    long alone = SMALL.reads(line, 1);
    assertThat(LARGE.reads(line, 1)).isLessThanOrEqualTo(alone + alone / 4 + 16);
    if (!row(line).flags().contains("noscript")) {
      long loop = SMALL.reads(line, TURNS);
      assertThat(loop).as("a loop").isLessThanOrEqualTo(TURNS * (alone + 16));
      assertThat(LARGE.reads(line, TURNS)).as("a loop").isLessThanOrEqualTo(2 * loop + 16);
    }
  }

  @ParameterizedTest
  @MethodSource("skipping")
  void aLoopOverNeighboursDoesNotSkipAgain(String line) {
    assertThat(LARGE.reads(line, TURNS)).isLessThan(2 * LARGE.reads(line, 1) + 16L * TURNS);
  }

  /** A key can be renamed only once. */
  @ParameterizedTest
  @MethodSource({"skipping", "linear"})
  void aCostThatGrowsIsLinearAndIsStated(String line) {
    long small = SMALL.reads(line, 1);
    assertThat(LARGE.reads(line, 1)).isBetween(small + 100, 2 * TIMES * small);
    assertThat(row(line).complexity()).containsPattern("O\\((S\\+)?N");
    if (!line.startsWith("RENAME")) {
      assertThat(SMALL.reads(line, 3)).as("a loop").isLessThan(4 * small);
    }
  }

  /** A store with one collection of each type. No command of a test is committed. */
  private static final class Filled {
    private static final Moment NOW = new Moment(1_000_000, 1_000_000);
    private static final Script LOOP = Script.compile(Bytes.of("""
        local size = tonumber(ARGV[1])
        for at = 2, #ARGV, size do redis.call(unpack(ARGV, at, at + size - 1)) end"""));
    private static final ProgramRunner RUNNER = new ProgramRunner(
        new ProgramLimits(1 << 10, new CommandLimits(1 << 20, 64 << 20), 64 << 20, 1_000, 1_000));

    private final MemoryReplicaStore store = new MemoryReplicaStore(new HybridClock(0, 5_000), new SplittableRandom(1));
    private final Map<StoreStep.Look, StoreAnswer> answers = new HashMap<>();
    private final int size;
    private long reads;

    private Filled(int size) {
      this.size = size;
      lines("HSET h # #; SADD s #; RPUSH l #; ZADD z # #; ZADD lex 0 #; XADD x # f v").forEach(it -> commit(it, size));
      lines("""
          SET a 1; SADD few 1 2; GEOADD z 9 9 place; XGROUP CREATE x g 0; XGROUP CREATE x fresh 0
          XREADGROUP GROUP g busy STREAMS x >; XADD x 9999 f v; XREADGROUP GROUP g calm STREAMS x >""")
          .forEach(it -> commit(it, 1));
    }

    private void commit(String line, int turns) {
      run(line, turns).keys().stream().filter(key -> !key.writes().isEmpty())
          .forEach(key -> store.perform(List.of(new StoreStep.Commit(key.key(), key.writes())), NOW));
      answers.clear();
    }

    private long reads(String line, int turns) {
      reads = 0;
      run(line, turns);
      return reads;
    }

    private Round.Group<String> run(String line, int turns) {
      var all = IntStream.rangeClosed(1, turns).boxed()
          .flatMap(i -> words(line.replace("#", "" + i).replace("@", "" + (size / 2 + i))).stream()).toList();
      Program.Work work = turns == 1
          ? new Program.Words(all)
          : new Program.Call("loop", "", false, List.of(),
              Stream.concat(Stream.of(Bytes.of("" + all.size() / turns)), all.stream()).toList());
      var request = new ProgramRequest(0, 1, EventClasses.NONE, List.of(Program.of(0, work)));
      var job = new Round.Job<>(line, new Work.Program(request.encoded()), List.of(), Key.of(Bytes.of("a")), false,
          Long.MAX_VALUE, new Fetched(), false);
      var round = new Round<>(List.of(job), new Round.Setting(NOW.wallMillis(), 0, 0, key -> true), new CopyCache());
      round.run((program, keys, now, most) -> RUNNER.run(program, keys, now, most, host()), this::look, cold -> false,
          () -> false);
      var group = round.groups().getFirst();
      assertThat(ProgramResult.decode(group.jobs().getFirst().reply()).getFirst().reply().text()).as(line)
          .doesNotStartWith("-");
      return group;
    }

    /** Counts the look, and each element that the store returns or passes. */
    private StoreAnswer look(StoreStep.Look look) {
      var seen = (StoreAnswer.Seen) answers.computeIfAbsent(look, it -> store.perform(List.of(it), NOW).getFirst());
      reads += 1 + seen.survey().count() + seen.survey().listed().size() + seen.record().elements().size();
      return seen;
    }

    /** Its time stands still. */
    private static ProgramHost host() {
      return (ProgramHost) Proxy.newProxyInstance(ProgramHost.class.getClassLoader(),
          new Class<?>[] {ProgramHost.class}, (proxy, method, arguments) -> switch (method.getName()) {
            case "script" -> Optional.of(LOOP);
            case "isKilled" -> false;
            case "segmentation" -> Segmentation.USUAL;
            default -> 0L;
          });
    }
  }
}
