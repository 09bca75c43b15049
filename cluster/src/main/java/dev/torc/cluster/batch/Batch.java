package dev.torc.cluster.batch;

import java.util.List;

/**
 * A batch as one replica gets it.
 *
 * @param keys those that this replica holds
 * @param replies of all requests that must not be applied again
 */
public record Batch(BatchHeader header, List<KeyPart> keys, List<KeptReply> replies) {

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
}
