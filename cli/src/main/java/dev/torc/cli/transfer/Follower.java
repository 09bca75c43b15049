package dev.torc.cli.transfer;

import static dev.torc.verticles.transfer.KeyServer.words;

import dev.torc.cluster.key.Key;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.table.CommandParser;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.rdb.RdbFile;
import dev.torc.protocol.resp.QuotedWord;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.KeyScanner;
import dev.torc.verticles.transfer.KeyServer;
import dev.torc.verticles.transfer.RespInput;
import dev.torc.verticles.transfer.TransferException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Applies the commands of one shard to the cluster, each exactly once. A batch of commands is one transaction, which
 * also moves a checkpoint in the cluster and watches it. So a repeated or late batch changes nothing.
 *
 * <p>
 * Some commands cannot have their effect. Torc may lack one, or a key may expire in the cluster before the command that
 * extends it is applied. Their keys enter a set in the cluster. Such a key is copied again with the offset at which it
 * was read, and is written when the commands up to that offset are applied.
 */
final class Follower {
  /** Of the keys that an import has in the cluster until it is finished. */
  static final String PREFIX = "torc-import:";
  private static final int BATCH_COMMANDS = 1_000;
  private static final long BATCH_BYTES = 512 << 10;
  private static final int MOST_WORDS = 50_000;
  private static final long IDLE_MILLIS = 20;
  private static final int COPIES_AT_ONCE = 200;
  private static final long COPIES_BYTES = 16 << 20;
  private static final int LARGEST_COPY_BYTES = 256 << 20;
  private static final Set<String> WITHOUT_DATA = Set.of("PING", "REPLCONF", "MULTI", "EXEC", "PUBLISH", "SPUBLISH");
  private static final Set<String> EXTENDING = Set.of("EXPIRE", "PEXPIRE", "EXPIREAT", "PEXPIREAT", "PERSIST", "GETEX",
      "HEXPIRE", "HPEXPIRE", "HEXPIREAT", "HPEXPIREAT", "HPERSIST", "HGETEX");
  private static final Set<String> IMPOSSIBLE = Set.of("FLUSHALL", "FLUSHDB", "SWAPDB", "RESTORE-ASKING", "TRIMSLOTS");

  private final ReplicaLink link;
  private final ClusterAccess cluster;
  private final ImportState state;
  private final TransferReport report;
  private final String checkpointKey;
  private final String staleKey;
  private final KeyServer target;
  private final KeyServer source;
  private final SourceLag lag;
  private final CommandParser parser;
  /** The keys that enter the set with the next transaction, each with its database in front. */
  private final Set<Bytes> stale = new HashSet<>();
  private RespInput log;
  private long logStart;
  private volatile Checkpoint applied = new Checkpoint(0, 0);
  private volatile boolean hasStale = true;

  /** A place in the replication stream, with the database that is selected there. */
  record Checkpoint(long offset, int database) {
    private static Checkpoint of(String text) {
      var halves = text.split(" ", 2);
      return new Checkpoint(Long.parseLong(halves[0]), Integer.parseInt(halves[1]));
    }

    private String text() {
      return offset + " " + database;
    }
  }

  /** @param end the place behind it */
  private record Logged(List<Bytes> words, String name, Checkpoint end) {}

  Follower(ReplicaLink link, String importId, ClusterAccess cluster, ImportState state, TransferReport report) {
    this.link = link;
    this.cluster = cluster;
    this.state = state;
    this.report = report;
    this.checkpointKey = PREFIX + importId + ":" + link.name("checkpoint");
    this.staleKey = PREFIX + importId + ":" + link.name("stale");
    this.target = cluster.connect();
    this.source = SourceSocket.commands(link.shard(), LARGEST_COPY_BYTES);
    this.lag = new SourceLag(source);
    this.parser = new CommandParser(cluster.maxKeyBytes());
  }

  static String beginAgain(ImportState state) {
    return " To begin again, empty the cluster and remove " + state.directory();
  }

  /** From any thread. */
  static String describe(List<Follower> all) {
    long bytes = all.stream().mapToLong(it -> Math.max(0, it.lag.sourceOffset() - it.applied.offset)).sum();
    long millis = all.stream().mapToLong(it -> it.lag.millis()).max().orElse(0);
    return TransferReport.text("lag: %,d bytes, %.1f s%s", bytes, millis / 1e3,
        all.stream().anyMatch(it -> it.hasStale) ? ", and keys to copy again" : "");
  }

  /**
   * @param finishes whether it ends when the cluster has everything; else it ends when another process asks for that
   */
  void run(boolean finishes) {
    try {
      begin();
      var copies = new KeyCopies();
      while (finishes ? hasStale || !stale.isEmpty() || !lag.isNone(applied.offset) : !state.isAskedToEnd()) {
        lag.onApplied(applied.offset);
        if (hasStale && !lag.isLate()) {
          copies.copySome();
        }
        if (link.log().awaitByte(applied.offset, IDLE_MILLIS) || !stale.isEmpty()) {
          applyBatch(Long.MAX_VALUE);
        }
      }
      commit(List.of(), applied);
    } catch (IOException failed) {
      throw ImportState.failure(state.directory(), failed);
    }
  }

  /** A transaction of an earlier run may still be on its way. Writing the checkpoint makes it fail. */
  private void begin() throws IOException {
    if (state.get(link.name("begun")).isEmpty()) {
      Answers.text(target.askOne(0, "SETNX", checkpointKey, link.start().text()));
      state.put(link.name("begun"), true);
    }
    Answers.text(target.askOne(0, "APPEND", checkpointKey, ""));
    var found = Answers.text(target.askOne(0, "GETEX", checkpointKey));
    if (found.isEmpty()) {
      removeKeys();
      throw new TransferException("the cluster lacks the key " + checkpointKey + "." + beginAgain(state));
    }
    applied = Checkpoint.of(found);
    logStart = applied.offset;
    log = new RespInput(link.log().from(logStart));
    Files.deleteIfExists(link.snapshot().file());
  }

  void removeKeys() {
    Answers.number(target.askOne(0, "DEL", checkpointKey, staleKey));
  }

  // ---- batches

  private void applyBatch(long untilOffset) throws IOException {
    var batch = new ArrayList<Logged>();
    var end = applied;
    while (end.offset < untilOffset && batch.size() < BATCH_COMMANDS && end.offset - applied.offset < BATCH_BYTES
        && end.offset < link.log().end()) {
      var next = read(end.database);
      if (next.name.equals("FUNCTION") || next.name.equals("SCRIPT") || IMPOSSIBLE.contains(next.name)) {
        apply(batch, end);
        applyAlone(next);
        return;
      }
      end = next.end;
      if (!next.name.isEmpty()) {
        batch.add(next);
      }
    }
    apply(batch, end);
    link.log().dropBefore(applied.offset);
  }

  /** A command that needs no place in a transaction has no name. */
  private Logged read(int database) throws IOException {
    var items = Answers.items(log.next(cluster.maxBytes()));
    var words = items.stream().map(item -> RespInput.excess(item) > 0 ? Bytes.EMPTY : Answers.bytes(item)).toList();
    var name = words.getFirst().text().toUpperCase(Locale.ROOT);
    var end = new Checkpoint(logStart + log.position(),
        name.equals("SELECT") ? Integer.parseInt(words.get(1).text()) : database);
    if (name.equals("SELECT") || WITHOUT_DATA.contains(name)) {
      return new Logged(words, "", end);
    }
    var command = new Logged(words, name, end);
    if (!IMPOSSIBLE.contains(name) && (database >= Key.DATABASES || words.size() > MOST_WORDS
        || items.stream().anyMatch(item -> RespInput.excess(item) > 0)
        || parser.parse(words) instanceof Command.Refused)) {
      markKeys(command);
      return new Logged(words, "", end);
    }
    return command;
  }

  /** A repetition of such a command changes nothing, or fails without harm. */
  private void applyAlone(Logged command) {
    if (IMPOSSIBLE.contains(command.name)) {
      throw new TransferException("the source has run " + command.name + ", which an import does not repeat, because"
          + " it empties a database or moves slots." + beginAgain(state));
    }
    if (target.ask(0, List.of(command.words)).getFirst() instanceof RespValue.Error error
        && !error.text().matches("(?s).*(already exists|not found).*")) {
      report.problem("skipped a command " + command.name + ": " + error.text());
    }
    commit(List.of(), command.end);
  }

  /** A batch that the cluster refuses is halved, until one command is left. */
  private void apply(List<Logged> batch, Checkpoint end) {
    boolean wasLate = lag.isLate();
    markExtended(wasLate ? batch : List.of());
    if (commit(batch, end)) {
      markExtended(!wasLate && lag.isLate() ? batch : List.of());
    } else if (batch.size() == 1) {
      markKeys(batch.getFirst());
      commit(List.of(), end);
    } else {
      int half = batch.size() / 2;
      apply(batch.subList(0, half), batch.get(half - 1).end);
      apply(batch.subList(half, batch.size()), end);
    }
  }

  private void markExtended(List<Logged> batch) {
    batch.stream().filter(command -> EXTENDING.contains(command.name))
        .forEach(command -> mark(command.end.database, command.words.get(1)));
  }

  /** The source knows the keys of all its commands, also those of modules. */
  private void markKeys(Logged command) {
    var words = command.words;
    var keys = source.askOne(0, Stream.concat(Stream.of("COMMAND", "GETKEYS"), words.stream()).toArray());
    if (keys instanceof RespValue.Error) {
      report.problem("skipped each command " + QuotedWord.of(words.getFirst()) + " that Torc cannot apply");
      return;
    }
    Answers.items(keys).forEach(key -> mark(command.end.database, Answers.bytes(key)));
    if (command.name.equals("MOVE")) {
      mark(Integer.parseInt(words.get(2).text()), words.get(1));
    }
    for (int i = 3; command.name.equals("COPY") && i + 1 < words.size(); i++) {
      if (words.get(i).isWord("DB")) {
        mark(Integer.parseInt(words.get(i + 1).text()), words.get(2));
      }
    }
  }

  private void mark(int database, Bytes name) {
    var head = new DumpedPart.Head(database, name, 0);
    cluster.refusal(head).ifPresentOrElse(why -> report.skip(head, why),
        () -> stale.add(Bytes.of(ByteBuffer.allocate(1 + name.size()).put((byte) database).put(name.array()).array())));
  }

  // ---- transactions

  /** False if the cluster refuses these commands, and has applied none. */
  private boolean commit(List<Logged> batch, Checkpoint end) {
    var marked = List.copyOf(stale);
    var commands = transaction(batch, marked, end);
    for (var attempts = new KeyServer.Attempts(); !batch.isEmpty() || !marked.isEmpty() || !end.equals(applied);) {
      var reply = attempt(commands, end);
      if (reply instanceof RespValue.Array results) {
        marked.forEach(stale::remove);
        hasStale |= !marked.isEmpty();
        applied = end;
        markFailed(batch, results.items());
        break;
      } else if (reply instanceof RespValue.Error && !KeyServer.isPassing(reply)) {
        if (batch.isEmpty() || Answers.isError(reply, "NOPERM") || Answers.isError(reply, "OOM")) {
          throw new TransferException("the cluster has not taken a write: " + Answers.unexpected(reply).getMessage());
        }
        return false;
      }
      attempts.pauseAfter(reply);
    }
    return true;
  }

  /** Each command has a SELECT in front if its database is another one than that of the command before. */
  private List<List<Bytes>> transaction(List<Logged> batch, List<Bytes> marked, Checkpoint end) {
    var commands = new ArrayList<>(List.of(words("SET", checkpointKey, end.text())));
    int selected = 0;
    for (var command : batch) {
      if (selected != command.end.database) {
        selected = command.end.database;
        commands.add(words("SELECT", selected));
      }
      commands.add(command.words);
    }
    commands.add(words("SELECT", 0));
    if (!marked.isEmpty()) {
      commands.add(Stream.concat(words("SADD", staleKey).stream(), marked.stream()).toList());
    }
    commands.add(words("EXEC"));
    return commands;
  }

  /** The replies of the commands; none if an earlier attempt has applied them. Nil or an error if this one has not. */
  private RespValue attempt(List<List<Bytes>> commands, Checkpoint end) {
    var first = target.call(0,
        List.of(words("UNWATCH"), words("WATCH", checkpointKey), words("GETEX", checkpointKey), words("MULTI")));
    var error = firstError(first);
    var found = error.isPresent() || first.get(2).equals(RespValue.NIL) ? "" : Answers.text(first.get(2));
    if (!found.equals(applied.text())) {
      target.call(0, List.of(words("DISCARD")));
      if (error.isEmpty() && !found.equals(end.text())) {
        throw new TransferException("another client has changed the key " + checkpointKey + "." + beginAgain(state));
      }
      return error.orElse(RespValue.EMPTY_ARRAY);
    }
    var replies = target.call(0, commands);
    return firstError(replies).orElse(replies.getLast());
  }

  private static Optional<RespValue> firstError(List<RespValue> replies) {
    return replies.stream().filter(RespValue.Error.class::isInstance).findFirst();
  }

  /** The source sends only commands that have succeeded there. */
  private void markFailed(List<Logged> batch, List<RespValue> results) {
    int at = 1;
    int selected = 0;
    for (var command : results.isEmpty() ? List.<Logged>of() : batch) {
      at += selected == command.end.database ? 0 : 1;
      selected = command.end.database;
      if (results.get(at++) instanceof RespValue.Error) {
        markKeys(command);
      }
    }
  }

  // ---- keys that are copied again

  private final class KeyCopies {
    private final KeyScanner scanner = new KeyScanner(source, cluster.maxBytes());
    private final KeyLoader loader = new KeyLoader(cluster, report,
        new KeyLoader.Counts(new AtomicLong()), new KeyLoader.Rules(true, 0, () -> false),
        state, link.name("copies"));

    /** A key of the source at an offset. It did not exist if the payload is nil. */
    private record Copy(Bytes member, DumpedPart.Head head, RespValue payload, long offset) {}

    private void copySome() throws IOException {
      var members = Answers.items(target.askOne(0, "SRANDMEMBER", staleKey, COPIES_AT_ONCE)).stream()
          .map(Answers::bytes).toList();
      hasStale = !members.isEmpty();
      var copies = hasStale ? read(members.stream().filter(it -> it.at(0) == members.getFirst().at(0)).toList()) : null;
      for (int from = 0, to; copies != null && from < copies.size(); from = to) {
        long offset = copies.get(from).offset;
        while (applied.offset < offset) {
          link.log().awaitByte(applied.offset, IDLE_MILLIS);
          applyBatch(offset);
          lag.onApplied(applied.offset);
        }
        to = from + (int) copies.stream().skip(from).takeWhile(copy -> copy.offset == offset).count();
        write(copies.subList(from, to));
      }
    }

    /** Reads as many of these keys of one database as fit into memory. None if the source does not answer now. */
    private List<Copy> read(List<Bytes> members) {
      int database = members.getFirst().at(0);
      var names = members.stream().map(member -> member.slice(1, member.size())).toList();
      var sizes = source.ask(database, names.stream().map(name -> words("MEMORY", "USAGE", name)).toList());
      int count = 0;
      for (long bytes = 0; count < names.size() && bytes < COPIES_BYTES; count++) {
        bytes += sizes.get(count) instanceof RespValue.Int size ? size.value() : 0;
      }
      var replies = source.call(database, names.stream().limit(count).flatMap(name -> Stream.of(words("MULTI"),
          words("DUMP", name), scanner.expiryQuestion(name), words("INFO", "replication"), words("EXEC"))).toList());
      if (replies.stream().anyMatch(KeyServer::isPassing)) {
        return List.of();
      }
      return IntStream.range(0, count).mapToObj(i -> {
        var results = Answers.items(firstError(replies.subList(5 * i, 5 * i + 5)).orElse(replies.get(5 * i + 4)));
        var head = scanner.head(database, names.get(i), results.get(1));
        return new Copy(members.get(i), head.orElse(new DumpedPart.Head(database, names.get(i), 0)),
            head.isEmpty() ? RespValue.NIL : results.getFirst(), SourceLag.offset(results.getLast()));
      }).toList();
    }

    /** An interruption leaves the keys in the set. */
    private void write(List<Copy> copies) {
      var client = cluster.client(copies.getFirst().head.database());
      ClusterAccess.await(client.send("DEL", copies.stream().map(copy -> copy.head.name().array()).toArray()));
      for (var copy : copies) {
        if (!copy.payload.equals(RespValue.NIL) && !(copy.payload instanceof RespValue.Bulk payload
            && RdbFile.readPayload(copy.head, payload.bytes(), cluster.maxBytes(), loader))) {
          report.skip(copy.head, "Torc cannot apply a command on it, and its DUMP has an unknown form or more than "
              + LARGEST_COPY_BYTES + " bytes");
        }
      }
      loader.flush();
      ClusterAccess.await(cluster.client(0).send("SREM",
          Stream.concat(Stream.of(staleKey), copies.stream().map(copy -> copy.member.array())).toArray()));
    }
  }
}
