package dev.torc.verticles.loop;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.vertx.core.Future;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.core.net.NetSocket;

/**
 * Writes bytes through a buffer outside the heap that is used again. Netty would copy a buffer on the heap there as
 * well, and leave garbage.
 */
public final class SocketWrites {
  private SocketWrites() {}

  /** The caller may use the array again at once. The result fails if there is no memory for the copy. */
  public static Future<Void> write(NetSocket socket, byte[] bytes, int from, int length) {
    ByteBuf copy;
    try {
      copy = PooledByteBufAllocator.DEFAULT.directBuffer(length).writeBytes(bytes, from, length);
    } catch (OutOfMemoryError full) {
      return Future.failedFuture(full);
    }
    return socket.write(BufferInternal.buffer(copy)).onComplete(done -> copy.release());
  }
}
