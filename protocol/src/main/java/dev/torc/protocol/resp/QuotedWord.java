package dev.torc.protocol.resp;

import dev.torc.protocol.Bytes;
import java.util.Optional;

/**
 * Any bytes as one word in double quotes, as redis-cli prints them. All characters are printable ASCII, so the word can
 * neither end a line nor control a terminal. {@link InlineWords} reads it.
 */
public final class QuotedWord {
  private QuotedWord() {}

  public static String of(Bytes bytes) {
    var word = new StringBuilder(bytes.size() + 2).append('"');
    for (byte b : bytes.array()) {
      switch (b) {
        case '\\', '"' -> word.append('\\').append((char) b);
        case '\n' -> word.append("\\n");
        case '\r' -> word.append("\\r");
        case '\t' -> word.append("\\t");
        case '\b' -> word.append("\\b");
        case 7 -> word.append("\\a");
        default -> {
          if (b >= ' ' && b <= '~') {
            word.append((char) b);
          } else {
            word.append("\\x").append(Character.forDigit(b >> 4 & 15, 16)).append(Character.forDigit(b & 15, 16));
          }
        }
      }
    }
    return word.append('"').toString();
  }

  /** The reverse of {@link #of}. Empty if the text is not one word. */
  public static Optional<Bytes> parse(Bytes text) {
    var words = InlineWords.split(text.array(), 0, text.size());
    return words == null || words.size() != 1 ? Optional.empty() : Optional.of(words.getFirst());
  }
}
