package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.commit.execution.Interpreter;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.commands.keyspace.Keyspace;
import dev.torc.commands.program.Program;
import dev.torc.commands.program.ProgramHost;
import dev.torc.commands.program.ProgramLimits;
import dev.torc.commands.program.ProgramRequest;
import dev.torc.commands.program.ProgramResult;
import dev.torc.commands.program.ProgramRunner;
import dev.torc.commands.run.CommandLimits;
import dev.torc.commands.run.Segmentation;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.User;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.command.option.EventClasses;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.protocol.resp.RespValue;
import dev.torc.script.FunctionLibrary;
import dev.torc.script.Script;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The real interpreter with real Lua, and programs for it that are written as lines of words. {@code EVAL} takes the
 * name of one of the {@link #SCRIPTS} in place of a text.
 */
public final class SimPrograms {
  /** Small collections are purged too. */
  static final CommandLimits LIMITS = new CommandLimits(1 << 20, 64 << 20, Integer.MAX_VALUE, 2);

  /** Each begins the reply to a program. No other reply of an executor begins with it. */
  private static final byte MARK = 'P';
  private static final int HEAD_BYTES = 1 + 2 * Long.BYTES;
  private static final int ONE_LONG_IN = 5;
  private static final String SHOW = """
      local function show(key)
        local kind = redis.call('TYPE', key).ok
        if kind == 'string' then return redis.call('GET', key) end
        if kind == 'list' then return redis.call('LRANGE', key, 0, -1) end
        if kind == 'hash' then return redis.call('HGETALL', key) end
        if kind == 'stream' then return redis.call('XINFO', 'STREAM', key, 'FULL') end
        if kind == 'set' then return redis.call('SORT_RO', key, 'ALPHA') end
        return redis.call('ZRANGE', key, 0, -1, 'WITHSCORES')
      end
      """;
  /** A script whose name begins with {@code show} only reads. The keys in its arguments are undeclared. */
  private static final Map<String, String> TEXTS = byName(
      "show", SHOW + "local all = {} for i, key in ipairs(KEYS) do all[i] = show(key) end return all",
      "showData", SHOW + """
          local all = {}
          for i, key in ipairs(KEYS) do
            all[i] = redis.call('TYPE', key).ok ~= 'stream' and show(key)
              or {redis.call('XRANGE', key, '-', '+'), redis.pcall('XPENDING', key, 'g')[4] or 0}
          end
          return all""",
      "showUndeclared", SHOW + "return {show(KEYS[1]), show(ARGV[1]), show(ARGV[2])}",
      "follow", """
          local number = redis.call('INCR', KEYS[1])
          local list = ARGV[1 + number % 2]
          redis.call('RPUSH', list, number)
          redis.call('LTRIM', list, -6, -1)
          return redis.call('LRANGE', list, 0, -1)""",
      "work", """
          local job = redis.call('LPOP', KEYS[1])
          if not job then return redis.call('HLEN', ARGV[1]) end
          redis.call('HSET', ARGV[1], ARGV[3], job)
          return {job, redis.call('ZINCRBY', ARGV[2], 1, ARGV[3])}""",
      "transfer", """
          local left = redis.call('HINCRBY', KEYS[1], 'sum', -ARGV[1])
          return {left, redis.call('HINCRBY', KEYS[2], 'sum', ARGV[1])}""",
      "backlog", """
          for n = 1, 2500 do redis.call('EXISTS', '{' .. ARGV[1] .. '}' .. n) end
          for n = 1, 400 do redis.call('RPUSH', ARGV[1], n) end
          return redis.call('INCR', KEYS[1])""",
      "call", "return redis.call(unpack(ARGV))", "showCall", "return redis.call(unpack(ARGV))",
      "unlock", "if redis.call('GET', KEYS[1]) then return redis.call('DEL', KEYS[1]) end return 0",
      "skew", "if redis.call('EXISTS', ARGV[1]) == 0 then return redis.call('APPEND', KEYS[1], ARGV[2]) end",
      "fail", "redis.call('DEL', KEYS[1]) redis.call('SADD', KEYS[2], 'lost') return redis.call('NO-SUCH-COMMAND')",
      "trimAndFail", "redis.call('LTRIM', KEYS[1], 0, 0) return redis.call('NO-SUCH-COMMAND')",
      "expire",
      "if redis.call('TYPE', KEYS[1]).ok ~= 'string' then return redis.call('PEXPIRE', KEYS[1], ARGV[1]) end");
  private static final Map<String, Script> SCRIPTS = TEXTS.keySet().stream()
      .collect(Collectors.toMap(name -> name, name -> Script.compile(Bytes.of(TEXTS.get(name)))));

  private static final ProgramRunner RUNNER = runner(LIMITS);
  private static final ProgramRunner OF_SMALL_BATCHES = runner(LIMITS.withElements(3));
  private static final ProgramHost HOST = new Host(Segmentation.NEVER, true);
  private static final ProgramHost WITH_SEGMENTS = new Host(new Segmentation(3, 2, Long.MAX_VALUE), true);

  /**
   * One run of a request.
   *
   * @param number of the request
   * @param nowMillis by which the run has judged what has expired
   */
  public record Run(long number, long nowMillis, List<ProgramResult> results) {
    /** Empty for the reply to other work than a program. */
    public static Optional<Run> of(Bytes reply) {
      return reply.at(0) != MARK
          ? Optional.empty()
          : Optional.of(new Run(BigEndian.read(reply.slice(1, 1 + Long.BYTES)),
              BigEndian.read(reply.slice(1 + Long.BYTES, HEAD_BYTES)),
              ProgramResult.decode(reply.slice(HEAD_BYTES, reply.size()))));
    }

    public String text() {
      return SimPrograms.text(results);
    }
  }

  private SimPrograms() {}

  private static ProgramRunner runner(CommandLimits limits) {
    return new ProgramRunner(new ProgramLimits(1 << 10, limits, 64 << 20, 1_000, 1_000));
  }

  private static Map<String, String> byName(String... namesAndTexts) {
    var texts = new TreeMap<String, String>();
    for (int i = 0; i < namesAndTexts.length; i += 2) {
      texts.put(namesAndTexts[i], namesAndTexts[i + 1]);
    }
    return texts;
  }

  /** The words of a line for a real node, where a script needs its text. */
  public static List<String> realWords(String line) {
    var words = new ArrayList<>(List.of(line.split(" ")));
    if (step(line) instanceof Program.Call call) {
      words.set(0, call.isReadOnly() ? "EVAL_RO" : "EVAL");
      words.set(1, TEXTS.get(call.sha1()));
    }
    return words;
  }

  /** A pipeline of these commands. */
  public static Request.Ordered request(String... lines) {
    return request(0, Stream.of(lines).map(SimPrograms::program).toList());
  }

  public static Request.Ordered request(long number, List<Program> programs) {
    var keys = programs.stream().flatMap(it -> keys(it.work())).distinct().map(Key::of).toList();
    return new Request.Ordered(keys, new ProgramRequest(0, number, EventClasses.NONE, programs).encoded(),
        ChosenLevels.MAJORITY, 0, programs.stream().allMatch(it -> onlyReads(it.work())), false);
  }

  public static Program program(String line) {
    return Program.of(0, step(line));
  }

  public static Program.Step step(String line) {
    return step(words(line));
  }

  static List<Bytes> words(String line) {
    return Stream.of(line.split(" ")).map(Bytes::of).toList();
  }

  static Program.Step step(List<Bytes> words) {
    if (!words.getFirst().isWord("EVAL")) {
      return new Program.Words(words);
    }
    int arguments = 3 + Integer.parseInt(words.get(2).text());
    var name = words.get(1).text();
    return new Program.Call(name, "", name.startsWith("show"), words.subList(3, arguments),
        words.subList(arguments, words.size()));
  }

  /** The declared keys. */
  public static Stream<Bytes> keys(Program.Work work) {
    return switch (work) {
      case Program.Words it ->
        CommandTable.find(it.words()).keyUses(it.words()).stream().map(use -> it.words().get(use.at()));
      case Program.Part it -> keys(new Program.Words(it.words()));
      case Program.Call it -> it.keys().stream();
      case Program.Watch it -> it.keys().stream();
      case Program.Find it -> Stream.of(it.key());
      case Program.Transaction it -> Stream.concat(it.steps().stream().flatMap(SimPrograms::keys),
          it.watched().stream().map(watched -> watched.key().name()));
      default -> Stream.empty();
    };
  }

  public static boolean onlyReads(Program.Work work) {
    return switch (work) {
      case Program.Words it -> !CommandTable.find(it.words()).flags().contains("write");
      case Program.Part it -> false;
      case Program.Call it -> it.isReadOnly();
      case Program.Transaction it -> it.steps().stream().allMatch(SimPrograms::onlyReads);
      default -> true;
    };
  }

  /** The {@link Interpreter} of a simulated node. Its reply is a {@link Run}. */
  public static Bytes run(Bytes program, Keyspace keyspace, long nowMillis, long mostBytes) {
    return run(ProgramRequest.decode(program), keyspace, nowMillis, mostBytes, RUNNER, HOST);
  }

  /** The same where a few bytes make a large string. The models keep all strings whole. */
  public static Bytes runWithSegments(Bytes program, Keyspace keyspace, long nowMillis, long mostBytes) {
    return run(ProgramRequest.decode(program), keyspace, nowMillis, mostBytes, RUNNER, WITH_SEGMENTS);
  }

  /**
   * @param hasSmallBatches whether a few elements make a single command too large for one batch. Some requests are too
   *   long for the executor's own thread then
   */
  public static Interpreter scaledDown(boolean hasSmallBatches, boolean hasSegments) {
    return (program, keyspace, nowMillis, mostBytes) -> {
      var request = ProgramRequest.decode(program);
      if (hasSmallBatches && Math.floorMod(request.seed(), ONE_LONG_IN) == 0) {
        keyspace.checkpoint(true);
      }
      boolean isLimited = hasSmallBatches && request.programs().stream().allMatch(it -> keepsItsReply(it.work()));
      return run(request, keyspace, nowMillis, mostBytes, isLimited ? OF_SMALL_BATCHES : RUNNER,
          hasSegments ? WITH_SEGMENTS : HOST);
    };
  }

  /** A single command spills its writes if it has more than three. */
  public static Interpreter spilling() {
    return (program, keyspace, nowMillis, mostBytes) -> run(ProgramRequest.decode(program), keyspace, nowMillis,
        mostBytes, OF_SMALL_BATCHES, HOST);
  }

  /** The same beside a member of format 6, where such a command runs in parts. */
  public static Interpreter besideFormatSix() {
    return (program, keyspace, nowMillis, mostBytes) -> run(ProgramRequest.decode(program), keyspace, nowMillis,
        mostBytes, OF_SMALL_BATCHES, new Host(Segmentation.NEVER, false));
  }

  /** The limit shortens the replies of these two commands. */
  private static boolean keepsItsReply(Program.Work work) {
    return work instanceof Program.Words it
        && Stream.of("XREADGROUP", "XAUTOCLAIM").noneMatch(it.words().getFirst()::isWord);
  }

  private static Bytes run(ProgramRequest request, Keyspace keyspace, long nowMillis, long mostBytes,
      ProgramRunner runner, ProgramHost host) {
    return reply(request, nowMillis, runner.run(request, keyspace, nowMillis, mostBytes, host));
  }

  private static Bytes reply(ProgramRequest request, long nowMillis, List<ProgramResult> all) {
    var results = ProgramResult.encode(all);
    var reply = new byte[HEAD_BYTES + results.size()];
    reply[0] = MARK;
    BigEndian.put(request.seed(), reply, 1);
    BigEndian.put(nowMillis, reply, 1 + Long.BYTES);
    System.arraycopy(results.array(), 0, reply, HEAD_BYTES, results.size());
    return Bytes.of(reply);
  }

  public static List<ProgramResult> run(List<Program> programs, Keyspace keyspace, long nowMillis) {
    return RUNNER.run(new ProgramRequest(0, 0, EventClasses.NONE, programs), keyspace, nowMillis,
        ProgramRunner.ANY_BYTES, HOST);
  }

  /** The replies in RESP, with a space for each end of a line. Any other outcome is named. */
  public static String text(Outcome outcome) {
    return outcome instanceof Outcome.Executed it ? Run.of(it.reply()).orElseThrow().text() : String.valueOf(outcome);
  }

  public static String text(List<ProgramResult> results) {
    return oneLine(results.stream().map(it -> it.reply().text()).collect(Collectors.joining()));
  }

  /** For a reader. It names all keys that the program uses. */
  public static String text(Program.Work work) {
    return switch (work) {
      case Program.Words it -> it.words().stream().map(Bytes::text).collect(Collectors.joining(" "));
      case Program.Call it -> "EVAL " + it.sha1() + " " + it.keys() + " " + it.arguments();
      case Program.Transaction it -> "MULTI " + it.steps().stream().map(SimPrograms::text).toList();
      default -> work.toString();
    };
  }

  /** The outcome as the executor of a real node gives it. */
  static Outcome withoutHead(Outcome outcome) {
    return outcome instanceof Outcome.Executed(var reply, var versions, var isWhole, var replicas, var spent)
        ? new Outcome.Executed(reply.slice(HEAD_BYTES, reply.size()), versions, isWhole, replicas, spent)
        : outcome;
  }

  public static String oneLine(String resp) {
    return resp.replaceFirst("\r\n\\z", "")
        .replace("\r\n", " ");
  }

  /** Time stands still, so no limit depends on the machine. */
  private record Host(Segmentation segmentation, boolean hasFormatSeven) implements ProgramHost {
    @Override
    public long nanos() {
      return 0;
    }

    @Override
    public boolean isKilled() { return false; }

    @Override
    public Optional<Script> script(String name, Optional<Bytes> text) {
      return Optional.of(SCRIPTS.get(name));
    }

    @Override
    public Optional<FunctionLibrary> library(String sha1, Optional<Bytes> text) {
      return Optional.empty();
    }

    @Override
    public Optional<User> user(Bytes name) {
      return Optional.empty();
    }

    @Override
    public RespValue info(List<String> sections) {
      return RespValue.NIL;
    }

    @Override
    public RespValue listeners(PubSubCommand command) {
      return RespValue.ZERO;
    }

    @Override
    public void log(int level, Bytes message) {}

    @Override
    public void onFault(Throwable fault) {
      throw new IllegalStateException(fault);
    }
  }
}
