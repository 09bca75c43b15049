package dev.torc.verticles.client.socket;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AttributeKey;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Stops accepting connections while so many are open that the process would run out of files.
 *
 * <p>
 * Each connection over the limit is accepted, refused and closed. Netty accepts faster than event loops refuse, so a
 * burst would take the files that the database needs for its next flush. The rest of the burst waits in the backlog.
 */
public final class AcceptGate {
  private static final AttributeKey<Boolean> COUNTED = AttributeKey.valueOf(AcceptGate.class, "counted");

  private final int most;
  private final AtomicInteger open = new AtomicInteger();
  private final Set<Channel> servers = ConcurrentHashMap.newKeySet();
  private final OnAccept onAccept = new OnAccept();

  @Sharable
  private final class OnAccept extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
      count((Channel) accepted);
      context.fireChannelRead(accepted);
      if (open.get() >= most) {
        context.channel().config().setAutoRead(false);
        openAgain();
      }
    }
  }

  /** @param most the greatest number of connections, including those that are being refused */
  public AcceptGate(int most) {
    this.most = most;
  }

  /** Counts the connection, and from now on all others that its server accepts. */
  void onConnection(Channel client) {
    count(client);
    var server = client.parent();
    if (server != null && servers.add(server)) {
      server.closeFuture().addListener(closed -> servers.remove(server));
      server.pipeline().addFirst(onAccept);
    }
  }

  private void count(Channel client) {
    if (client.attr(COUNTED).setIfAbsent(true) == null) {
      open.incrementAndGet();
      client.closeFuture().addListener(closed -> {
        open.decrementAndGet();
        openAgain();
      });
    }
  }

  private void openAgain() {
    if (open.get() < most) {
      for (var server : servers) {
        if (!server.config().isAutoRead()) {
          server.config().setAutoRead(true);
        }
      }
    }
  }
}
