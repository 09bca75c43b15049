package dev.torc.commands.program;

import dev.torc.commands.keyspace.Keyspace;
import dev.torc.commands.keyspace.MemoryKeyspace;
import dev.torc.commands.run.CommandLimits;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.RedisVersion;
import dev.torc.protocol.acl.User;
import dev.torc.protocol.acl.UserTable;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.command.option.EventClasses;
import dev.torc.protocol.resp.RespValue;
import dev.torc.script.FunctionLibrary;
import dev.torc.script.Script;
import dev.torc.script.ScriptInput;
import dev.torc.script.code.CodeLimit;
import dev.torc.script.host.ScriptHost;
import dev.torc.script.value.Sha1;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A runner with a keyspace in memory. Requests and results pass through their bytes. */
final class Executing implements ProgramHost {
  static final int MAX_VALUE_BYTES = 10 << 20;
  static final int MAX_READ_BYTES = 16 << 20;

  final MemoryKeyspace memory = new MemoryKeyspace();
  final List<Throwable> faults = new ArrayList<>();
  Keyspace keyspace = memory;
  long nowMillis = 1_000_000;
  long seed = 1;
  long mostBytes = ProgramRunner.ANY_BYTES;
  /** How far the clock moves each time it is read. */
  long stepNanos;
  long waitedNanos;
  boolean isKilled;
  boolean lacksMemory;
  String events = "";
  UserTable users = UserTable.OPEN;
  final Map<String, Bytes> texts = new TreeMap<>();
  private final ProgramRunner runner = new ProgramRunner(
      new ProgramLimits(1_024, new CommandLimits(MAX_VALUE_BYTES, MAX_READ_BYTES), 32 << 20, 500, 2_000));
  private long nanos;

  static List<Bytes> split(String line) {
    return Stream.of(line.split(" ")).map(Bytes::of).toList();
  }

  static Program.Words words(String line) {
    return new Program.Words(split(line));
  }

  static Program.Transaction multi(Program.Step... steps) {
    return new Program.Transaction(List.of(), List.of(steps));
  }

  /** A call of the script, whose text the next requests carry. */
  Program.Call script(String text) {
    var sha1 = Sha1.of(Bytes.of(text).array());
    texts.put(sha1, Bytes.of(text));
    return new Program.Call(sha1, "", false, List.of(), List.of());
  }

  List<ProgramResult> run(List<Program> programs) {
    memory.beginRequest();
    var request = new ProgramRequest(7_000_001, seed, new EventClasses(events), programs, texts, List.of(),
        List.of(), false);
    return ProgramResult.decode(runner.run(request.encoded(), keyspace, nowMillis, mostBytes, this));
  }

  List<ProgramResult> runAll(Program.Work... works) {
    return run(Stream.of(works).map(work -> Program.of(0, work)).toList());
  }

  ProgramResult run(Program.Work work) {
    return runAll(work).getFirst();
  }

  /** The reply, with blanks for the ends of its lines. */
  String ask(Program.Work work) {
    return text(run(work));
  }

  String ask(String line) {
    return ask(words(line));
  }

  static String text(ProgramResult result) {
    return result.reply().text().replace("\r\n", " ").strip();
  }

  @Override
  public long nanos() {
    nanos += stepNanos;
    return nanos;
  }

  @Override
  public long waitedNanos() {
    return waitedNanos;
  }

  @Override
  public boolean isKilled() { return isKilled; }

  @Override
  public boolean lacksMemory(long nowNanos) {
    return lacksMemory;
  }

  @Override
  public Optional<Script> script(String sha1, Optional<Bytes> text) {
    return text.map(Script::compile);
  }

  @Override
  public Optional<FunctionLibrary> library(String sha1, Optional<Bytes> text) {
    var input = new ScriptInput(List.of(), List.of(), ScriptInput.FIRST_SEED, 32 << 20);
    // A load only asks for the version, and whether its time is over.
    var loading = (ScriptHost) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {ScriptHost.class},
        (proxy, method, arguments) -> method.getName().equals("version") ? RedisVersion.CURRENT : (Object) false);
    return text.map(it -> FunctionLibrary.load(it, CodeLimit.NONE, input, loading));
  }

  @Override
  public Optional<User> user(Bytes name) {
    return users.find(name);
  }

  @Override
  public RespValue info(List<String> sections) {
    return RespValue.bulk("about " + sections);
  }

  @Override
  public RespValue listeners(PubSubCommand command) {
    return RespValue.ZERO;
  }

  @Override
  public void log(int level, Bytes message) {
    throw new IllegalStateException(message.text());
  }

  @Override
  public void onFault(Throwable fault) {
    faults.add(fault);
  }
}
