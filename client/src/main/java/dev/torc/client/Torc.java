package dev.torc.client;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The client for applications without Vert.x 5. Make one, share it among all threads, and close it at the end. Each
 * request returns a {@code CompletionStage} at once, and {@link TorcFuture#await} blocks for its result.
 */
public final class Torc implements AutoCloseable {
  private final Vertx vertx;
  private final TorcClient client;

  /** As {@link TorcSession}. */
  public static final class Session {
    final TorcSession inner;

    private Session(TorcSession inner) {
      this.inner = inner;
    }

    /** As {@link Torc#send(TorcCommand)}, within this session. */
    public TorcFuture<TorcReply> send(TorcCommand command) {
      return cancellable(inner.begin(command));
    }

    /** See {@link TorcSession#token()}. */
    public TorcFuture<String> token() {
      return new TorcFuture<>(inner.token());
    }
  }

  /** As {@link TorcLock}. */
  public static final class Lock implements AutoCloseable {
    private final TorcLock inner;

    private Lock(TorcLock inner) {
      this.inner = inner;
    }

    /** See {@link TorcLock#fencingToken()}. */
    public long fencingToken() {
      return inner.fencingToken();
    }

    /** See {@link TorcLock#isHeld()}. */
    public boolean isHeld() { return inner.isHeld(); }

    /** See {@link TorcLock#release()}. */
    public TorcFuture<Boolean> release() {
      return new TorcFuture<>(inner.release());
    }

    /** See {@link TorcLock#lost()}. */
    public CompletionStage<Void> lost() {
      return new TorcFuture<>(inner.lost()).minimalCompletionStage();
    }

    /** Releases the lock, and waits for that. */
    @Override
    public void close() {
      release().await();
    }
  }

  private Torc(Vertx vertx, TorcClient client) {
    this.vertx = vertx;
    this.client = client;
  }

  /** A client with the default settings. See {@link #connect(String, TorcOptions)}. */
  public static Torc connect(String address) {
    return connect(address, TorcOptions.defaults());
  }

  /**
   * A client with a thread of its own. It connects in the background.
   *
   * @param address {@code redis[s]://[user:password@]host[:port],...[/database]}. One node is enough
   * @throws IllegalArgumentException if the address has another form
   */
  public static Torc connect(String address, TorcOptions options) {
    var cluster = ClusterAddress.parse(address, options);
    var vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setUseDaemonThread(true)
        .setFileSystemOptions(
            new FileSystemOptions().setFileCachingEnabled(false).setClassPathResolvingEnabled(false)));
    return new Torc(vertx, new TorcClient(new Dispatcher(vertx, cluster)));
  }

  /** The keys whose values this codec reads and writes. */
  public <V> TorcValues<V> keys(Codec<V> codec) {
    return new TorcValues<>(client.keys(codec));
  }

  /** Sends the command with these words. See {@link #send(TorcCommand)}. */
  public TorcFuture<TorcReply> send(String name, Object... arguments) {
    return send(TorcCommand.of(name, arguments));
  }

  /**
   * See {@link TorcClient#send(TorcCommand)}. A command that blocks can be {@linkplain TorcFuture#cancel cancelled}.
   */
  public TorcFuture<TorcReply> send(TorcCommand command) {
    return cancellable(client.begin(command));
  }

  private static TorcFuture<TorcReply> cancellable(TorcWait wait) {
    return new TorcFuture<>(wait.reply(), wait::cancel);
  }

  /** See {@link TorcClient#transaction(List)}. */
  public TorcFuture<List<TorcReply>> transaction(List<TorcCommand> commands) {
    return new TorcFuture<>(client.transaction(commands));
  }

  /** See {@link TorcClient#eval(String, List, Object...)}. */
  public TorcFuture<TorcReply> eval(String script, List<String> keys, Object... arguments) {
    return new TorcFuture<>(client.eval(script, keys, arguments));
  }

  /** See {@link TorcClient#subscribe(List, TorcSubscriber)}. */
  public TorcFuture<TorcSubscription> subscribe(List<String> channels, TorcSubscriber subscriber) {
    return new TorcFuture<>(client.subscribe(channels, subscriber));
  }

  /** See {@link TorcClient#subscribeMatching(List, TorcSubscriber)}. */
  public TorcFuture<TorcSubscription> subscribeMatching(List<String> patterns, TorcSubscriber subscriber) {
    return new TorcFuture<>(client.subscribeMatching(patterns, subscriber));
  }

  /** See {@link TorcClient#session()}. */
  public Session session() {
    return new Session(client.session());
  }

  /** See {@link TorcClient#resumeSession(String)}. */
  public TorcFuture<Session> resumeSession(String token) {
    return new TorcFuture<>(client.resumeSession(token).map(Session::new));
  }

  /** See {@link TorcClient#tryLock(String, Duration, Duration)}. */
  public TorcFuture<Optional<Lock>> tryLock(String key, Duration lease, Duration wait) {
    return new TorcFuture<>(client.tryLock(key, lease, wait).map(taken -> taken.map(Lock::new)));
  }

  /** Releases all locks, waits for the open requests, and ends the client's thread. Commands that block fail. */
  @Override
  public void close() {
    new TorcFuture<>(client.close()).await();
    new TorcFuture<>(vertx.close()).await();
  }
}
