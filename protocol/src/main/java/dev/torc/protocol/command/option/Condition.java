package dev.torc.protocol.command.option;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.Payload;
import dev.torc.protocol.Xxh3;
import java.util.Optional;

/**
 * The condition of a compare-and-set on a key's value, as in <a href="https://redis.io/commands/set">Redis 8.4</a> and
 * Valkey.
 *
 * @param operand the value for IFEQ and IFNE; the 16 hexadecimal digits, in either case, for IFDEQ and IFDNE; otherwise
 *   empty
 */
public record Condition(Kind kind, Bytes operand) {
  public static final Condition ALWAYS = new Condition(Kind.ALWAYS, Bytes.EMPTY);
  public static final Condition NX = new Condition(Kind.NX, Bytes.EMPTY);
  public static final Condition XX = new Condition(Kind.XX, Bytes.EMPTY);

  /** If the key does not exist, XX, IFEQ and IFDEQ are false, and all others are true. */
  public enum Kind {
    ALWAYS,
    /** The key does not exist. */
    NX,
    /** The key exists. */
    XX,
    /** The value equals the operand. */
    IFEQ,
    /** The value does not equal the operand. */
    IFNE,
    /** The value's {@link Xxh3} equals the operand. */
    IFDEQ,
    /** The value's {@link Xxh3} does not equal the operand. */
    IFDNE;

    public boolean comparesDigests() {
      return this == IFDEQ || this == IFDNE;
    }
  }

  public Condition {
    if (kind.comparesDigests() && !isDigest(operand)) {
      throw new IllegalArgumentException("'" + operand + "' is not a digest; allowed: 16 hexadecimal digits");
    }
  }

  /** @param current the current value; empty if the key does not exist */
  public boolean holds(Optional<? extends Payload> current) {
    return switch (kind) {
      case ALWAYS -> true;
      case NX -> current.isEmpty();
      case XX -> current.isPresent();
      case IFEQ -> current.isPresent() && current.get().isEqualTo(operand);
      case IFNE -> current.isEmpty() || !current.get().isEqualTo(operand);
      case IFDEQ -> current.isPresent() && Xxh3.hash(current.get().bytes()) == digest();
      case IFDNE -> current.isEmpty() || Xxh3.hash(current.get().bytes()) != digest();
    };
  }

  private long digest() {
    return Long.parseUnsignedLong(operand.text(), 16);
  }

  public static boolean isDigest(Bytes word) {
    boolean digits = word.size() == 16;
    for (int i = 0; digits && i < word.size(); i++) {
      digits = Character.digit(word.at(i), 16) >= 0;
    }
    return digits;
  }
}
