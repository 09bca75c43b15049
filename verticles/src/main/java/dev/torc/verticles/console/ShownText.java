package dev.torc.verticles.console;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.QuotedWord;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Keys and values as the console shows and takes them. Printable UTF-8 stands for itself. Other bytes stand in quotes,
 * as redis-cli prints them.
 */
final class ShownText {
  private static final int UNDECODED = 0xFFFD;

  private ShownText() {}

  static String of(Bytes bytes) {
    var text = new String(bytes.array(), StandardCharsets.UTF_8);
    boolean isPlain = !text.isEmpty() && !text.startsWith("\"") && text.equals(text.strip())
        && text.codePoints().allMatch(ShownText::isPrintable);
    return isPlain ? text : QuotedWord.of(bytes);
  }

  private static boolean isPrintable(int character) {
    return character != UNDECODED && !Character.isISOControl(character)
        && Character.getType(character) != Character.FORMAT;
  }

  /** Empty if the text begins with a quote, but is not one word in quotes. */
  static Optional<Bytes> parse(String text) {
    var bytes = Bytes.of(text.getBytes(StandardCharsets.UTF_8));
    return text.startsWith("\"") ? QuotedWord.parse(bytes) : Optional.of(bytes);
  }
}
