package dev.torc.verticles.client.connection;

import dev.torc.verticles.client.socket.ClientSocket;

/**
 * Closes a connection from this side. The node reads no more commands, answers the earlier ones, and closes the
 * connection.
 *
 * <p>
 * If the client still sends, a close resets the connection, and the client loses the replies that it has not read. So
 * the node discards what arrives, within limits. After QUIT it ends only its sending side, and waits for the client to
 * close. After a protocol error, and when the node stops, it waits only while data arrives.
 */
final class GracefulClose {
  private static final int LOOK_MILLIS = 50;
  private static final int MOST_LOOKS = 40;
  private static final long CLIENT_MILLIS = 5_000;

  private final ClientSocket socket;
  private final ClientLoop loop;
  private final Runnable onHalfClosed;
  private boolean begun;
  private boolean isRetired;
  private boolean lingers;
  private boolean awaitsClient;
  private boolean isAnswered;
  private long discardedBytes;

  /** @param onHalfClosed called when the connection no longer counts as a client */
  GracefulClose(ClientSocket socket, ClientLoop loop, Runnable onHalfClosed) {
    this.socket = socket;
    this.loop = loop;
    this.onHalfClosed = onHalfClosed;
  }

  boolean isBegun() { return begun; }

  /** @param patient whether to wait for data that the client may still be sending */
  void begin(boolean patient) {
    begun = true;
    lingers |= patient;
  }

  /** @param hasHungUp whether the client has closed its side already */
  void beginInOrder(boolean hasHungUp) {
    awaitsClient |= !begun && !hasHungUp;
    begun = true;
  }

  /** The node is about to stop, so it waits for no idle client. */
  void onRetire() {
    isRetired = true;
    begin(true);
    stopWaiting();
  }

  boolean isRetired() { return isRetired; }

  /** @param bytes 0 at the end of the input */
  void onData(int bytes) {
    discardedBytes += bytes;
    if (bytes == 0) {
      stopWaiting();
    }
  }

  private void stopWaiting() {
    if (awaitsClient && isAnswered) {
      socket.close();
    }
    awaitsClient = false;
  }

  /**
   * Called when everything is answered.
   *
   * @param isSent whether the system has taken all replies. If not, another call follows
   */
  void onAnswered(boolean isSent) {
    if (isAnswered || awaitsClient && !isSent) {
      return;
    }
    isAnswered = true;
    if (awaitsClient) {
      onHalfClosed.run();
      socket.endOutput(CLIENT_MILLIS);
    } else if (lingers) {
      linger(MOST_LOOKS);
    } else {
      socket.close();
    }
  }

  private void linger(int looks) {
    long before = discardedBytes;
    loop.later(LOOK_MILLIS, () -> {
      if (looks == 0 || discardedBytes == before) {
        socket.close();
      } else {
        linger(looks - 1);
      }
    });
  }
}
