package dev.torc.cluster.network.wire.bytes;

import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/**
 * Assembles messages from the bytes of a peer, in the form of {@link FrameQueue}. The memory for unfinished messages is
 * limited. An announced length allocates nothing.
 */
public final class FrameAssembler {
  private static final byte[] NOTHING = new byte[0];
  static final int MAX_STREAMS = 1024;
  private final int maxFrameBytes;
  private final long limitBytes;
  private final TreeMap<Integer, List<byte[]>> streams = new TreeMap<>();
  private byte[] pending = NOTHING;
  /**
   * Whether this class has allocated {@code pending}, so that it can write to it. Otherwise the array comes from the
   * socket.
   */
  private boolean isOwn;
  private int start;
  private int end;
  private long streamBytes;

  /**
   * @param maxFrameBytes maximum length of a single frame: the chunk size with some room
   * @param limitBytes for all unfinished messages together
   */
  public FrameAssembler(int maxFrameBytes, long limitBytes) {
    this.maxFrameBytes = maxFrameBytes;
    this.limitBytes = limitBytes;
  }

  /**
   * The messages that these bytes complete, in order.
   *
   * @throws MalformedException if the bytes are no frames, or if a limit is exceeded. Then nothing more can be read
   *   from this peer
   */
  public List<byte[]> feed(byte[] bytes) {
    append(bytes);
    var complete = new ArrayList<byte[]>();
    while (end - start >= 4) {
      int length = new ByteReader(pending, start, end).i32();
      if (length < 1 || length > maxFrameBytes) {
        throw new MalformedException("a frame of " + length + " bytes, at most " + maxFrameBytes + " are allowed");
      }
      if (end - start - 4 < length) {
        break;
      }
      onFrame(start + 4, start + 4 + length, complete);
      start += 4 + length;
    }
    if (start == end) {
      pending = NOTHING;
      isOwn = false;
      start = 0;
      end = 0;
    }
    return complete;
  }

  /** The bytes of unfinished messages. */
  public long unfinishedBytes() {
    return streamBytes;
  }

  /** Whether a frame has begun and not ended. */
  public boolean isWithinFrame() { return start < end; }

  private void append(byte[] bytes) {
    if (start == end) {
      pending = bytes;
      isOwn = false;
      start = 0;
      end = bytes.length;
      return;
    }
    int rest = end - start;
    if (!isOwn || pending.length - end < bytes.length) {
      boolean fits = isOwn && pending.length >= rest + bytes.length;
      var target = fits ? pending : new byte[Math.max(2 * rest, rest + bytes.length)];
      System.arraycopy(pending, start, target, 0, rest);
      pending = target;
      isOwn = true;
      start = 0;
      end = rest;
    }
    System.arraycopy(bytes, 0, pending, end, bytes.length);
    end += bytes.length;
  }

  private void onFrame(int from, int to, List<byte[]> complete) {
    int kind = pending[from];
    switch (kind) {
      case FrameQueue.WHOLE -> complete.add(Arrays.copyOfRange(pending, from + 1, to));
      case FrameQueue.CHUNK, FrameQueue.LAST_CHUNK ->
        onChunk(from + 1, to, kind == FrameQueue.LAST_CHUNK, complete);
      default -> throw new MalformedException("a frame of kind " + kind);
    }
  }

  private void onChunk(int from, int to, boolean last, List<byte[]> complete) {
    var in = new ByteReader(pending, from, to);
    int stream = in.i32();
    int length = in.remaining();
    streamBytes += length;
    if (streamBytes > limitBytes || streams.size() >= MAX_STREAMS && !streams.containsKey(stream)) {
      throw new MalformedException("unfinished messages of more than " + limitBytes + " bytes");
    }
    var chunks = streams.computeIfAbsent(stream, id -> new ArrayList<>());
    if (last) {
      streams.remove(stream);
      var message = new ByteWriter(chunks.stream().mapToInt(chunk -> chunk.length).sum() + length);
      chunks.forEach(chunk -> message.raw(chunk, 0, chunk.length));
      message.raw(pending, to - length, length);
      streamBytes -= message.size();
      complete.add(message.finish().array());
    } else if (length > 0) {
      chunks.add(Arrays.copyOfRange(pending, to - length, to));
    }
  }
}
