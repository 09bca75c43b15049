package dev.torc.client;

import io.vertx.core.Future;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/** Listens to channels until it is closed. It moves to another node if its node dies, hangs or is cut off. */
public final class TorcSubscription implements AutoCloseable {
  private static final long LOOK_MILLIS = 1_000;
  private static final long RETRY_MILLIS = 100;
  private static final Duration SILENCE = Duration.ofSeconds(2);

  private final Dispatcher dispatcher;
  private final TorcCommand command;
  private final TorcSubscriber subscriber;
  /** Null before the first one. */
  private volatile WatchedConnection watched;
  private volatile boolean isClosed;

  /** A connection, and the last ring that its node has shown. Only the client's event loop changes it. */
  private static final class WatchedConnection {
    private final TorcConnection connection;
    private String version = "";
    private boolean isCutOff;

    private WatchedConnection(TorcConnection connection) {
      this.connection = connection;
    }

    /** Silence closes the connection. An error shows that the node is alive. */
    private Future<WatchedConnection> look() {
      return connection.send(TorcCommand.of("KV.RING", version).within(SILENCE)).map(ring -> {
        if (!ring.field("nodes").isNil()) {
          version = ring.field("version").asText();
          isCutOff = ClientRing.isMinority(ring.field("nodes").asList());
        }
        return this;
      }).otherwise(this);
    }

    private boolean isOpen() { return !connection.closed().isComplete(); }
  }

  private TorcSubscription(Dispatcher dispatcher, TorcCommand command, TorcSubscriber subscriber) {
    this.dispatcher = dispatcher;
    this.command = command;
    this.subscriber = Objects.requireNonNull(subscriber, "subscriber");
  }

  static Future<TorcSubscription> open(Dispatcher dispatcher, TorcCommand command, TorcSubscriber subscriber) {
    var subscription = new TorcSubscription(dispatcher, command, subscriber);
    var result = NodeSocket.<TorcSubscription>promise();
    dispatcher.belongings.add(subscription, () -> {
      subscription.close();
      return Future.succeededFuture();
    });
    dispatcher.context.runOnContext(nothing -> subscription.move().onFailure(failure -> subscription.close())
        .onSuccess(moved -> subscription.watch(LOOK_MILLIS)).map(subscription).onComplete(result));
    return result.future();
  }

  /** If no node reaches a majority, the subscription stays where it is. */
  private Future<Void> move() {
    return dispatcher.connectAlone().compose(connection -> new WatchedConnection(connection).look()).compose(next -> {
      var old = watched;
      if (old != null && old.isOpen() && next.isCutOff) {
        return next.connection.close();
      }
      watched = next;
      Optional.ofNullable(old).ifPresent(it -> it.connection.close());
      return isClosed
          ? next.connection.close()
          : next.connection.onPush(this::onPush).send(command).onFailure(failure -> next.connection.close())
              .onSuccess(confirmed -> Optional.ofNullable(old).ifPresent(it -> subscriber.onGap())).mapEmpty();
    });
  }

  /** The end of the connection shortens the wait for the next look. */
  private void watch(long leftMillis) {
    if (isClosed) {
      return;
    }
    dispatcher.context.setTimer(RETRY_MILLIS, timer -> {
      if (watched.isOpen() && leftMillis > RETRY_MILLIS) {
        watch(leftMillis - RETRY_MILLIS);
      } else if (!isClosed) {
        watched.look().compose(it -> it.isOpen() && !it.isCutOff ? Future.succeededFuture() : move())
            .onComplete(looked -> watch(LOOK_MILLIS));
      }
    });
  }

  private void onPush(TorcReply push) {
    var parts = push.asList();
    if (!isClosed && parts.getFirst().asText().endsWith("message")) {
      subscriber.onMessage(parts.get(parts.size() - 2).asText(), parts.getLast());
    }
  }

  /** Ends the subscription. It does not block. */
  @Override
  public void close() {
    isClosed = true;
    dispatcher.belongings.remove(this);
    Optional.ofNullable(watched).ifPresent(it -> it.connection.close());
  }
}
