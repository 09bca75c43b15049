package dev.torc.cli.transfer.replay;

import dev.torc.cli.transfer.context.ClusterAccess;
import dev.torc.cli.transfer.context.ImportContext;
import dev.torc.cli.transfer.source.Checkpoint;
import dev.torc.cli.transfer.source.FileSource;
import dev.torc.protocol.Bytes;
import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Applies the commands of append-only files. */
public record FileReplay(FileSource file) implements Replay.Source {
  /** A key that the commands leave stale is skipped, because no server has its value. */
  public void run(ImportContext context, HeldExpiries held) {
    long commandsStart = file.commandsStart();
    long commandsEnd = commandsStart + file.commandBytes();
    var replay = new Replay(context, held, 0, this);
    var done = context.report().begin("applying the commands", "bytes", file.commandBytes());
    replay.begin(new Checkpoint(commandsStart, 0));
    try (var in = file.files().open(new AtomicLong())) {
      in.skipNBytes(replay.applied().offset());
      replay.readFrom(in);
      while (replay.applied().offset() < commandsEnd) {
        if (!replay.applyBatch(commandsEnd)) {
          throw new EOFException("it has changed since its check");
        }
        done.set(replay.applied().offset() - commandsStart);
      }
    } catch (IOException failed) {
      throw file.files().unreadable(failed);
    }
    for (var key : replay.stale().some(Integer.MAX_VALUE)) {
      context.report().skip(key, "Torc cannot apply a command on it. Start Redis on the files, and import from there");
      ClusterAccess.await(context.cluster().client(key.database()).send("DEL", key.name().array()));
    }
    context.report().end("Applied %,d bytes of commands.", file.commandBytes());
  }

  @Override
  public boolean isServer() { return false; }

  @Override
  public boolean lasts(int database, long offset) {
    return file.lasts(database, offset);
  }

  @Override
  public String redisVersion() {
    return file.redisVersion();
  }

  /** Nearly all commands name their key first. */
  @Override
  public List<Bytes> keysOfUnknown(List<Bytes> words) {
    return words.stream().skip(1).limit(1).toList();
  }
}
