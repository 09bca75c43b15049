package dev.torc.cluster.wire;

import dev.torc.cluster.message.Format;
import dev.torc.cluster.message.PeerMessage;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.ring.SlotSet;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.TreeStep;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * What the two ends of a connection send beside their {@link PeerMessage}s. From format 5 on, each is a message of one
 * byte.
 *
 * <p>
 * Format 4 knows no signals. It gets a comparison of trees of another ring as its ping. Its event loop refuses that at
 * once, without storage and without a metric, and the refusal is the pong.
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

  /** The ids of requests begin at a random number, so none of them is this one. */
  private static final long ID = 0x70696e6770696e67L;
  private static final byte[] FOURTH_PING = PeerCodec.encode(new PeerMessage.Perform(ID, Long.MAX_VALUE / 2, 0,
      new TreeStep.Compare(new TreeStep.Scope(new NodeId(ID), ID, ID, 0), SlotSet.ALL, List.of())), Format.FOURTH);
  /** The kind and the id. */
  private static final byte[] FOURTH_PONG = Arrays.copyOf(PeerCodec.encode(
      new PeerMessage.Performed(ID, 0, new StoreAnswer.Confirmed(false)), Format.FOURTH), 1 + Long.BYTES);

  /** In format 4, only the end that has connected may send a signal, and only a ping. */
  public byte[] encode(int format) {
    return format > Format.FOURTH ? new byte[] {(byte) (FIRST_KIND + ordinal())} : FOURTH_PING.clone();
  }

  /** Empty for any other message. */
  public static Optional<LinkSignal> in(byte[] message, int format) {
    if (format <= Format.FOURTH) {
      int length = FOURTH_PONG.length;
      return message.length > length && Arrays.equals(message, 0, length, FOURTH_PONG, 0, length)
          ? Optional.of(PONG)
          : Optional.empty();
    }
    int ordinal = message.length == 1 ? message[0] - FIRST_KIND : -1;
    return ordinal >= 0 && ordinal < ALL.size() ? Optional.of(ALL.get(ordinal)) : Optional.empty();
  }
}
