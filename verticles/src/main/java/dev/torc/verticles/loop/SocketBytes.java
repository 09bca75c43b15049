package dev.torc.verticles.loop;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.util.concurrent.FastThreadLocal;
import io.vertx.core.Completable;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;
import java.util.function.Consumer;

/**
 * Moves arrays to and from a socket with one copy. Most reads and writes end at once, so those of an event loop share
 * one buffer outside the heap. While that is in use, they take one from Netty's pool.
 */
public final class SocketBytes {
  /** Netty reads no more at once. */
  private static final int SHARED_BYTES = 64 << 10;
  private static final ReadBuffers READ_BUFFERS = new ReadBuffers();
  private static final FastThreadLocal<ByteBuf> SHARED = new FastThreadLocal<>() {
    @Override
    protected ByteBuf initialValue() {
      return PooledByteBufAllocator.DEFAULT.directBuffer(SHARED_BYTES, SHARED_BYTES);
    }

    @Override
    protected void onRemoval(ByteBuf buffer) {
      buffer.release();
    }
  };

  private SocketBytes() {}

  /** Takes the place of {@link NetSocket#handler}. The handler may keep the arrays. */
  public static void read(NetSocket socket, Consumer<byte[]> handler) {
    var internal = (NetSocketInternal) socket;
    var context = internal.channelHandlerContext();
    // TLS needs buffers that can grow.
    if (!socket.isSsl() && context.pipeline().get(OptionalSslHandler.class) == null) {
      context.channel().config().setAllocator(READ_BUFFERS);
    }
    context.pipeline().addBefore(context.name(), "to-array", new ToArray());
    internal.messageHandler(bytes -> handler.accept((byte[]) bytes));
  }

  /** The caller may use the array again at once. The write fails if there is no memory for the copy. */
  public static void write(NetSocket socket, byte[] bytes, int from, int length, Completable<Void> written) {
    ByteBuf copy;
    try {
      copy = buffer(length).writeBytes(bytes, from, length);
    } catch (OutOfMemoryError full) {
      written.fail(full);
      return;
    }
    ((NetSocketInternal) socket).writeMessage(Unpooled.unreleasableBuffer(copy)).onComplete((nothing, failure) -> {
      copy.release();
      written.complete(nothing, failure);
    });
  }

  /** With room for exactly so many bytes. The caller releases it. */
  private static ByteBuf buffer(int length) {
    var shared = SHARED.get();
    return length <= SHARED_BYTES && shared.refCnt() == 1
        ? shared.retain().setIndex(SHARED_BYTES - length, SHARED_BYTES - length)
        : PooledByteBufAllocator.DEFAULT.directBuffer(length);
  }

  private static final class ReadBuffers extends AbstractByteBufAllocator {
    @Override
    protected ByteBuf newDirectBuffer(int length, int maxLength) {
      return SocketBytes.buffer(length);
    }

    @Override
    protected ByteBuf newHeapBuffer(int length, int maxLength) {
      return Unpooled.buffer(length, maxLength);
    }

    @Override
    public boolean isDirectBufferPooled() { return true; }
  }

  /** Comes before the queue of a paused socket, so that queue holds no buffer. */
  private static final class ToArray extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      var buffer = (ByteBuf) message;
      var bytes = new byte[buffer.readableBytes()];
      buffer.readBytes(bytes).release();
      context.fireChannelRead(bytes);
    }
  }
}
