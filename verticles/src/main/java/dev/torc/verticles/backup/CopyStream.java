package dev.torc.verticles.backup;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.protocol.Bytes;
import dev.torc.verticles.time.SystemClock;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongFunction;

/**
 * The records of one {@link SnapshotCopy}, as the leader of the snapshot reads them. It asks for the next piece while
 * the present one is used. Each method throws an {@link IOException} if the copy is lost.
 */
final class CopyStream extends InputStream {
  private static final long SILENCE_MILLIS = 15_000;
  private static final long PAUSE_NANOS = 10_000_000;

  final NodeId node;

  private final LongFunction<CompletableFuture<List<Bytes>>> ask;
  private final Runnable whileWaiting;
  private final DataInputStream in = new DataInputStream(this);
  private CompletableFuture<List<Bytes>> asked;
  private long number;
  private ByteBuffer piece = ByteBuffer.allocate(0);
  /** As on disk; empty at the end. Its record is not read yet, so only one large record is in memory. */
  private byte[] key = {};

  /** @param ask gets the number of a piece. Its result is empty if the node has not answered */
  CopyStream(NodeId node, LongFunction<CompletableFuture<List<Bytes>>> ask, Runnable whileWaiting) {
    this.node = node;
    this.ask = ask;
    this.whileWaiting = whileWaiting;
    this.asked = ask.apply(0);
  }

  byte[] key() {
    return key;
  }

  /** False at the end. */
  boolean nextKey() throws IOException {
    key = in.readNBytes(in.readInt());
    return key.length > 0;
  }

  /** Must be called once behind each key. */
  byte[] record() throws IOException {
    return in.readNBytes(in.readInt());
  }

  @Override
  public int read() throws IOException {
    return present().get() & 0xff;
  }

  @Override
  public int read(byte[] into, int from, int maxLength) throws IOException {
    int length = maxLength == 0 ? 0 : Math.min(maxLength, present().remaining());
    piece.get(into, from, length);
    return length;
  }

  private ByteBuffer present() throws IOException {
    if (!piece.hasRemaining()) {
      piece = fetch();
      asked = ask.apply(++number);
    }
    return piece;
  }

  private ByteBuffer fetch() throws IOException {
    for (long heardMillis = SystemClock.now().steadyMillis();; asked = ask.apply(number)) {
      for (var answer : asked.join()) {
        switch (SnapshotCopy.Status.values()[answer.at(0)]) {
          case PIECE -> {
            return ByteBuffer.wrap(answer.array(), 1, answer.size() - 1);
          }
          case NOT_YET -> heardMillis = SystemClock.now().steadyMillis();
          case FAILED -> throw new IOException(answer.slice(1, answer.size()).text());
        }
      }
      if (SystemClock.now().steadyMillis() - heardMillis > SILENCE_MILLIS) {
        throw new IOException("it does not answer");
      }
      whileWaiting.run();
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }
}
