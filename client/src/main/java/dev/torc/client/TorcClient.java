package dev.torc.client;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A client of one cluster. Make one, and share it among all threads.
 *
 * <p>
 * No method blocks. A future completes on the Vert.x context of its caller, if that has one. It fails with a
 * {@link TorcException}, or with the exception of a codec, a resolver or an update. Requests that are open at the same
 * time may take effect in any order.
 */
public final class TorcClient {
  private final Dispatcher dispatcher;
  private final CommandSender sender;

  TorcClient(Dispatcher dispatcher) {
    this.dispatcher = dispatcher;
    this.sender = new CommandSender(dispatcher);
  }

  /** A client with the default settings. See {@link #create(Vertx, String, TorcOptions)}. */
  public static TorcClient create(Vertx vertx, String address) {
    return create(vertx, address, TorcOptions.defaults());
  }

  /**
   * A client that connects in the background. It closes with the verticle that makes it, or else with Vert.x.
   *
   * @param address {@code redis[s]://[user:password@]host[:port],...[/database]}. One node is enough
   * @throws IllegalArgumentException if the address has another form
   */
  public static TorcClient create(Vertx vertx, String address, TorcOptions options) {
    return new TorcClient(new Dispatcher(vertx, ClusterAddress.parse(address, options)));
  }

  /** The keys whose values this codec reads and writes. */
  public <V> TorcKeys<V> keys(Codec<V> codec) {
    return new TorcKeys<>(dispatcher, Objects.requireNonNull(codec, "codec"));
  }

  /** Sends the command with these words. See {@link #send(TorcCommand)}. */
  public Future<TorcReply> send(String name, Object... arguments) {
    return send(TorcCommand.of(name, arguments));
  }

  /**
   * Sends any command. One that changes keys is applied exactly once, also if its node dies. Only a plain {@code SET}
   * or {@code MSET} may store its values twice.
   *
   * @throws IllegalArgumentException if the command needs a connection of its own, such as {@code SUBSCRIBE}
   */
  public Future<TorcReply> send(TorcCommand command) {
    return begin(command).reply();
  }

  /** As {@link #send(TorcCommand)}, for a command that blocks and may be cancelled. */
  public TorcWait begin(TorcCommand command) {
    return sender.send(command, dispatcher::submit);
  }

  /** Runs a Lua script exactly once. Its text is sent only if the cluster lacks it. */
  public Future<TorcReply> eval(String script, List<String> keys, Object... arguments) {
    return sender.eval(script, keys, arguments);
  }

  /** Listens to channels, through any node. It succeeds when a node has confirmed that. */
  public Future<TorcSubscription> subscribe(List<String> channels, TorcSubscriber subscriber) {
    return TorcSubscription.open(dispatcher, TorcCommand.of("SUBSCRIBE", channels.toArray()), subscriber);
  }

  /** As {@link #subscribe}, for the channels that match patterns such as {@code news:*}. */
  public Future<TorcSubscription> subscribeMatching(List<String> patterns, TorcSubscriber subscriber) {
    return TorcSubscription.open(dispatcher, TorcCommand.of("PSUBSCRIBE", patterns.toArray()), subscriber);
  }

  /**
   * Applies commands on keys together, and exactly once. The timeout is that of the first command.
   *
   * @return a reply for each command, which may be an error
   */
  public Future<List<TorcReply>> transaction(List<TorcCommand> commands) {
    return sender.transaction(List.copyOf(commands)).map(TorcReply::asList);
  }

  /** A new session. */
  public TorcSession session() {
    return new TorcSession(dispatcher, sender, List.of());
  }

  /** Continues the session of a token. It fails if the token is damaged or has expired. */
  public Future<TorcSession> resumeSession(String token) {
    var session = new TorcSession(dispatcher, sender, List.of(token));
    return session.token().map(session);
  }

  /**
   * Takes a lock, and renews it until it is released.
   *
   * @param key holds the lock. The key with {@code :fence} behind it counts the fencing tokens
   * @param lease the lock ends so long after its last renewal
   * @param wait how long to try while another client has the lock; zero for one attempt
   * @return empty if another client still has the lock
   */
  public Future<Optional<TorcLock>> tryLock(String key, Duration lease, Duration wait) {
    return TorcLock.acquire(dispatcher, Objects.requireNonNull(key, "key"), TorcOptions.checked("lease", lease),
        wait.isZero() ? wait : TorcOptions.checked("wait", wait));
  }

  /** Opens a connection to a node that answers, for commands such as {@code WATCH} and {@code SUBSCRIBE}. */
  public Future<TorcConnection> connect() {
    return dispatcher.connectAlone();
  }

  /**
   * Refuses new requests, releases all locks, and closes all connections when the open requests have ended. Commands
   * that block fail.
   */
  public Future<Void> close() {
    return dispatcher.close();
  }
}
