package dev.torc.client;

import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;

/** Any command of Torc, as its words. It is immutable. */
public final class TorcCommand {
  final String name;
  final byte[][] words;
  /** Null for that of the client. */
  final Duration timeout;
  final boolean isAtMostOnce;

  private TorcCommand(String name, byte[][] words, Duration timeout, boolean isAtMostOnce) {
    this.name = name;
    this.words = words;
    this.timeout = timeout;
    this.isAtMostOnce = isAtMostOnce;
  }

  /**
   * The command with these words.
   *
   * @param name one word; a subcommand is the first argument
   * @param arguments texts, numbers, byte arrays or buffers
   */
  public static TorcCommand of(String name, Object... arguments) {
    var words = new byte[1 + arguments.length][];
    words[0] = word(name);
    for (int i = 0; i < arguments.length; i++) {
      words[1 + i] = arguments[i] instanceof byte[] bytes ? bytes.clone() : word(arguments[i]);
    }
    return new TorcCommand(name.toUpperCase(Locale.ROOT), words, null, false);
  }

  /** The same command with a timeout of its own. The time for which a command blocks is added. */
  public TorcCommand within(Duration newTimeout) {
    return new TorcCommand(name, words, TorcOptions.checked("timeout", newTimeout), isAtMostOnce);
  }

  /**
   * The same command without a request id. It may then merge, if the level or the policy of its keys says so. The
   * client does not repeat it once it may have been applied.
   */
  public TorcCommand atMostOnce() {
    return new TorcCommand(name, words, timeout, true);
  }

  static byte[][] words(Object... parts) {
    var words = new byte[parts.length][];
    for (int i = 0; i < parts.length; i++) {
      words[i] = word(parts[i]);
    }
    return words;
  }

  static byte[] word(Object part) {
    return switch (part) {
      case byte[] bytes -> bytes;
      case CharSequence text -> text.toString().getBytes(StandardCharsets.UTF_8);
      case Number number -> number.toString().getBytes(StandardCharsets.US_ASCII);
      case Buffer buffer -> buffer.getBytes();
      case null, default -> throw new IllegalArgumentException("an argument of "
          + (part == null ? "null" : part.getClass()) + " is not allowed; allowed: String, Number, byte[], Buffer");
    };
  }

  /** The word at this place in upper case; empty if there is none, or if it is too long for an option. */
  String option(int place) {
    return place >= words.length || words[place].length > 32
        ? ""
        : new String(words[place], StandardCharsets.UTF_8).toUpperCase(Locale.ROOT);
  }

  /** The name alone, because an argument may be a password. */
  @Override
  public String toString() {
    return name;
  }
}
