package dev.torc.client;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.net.NetClientOptions;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * One connection to one node, for commands that depend on either. Its commands keep their order. It neither reconnects
 * nor repeats a command, and a timeout closes it.
 */
public final class TorcConnection {
  /** Each user may send it. */
  private static final byte[][] HELLO = TorcCommand.words("HELLO");

  private final ContextInternal context;
  private final NodeSocket socket;
  private final TorcOptions options;
  private final Promise<Void> closed = NodeSocket.promise();
  private final AtomicInteger openCommands = new AtomicInteger();
  private final AtomicLong openBytes = new AtomicLong();

  private TorcConnection(ContextInternal context, NodeSocket socket, TorcOptions options) {
    this.context = context;
    this.socket = socket;
    this.options = options;
  }

  /**
   * Connects to the first node of an address, and logs in.
   *
   * @param address as for {@link TorcClient#create(Vertx, String, TorcOptions)}
   * @param options of which user, TLS, name, timeout and limits apply
   */
  public static Future<TorcConnection> open(Vertx vertx, String address, TorcOptions options) {
    var cluster = ClusterAddress.parse(address, options);
    return open(vertx, cluster.seeds().getFirst(), cluster, RingIdentity.UNKNOWN);
  }

  static Future<TorcConnection> open(Vertx vertx, ClusterAddress.Host host, ClusterAddress cluster,
      RingIdentity expected) {
    var context = NodeSocket.loopOf(vertx);
    var client = vertx.createNetClient(new NetClientOptions().setTcpKeepAlive(true));
    var result = NodeSocket.<NodeSocket>promise();
    context.runOnContext(nothing -> NodeSocket
        .open(context, client, host, cluster, expected, cluster.options().timeout.toMillis())
        .onComplete((socket, failure) -> result.complete(socket,
            failure == null || failure instanceof TorcException
                ? failure
                : new TorcException.Unavailable(host + ": " + failure.getMessage(), failure))));
    return result.future().onFailure(failure -> client.close()).map(socket -> {
      var connection = new TorcConnection(context, socket, cluster.options());
      socket.closed().eventually(client::close).onComplete(ended -> connection.closed.complete());
      return connection;
    });
  }

  /** Sends the command with these words. See {@link #send(TorcCommand)}. */
  public Future<TorcReply> send(String name, Object... arguments) {
    return send(TorcCommand.of(name, arguments));
  }

  /**
   * Sends any command. One that blocks needs a {@linkplain TorcCommand#within timeout} above its wait. The reply to
   * {@code SUBSCRIBE} and its relatives is nil, and their confirmations are pushes.
   */
  public Future<TorcReply> send(TorcCommand command) {
    var result = NodeSocket.<TorcReply>promise();
    long bytes = Stream.of(command.words).mapToLong(word -> word.length).sum();
    int commands = openCommands.incrementAndGet();
    long allBytes = openBytes.addAndGet(bytes);
    if (commands > options.maxOpenRequests || allBytes > options.maxOpenBytes) {
      result.fail(new TorcException.Overloaded("the connection would have " + commands + " open commands with "
          + allBytes + " bytes; allowed: " + options.maxOpenRequests + " and " + options.maxOpenBytes));
    } else {
      context.runOnContext(nothing -> ask(command).onComplete(result));
    }
    return result.future().andThen(ended -> {
      openCommands.decrementAndGet();
      openBytes.addAndGet(-bytes);
    });
  }

  private Future<TorcReply> ask(TorcCommand command) {
    if (socket.isClosed()) {
      return Future.failedFuture(new TorcException.Unavailable("the connection is closed", socket.closed().result()));
    }
    long millis = (command.timeout == null ? options.timeout : command.timeout).toMillis();
    long timer = context.setTimer(millis, fired -> socket.close(new IOException("no reply in " + millis + " ms")));
    return (command.name.endsWith("SUBSCRIBE")
        ? socket.askWithoutReply(command.words, HELLO)
        : socket.ask(command.words))
        .transform(ended -> {
          context.owner().cancelTimer(timer);
          if (ended.failed()) {
            return Future.failedFuture(new TorcException.Uncertain(ended.cause().getMessage(), ended.cause()));
          }
          return ended.result().isError()
              ? Future.failedFuture(failure(ended.result().asText()))
              : Future.succeededFuture(ended.result());
        });
  }

  private static TorcException failure(String error) {
    var code = TorcReply.codeOf(error);
    return code.equals("UNCERTAIN")
        ? new TorcException.Uncertain(error, null)
        : TorcReply.REFUSALS.contains(code)
            ? new TorcException.Unavailable(error, null)
            : new TorcException.Rejected(error);
  }

  /** The handler gets each push, such as a message of a channel. It runs on an event loop, and must not block. */
  public TorcConnection onPush(Handler<TorcReply> handler) {
    context.runOnContext(nothing -> socket.onPush(push -> context.dispatch(push, handler)));
    return this;
  }

  /** Succeeds when the connection has ended, for any reason. */
  public Future<Void> closed() {
    return closed.future();
  }

  /** Ends the connection. Commands without a reply fail. */
  public Future<Void> close() {
    if (!socket.isClosed()) {
      context.runOnContext(nothing -> socket.close(new IOException("the connection was closed")));
    }
    return closed();
  }
}
