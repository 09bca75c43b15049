package dev.torc.cluster.data.batch;

import dev.torc.protocol.Bytes;
import java.util.List;

/**
 * A batch as one replica gets it.
 *
 * @param keys those that this replica holds
 * @param replies of all requests that must not be applied again
 * @param encoded the binary form of the other fields, which is sent and stored as it is; empty if it is not known
 */
public record Batch(BatchHeader header, List<KeyPart> keys, List<KeptReply> replies, Bytes encoded) {
  private static final int MAX_ENCODED_BYTES = 32 << 10;

  public Batch(BatchHeader header, List<KeyPart> keys, List<KeptReply> replies) {
    this(header, keys, replies, Bytes.EMPTY);
  }

  /** All that a recovery knows of a batch. */
  public static Batch of(BatchHeader header) {
    return new Batch(header, List.of(), List.of());
  }

  public Batch withoutKeys() {
    return new Batch(header, List.of(), replies);
  }

  /** The size of names, values and replies. */
  public long bytes() {
    long bytes = 0;
    for (var key : keys) {
      bytes += key.bytes();
    }
    for (var kept : replies) {
      bytes += kept.reply().isPresent() ? kept.reply().get().size() : 0;
    }
    return bytes;
  }

  /** The binary form of large values would double the memory of the batch. That of many small keys adds little. */
  public boolean mayKeepEncoded() {
    return bytes() <= MAX_ENCODED_BYTES;
  }

  public Batch withEncoded(Bytes form) {
    return new Batch(header, keys, replies, form);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Batch it && header.equals(it.header) && keys.equals(it.keys) && replies.equals(it.replies);
  }

  @Override
  public int hashCode() {
    return header.hashCode();
  }
}
