package dev.torc.cluster.sim.history;

import dev.torc.cluster.data.version.Content;
import dev.torc.protocol.Bytes;

/**
 * Each write has a number, which its content carries. A value begins with the number. A tombstone has it as its expiry
 * time, which has no other use.
 */
public final class WriteNumbers {
  private WriteNumbers() {}

  public static Content tombstone(long number) {
    return new Content(true, Bytes.EMPTY, number + 1);
  }

  public static Bytes value(long number, int bytes) {
    var text = new StringBuilder("w" + number + ':');
    while (text.length() < bytes) {
      text.append('.');
    }
    return Bytes.of(text.toString());
  }

  /** The number of the write, or -1 if no client made it. */
  public static long of(Content content) {
    if (content.isTombstone()) {
      return content.expiresAtMillis() - 1;
    }
    var text = content.value().text();
    return text.startsWith("w") ? Long.parseLong(text.substring(1, text.indexOf(':'))) : -1;
  }
}
