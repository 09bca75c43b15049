package dev.torc.client;

import io.netty.channel.socket.DuplexChannel;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.ConnectOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One connection to a node. The commands of one turn of the event loop share a write, and each reply goes to the
 * receiver of its command. Only its event loop uses it.
 */
final class NodeSocket {
  private static final int FIRST_BYTES = 1 << 10;
  private static final int KEPT_BYTES = 256 << 10;
  private static final int HEADER_BYTES = 16;
  private static final long LEAST_ATTEMPT_MILLIS = 1_000;

  /** Gets exactly one of the two events for each of its commands. */
  interface Receiver {
    void onReply(TorcReply reply);

    void onLost(Throwable cause);
  }

  private final ContextInternal context;
  private final NetSocket socket;
  private final ReplyParser parser = new ReplyParser(this::onReply, push -> this.onPush.accept(push));
  private final Deque<Receiver> receivers = new ArrayDeque<>();
  private final Promise<Throwable> closed = Promise.promise();
  private final Handler<Void> flush = nothing -> flush();
  private Consumer<TorcReply> onPush = push -> {};
  private byte[] out = new byte[FIRST_BYTES];
  private int size;
  private boolean hasHungUp;
  private boolean isClosedByNode;
  /** When bytes last arrived, or when a command followed a time without any. */
  private long activeNanos = System.nanoTime();

  private NodeSocket(ContextInternal context, NetSocket socket) {
    this.context = context;
    this.socket = socket;
    socket.handler(this::onData).exceptionHandler(this::onEnd)
        .closeHandler(nothing -> onEnd(new IOException("the connection was closed")));
  }

  private void onEnd(Throwable cause) {
    isClosedByNode |= !isClosed();
    close(cause);
  }

  /** The event loop of the caller, if it is one. Then its requests change no thread. */
  static ContextInternal loopOf(Vertx vertx) {
    return Vertx.currentContext() instanceof ContextInternal own && own.isEventLoopContext()
        && own.owner().equals(vertx)
            ? own.unwrap()
            : ((VertxInternal) vertx).createEventLoopContext();
  }

  /** A promise that completes on the context of the caller, if it has one. */
  static <T> Promise<T> promise() {
    return Vertx.currentContext() instanceof ContextInternal own ? own.promise() : Promise.promise();
  }

  /**
   * Connects to the first address of the host that answers, logs in and selects the database. A refusal of the node
   * fails it with a rejection.
   *
   * @param expected what the server must prove before the login
   */
  static Future<NodeSocket> open(ContextInternal context, NetClient client, ClusterAddress.Host host,
      ClusterAddress cluster, RingIdentity expected, long timeoutMillis) {
    var tried = new HashSet<InetAddress>();
    BiFunction<List<InetAddress>, Throwable, Future<NodeSocket>> inTurn = (addresses, earlier) -> {
      long eachMillis = Math.max(timeoutMillis / Math.max(1, addresses.size()),
          Math.min(timeoutMillis, LEAST_ATTEMPT_MILLIS));
      Future<NodeSocket> opened = Future.failedFuture(earlier);
      for (var address : addresses) {
        var target = new ConnectOptions().setHost(host.name()).setPort(host.port())
            .setRemoteAddress(SocketAddress.inetSocketAddress(new InetSocketAddress(address, host.port())));
        opened = opened
            .recover(failure -> (failure instanceof TorcException.Rejected it && it.isFinal()) || !tried.add(address)
                ? Future.failedFuture(failure)
                : openAt(context, client, target, cluster, eachMillis,
                    socket -> expected.demandProof(socket, host)));
      }
      return opened;
    };
    // The resolver of Vert.x takes only the first line of a name in /etc/hosts, so that of the system follows.
    return context.owner().nameResolver().resolveAll(host.name())
        .compose(found -> inTurn
            .apply(found.stream().map(InetSocketAddress::getAddress).toList(), new UnknownHostException(host.name()))
            .recover(failure -> context.executeBlocking(() -> List.of(InetAddress.getAllByName(host.name())), false)
                .otherwise(List.of()).compose(more -> inTurn.apply(more, failure))));
  }

  private static Future<NodeSocket> openAt(ContextInternal context, NetClient client, ConnectOptions target,
      ClusterAddress cluster, long timeoutMillis, Function<NodeSocket, Future<Void>> beforeLogin) {
    var options = cluster.options();
    if (options.tls != null) {
      var tls = options.tls.copy();
      tls.setHostnameVerificationAlgorithm(Objects.requireNonNullElse(tls.getHostnameVerificationAlgorithm(), "HTTPS"));
      target.setSsl(true).setSslOptions(tls);
    }
    target.setTimeout((int) Math.min(Integer.MAX_VALUE, timeoutMillis));
    return client.connect(target).map(socket -> new NodeSocket(context, socket)).compose(opened -> {
      long timer = context.setTimer(timeoutMillis,
          fired -> opened.close(new IOException("the login got no answer in " + timeoutMillis + " ms")));
      var hello = options.user.isEmpty() && options.password.isEmpty()
          ? TorcCommand.words("HELLO", 3, "SETNAME", options.name)
          : TorcCommand.words("HELLO", 3, "AUTH", options.user.isEmpty() ? "default" : options.user, options.password,
              "SETNAME", options.name);
      return beforeLogin.apply(opened).compose(proved -> opened.demand(hello))
          .compose(greeted -> opened.select(cluster.database()))
          .onComplete(ended -> context.owner().cancelTimer(timer)).onFailure(opened::close).map(opened);
    });
  }

  /** After KV.RING, a connection has all databases at any port. */
  private Future<TorcReply> select(int database) {
    return database == 0
        ? Future.succeededFuture()
        : ask(TorcCommand.words("KV.RING")).compose(ring -> demand(TorcCommand.words("SELECT", database)));
  }

  /** The reply, which may be an error. */
  Future<TorcReply> ask(byte[][] words) {
    var reply = Promise.<TorcReply>promise();
    send(words, new Receiver() {
      @Override
      public void onReply(TorcReply it) {
        reply.complete(it);
      }

      @Override
      public void onLost(Throwable cause) {
        reply.fail(cause);
      }
    });
    return reply.future();
  }

  /**
   * For a command that only an error answers. The reply to another command behind it shows that there is none.
   *
   * @param marker a command that does not fail
   */
  Future<TorcReply> askWithoutReply(byte[][] words, byte[][] marker) {
    var first = ask(words);
    ask(marker);
    var ofMarker = receivers.peekLast();
    return first.map(reply -> {
      if (reply.isError()) {
        return reply;
      }
      receivers.remove(ofMarker);
      return TorcReply.NIL;
    });
  }

  /** Fails if the reply is an error. */
  Future<TorcReply> demand(byte[][] words) {
    return ask(words).compose(reply -> reply.isError()
        ? Future.failedFuture(new TorcException.Rejected(reply.asText()))
        : Future.succeededFuture(reply));
  }

  void send(byte[][] words, Receiver receiver) {
    if (isClosed()) {
      receiver.onLost(closed.future().result());
      return;
    }
    if (receivers.isEmpty()) {
      activeNanos = System.nanoTime();
    }
    if (size == 0) {
      context.runOnContext(flush);
    }
    receivers.add(receiver);
    header('*', words.length, 0);
    for (var word : words) {
      header('$', word.length, word.length);
      System.arraycopy(word, 0, out, size, word.length);
      size += word.length;
      endLine();
    }
  }

  /** Also makes room for the bytes that follow. */
  private void header(char type, int number, int following) {
    int needed = size + HEADER_BYTES + following;
    if (needed > out.length) {
      out = Arrays.copyOf(out, needed + needed / 2);
    }
    out[size++] = (byte) type;
    int digits = 1;
    for (int rest = number; rest >= 10; rest /= 10) {
      digits++;
    }
    for (int i = digits - 1, rest = number; i >= 0; i--, rest /= 10) {
      out[size + i] = (byte) ('0' + rest % 10);
    }
    size += digits;
    endLine();
  }

  private void endLine() {
    out[size++] = '\r';
    out[size++] = '\n';
  }

  private void flush() {
    if (!isClosed()) {
      socket.write(Buffer.buffer(size).appendBytes(out, 0, size));
    }
    size = 0;
    out = out.length > KEPT_BYTES ? new byte[FIRST_BYTES] : out;
  }

  private void onData(Buffer data) {
    activeNanos = System.nanoTime();
    try {
      parser.feed(data);
    } catch (IOException malformed) {
      close(malformed);
    }
  }

  private void onReply(TorcReply reply) {
    if (receivers.isEmpty()) {
      close(new IOException("the node has sent a reply without a command: " + reply));
    } else {
      receivers.remove().onReply(reply);
    }
  }

  void onPush(Consumer<TorcReply> handler) {
    onPush = handler;
  }

  /** The number of commands without a reply. */
  int awaited() {
    return receivers.size();
  }

  long activeNanos() {
    return activeNanos;
  }

  /** Whether the node reads more slowly than the client writes. */
  boolean isFull() {
    return hasHungUp || socket.writeQueueFull();
  }

  /** Closes the sending side. The node then ends the wait of a command, answers it, and closes the connection. */
  void hangUp() {
    if (!hasHungUp) {
      hasHungUp = true;
      var channel = (DuplexChannel) ((NetSocketInternal) socket).channelHandlerContext().channel();
      context.runOnContext(behindFlush -> socket.write(Buffer.buffer()).onSuccess(sent -> channel.shutdownOutput()));
    }
  }

  boolean isClosed() { return closed.future().isComplete(); }

  /** False if it is open, or if the client has closed it. */
  boolean isClosedByNode() { return isClosedByNode; }

  /** Succeeds with the cause, before the receivers learn of it. */
  Future<Throwable> closed() {
    return closed.future();
  }

  /** Does not wait for unsent bytes, because the node may never read them. */
  void close(Throwable cause) {
    if (closed.tryComplete(cause)) {
      ((NetSocketInternal) socket).channelHandlerContext().close();
      while (!receivers.isEmpty()) {
        receivers.remove().onLost(cause);
      }
    }
  }
}
