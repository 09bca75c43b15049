package dev.torc.commands.program;

import dev.torc.commands.CommandInterpreter;
import dev.torc.commands.keyspace.KeyLink;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.keyspace.Keyspace;
import dev.torc.commands.keyspace.SpillFailed;
import dev.torc.commands.keyspace.Unavailable;
import dev.torc.commands.run.CommandInput;
import dev.torc.commands.run.CommandLimits;
import dev.torc.commands.run.CommandRun;
import dev.torc.commands.run.KeyspaceEvent;
import dev.torc.commands.run.Lookups;
import dev.torc.commands.run.Rest;
import dev.torc.commands.stream.AddedEntries;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.Denial;
import dev.torc.protocol.acl.ShownCommand;
import dev.torc.protocol.command.BlockingCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.ConnectionCommand;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.command.ServerCommand;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.EventClasses;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.table.CommandParser;
import dev.torc.protocol.resp.RespBuffer;
import dev.torc.protocol.resp.RespEncoder;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import dev.torc.script.ScriptInput;
import dev.torc.script.host.End;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * One run of one program. An error of a step leaves the other steps of a transaction alone, as in Redis. A script that
 * does not return has done nothing. A program that passes a limit has done nothing at all.
 */
final class ProgramRun {
  /** What an event, a message or a denial takes beside its texts. */
  private static final int NOTE_BYTES = 64;
  private static final long MICROS = 1_000_000;
  /** A script moves aside after so much CPU time, or after so much time with its waits. */
  private static final long SHORT_NANOS = 20_000_000;
  private static final long SHORT_WITH_WAITS_NANOS = 250_000_000;
  /** Beyond so many events, one for each key is enough to wake its waiting clients, one after the other. */
  private static final int MOST_WAKING_EVENTS = 256;
  private static final String NOTHING_WRITTEN = "; nothing was written";
  private static final String KILLED = "ERR Script killed by user with SCRIPT KILL" + NOTHING_WRITTEN;
  private static final String TOO_LATE = "ERR the scripts of the transaction ran too long together and were stopped "
      + "(request.script-timeout); none of its commands was applied";
  private static final String OVERDUE = "ERR the commands of the script or transaction ran longer than request.timeout"
      + NOTHING_WRITTEN;

  /** What the programs of a request share. */
  record Setting(ProgramLimits limits, CommandParser parser, ProgramHost host, CalledCode code, Keyspace keyspace,
      EventClasses events, long nowMillis, long mostBytes, FollowedStreams followed, Optional<ScriptTrace> trace) {}

  /** Ends the program with its message as the reply. A script cannot catch it. */
  static final class Stopped extends RuntimeException {
    private static final long serialVersionUID = 1;

    Stopped(String error) {
      super(error, null, false, false);
    }
  }

  private final Setting setting;
  private final Program program;
  private final Keyspace keyspace;
  private final CommandInterpreter interpreter;
  private final long timeMicros;
  private final RandomGenerator random;
  private final long firstBytes;
  private final long firstRecords;
  private final RespBuffer reply = RespBuffer.inPieces();
  private final List<KeyspaceEvent> events = new ArrayList<>();
  private final List<ProgramResult.Message> messages = new ArrayList<>();
  private final List<ProgramResult.Denied> denials = new ArrayList<>();
  private final List<ProgramResult.Called> flushes = new ArrayList<>(0);
  private List<Long> fingerprints = List.of();
  private final Set<KeyName> woken = new LinkedHashSet<>(0);
  private final long startNanos;
  /** Of the last script that has begun; null before. */
  private String sha1;
  private long scriptsEndNanos;
  private RespVersion versionOfScript = RespVersion.RESP2;
  private long resultBytes;
  private int database;
  private int step;
  private boolean isTooLarge;
  private boolean hasLaterStep;
  private Lookups lookups = Lookups.NONE;
  /** Whether a command of the present step was refused at a limit. A script may catch that error. */
  private boolean hasReachedLimit;
  private Optional<Rest> rest = Optional.empty();

  ProgramRun(Setting setting, Program program, long timeMicros, long seed, long startNanos) {
    this.setting = setting;
    this.program = program;
    this.keyspace = setting.keyspace;
    this.interpreter = new CommandInterpreter(setting.limits.command().within(setting.mostBytes));
    this.timeMicros = timeMicros;
    this.random = new SeededRandom(seed);
    this.firstBytes = keyspace.writtenBytes();
    this.firstRecords = keyspace.writtenRecords();
    this.startNanos = startNanos;
    this.scriptsEndNanos = startNanos + MICROS * setting.limits.scriptMillis();
    this.database = program.database();
  }

  /** Runs the program. */
  ProgramResult result() {
    int savepoint = keyspace.savepoint();
    List<AddedEntries> entries = List.of();
    List<KeyLink> links = List.of();
    try {
      keyspace.onProgram();
      if (keyspace.wasKilled()) {
        throw new Stopped(KILLED);
      }
      run();
      entries = setting.followed.take(keyspace.writtenBytes() - firstBytes,
          () -> new CommandRun(keyspace, input(false), interpreter.limits()));
      links = announces() && setting.host.hasFormatSeven() ? keyspace.link() : links;
    } catch (Unavailable miss) {
      throw miss;
    } catch (Stopped stopped) {
      onLimit(stopped.getMessage());
      fail(savepoint, stopped.getMessage());
    } catch (SpillFailed failed) {
      isTooLarge = true;
      fail(savepoint, "ERR disk: " + failed.getMessage() + NOTHING_WRITTEN);
    } catch (RuntimeException | StackOverflowError fault) {
      if (keyspace.hasGuessed()) {
        throw new Unavailable();
      }
      setting.host.onFault(fault);
      fail(savepoint, "ERR fault of the node: " + fault + NOTHING_WRITTEN);
    }
    return new ProgramResult(Bytes.of(reply.takeWhole()), isTooLarge, rest, events, messages, denials, fingerprints,
        entries, setting.trace.map(ScriptTrace::take).orElse(List.of()), links,
        !lookups.isEmpty() && setting.host.hasFormatSeven() ? lookups : Lookups.NONE, flushes);
  }

  /** A step that the client's node runs after the commit may be a PUBLISH. */
  private boolean announces() {
    return hasLaterStep || !messages.isEmpty()
        || (setting.events.isOn() && events.stream().anyMatch(event -> setting.events.sends(event.letter())));
  }

  /** The size of the reply, with the events and the messages. */
  long resultBytes() {
    return resultBytes;
  }

  private void fail(int savepoint, String error) {
    keyspace.rollBack(savepoint);
    rest = Optional.empty();
    events.clear();
    messages.clear();
    flushes.clear();
    reply.takePieces();
    reply.clear();
    RespEncoder.encode(RespValue.error(error), program.version(), reply);
  }

  private void run() {
    switch (program.work()) {
      case Program.Words words -> runAlone(setting.parser.parse(words.words()), false);
      case Program.Retry retry -> runAlone(setting.parser.parse(retry.words()), true);
      case Program.Part part -> runAlone(setting.parser.parse(part.words()), false);
      case Program.Step other -> answer(run(other));
      case Program.Transaction transaction -> run(transaction);
      case Program.Watch watch -> {
        var run = new CommandRun(keyspace, input(false), interpreter.limits());
        watch.keys().forEach(name -> run.find(run.key(name)));
        keep(run.events(), false);
        var watched = new WatchedKeys(keyspace, setting.nowMillis);
        fingerprints = watch.keys().stream().map(name -> watched.fingerprint(new KeyName(database, name))).toList();
        answer(RespValue.OK);
      }
      case Program.Find find -> {
        var run = new CommandRun(keyspace, input(false), interpreter.limits());
        boolean exists = run.removeExpired(run.key(find.key()));
        rest = run.rest();
        keep(run.events(), false);
        answer(RespValue.integer(exists ? 1 : 0));
      }
    }
  }

  // ---- commands

  /** Only the bytes of its writes are limited. DEL hides also a value that has not reached the executor yet. */
  private void runAlone(Command command, boolean isRetry) {
    if (!CommandInterpreter.executes(command)) {
      answer(run(command, false));
      return;
    }
    var alone = new CommandInterpreter(
        interpreter.limits().withElements(ProgramLimits.MOST_ELEMENTS_ALONE).in(parts()));
    var executed = isRetry
        ? alone.retry(command, keyspace, input(false))
        : alone.execute(command, keyspace, input(false));
    if (command instanceof DataCommand.Del del && !executed.reply().equals(RespValue.integer(del.keys().size()))) {
      del.keys().forEach(name -> keyspace.removeForGood(new KeyName(database, name)));
    }
    long writtenBytes = keyspace.writtenBytes() - firstBytes;
    refuseIfRepeated(executed.isTooLarge() || writtenBytes > writtenLimit(true));
    long maxBytes = writtenBytes > writtenLimit(true) ? Math.max(writtenLimit(true), largeBatchBytes()) : writtenBytes;
    isTooLarge = executed.isTooLarge() || writtenBytes > maxBytes;
    if (writtenBytes > maxBytes) {
      throw new Stopped("ERR the command writes more than " + maxBytes + " bytes (setting: memory)" + NOTHING_WRITTEN);
    }
    rest = executed.rest();
    lookups = executed.lookups();
    fingerprints = executed.lastIds();
    keep(executed.events(), BlockingCommand.waits(command));
    answer(executed.reply());
  }

  private CommandLimits.Parts parts() {
    if (program.work() instanceof Program.Part) {
      return CommandLimits.Parts.SMALL;
    }
    return setting.host.hasFormatSeven() ? CommandLimits.Parts.NONE : CommandLimits.Parts.OF_FORMAT_SIX;
  }

  /** Runs a command of a transaction or a script. */
  RespValue run(Command command, boolean isInScript) {
    if (CommandInterpreter.executes(command)) {
      var executed = interpreter.execute(BlockingCommand.inTransaction(command), keyspace, input(isInScript));
      refuseIfRepeated(executed.isTooLarge());
      hasReachedLimit |= executed.isTooLarge()
          || (executed.reply() instanceof RespValue.Error error && error.abortsTransaction());
      if (executed.isTooLarge() && isInScript) {
        onLimit(interpreter.limits().error());
      }
      if (isInScript && command instanceof KeyspaceCommand.Flush flush && setting.host.hasFormatSeven()) {
        onFlush(flush);
      }
      checkWrites();
      lookups = lookups.plus(executed.lookups());
      keep(executed.events(), false);
      return executed.reply();
    }
    return switch (command) {
      case ConnectionCommand.Ping ping -> ping.message().map(RespValue::bulk).orElse(RespValue.PONG);
      case ConnectionCommand.Echo echo -> RespValue.bulk(echo.message());
      case ConnectionCommand.Select select when !KeyspaceCommand.isDatabase(select.database()) ->
        RespValue.error(Errors.DB_INDEX);
      case ConnectionCommand.Select select -> {
        database = select.database();
        yield RespValue.OK;
      }
      case ServerCommand.Time time -> ServerCommand.Time.reply(timeMicros);
      case ServerCommand.Info info -> setting.host.info(info.sections());
      default -> RespValue.error(Errors.SCRIPT_NOT_ALLOWED);
    };
  }

  private void onFlush(KeyspaceCommand.Flush flush) {
    var name = Bytes.of(flush.isEveryDatabase() ? "FLUSHALL" : "FLUSHDB");
    var called = new ProgramResult.Called(database, new ShownCommand(List.of(name), false));
    if (!flushes.contains(called)) {
      flushes.add(called);
    }
  }

  /** A script calls this command. It is shown also if the script fails later. */
  void onCall(CommandSpec spec, List<Bytes> words, RespVersion version) {
    versionOfScript = version;
    if (setting.trace.isPresent()) {
      setting.trace.get().add(database, spec, words);
    }
  }

  /** A script has passed more than {@code client.max-bulk} to a command. */
  void onLongArgument() {
    hasReachedLimit = true;
  }

  private CommandInput input(boolean isInScript) {
    long room = writtenLimit(program.work() instanceof Program.Words || program.work() instanceof Program.Part)
        - (keyspace.writtenBytes() - firstBytes);
    return new CommandInput(database, setting.nowMillis, random, isInScript,
        isInScript ? versionOfScript : program.version(), setting.host.hasFormatSeven(),
        setting.host.segmentation().within(room), this::onStore);
  }

  private void onStore(int elements) {
    if (elements > ProgramLimits.MOST_RECORDS) {
      largeBatchBytes();
    }
  }

  /** Only a run that is aside may wait for this memory. */
  private long largeBatchBytes() {
    keyspace.checkpoint(true);
    return setting.host.reserveLargeBatch();
  }

  /** The message is sent after the commit. */
  void publish(PubSubCommand.Publish publish) {
    count(NOTE_BYTES + (long) publish.channel().size() + publish.message().size());
    messages.add(new ProgramResult.Message(step, publish));
  }

  // ---- transactions and scripts

  private void run(Program.Transaction transaction) {
    if (!transaction.watched().isEmpty()
        && !transaction.watched().stream().allMatch(new WatchedKeys(keyspace, setting.nowMillis)::isUnchanged)) {
      answer(RespValue.NIL_ARRAY);
      return;
    }
    var steps = transaction.steps();
    scriptsEndNanos += MICROS * (steps.size() - 1L);
    answer(new RespValue.Encoded(Bytes.of("*" + steps.size() + "\r\n")));
    for (; step < steps.size(); step++) {
      if (setting.host.nanos() - scriptsEndNanos > MICROS * setting.limits.commandsMillis()) {
        throw new Stopped(OVERDUE);
      }
      hasReachedLimit = false;
      var ofStep = run(steps.get(step));
      if (hasReachedLimit) {
        refuseIfTransaction(ofStep);
      }
      answer(ofStep);
    }
  }

  private RespValue run(Program.Step next) {
    return switch (next) {
      case Program.Words words -> run(setting.parser.parse(words.words()), false);
      case Program.Call call -> run(call);
      case Program.Later later -> {
        hasLaterStep = true;
        yield RespValue.NIL;
      }
    };
  }

  /** If the time is over, no step is applied, because the rest would depend on the speed of the node. */
  private RespValue run(Program.Call call) {
    var user = program.user().flatMap(setting.host::user);
    if (user.isEmpty() && program.user().isPresent()) {
      throw new Stopped(
          ErrorCode.TRYAGAIN.text("the node that runs the script does not know the user " + program.user().get()));
    }
    int savepoint = keyspace.savepoint();
    sha1 = call.sha1();
    int selected = database;
    int firstEvent = events.size();
    int firstMessage = messages.size();
    int firstFlush = flushes.size();
    var input = new ScriptInput(call.keys(), call.arguments(), random.nextLong(),
        Math.min(setting.limits.scriptBytes(), setting.mostBytes));
    var ended = setting.code.run(call, input, new RunningScript(this, setting, user, call.isReadOnly()));
    database = selected;
    refuseIfRepeated(ended.end() == End.MEMORY);
    keyspace.checkpoint(ended.end() == End.MEMORY);
    if (ended.end() == End.TIME && setting.host.isKilled()) {
      throw new Stopped(KILLED);
    }
    if (program.work() instanceof Program.Transaction && (ended.end() == End.TIME || isOver())) {
      throw new Stopped(TOO_LATE);
    }
    if (ended.end() == End.TIME) {
      throw new Stopped("ERR script ran too long and was stopped after " + setting.limits.scriptMillis()
          + " ms (request.script-timeout)" + NOTHING_WRITTEN);
    }
    if (ended.end() == End.MEMORY) {
      refuseIfTransaction(ended.reply());
      onLimit("its Lua values need more than " + setting.limits.scriptBytes() + " bytes");
    }
    if (ended.end() != End.RETURNED) {
      woken.clear();
      keyspace.rollBack(savepoint);
      events.subList(firstEvent, events.size()).clear();
      messages.subList(firstMessage, messages.size()).clear();
      flushes.subList(firstFlush, flushes.size()).clear();
    }
    return ended.reply();
  }

  private void onLimit(String error) {
    if (sha1 != null) {
      setting.host.onLimit(sha1, error);
    }
  }

  /** Whether a script must end. */
  boolean isOver() {
    if (setting.host.isKilled()) {
      keyspace.onKilled();
      return true;
    }
    long nanos = setting.host.nanos();
    if (setting.host.lacksMemory(nanos)) {
      throw new Stopped("ERR the script was stopped because the heap of its node is nearly full (setting: memory)"
          + NOTHING_WRITTEN);
    }
    keyspace.checkpoint(hasUsed(SHORT_NANOS, nanos - startNanos, setting.host));
    long lateNanos = nanos - scriptsEndNanos;
    return lateNanos > 0 && lateNanos > setting.host.waitedNanos();
  }

  /** Whether work of this duration has had the CPU time, or has held up other requests for too long. */
  static boolean hasUsed(long cpuNanos, long tookNanos, ProgramHost host) {
    return tookNanos > SHORT_WITH_WAITS_NANOS || (tookNanos > cpuNanos && tookNanos - host.waitedNanos() > cpuNanos);
  }

  /** A denial is reported also if its script fails. */
  void onDenied(Denial.Subject subject, Bytes object) {
    count(NOTE_BYTES + (long) object.size());
    denials.add(new ProgramResult.Denied(subject, object));
  }

  // ---- the result and its limits

  private void answer(RespValue value) {
    long before = reply.wholeSize();
    RespEncoder.encode(value, program.version(), reply);
    count(reply.wholeSize() - before);
  }

  private void keep(List<KeyspaceEvent> emitted, boolean areAllWanted) {
    for (int i = 0; i < emitted.size(); i++) {
      var event = emitted.get(i);
      setting.followed.onEvent(event);
      if (areAllWanted || setting.events.sends(event.letter())
          || (event.addsElements() && (events.size() < MOST_WAKING_EVENTS || woken.add(event.key())))) {
        count(NOTE_BYTES + (long) event.key().name().size());
        events.add(event);
      }
    }
  }

  private void count(long bytes) {
    resultBytes += bytes;
    if (resultBytes > interpreter.limits().maxReadBytes()) {
      refuseIfRepeated(true);
      throw new Stopped(interpreter.limits().error() + NOTHING_WRITTEN);
    }
  }

  private long writtenLimit(boolean isSingleCommand) {
    return Math.min(setting.limits.writtenBytes(isSingleCommand), setting.mostBytes);
  }

  private void checkWrites() {
    boolean hasTooManyBytes = keyspace.writtenBytes() - firstBytes > writtenLimit(false);
    refuseIfRepeated(hasTooManyBytes);
    boolean writesFit = !hasTooManyBytes && keyspace.writtenRecords() - firstRecords <= ProgramLimits.MOST_RECORDS;
    if (writesFit && keyspace.keyNameBytes() <= ProgramLimits.MOST_WRITTEN_BYTES) {
      return;
    }
    long largeBytes = sha1 == null && !writesFit ? 0 : largeBatchBytes();
    if (keyspace.heldBytes() > largeBytes) {
      var subject = program.work() instanceof Program.Transaction
          ? Errors.TRANSACTION_TOO_LARGE + "; it"
          : "ERR the script";
      var limit = largeBytes > 0
          ? largeBytes + " bytes that the node with the least memory has for its keys and writes (setting: memory)"
          : ProgramLimits.MOST_RECORDS + " keys and elements or the " + writtenLimit(false)
              + " bytes of a batch"
              + (writtenLimit(false) < ProgramLimits.MOST_WRITTEN_BYTES ? " (client.reply-limit)" : "");
      throw new Stopped(subject + " needs more than the " + limit + NOTHING_WRITTEN);
    }
  }

  /** Redis would have run a step that reaches a limit here. So the other steps may depend on it. */
  private void refuseIfTransaction(RespValue atLimit) {
    if (program.work() instanceof Program.Transaction && atLimit instanceof RespValue.Error error) {
      throw new Stopped(error.text() + NOTHING_WRITTEN);
    }
  }

  /** A limit that only holds for a repeated request is no fault of the program. */
  private void refuseIfRepeated(boolean isOverLimit) {
    if (isOverLimit && setting.mostBytes != ProgramRunner.ANY_BYTES) {
      throw new Stopped(
          ErrorCode.TRYAGAIN.text("the node that ran the command gave no answer, twice; a third one takes "
              + "over only those that need up to " + setting.mostBytes + " bytes of memory" + NOTHING_WRITTEN));
    }
  }
}
