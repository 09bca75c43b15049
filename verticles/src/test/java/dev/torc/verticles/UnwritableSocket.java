package dev.torc.verticles;

import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.vertx.core.Future;
import io.vertx.core.internal.net.NetSocketInternal;
import java.lang.reflect.Proxy;

/** A socket for which there is no memory to write. */
public final class UnwritableSocket {
  private final EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());

  public NetSocketInternal socket() {
    return (NetSocketInternal) Proxy.newProxyInstance(getClass().getClassLoader(),
        new Class<?>[] {NetSocketInternal.class}, (proxy, method, arguments) -> switch (method.getName()) {
          case "writeMessage" -> Future.failedFuture(new OutOfMemoryError("Cannot reserve direct buffer memory"));
          case "writeQueueFull", "isSsl" -> false;
          case "channelHandlerContext" -> channel.pipeline().firstContext();
          default -> proxy;
        });
  }

  public boolean isOpen() { return channel.isOpen(); }
}
