package dev.torc.cli.transfer.source;

import dev.torc.cli.transfer.context.KeySelection;
import dev.torc.cli.transfer.context.TransferReport;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.rdb.KeySink;
import dev.torc.protocol.rdb.RdbFile;
import dev.torc.verticles.transfer.RespInput;
import dev.torc.verticles.transfer.TransferException;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/** A snapshot on disk. In append-only files, commands follow it, and it may be missing. {@link #check} comes first. */
public final class FileSource implements KeySource {
  private final SourceFiles files;
  /** For each database, the offset behind the last command that has emptied it. Earlier writes are not imported. */
  private final Map<Integer, Long> flushed = new HashMap<>();
  private long allFlushed;
  private long elements;
  private long checksum;
  private int streamDatabase;
  private boolean isBase;
  private String redisVersion = "";
  private long commandsStart;
  private long commandsEnd;

  public FileSource(SourceFiles files) {
    this.files = files;
  }

  public SourceFiles files() {
    return files;
  }

  /** Of the snapshot's collections, and its strings. */
  public long elements() {
    return elements;
  }

  /** Of all content. */
  public long checksum() {
    return checksum;
  }

  /** As {@link RdbFile#streamDatabase}. */
  public int streamDatabase() {
    return streamDatabase;
  }

  /** As {@link RdbFile#redisVersion}. */
  public String redisVersion() {
    return redisVersion;
  }

  public long commandsStart() {
    return commandsStart;
  }

  public long commandBytes() {
    return commandsEnd - commandsStart;
  }

  // ---- the check

  /** Reads everything, so that damage is found before anything is written. */
  public FileSource check(int maxBytes, AtomicLong readBytes, TransferReport report) {
    try {
      if (!beginsWithCommands()) {
        readSnapshot(maxBytes, readBytes, new KeySink() {
          @Override
          public void onPart(DumpedPart part) {
            elements += part.count();
          }

          @Override
          public void onUnfit(DumpedPart.Head head, String why) {}
        });
      }
      try (var in = new CheckedInputStream(files.open(new AtomicLong()), new CRC32C())) {
        in.skipNBytes(commandsStart);
        checkCommands(new RespInput(in), maxBytes);
        // This fails if the last file of gzip is cut short between two commands.
        in.transferTo(OutputStream.nullOutputStream());
        checksum = in.getChecksum().getValue();
      }
    } catch (IOException failed) {
      throw files.unreadable(failed);
    }
    if (isBase && files.isSingle() && commandBytes() == 0) {
      report
          .problem("the later writes are missing: " + files + " is the base of an appendonlydir. Name that directory");
    }
    return this;
  }

  private boolean beginsWithCommands() throws IOException {
    try (var in = files.open(new AtomicLong())) {
      int first = in.read();
      return RdbFile.beginsCommands(first) || (first < 0 && !files.isSingle());
    }
  }

  private void checkCommands(RespInput in, int maxBytes) throws IOException {
    commandsEnd = commandsStart;
    int database = 0;
    boolean isInTransaction = false;
    while (in.hasNext()) {
      var command = checked(in, database, maxBytes);
      database = command.end().database();
      commandsEnd = command.end().offset();
      switch (command.name()) {
        case "MULTI", "EXEC" -> isInTransaction = command.name().equals("MULTI");
        case "FLUSHALL" -> allFlushed = commandsEnd;
        case "FLUSHDB" -> flushed.put(database, commandsEnd);
        case "SWAPDB", "TRIMSLOTS", "CLUSTER" -> throw new TransferException(files + " has the command "
            + command.name() + ", which an import does not repeat. Start Redis on it, and import from that server");
        default -> {
        }
      }
    }
    if (isInTransaction || (commandsEnd == 0 && files.isSingle())) {
      throw damaged("is cut short", null);
    }
  }

  private LoggedCommand checked(RespInput in, int database, int maxBytes) throws IOException {
    try {
      return LoggedCommand.read(in, commandsStart, database, maxBytes);
    } catch (EOFException cut) {
      throw damaged("is cut short", cut);
    } catch (TransferException malformed) {
      throw damaged("is damaged", malformed);
    }
  }

  private TransferException damaged(String how, Exception cause) {
    return new TransferException(commandsEnd == 0
        ? files + " is no RDB file and no append-only file"
        : files + " " + how + " behind byte " + commandsEnd + ". redis-check-aof --fix drops the rest", cause);
  }

  @Override
  public boolean hasCommands(int maxBytes, TransferReport report) {
    return check(maxBytes, report.begin("checking the file", "bytes", files.bytes()), report).commandBytes() > 0;
  }

  // ---- the keys

  @Override
  public void readAll(String step, int maxBytes, KeySelection selection, KeySink sink, TransferReport report) {
    read(maxBytes, report.begin(step, "bytes", files.bytes()), selection, sink);
  }

  public void read(int maxBytes, AtomicLong readBytes, KeySelection selection, KeySink sink) {
    if (commandsStart > 0) {
      readSnapshot(maxBytes, readBytes,
          new Filter(key -> selection.includes(key.database(), key.name()) && lasts(key.database(), 1),
              selection.takesLibraries(), sink));
    }
  }

  /** Whether no flush follows a write at this offset. */
  public boolean lasts(int database, long offset) {
    return offset > allFlushed && offset > flushed.getOrDefault(database, 0L);
  }

  private void readSnapshot(int maxBytes, AtomicLong readBytes, KeySink sink) {
    try (var in = files.open(readBytes)) {
      var reader = new RdbFile((into, from, most) -> {
        try {
          return in.read(into, from, most);
        } catch (IOException failed) {
          throw files.unreadable(failed);
        }
      }, maxBytes, sink);
      commandsStart = reader.read();
      streamDatabase = reader.streamDatabase();
      isBase = reader.isAppendOnlyBase();
      redisVersion = reader.redisVersion();
    } catch (RdbFile.Unreadable refused) {
      throw new TransferException(files + " " + refused.getMessage(), refused);
    } catch (IOException failed) {
      throw files.unreadable(failed);
    }
  }

  private record Filter(Predicate<DumpedPart.Head> isWanted, boolean takesLibraries, KeySink sink) implements KeySink {
    @Override
    public void onPart(DumpedPart part) {
      if (isWanted.test(part.head())) {
        sink.onPart(part);
      }
    }

    @Override
    public void onUnfit(DumpedPart.Head head, String why) {
      if (isWanted.test(head)) {
        sink.onUnfit(head, why);
      }
    }

    @Override
    public void onLibrary(Bytes text) {
      if (takesLibraries) {
        sink.onLibrary(text);
      }
    }

    @Override
    public void onLeftOut(String what) {
      sink.onLeftOut(what);
    }
  }
}
