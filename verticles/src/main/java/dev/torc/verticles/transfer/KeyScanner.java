package dev.torc.verticles.transfer;

import static dev.torc.verticles.transfer.KeyServer.words;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.rdb.DumpPayload;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.rdb.KeySink;
import dev.torc.protocol.rdb.RdbFile;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.time.SystemClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads the keys of a server while it serves. A small key is read at one moment, with DUMP. A large one is read by the
 * {@link PageReader}. A key that is added or removed meanwhile may be missing.
 */
public final class KeyScanner {
  /** The cursor at which a scan begins and ends. */
  public static final String START = "0";
  private static final int KEYS_OF_PAGE = 1_000;
  public static final long SMALL_BYTES = 256 << 10;
  private static final long PIPELINE_BYTES = 2 << 20;

  private final KeyServer server;
  private final int maxBytes;
  private final Path scratch;
  /** Redis before 7.0 gives only the time that a key has left. */
  private final boolean hasExpiryTimes;
  /** Null before the first read. */
  private Boolean isTorc;

  /** @param maxBytes a key with a longer string is unfit */
  public KeyScanner(KeyServer server, int maxBytes) {
    this(server, maxBytes, Path.of(System.getProperty("java.io.tmpdir")));
  }

  /** @param scratch a directory with room for the largest list */
  KeyScanner(KeyServer server, int maxBytes, Path scratch) {
    this.scratch = scratch;
    this.server = server;
    this.maxBytes = maxBytes;
    this.hasExpiryTimes = !Answers.isError(server.askOne(0, "PEXPIRETIME", "key"), "ERR");
  }

  /** A server without functions has none. */
  public List<Bytes> libraries() {
    var dump = server.askOne(0, "FUNCTION", "DUMP");
    try {
      return Answers.isError(dump, "ERR unknown")
          ? List.of()
          : DumpPayload.readLibraries(Answers.bytes(dump), maxBytes);
    } catch (IllegalArgumentException unreadable) {
      throw new TransferException("the reply to FUNCTION DUMP cannot be read: " + unreadable.getMessage(), unreadable);
    }
  }

  /** @param pages gets the names of each page, and the cursor behind it */
  public void scan(int database, String from, BiConsumer<List<Bytes>, String> pages) {
    var cursor = from;
    do {
      var page = Answers.items(server.askOne(database, "SCAN", cursor, "COUNT", KEYS_OF_PAGE));
      cursor = Answers.text(page.getFirst());
      pages.accept(Answers.items(page.getLast()).stream().map(Answers::bytes).toList(), cursor);
    } while (!cursor.equals(START));
  }

  /** Passes on those of the keys that exist, in any order. */
  public void read(int database, List<Bytes> names, KeySink sink) {
    var sizes = server.ask(database, sizeQuestions(database, names));
    var small = new ArrayList<Bytes>();
    long smallBytes = 0;
    for (int i = 0; i < names.size(); i++) {
      long bytes = sizes.get(i) instanceof RespValue.Int size ? size.value() : -1;
      if (bytes >= 0 && bytes <= SMALL_BYTES) {
        small.add(names.get(i));
        smallBytes += bytes;
      } else if (!sizes.get(i).equals(RespValue.NIL)) {
        readInPages(database, names.get(i), bytes, sink);
      }
      if (smallBytes > PIPELINE_BYTES || i == names.size() - 1) {
        readDumps(database, small, sink);
        small.clear();
        smallBytes = 0;
      }
    }
  }

  /** The zeros of a sparse string take no memory, but its dump has them. */
  private List<List<Bytes>> sizeQuestions(int database, List<Bytes> names) {
    if (isTorc == null) {
      isTorc = !Answers.isError(server.askOne(0, "KV.LRANGE", "key", "", "", 0), "ERR");
    }
    var types = server.ask(database,
        isTorc ? names.stream().map(it -> words("TYPE", it)).toList() : List.of());
    return IntStream.range(0, names.size())
        .mapToObj(i -> isTorc && types.get(i).equals(RespValue.simple("string"))
            ? words("STRLEN", names.get(i))
            : words("MEMORY", "USAGE", names.get(i)))
        .toList();
  }

  private void readDumps(int database, List<Bytes> names, KeySink sink) {
    var replies = server.ask(database,
        names.stream().flatMap(name -> Stream.of(words("DUMP", name), expiryQuestion(name))).toList()).iterator();
    for (var name : names) {
      var dump = replies.next();
      var head = head(database, name, replies.next());
      if (head.isPresent() && !dump.equals(RespValue.NIL) && !(dump instanceof RespValue.Bulk payload
          && RdbFile.readPayload(head.get(), payload.bytes(), maxBytes, sink))) {
        readInPages(database, name, -1, sink);
      }
    }
  }

  private void readInPages(int database, Bytes name, long bytes, KeySink sink) {
    head(database, name, server.ask(database, List.of(expiryQuestion(name))).getFirst())
        .ifPresent(head -> new PageReader(server, head, maxBytes, sink, scratch, isTorc).read(bytes));
  }

  /** The command whose reply {@link #head} takes. */
  public List<Bytes> expiryQuestion(Bytes name) {
    return words(hasExpiryTimes ? "PEXPIRETIME" : "PTTL", name);
  }

  /** Empty if the key does not exist. */
  public Optional<DumpedPart.Head> head(int database, Bytes name, RespValue expiry) {
    long millis = Answers.number(expiry);
    return millis < -1
        ? Optional.empty()
        : Optional.of(new DumpedPart.Head(database, name,
            millis < 0 ? 0 : hasExpiryTimes ? millis : SystemClock.wallMillis() + millis));
  }
}
