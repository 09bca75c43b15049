package dev.torc.cluster.network.wire;

import dev.torc.cluster.network.message.PeerMessage;
import java.util.List;
import java.util.Optional;

/**
 * What the two ends of a connection send beside their {@link PeerMessage}s. Each is a message of one byte.
 */
public enum LinkSignal {
  PING,
  /** The answer to the oldest ping without one. */
  PONG,
  /** The sender runs, but cannot see a ping. It receives a long message, or it waits for memory. */
  ALIVE;

  /** Above the kinds of {@link PeerCodec}. */
  private static final int FIRST_KIND = 0x70;
  private static final List<LinkSignal> ALL = List.of(values());

  public byte[] encode() {
    return new byte[] {(byte) (FIRST_KIND + ordinal())};
  }

  /** Empty for any other message. */
  public static Optional<LinkSignal> in(byte[] message) {
    int ordinal = message.length == 1 ? message[0] - FIRST_KIND : -1;
    return ordinal >= 0 && ordinal < ALL.size() ? Optional.of(ALL.get(ordinal)) : Optional.empty();
  }
}
