package dev.torc.cli.transfer.source;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.spec.KeyUse;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.RespInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A command of a replication stream or an append-only file. It has succeeded at the source.
 *
 * @param name in upper case
 * @param isCut whether a word was too long, and is empty here
 * @param end the place behind it
 */
public record LoggedCommand(List<Bytes> words, String name, boolean isCut, Checkpoint end) {
  /** Lua passes up to 8,000 arguments. The number is even, so no pair is cut. */
  private static final int PIECE_WORDS = 4_000;
  /** They change no key, or only a cache or an encoding. */
  private static final Set<String> WITHOUT_DATA = Set.of("SELECT", "PING", "REPLCONF", "MULTI", "EXEC", "PUBLISH",
      "SPUBLISH", "PFCOUNT", "PFDEBUG");
  private static final List<String> ADD_OPTIONS = List.of("NX", "XX", "GT", "LT", "CH");

  /** A key of the command. */
  public record Use(DumpedPart.Head key, boolean isWritten) {}

  /** Reads the next command. The input has begun at the offset {@code start}. */
  public static LoggedCommand read(RespInput in, long start, int database, int maxBytes) throws IOException {
    var value = in.next(maxBytes);
    var items = Answers.items(value);
    if (items.isEmpty()) {
      throw Answers.unexpected(value);
    }
    var words = items.stream().map(item -> RespInput.excess(item) > 0 ? Bytes.EMPTY : Answers.bytes(item)).toList();
    var name = words.getFirst().text().toUpperCase(Locale.ROOT);
    return new LoggedCommand(name.equals("XADD") ? LoggedAddition.asRequest(words) : words, name,
        items.stream().anyMatch(item -> RespInput.excess(item) > 0), new Checkpoint(start + in.position(),
            name.equals("SELECT") ? (int) Answers.number(items.getLast()) : database));
  }

  public boolean hasData() {
    return !WITHOUT_DATA.contains(name) && !words.isEmpty();
  }

  /** Redis before 7.0 can be set to send a script in place of its writes. */
  public boolean isScript() {
    return name.equals("EVAL") || name.equals("EVALSHA");
  }

  /** Whether it replaces or deletes each of its keys, whatever they hold. */
  public boolean isBlind() {
    return name.equals("DEL") || name.equals("UNLINK") || name.equals("MSET");
  }

  public DumpedPart.Head key(Bytes word) {
    return new DumpedPart.Head(end.database(), word, 0);
  }

  /** The words without the other keys, if the command is blind. */
  public List<Bytes> narrowedTo(Predicate<DumpedPart.Head> isWanted) {
    if (!isBlind()) {
      return words;
    }
    int step = name.equals("MSET") ? 2 : 1;
    return IntStream.range(0, words.size())
        .filter(at -> at == 0 || isWanted.test(key(words.get(at - (at - 1) % step)))).mapToObj(words::get).toList();
  }

  /** Empty if Torc lacks the command. */
  public Optional<List<Use>> uses() {
    return row().map(row -> {
      var uses = new ArrayList<Use>();
      row.keyUses(words).stream().filter(it -> !it.isPattern())
          .forEach(it -> uses.add(new Use(key(words.get(it.at())), it.isWritten())));
      for (int at = 2; at < words.size() && (name.equals("MOVE") || name.equals("COPY")); at++) {
        if (name.equals("MOVE") || (at > 3 && words.get(at - 1).isWord("DB"))) {
          var target = (name.equals("MOVE") ? uses.getLast() : uses.removeLast()).key.name();
          uses.add(new Use(new DumpedPart.Head((int) Answers.number(RespValue.bulk(words.get(at))), target, 0), true));
        }
      }
      return uses;
    });
  }

  /** The patterns through which it reads keys that it does not name. */
  public List<DumpedPart.Head> patterns() {
    return name.equals("SORT")
        ? keyUses().filter(KeyUse::isPattern).map(it -> key(words.get(it.at()))).toList()
        : List.of();
  }

  /** The words with other names for the keys that it only reads. */
  public List<Bytes> reading(Function<DumpedPart.Head, Bytes> names) {
    var changed = new ArrayList<>(words);
    keyUses().filter(it -> !it.isPattern() && !it.isWritten())
        .forEach(it -> changed.set(it.at(), names.apply(key(words.get(it.at())))));
    return changed;
  }

  private Stream<KeyUse> keyUses() {
    return row().stream().flatMap(it -> it.keyUses(words).stream());
  }

  private Optional<CommandSpec> row() {
    return Optional.ofNullable(CommandTable.find(words)).filter(row -> row.accepts(words.size()));
  }

  /** Short commands with the same effect, if the command is an XADD or treats its arguments one by one. */
  public static List<List<Bytes>> pieces(List<Bytes> words) {
    if (words.getFirst().isWord("XADD")) {
      return LoggedAddition.pieces(words);
    }
    int head = words.size() <= PIECE_WORDS ? 0 : switch (words.getFirst().text().toUpperCase(Locale.ROOT)) {
      case "DEL", "UNLINK", "MSET" -> 1;
      case "SADD", "SREM", "HSET", "HMSET", "HDEL", "ZREM", "LPUSH", "RPUSH", "LPUSHX", "RPUSHX", "PFADD", "XDEL" -> 2;
      case "XACK" -> 3;
      case "ZADD" ->
        2 + (int) words.stream().skip(2).takeWhile(it -> ADD_OPTIONS.stream().anyMatch(it::isWord)).count();
      default -> 0;
    };
    return head == 0
        ? List.of(words)
        : IntStream.iterate(head, at -> at < words.size(), at -> at + PIECE_WORDS).mapToObj(at -> Stream
            .concat(words.stream().limit(head), words.subList(at, Math.min(words.size(), at + PIECE_WORDS)).stream())
            .toList()).toList();
  }
}
