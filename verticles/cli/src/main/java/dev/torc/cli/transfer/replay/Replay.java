package dev.torc.cli.transfer.replay;

import static dev.torc.verticles.transfer.KeyServer.words;

import dev.torc.cli.transfer.context.ClusterAccess;
import dev.torc.cli.transfer.context.ImportContext;
import dev.torc.cli.transfer.context.ImportState;
import dev.torc.cli.transfer.load.SourceLibraries;
import dev.torc.cli.transfer.source.Checkpoint;
import dev.torc.cli.transfer.source.LoggedCommand;
import dev.torc.cluster.data.key.Key;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.CollectionCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.table.CommandParser;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.resp.QuotedWord;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.KeyServer;
import dev.torc.verticles.transfer.RespInput;
import dev.torc.verticles.transfer.TransferException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Applies the commands behind a snapshot to the cluster. The rule: a command runs once, and only on the values that it
 * has found at the source.
 *
 * <ul>
 * <li>Nothing expires in the cluster meanwhile ({@link HeldExpiries}). The source logs each expiry as a deletion.
 * <li>A key that the snapshot lacks is absent until a command writes it ({@link FormerKeys}).
 * <li>A batch is one script, which also compares and moves a checkpoint. It writes nothing if a command fails.
 * <li>If Torc cannot apply a command, the keys that it writes become <em>stale</em>. So do those of each command that
 * uses a stale key, or a key that is not imported.
 * </ul>
 */
public final class Replay {
  private static final int BATCH_COMMANDS = 1_000;
  private static final long BATCH_BYTES = 512 << 10;
  private static final int MOST_WORDS = 100_000;
  private static final long MOST_BYTES = 32 << 20;
  private static final Set<String> IMPOSSIBLE = Set.of("FLUSHALL", "FLUSHDB", "SWAPDB", "RESTORE-ASKING", "TRIMSLOTS",
      "CLUSTER");
  private static final Set<String> ROOT_PATHS = Set.of("$", ".");
  private static final Pattern FROM_REDIS_8 = Pattern.compile("([89]|[1-9]\\d)\\..*");
  /**
   * The arguments are the old and the new checkpoint, and each command behind its number of words. The script continues
   * after an error, so that one run finds all keys that its executor must fetch.
   */
  private static final String BATCH = """
      local found = redis.call('GET', KEYS[1])
      if found ~= ARGV[1] then return found end
      redis.call('SET', KEYS[1], ARGV[2])
      local at, failure = 3, nil
      while at <= #ARGV do
        local last = at + ARGV[at]
        local reply = redis.pcall(unpack(ARGV, at + 1, last))
        if type(reply) == 'table' and reply.err then failure = failure or reply end
        at = last + 1
      end
      if failure then error(failure) end
      return ARGV[2]""";

  /** Where the commands come from. */
  interface Source {
    /** Whether stale keys can be copied from it. */
    boolean isServer();

    /** False if the source is known to empty the database at or behind this offset. */
    boolean lasts(int database, long offset);

    /** The keys of a command that Torc lacks; none if they are unknown. */
    List<Bytes> keysOfUnknown(List<Bytes> words);

    /** Such as 8.0.2; empty if it is unknown. */
    String redisVersion();

    /** Whether the command may have left a field alone that had expired at the source, and was not deleted yet. */
    default boolean mayHavePassedExpired(LoggedCommand command) {
      return false;
    }
  }

  private final ImportContext context;
  private final HeldExpiries held;
  private final Source source;
  private final KeyServer target;
  private final CommandParser parser;
  private final String begun;
  private final String checkpointKey;
  private final StaleKeys stale;
  private final FormerKeys former;
  private RespInput in;
  private long inStart;
  private String stored;
  private boolean isAtHeartbeat;
  private volatile Checkpoint applied = new Checkpoint(0, 0);

  /** A command as the cluster gets it. */
  private record Planned(LoggedCommand command, List<List<Bytes>> pieces, List<DumpedPart.Head> written) {}

  Replay(ImportContext context, HeldExpiries held, int shard, Source source) {
    this.context = context;
    this.held = held;
    this.source = source;
    this.target = context.cluster().connect();
    this.parser = new CommandParser(context.cluster().maxKeyBytes());
    this.begun = ImportState.ofShard(shard, "begun");
    this.checkpointKey = ownKeys(context, shard).getFirst();
    this.stale = new StaleKeys(target, ownKeys(context, shard).getLast());
    this.former = new FormerKeys(context, target);
  }

  public static List<String> ownKeys(ImportContext context, int shard) {
    return Stream.of("checkpoint", "stale").map(name -> context.ownKey(ImportState.ofShard(shard, name))).toList();
  }

  /** From any thread. */
  Checkpoint applied() {
    return applied;
  }

  StaleKeys stale() {
    return stale;
  }

  /** Whether the last command was a PING, which a master sends every few seconds. */
  boolean isAtHeartbeat() {
    return isAtHeartbeat;
  }

  /** A batch of an earlier run may still be on its way. A new text of the checkpoint makes it fail. */
  void begin(Checkpoint start) {
    if (context.state().get(begun).isEmpty()) {
      Answers.text(target.askOne(0, "SETNX", checkpointKey, start.uniqueText()));
      context.state().put(begun, true);
    }
    var found = checkpointIn(target.askOne(0, "GETEX", checkpointKey));
    do {
      stored = Checkpoint.of(found).uniqueText();
      found = checkpointIn(target.askOne(0, "EVAL", BATCH, 1, checkpointKey, found, stored));
    } while (!found.equals(stored));
    applied = Checkpoint.of(stored);
    stale.load();
  }

  private String checkpointIn(RespValue reply) {
    if (reply.equals(RespValue.NIL)) {
      throw context.state().lost("the cluster lacks the key " + checkpointKey);
    }
    return Answers.text(reply);
  }

  // ---- batches

  /** The stream begins at the checkpoint. */
  void readFrom(InputStream commands) {
    in = new RespInput(commands);
    inStart = applied.offset();
  }

  /** Applies some commands that begin before the offset. False if the stream has ended; a new one must follow then. */
  boolean applyBatch(long untilOffset) throws IOException {
    var batch = new ArrayList<LoggedCommand>();
    var end = applied;
    while (end.offset() < Math.min(untilOffset, applied.offset() + BATCH_BYTES) && batch.size() < BATCH_COMMANDS) {
      var next = read(end.database());
      if (next == null || next.name().equals("FUNCTION") || next.name().equals("SCRIPT")
          || (source.isServer() && IMPOSSIBLE.contains(next.name()))) {
        apply(batch, end);
        Optional.ofNullable(next).ifPresent(this::applyWithoutKeys);
        return next != null;
      }
      end = next.end();
      isAtHeartbeat = next.name().equals("PING");
      if (next.hasData()) {
        batch.add(next);
      }
    }
    apply(batch, end);
    return true;
  }

  /** Null at the end. */
  private LoggedCommand read(int database) throws IOException {
    try {
      return in.hasNext() ? LoggedCommand.read(in, inStart, database, context.cluster().maxBytes()) : null;
    } catch (EOFException incomplete) {
      return null;
    }
  }

  /**
   * A repetition of such a command changes nothing. SCRIPT FLUSH is left out, because the cluster has its own scripts.
   */
  private void applyWithoutKeys(LoggedCommand command) {
    var words = command.words();
    if (command.name().equals("FUNCTION")) {
      new SourceLibraries(target, context.state(), context.report(), context.replaces()).apply(words);
    } else if (command.name().equals("SCRIPT")) {
      if (words.size() > 1 && words.get(1).isWord("LOAD")
          && target.ask(0, List.of(words)).getFirst() instanceof RespValue.Error error) {
        context.report().problem("skipped a command SCRIPT: " + error.text());
      }
    } else if (!command.name().equals("FLUSHDB") || context.selection().includes(command.end().database())) {
      throw context.state().lost("the source has run " + command.name()
          + ", which an import does not repeat, because it empties a database or moves slots");
    }
    demand(List.of(), command.end());
  }

  /** A batch that the cluster refuses is halved, until one command is left. */
  private void apply(List<LoggedCommand> batch, Checkpoint end) {
    var planned = batch.stream().map(this::plan).flatMap(Optional::stream).toList();
    if (planned.isEmpty()) {
      demand(List.of(), end);
    } else if (commit(withSelects(planned), end) instanceof RespValue.Error) {
      if (batch.size() == 1) {
        applyRefused(planned.getFirst(), end);
      } else {
        int half = batch.size() / 2;
        apply(batch.subList(0, half), batch.get(half - 1).end());
        apply(batch.subList(half, batch.size()), end);
      }
    }
  }

  private static List<List<Bytes>> withSelects(List<Planned> batch) {
    var commands = new ArrayList<List<Bytes>>();
    int selected = 0;
    for (var planned : batch) {
      if (selected != planned.command.end().database()) {
        selected = planned.command.end().database();
        commands.add(words("SELECT", selected));
      }
      commands.addAll(planned.pieces);
    }
    return commands;
  }

  /**
   * A command alone may be larger than one in a script, but it cannot move the checkpoint. So its keys are stale until
   * it has succeeded. It is sent only if no copy can take its place.
   */
  private void applyRefused(Planned planned, Checkpoint end) {
    var fresh = planned.written.stream().filter(key -> !stale.contains(key)).toList();
    planned.written.forEach(this::markStale);
    demand(List.of(), end);
    if (planned.command.isScript()) {
      context.report().problem("the source logs scripts in place of their writes, so keys may differ. Use --verify");
    }
    if (!source.isServer() || planned.command.isScript()) {
      var client = context.cluster().client(planned.command.end().database());
      if (planned.pieces.stream()
          .allMatch(piece -> client.send(ClusterAccess.command(piece)).map(true).otherwise(false).await())) {
        onRepaired(fresh);
      }
    }
  }

  // ---- stale keys

  /** Empty if the cluster does not get the command. */
  private Optional<Planned> plan(LoggedCommand command) {
    Predicate<DumpedPart.Head> isWanted = key -> context.selection().includes(key.database(), key.name())
        && source.lasts(key.database(), command.end().offset());
    var uses = command.uses().orElseGet(() -> usesOfUnknown(command));
    var written = uses.stream().filter(LoggedCommand.Use::isWritten).map(LoggedCommand.Use::key).filter(isWanted)
        .toList();
    if (written.isEmpty() && !(command.isScript() && uses.isEmpty())) {
      return Optional.empty();
    }
    written.forEach(former::onWrite);
    boolean hasInputs = command.isBlind()
        || (uses.stream().allMatch(use -> isWanted.test(use.key()) && !stale.contains(use.key()))
            && command.patterns().stream().allMatch(this::findsKeysOfSource));
    var words = (command.isBlind() || former.isEmpty() || !hasInputs)
        ? command.narrowedTo(isWanted)
        : command.reading(former::nameToRead);
    if (hasInputs && !command.isCut() && command.end().database() < Key.DATABASES && isValid(words)
        && !source.mayHavePassedExpired(command)) {
      return Optional.of(new Planned(command, pieces(command.name(), words), written));
    }
    written.forEach(this::markStale);
    return Optional.empty();
  }

  /**
   * A source before Redis 8 may keep a document that JSON.DEL has emptied, and its expiry. JSON.STRLEN fails if the
   * cluster has deleted the key instead, so that key becomes stale.
   */
  private List<List<Bytes>> pieces(String name, List<Bytes> words) {
    boolean mayEmptyDocument = (name.equals("JSON.DEL") || name.equals("JSON.FORGET")) && words.size() > 2
        && !ROOT_PATHS.contains(words.get(2).text());
    return mayEmptyDocument && !FROM_REDIS_8.matcher(source.redisVersion()).matches()
        ? List.of(words, words("JSON.STRLEN", words.get(1), "$"))
        : LoggedCommand.pieces(held.hold(name, words));
  }

  /** A copy from a server costs less than a search among the former keys. */
  private boolean findsKeysOfSource(DumpedPart.Head pattern) {
    return stale.isEmpty() && context.selection().patterns().isEmpty()
        && (source.isServer() ? former.isEmpty() : !former.matches(pattern));
  }

  private boolean isValid(List<Bytes> words) {
    var parsed = parser.parse(words);
    return !(parsed instanceof Command.Refused || parsed instanceof CollectionCommand.ByType);
  }

  private List<LoggedCommand.Use> usesOfUnknown(LoggedCommand command) {
    var names = source.keysOfUnknown(command.words());
    if (names.isEmpty() || !source.isServer()) {
      context.report().problem("skipped each command " + QuotedWord.of(Bytes.of(command.name())) + ": Torc lacks it");
    }
    return names.stream().map(name -> new LoggedCommand.Use(command.key(name), true)).toList();
  }

  private void markStale(DumpedPart.Head key) {
    context.cluster().refusal(key).ifPresentOrElse(why -> context.report().skip(key, why), () -> stale.add(key));
  }

  /** Returns whether any key is stale now. */
  boolean markUnloggedRemovals(KeyServer server) {
    new UnloggedRemovals(context, server, target).streams().forEach(this::markStale);
    stale.save();
    return !stale.isEmpty();
  }

  /** These keys have the values that the source had at the checkpoint. */
  void onRepaired(List<DumpedPart.Head> keys) {
    stale.remove(keys).forEach(removal -> demand(List.of(removal), applied));
  }

  // ---- the checkpoint

  private void demand(List<List<Bytes>> commands, Checkpoint end) {
    Answers.text(commit(commands, end));
  }

  /** An error says that the cluster has applied none of the commands. */
  private RespValue commit(List<List<Bytes>> commands, Checkpoint end) {
    var next = end.uniqueText();
    var call = new ArrayList<>(words("EVAL", BATCH, 1, checkpointKey, stored, next));
    for (var command : commands) {
      call.addAll(words(command.size()));
      call.addAll(command);
    }
    if (call.size() > MOST_WORDS || call.stream().mapToLong(Bytes::size).sum() > MOST_BYTES) {
      return RespValue.error("ERR the batch is too large");
    }
    former.deleteWritten();
    stale.save();
    var reply = target.ask(0, List.of(call)).getFirst();
    if (Answers.isError(reply, "NOPERM") || Answers.isError(reply, "OOM")) {
      throw new TransferException("the cluster has not taken a write: " + Answers.unexpected(reply).getMessage());
    } else if (!(reply instanceof RespValue.Error)) {
      if (!checkpointIn(reply).equals(next)) {
        throw new TransferException("another request has changed the key " + checkpointKey + ". Run the command again");
      }
      stored = next;
      applied = end;
    }
    return reply;
  }
}
