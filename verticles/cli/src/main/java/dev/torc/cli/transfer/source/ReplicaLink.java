package dev.torc.cli.transfer.source;

import dev.torc.cli.local.Patience;
import dev.torc.cli.transfer.context.ImportState;
import dev.torc.cli.transfer.context.TransferReport;
import dev.torc.cluster.data.time.Backoff;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.KeyServer;
import dev.torc.verticles.transfer.RespInput;
import dev.torc.verticles.transfer.TransferException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The connection on which the import is a replica of one shard. It stores the snapshot, and then the commands behind it
 * in a {@link CommandLog}. So a slow cluster does not fill the memory of the source. After a broken connection, it asks
 * for the commands from the end of that log.
 */
public final class ReplicaLink implements AutoCloseable {
  private static final int MARK_BYTES = 40;
  private static final int CHUNK_BYTES = 64 << 10;
  private static final long ACKNOWLEDGE_MILLIS = 500;
  /** Each one costs the source a fork. */
  private static final int MOST_SNAPSHOTS = 3;
  private static final long SAFE_BACKLOG_BYTES = 64 << 20;

  private final RedisSource.Shard shard;
  private final int number;
  private final ImportState state;
  private final TransferReport report;
  private final Patience patience = new Patience();
  private volatile SourceSocket socket;
  /** The last connection whose handshake is complete. */
  private volatile SourceSocket receiving;
  private CommandLog log;
  private int snapshots;
  private String runId;

  public ReplicaLink(RedisSource.Shard shard, int number, ImportState state, TransferReport report) {
    this.shard = shard;
    this.number = number;
    this.state = state;
    this.report = report;
  }

  public RedisSource.Shard shard() {
    return shard;
  }

  public CommandLog log() {
    return log;
  }

  /** The name of one of its values in the state. */
  public String name(String value) {
    return ImportState.ofShard(number, value);
  }

  public int number() {
    return number;
  }

  /** The replication id of the commands; empty before the snapshot has come. */
  public String history() {
    return state.get(name("history"));
  }

  /** Fails unless the server is the one of the snapshot, or has its writes as a replica or a successor. */
  public void checkHistory() {
    try (var asked = shard.connect()) {
      var info = asked.call("INFO");
      var found = ReplicationInfo.of(info);
      if (!found.continues(history()) && !Answers.infoField(info, "run_id").equals(state.get(name("run")))) {
        throw state.lost(shard + " has restarted, or is another server: its replication id is " + found.history()
            + ", and that of the import " + history() + ". Continue at a server with that id");
      }
    } catch (IOException failed) {
      throw new TransferException("no answer from " + shard + ": " + SourceSocket.reason(failed), failed);
    }
  }

  public Path snapshot() {
    return state.directory().resolve("snapshot-" + number + ".rdb");
  }

  /** The place of the first command behind the snapshot. */
  public Checkpoint start() {
    return new Checkpoint(Long.parseLong(state.get(name("offset"))),
        Integer.parseInt(state.get(name("database"))));
  }

  public void onLoaded(int streamDatabase) {
    state.put(name("database"), streamDatabase);
  }

  /**
   * Receives the snapshot, unless an earlier run has it. Returns the error if the source forbids replication.
   *
   * @param follows whether the commands are received too, from now on
   */
  public Optional<String> open(boolean follows, AtomicLong bytes) {
    for (var attempts = new KeyServer.Attempts(); state.get(name("offset")).isEmpty();) {
      var failure = fetch(follows, bytes);
      if (failure instanceof RespValue.Error error && !KeyServer.isPassing(failure)) {
        return Optional.of(error.text());
      } else if (failure instanceof RespValue.Error) {
        attempts.pauseAfter(failure);
      }
    }
    if (follows) {
      log = new CommandLog(state.directory(), "commands-" + number + "-", Long.parseLong(state.get(name("offset"))));
      Thread.ofPlatform().daemon().start(this::receive);
      Thread.ofPlatform().daemon().start(this::acknowledge);
    } else {
      close();
    }
    return Optional.empty();
  }

  // ---- the snapshot

  private RespValue fetch(boolean follows, AtomicLong bytes) {
    try {
      var reply = connect("?", -1);
      if (reply instanceof RespValue.Simple full) {
        var words = full.text().split(" ", -1);
        snapshots++;
        store(socket.in(), snapshot(), bytes);
        state.put(Map.of(name("history"), words[1], name("offset"), words[2], name("run"), runId));
        if (follows) {
          checkBacklog();
        }
      }
      return reply;
    } catch (IOException failed) {
      var why = "no snapshot from " + shard + ": " + SourceSocket.reason(failed);
      if (snapshots == MOST_SNAPSHOTS) {
        throw new TransferException(why + ". See the log of that server, or use --scan", failed);
      }
      return RespValue.error("UNCERTAIN " + why);
    }
  }

  private RespValue connect(String history, long offset) throws IOException {
    disconnect();
    socket = shard.connect();
    runId = socket.call("INFO", "server") instanceof RespValue.Bulk info ? Answers.infoField(info, "run_id") : "";
    socket.call("REPLCONF", "capa", "eof", "capa", "psync2");
    // Otherwise Valkey takes the import for an old replica, and fails at a field that expires. Redis refuses this.
    socket.call("REPLCONF", "version", "9.0.0");
    var reply = socket.call("PSYNC", history, offset);
    return Answers.isError(reply, "NOMASTERLINK") ? RespValue.error("TRYAGAIN the source has lost its master") : reply;
  }

  /** The snapshot has a length, or else it ends with a mark. Behind a mark, the source waits for an acknowledgement. */
  static void store(RespInput in, Path path, AtomicLong bytes) throws IOException {
    var header = in.line();
    if (!header.startsWith("$")) {
      throw new IOException(header);
    }
    var mark = header.startsWith("$EOF:") ? header.substring(5).getBytes(StandardCharsets.ISO_8859_1) : null;
    long left = mark == null ? RespInput.number(header) : Long.MAX_VALUE;
    var chunk = new byte[MARK_BYTES + CHUNK_BYTES];
    try (var file = new StoredSnapshot(path)) {
      while (left > 0) {
        int count = in.read(chunk, MARK_BYTES, (int) Math.min(left, CHUNK_BYTES));
        file.append(ByteBuffer.wrap(chunk, MARK_BYTES, count));
        bytes.addAndGet(count);
        System.arraycopy(chunk, count, chunk, 0, MARK_BYTES);
        left = mark != null && Arrays.equals(chunk, 0, MARK_BYTES, mark, 0, mark.length) ? 0 : left - count;
      }
      file.end(mark == null ? 0 : MARK_BYTES);
    }
  }

  /** An error of the disk ends the import at once, unlike one of the connection. */
  private static final class StoredSnapshot implements AutoCloseable {
    private final Path path;
    private final FileChannel file;

    private StoredSnapshot(Path path) {
      this.path = path;
      try {
        this.file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE,
            StandardOpenOption.TRUNCATE_EXISTING);
      } catch (IOException failed) {
        throw ImportState.failure(path.getParent(), failed);
      }
    }

    private void append(ByteBuffer bytes) {
      try {
        while (bytes.hasRemaining()) {
          file.write(bytes);
        }
      } catch (IOException failed) {
        throw ImportState.failure(path.getParent(), failed);
      }
    }

    private void end(int markBytes) {
      try {
        file.truncate(file.size() - markBytes).force(false);
      } catch (IOException failed) {
        throw ImportState.failure(path.getParent(), failed);
      }
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }

  private void checkBacklog() {
    try (var asked = shard.connect()) {
      var size = Answers.infoField(asked.call("INFO", "replication"), "repl_backlog_size");
      if (!size.isEmpty() && Long.parseLong(size) < SAFE_BACKLOG_BYTES) {
        report.warn("after an interruption, the import can continue only if the source has written less than " + size
            + " bytes meanwhile. To allow more: CONFIG SET repl-backlog-size 256mb");
      }
    } catch (IOException unknown) {
      // The advice is not needed to go on.
    }
  }

  // ---- the commands

  private void receive() {
    var backoff = new Backoff(50, 1_000);
    var chunk = new byte[CHUNK_BYTES];
    boolean isConnected = socket != null;
    do {
      try {
        if (isConnected || resume()) {
          backoff.reset();
          receiving = socket;
          for (var in = socket.in();;) {
            log.append(ByteBuffer.wrap(chunk, 0, in.read(chunk, 0, chunk.length)));
          }
        }
      } catch (IOException broken) {
        // The lag shows it, if it lasts.
      } catch (RuntimeException failed) {
        log.fail(failed);
        return;
      }
      isConnected = false;
    } while (!patience.rest(backoff.nextMillis()));
  }

  /** False if the source cannot answer yet. */
  private boolean resume() throws IOException {
    var reply = connect(history(), log.end() + 1);
    if (KeyServer.isPassing(reply)) {
      return false;
    }
    var words = Answers.text(reply).split(" ", -1);
    if (!words[0].equals("CONTINUE")) {
      disconnect();
      throw state.lost("the source lacks the commands from offset " + log.end() + " on: it has restarted, a failover"
          + " has lost writes, or its repl-backlog-size is too small");
    }
    if (words.length > 1) {
      state.put(name("history"), words[1]);
    }
    return true;
  }

  /** A source drops a replica that is silent. */
  private void acknowledge() {
    do {
      var current = receiving;
      try {
        if (current != null) {
          current.send(List.of(KeyServer.words("REPLCONF", "ACK", log.end())));
        }
      } catch (IOException broken) {
        current.close();
      }
    } while (!patience.rest(ACKNOWLEDGE_MILLIS));
  }

  private void disconnect() {
    Optional.ofNullable(socket).ifPresent(SourceSocket::close);
  }

  @Override
  public void close() {
    patience.end();
    disconnect();
  }
}
