package dev.torc.cluster.network.wire.bytes;

import dev.torc.protocol.binary.ByteWriter;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;

/**
 * The messages to one peer, and the order of their bytes. Small messages leave first, in their order, and as many as
 * possible together. A large message is cut into chunks, and small messages pass between two chunks. So a value of 10
 * MB does not delay other requests. The queue is limited: a message over the limit is refused, and the caller reports
 * it.
 *
 * <p>
 * Messages that are {@linkplain #offerInOrder offered in order} do not pass each other. Behind a large one they wait
 * until its last chunk has left.
 *
 * <p>
 * Large messages take turns, each for the bytes of a whole chunk. The receiver limits its unfinished messages, and
 * closes the connection beyond that. So a large message begins only when it fits into that limit beside those that have
 * begun.
 *
 * <pre>
 * frame = length of the rest (4) kind (1) [stream (4)] bytes
 *         kind: 0 a whole message, 1 a chunk, 2 the last chunk
 * </pre>
 */
public final class FrameQueue {
  public static final int WHOLE = 0;
  static final int CHUNK = 1;
  static final int LAST_CHUNK = 2;

  /** What an array takes beside its bytes. */
  private static final int ARRAY_BYTES = 24;

  private final int chunkBytes;
  private final long limitBytes;
  private final long unfinishedLimitBytes;
  private final ByteWriter small = new ByteWriter(4096);
  private final Deque<Stream> begun = new ArrayDeque<>();
  private final Deque<Stream> notBegun = new ArrayDeque<>();
  /** The large message for which later ones in order wait; null if there is none. */
  private Stream awaited;
  private final Deque<byte[]> behind = new ArrayDeque<>(0);
  private long begunBytes;
  private long largeBytes;
  private long smallBytes;
  private long signalBytes;
  private int nextStream;

  /** @param limitBytes for all waiting messages together */
  public FrameQueue(int chunkBytes, long limitBytes) {
    this(chunkBytes, limitBytes, limitBytes);
  }

  /** @param unfinishedLimitBytes the limit of the receiver's {@link FrameAssembler} */
  public FrameQueue(int chunkBytes, long limitBytes, long unfinishedLimitBytes) {
    this.unfinishedLimitBytes = unfinishedLimitBytes;
    this.chunkBytes = chunkBytes;
    this.limitBytes = limitBytes;
  }

  /** Takes the bytes that leave. It must use them at once, because the array is reused. It must not call the queue. */
  public interface Outlet {
    void take(byte[] bytes, int length);
  }

  /** False if the message was refused. */
  public boolean offer(byte[] message) {
    return offer(new ByteWriter(message));
  }

  /** The same. A small message is copied directly from the writer's buffer. */
  public boolean offer(ByteWriter message) {
    int length = message.size();
    if (!hasRoomFor(length)) {
      return false;
    }
    add(message);
    return true;
  }

  /** The same, but small messages pass it, whatever its size is. */
  public boolean offerAsLarge(ByteWriter message) {
    if (!hasRoomFor(message.size())) {
      return false;
    }
    addLarge(message);
    return true;
  }

  /** The same for a signal of the connection. Signals have a limit of their own, so a full queue takes them. */
  public boolean offerSignal(byte[] signal) {
    if (signalBytes > limitBytes) {
      return false;
    }
    signalBytes += ARRAY_BYTES + signal.length;
    small.i32(signal.length + 1).u8(WHOLE).raw(signal, 0, signal.length);
    return true;
  }

  /** The same, but the message leaves after all that were offered in this way. */
  public boolean offerInOrder(ByteWriter message) {
    if (!hasRoomFor(message.size())) {
      return false;
    }
    if (awaited == null) {
      addInOrder(message);
    } else {
      largeBytes += ARRAY_BYTES + message.size();
      behind.add(message.toArray());
    }
    return true;
  }

  /** Whether the next message in order has to wait for a large one. */
  public boolean holdsBack() {
    return awaited != null;
  }

  private void addInOrder(ByteWriter message) {
    add(message);
    awaited = message.size() > chunkBytes ? notBegun.getLast() : null;
  }

  private void releaseBehind() {
    awaited = null;
    while (awaited == null && !behind.isEmpty()) {
      largeBytes -= ARRAY_BYTES + behind.peek().length;
      addInOrder(new ByteWriter(behind.poll()));
    }
  }

  private void add(ByteWriter message) {
    int length = message.size();
    if (length <= chunkBytes) {
      smallBytes += length;
      small.i32(length + 1).u8(WHOLE).raw(message.buffer(), 0, length);
    } else {
      addLarge(message);
    }
  }

  private void addLarge(ByteWriter message) {
    largeBytes += message.size();
    notBegun.add(new Stream(nextStream++, message.toArray()));
  }

  public boolean hasRoomFor(int messageBytes) {
    return waitingBytes() + messageBytes <= limitBytes;
  }

  public boolean isEmpty() { return small.size() == 0 && largeBytes == 0; }

  public long waitingBytes() {
    return smallBytes + largeBytes;
  }

  /** The part of {@link #waitingBytes} in messages of several chunks, and in those that wait behind one. */
  public long largeBytes() {
    return largeBytes;
  }

  /** The bytes to send next: all small messages, and one chunk of the next large one. Empty if there is no message. */
  public byte[] next() {
    var next = new byte[1][];
    cut(chunkBytes);
    flush((bytes, length) -> next[0] = Arrays.copyOf(bytes, length));
    return next[0];
  }

  /** Puts a chunk of the next large message behind the small ones. Returns its length; 0 if there is none. */
  public int cut(int maxBytes) {
    beginWhatFits();
    if (begun.isEmpty() || maxBytes == 0) {
      return 0;
    }
    var stream = begun.peek();
    int length = Math.min(Math.min(maxBytes, chunkBytes - stream.sent % chunkBytes),
        stream.message.length - stream.sent);
    boolean last = stream.sent + length == stream.message.length;
    small.i32(length + 5).u8(last ? LAST_CHUNK : CHUNK).i32(stream.id).raw(stream.message, stream.sent, length);
    stream.sent += length;
    if (last) {
      begun.remove();
      begunBytes -= stream.message.length;
      largeBytes -= stream.message.length;
      if (stream.equals(awaited)) {
        releaseBehind();
      }
    } else if (stream.sent % chunkBytes == 0) {
      begun.add(begun.remove());
    }
    return length;
  }

  /** The bytes that {@link #flush} would pass on. */
  public int readyBytes() {
    return small.size();
  }

  /** Passes on all small messages, and the chunks that were cut. */
  public void flush(Outlet outlet) {
    smallBytes = 0;
    signalBytes = 0;
    outlet.take(small.buffer(), small.size());
    small.clear();
  }

  private void beginWhatFits() {
    while (!notBegun.isEmpty() && begun.size() < FrameAssembler.MAX_STREAMS
        && (begun.isEmpty() || begunBytes + notBegun.peek().message.length <= unfinishedLimitBytes)) {
      begunBytes += notBegun.peek().message.length;
      begun.add(notBegun.poll());
    }
  }

  private static final class Stream {
    private final int id;
    private final byte[] message;
    private int sent;

    private Stream(int id, byte[] message) {
      this.id = id;
      this.message = message;
    }
  }
}
