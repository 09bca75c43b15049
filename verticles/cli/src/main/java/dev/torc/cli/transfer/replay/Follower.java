package dev.torc.cli.transfer.replay;

import static dev.torc.verticles.transfer.KeyServer.words;

import dev.torc.cli.transfer.context.ClusterAccess;
import dev.torc.cli.transfer.context.ImportContext;
import dev.torc.cli.transfer.context.ImportState;
import dev.torc.cli.transfer.context.TransferReport;
import dev.torc.cli.transfer.load.KeyLoader;
import dev.torc.cli.transfer.load.SortedRun;
import dev.torc.cli.transfer.source.LoggedCommand;
import dev.torc.cli.transfer.source.ReplicaLink;
import dev.torc.cli.transfer.source.ReplicationInfo;
import dev.torc.cli.transfer.source.SourceLag;
import dev.torc.cli.transfer.source.SourceSocket;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.rdb.RdbFile;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.KeyScanner;
import dev.torc.verticles.transfer.KeyServer;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Follows one shard of a server. It gives the received commands to a {@link Replay}, and copies the keys that become
 * stale. A key is read with the source's offset, and is written when the commands up to that offset are applied.
 */
public final class Follower implements Replay.Source {
  private static final long IDLE_MILLIS = 20;
  private static final int COPIES_AT_ONCE = 1_000;
  private static final long COPIES_BYTES = 16 << 20;
  private static final int LARGEST_COPY_BYTES = 256 << 20;
  private static final int WORDS_WITH_ONE_FIELD = 5;
  private static final long NO_FIELD = -2;

  private final ReplicaLink link;
  private final ImportContext context;
  private final Replay replay;
  private final KeyServer source;
  private final SourceLag lag;
  private final KeyLoader loader;
  /** In the order of their offsets. */
  private final ArrayDeque<Copy> copies = new ArrayDeque<>();
  private volatile boolean hasStale;
  private String redisVersion = "";

  /** A key of the source at a place of its history. It did not exist if the payload is nil. */
  private record Copy(DumpedPart.Head key, DumpedPart.Head found, RespValue payload, ReplicationInfo at) {}

  public Follower(ReplicaLink link, ImportContext context, HeldExpiries held) {
    this.link = link;
    this.context = context;
    this.replay = new Replay(context, held, link.number(), this);
    this.source = SourceSocket.commands(link.shard(), LARGEST_COPY_BYTES);
    this.lag = new SourceLag(link);
    this.loader = new KeyLoader(context.cluster(), context.report(), new KeyLoader.Counts(new AtomicLong(), false),
        new KeyLoader.Rules(true, false, false, SortedRun.BATCH_BYTES, () -> false, held::hold), context.state(),
        link.name("copies"));
  }

  /** From any thread. */
  public static String describe(List<Follower> all) {
    long bytes = all.stream().mapToLong(it -> it.lag.bytes()).sum();
    double seconds = all.stream().mapToLong(it -> it.lag.millis()).max().orElse(0) / 1e3;
    return all.stream().flatMap(it -> it.lag.trouble().stream()).findFirst()
        .map(trouble -> TransferReport.text("lag: unknown, up to %.1f s: %s", seconds, trouble))
        .orElse(TransferReport.text("lag: %,d bytes, %.1f s%s", bytes, seconds,
            all.stream().anyMatch(it -> it.hasStale) ? ", and keys to copy again" : ""));
  }

  /** If it finishes, it ends when the cluster has everything. Otherwise it ends when another process asks for that. */
  public Follower run(boolean finishes) {
    try (lag) {
      lag.start();
      replay.begin(link.start());
      Files.deleteIfExists(link.snapshot());
      replay.readFrom(link.log().from(applied()));
      follow(finishes);
      if (finishes && replay.markUnloggedRemovals(source)) {
        follow(true);
      }
      return this;
    } catch (IOException failed) {
      throw ImportState.failure(context.state().directory(), failed);
    }
  }

  private void follow(boolean finishes) throws IOException {
    do {
      step();
    } while (finishes ? !lag.isNone(replay.isAtHeartbeat()) || hasStale : !context.state().isAskedToEnd());
  }

  private long applied() {
    return replay.applied().offset();
  }

  private void step() throws IOException {
    var log = link.log();
    if (copies.isEmpty() && !replay.stale().isEmpty() && lag.trouble().isEmpty()) {
      readCopies();
    }
    copies.removeIf(copy -> copy.at.offset() < applied() || !copy.at.history().equals(link.history()));
    long untilOffset = copies.isEmpty() ? Long.MAX_VALUE : copies.getFirst().at.offset();
    if (untilOffset == applied()) {
      writeCopies();
    } else if (log.awaitByte(applied(), IDLE_MILLIS) && !replay.applyBatch(Math.min(untilOffset, log.end()))) {
      replay.readFrom(log.from(applied()));
    }
    log.dropBefore(applied());
    lag.onApplied(applied());
    hasStale = !replay.stale().isEmpty();
  }

  @Override
  public boolean isServer() { return true; }

  @Override
  public boolean lasts(int database, long offset) {
    return true;
  }

  @Override
  public String redisVersion() {
    if (redisVersion.isEmpty() && lag.trouble().isEmpty()
        && source.call(0, List.of(words("INFO", "server"))).getFirst() instanceof RespValue.Bulk info) {
      redisVersion = Answers.infoField(info, "redis_version");
    }
    return redisVersion;
  }

  /** The source knows the keys of all its commands, also those of modules. */
  @Override
  public List<Bytes> keysOfUnknown(List<Bytes> words) {
    var keys = source.askOne(0, Stream.concat(Stream.of("COMMAND", "GETKEYS"), words.stream()).toArray());
    return keys instanceof RespValue.Array names ? names.items().stream().map(Answers::bytes).toList() : List.of();
  }

  /**
   * Redis logs all fields of an HPERSIST if it has changed one. The cluster holds expiries back, so it would keep an
   * expired field for ever.
   */
  @Override
  public boolean mayHavePassedExpired(LoggedCommand command) {
    var words = command.words();
    if (!command.name().equals("HPERSIST") || words.size() <= WORDS_WITH_ONE_FIELD) {
      return false;
    }
    var question = Stream.concat(Stream.of(Bytes.of("HPTTL")), words.stream().skip(1)).toList();
    return lag.trouble().isPresent()
        || !(source.call(command.end().database(), List.of(question)).getFirst() instanceof RespValue.Array times)
        || times.items().stream().anyMatch(time -> Answers.number(time) == NO_FIELD);
  }

  // ---- stale keys

  /** Reads as many keys of one database as fit into memory. It reads none if the source does not answer now. */
  private void readCopies() {
    var some = replay.stale().some(COPIES_AT_ONCE);
    int database = some.getFirst().database();
    var keys = some.stream().filter(key -> key.database() == database).toList();
    var scanner = new KeyScanner(source, context.cluster().maxBytes());
    var sizes = source.ask(database, keys.stream().map(key -> words("MEMORY", "USAGE", key.name())).toList());
    int count = 0;
    for (long bytes = 0; count < keys.size() && bytes < COPIES_BYTES; count++) {
      bytes += sizes.get(count) instanceof RespValue.Int size ? size.value() : 0;
    }
    var replies = source.call(database, keys.stream().limit(count).flatMap(key -> Stream.of(words("MULTI"),
        words("DUMP", key.name()), scanner.expiryQuestion(key.name()), words("INFO", "replication"), words("EXEC")))
        .toList());
    if (replies.stream().anyMatch(KeyServer::isPassing)) {
      return;
    }
    var error = replies.stream().filter(RespValue.Error.class::isInstance).findFirst();
    for (int i = 0; i < count; i++) {
      var results = Answers.items(error.orElse(replies.get(5 * i + 4)));
      var found = scanner.head(database, keys.get(i).name(), results.get(1));
      copies.add(new Copy(keys.get(i), found.orElse(keys.get(i)), found.isEmpty() ? RespValue.NIL : results.getFirst(),
          ReplicationInfo.of(results.getLast())));
    }
  }

  /** An interruption leaves the keys stale. */
  private void writeCopies() {
    var due = copies.stream().takeWhile(copy -> copy.at.offset() == applied()).toList();
    var client = context.cluster().client(due.getFirst().key.database());
    ClusterAccess.await(client.send("DEL", due.stream().map(copy -> copy.key.name().array()).toArray()));
    for (var copy : due) {
      copies.remove();
      if (!copy.payload.equals(RespValue.NIL) && !(copy.payload instanceof RespValue.Bulk payload
          && RdbFile.readPayload(copy.found, payload.bytes(), context.cluster().maxBytes(), loader))) {
        context.report().skip(copy.key, "Torc cannot apply a command on it, and its DUMP has an unknown form or more"
            + " than " + LARGEST_COPY_BYTES + " bytes");
      }
    }
    loader.flush();
    replay.onRepaired(due.stream().map(Copy::key).toList());
  }
}
