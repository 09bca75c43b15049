package dev.torc.verticles.client.socket;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;
import java.util.concurrent.TimeUnit;

/**
 * The functions of TCP that Vert.x does not offer and a client's connection needs: the end of one direction, a reset,
 * and whether the client reads.
 */
public final class ClientSocket {
  /** The state of an open connection in Linux. */
  private static final int ESTABLISHED = 1;

  private final NetSocket socket;
  private final ChannelHandlerContext context;
  private boolean isEnding;

  /** Marks the end of the input by an empty buffer. So the end follows all data, also while the socket is paused. */
  private static final class EndOfInput extends ChannelInboundHandlerAdapter {
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      // After its close_notify, a client of TLS may keep TCP open until the node answers.
      if (event == ChannelInputShutdownEvent.INSTANCE
          || (event instanceof SslCloseCompletionEvent notice && notice.isSuccess())) {
        context.fireChannelRead(Unpooled.EMPTY_BUFFER);
        context.fireChannelReadComplete();
      }
      context.fireUserEventTriggered(event);
    }
  }

  /**
   * From now on, a client that closes its sending side still gets its replies. The handler receives an empty buffer at
   * that point.
   */
  public ClientSocket(NetSocket socket, AcceptGate gate) {
    this.socket = socket;
    this.context = ((NetSocketInternal) socket).channelHandlerContext();
    gate.onConnection(channel());
    channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    context.pipeline().addBefore(context.name(), "end-of-input", new EndOfInput());
  }

  /** Closes once everything that was written is sent. */
  public void close() {
    isEnding = true;
    socket.close();
  }

  /** Ends the sending side behind what was sent, and closes after this time at the latest. */
  public void endOutput(long closeAfterMillis) {
    var timer = context.executor().schedule(this::close, closeAfterMillis, TimeUnit.MILLISECONDS);
    channel().closeFuture().addListener(closed -> timer.cancel(false));
    var tls = context.pipeline().get(SslHandler.class);
    var sent = tls == null ? context.newSucceededFuture() : tls.closeOutbound();
    sent.addListener(done -> ((DuplexChannel) channel()).shutdownOutput());
  }

  /**
   * Runs the handler when the server is about to end all connections. With such a handler, Vert.x does not close the
   * socket itself, not even after {@link NetSocket#close}: it calls the handler, which has to close it.
   */
  public void onRetire(Runnable handler) {
    socket.shutdownHandler(limit -> {
      if (isEnding) {
        socket.close();
      } else {
        handler.run();
      }
    });
  }

  /**
   * Closes at once, and discards what was not sent. {@link #close} would wait without limit for a client that reads
   * nothing.
   */
  public void reset() {
    if (channel().isOpen()) {
      channel().config().setOption(ChannelOption.SO_LINGER, 0);
      context.close();
    }
  }

  /**
   * The milliseconds since the system last sent data to the client. It reports a full socket as writable only after a
   * third of its buffer is free, which takes a slow reader minutes.
   */
  long millisSinceSent() {
    try {
      return channel() instanceof EpollSocketChannel epoll ? epoll.tcpInfo().lastDataSent() : Long.MAX_VALUE;
    } catch (ChannelException closed) {
      return Long.MAX_VALUE;
    }
  }

  /** Whether the system has data that the client has not taken for a while. Linux then probes at growing intervals. */
  public boolean isBackedUp() {
    try {
      return channel() instanceof EpollSocketChannel epoll && epoll.tcpInfo().backoff() > 0;
    } catch (ChannelException closed) {
      return false;
    }
  }

  /** Whether the system has got the end of the input, perhaps behind unread data. False if it cannot tell. */
  public boolean hasInputEnded() {
    try {
      return channel() instanceof EpollSocketChannel epoll && epoll.tcpInfo().state() != ESTABLISHED;
    } catch (ChannelException closed) {
      return true;
    }
  }

  /** For how long the system has got no data. 0 if it cannot tell. */
  public long silentNanos() {
    try {
      return channel() instanceof EpollSocketChannel epoll ? 1_000_000 * epoll.tcpInfo().lastDataRecv() : 0;
    } catch (ChannelException closed) {
      return 0;
    }
  }

  private Channel channel() {
    return context.channel();
  }
}
