package dev.torc.verticles.backup;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.engine.Backup;
import dev.torc.engine.BackupReader;
import dev.torc.engine.table.DiskKey;
import dev.torc.protocol.Bytes;
import dev.torc.verticles.backup.archive.BackupException;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.json.JsonObject;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's copy in a {@link ClusterSnapshot}. Its thread writes all records as one stream, slot by slot, and the
 * node that leads the snapshot fetches that stream piece by piece. The copy is deleted when the questions stop.
 *
 * <pre>
 * stream   (length, key as on disk, length, record)*, then the length 0
 * answer   one byte with the {@link Status}, then the piece or the reason
 * </pre>
 */
final class SnapshotCopy {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotCopy.class);
  static final long SILENCE_MILLIS = 150_000;
  /** A question waits so long for its piece. */
  private static final long ANSWER_MILLIS = 200;
  private static final long MEMORY_BYTES = 32 << 20;
  /** The leader holds two pieces of each node. */
  private static final int ALL_PIECES_BYTES = 4 << 20;
  private static final int MIN_PIECE_BYTES = 8 << 10;
  private static final int MAX_PIECE_BYTES = 256 << 10;

  /** The ordinals are sent. */
  enum Status {
    PIECE,
    NOT_YET,
    FAILED;

    Bytes with(byte[] content) {
      return Bytes.of(ByteBuffer.allocate(1 + content.length).put((byte) ordinal()).put(content).array());
    }
  }

  /**
   * A question of the leader. It may be repeated.
   *
   * @param piece its number from 0 on, {@link #STAY} or {@link #END}
   */
  record Question(String snapshot, long piece) {
    static final long STAY = -1;
    static final long END = -2;

    /** Empty for a {@link BackupOrder}. */
    static Optional<Question> of(Bytes encoded) {
      var json = new JsonObject(encoded.text());
      return Optional.ofNullable(json.getString("snapshot")).map(id -> new Question(id, json.getLong("piece")));
    }

    Bytes encoded() {
      return Bytes.of(JsonObject.of("snapshot", snapshot, "piece", piece).encode());
    }
  }

  private final Path directory;
  private final int pieceBytes;
  /** The number of the piece that is offered now, or that is being written. */
  private long number;
  private CompletableFuture<Bytes> offered = new CompletableFuture<>();
  private long askedMillis = SystemClock.now().steadyMillis();
  private String failure = "";

  SnapshotCopy(Path directory, int members) {
    this.directory = directory;
    this.pieceBytes = Math.clamp(ALL_PIECES_BYTES / members, MIN_PIECE_BYTES, MAX_PIECE_BYTES);
  }

  static Bytes failed(String why) {
    return Status.FAILED.with(why.getBytes(StandardCharsets.UTF_8));
  }

  /** It does not block. */
  synchronized CompletableFuture<Bytes> onQuestion(long piece) {
    askedMillis = SystemClock.now().steadyMillis();
    if (piece == Question.END) {
      failure = "the snapshot has ended";
    } else if (piece == number + 1 && offered.isDone()) {
      number = piece;
      offered = new CompletableFuture<>();
    }
    notifyAll();
    var notYet = Status.NOT_YET.with(new byte[0]);
    return failure.isEmpty() && piece == number
        ? offered.copy().completeOnTimeout(notYet, ANSWER_MILLIS, TimeUnit.MILLISECONDS)
        : CompletableFuture.completedFuture(failure.isEmpty() ? notYet : failed(failure));
  }

  /** Returns when the copy is deleted. */
  void run() {
    try {
      try (var reader = BackupReader.open(List.of(Backup.in(directory)), MEMORY_BYTES)) {
        var out = new DataOutputStream(new BufferedOutputStream(new Pieces(), pieceBytes));
        reader.readBySlot((key, copies) -> write(key, copies.record(), out));
        out.writeInt(0);
        out.flush();
      }
      awaitUntil(() -> false);
    } catch (IOException | RuntimeException failed) {
      onFailure(String.valueOf(failed.getMessage()));
    } finally {
      ClusterSnapshot.delete(directory);
    }
  }

  private synchronized void onFailure(String why) {
    if (failure.isEmpty()) {
      LOG.warn("this node's copy for a snapshot has ended: {}", why);
      failure = why;
    }
  }

  private static void write(Key key, StoredRecord record, DataOutputStream out) {
    try {
      for (var bytes : List.of(DiskKey.of(key), RecordCodec.encode(record))) {
        out.writeInt(bytes.length);
        out.write(bytes);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private final class Pieces extends OutputStream {
    @Override
    public void write(int next) {
      write(new byte[] {(byte) next}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) {
      for (int at = from; at < from + length; at += pieceBytes) {
        offer(Status.PIECE.with(Arrays.copyOfRange(bytes, at, Math.min(at + pieceBytes, from + length))));
      }
    }
  }

  /** Waits until the leader has the piece before. */
  private synchronized void offer(Bytes piece) {
    awaitUntil(() -> !offered.isDone());
    offered.complete(piece);
  }

  private synchronized void awaitUntil(BooleanSupplier isReached) {
    try {
      while (failure.isEmpty() && !isReached.getAsBoolean()) {
        if (SystemClock.now().steadyMillis() - askedMillis > SILENCE_MILLIS) {
          throw new BackupException("it was not read for " + SILENCE_MILLIS / 1_000 + " s");
        }
        wait(1_000);
      }
    } catch (InterruptedException interrupted) {
      throw new BackupException("the node stops", interrupted);
    }
    if (!failure.isEmpty()) {
      throw new BackupException(failure);
    }
  }
}
