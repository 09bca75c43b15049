package dev.torc.verticles.console;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.QuotedWord;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * Keys and values as the console shows and takes them. Printable UTF-8 stands for itself. A text with other bytes
 * stands in quotes, and has the escapes of redis-cli for these bytes.
 */
final class ShownText {
  private static final int UNDECODED = 0xFFFD;
  /** Line ends, the tab, and the two joiners that emoji and some scripts need. */
  private static final String ALSO_IN_VALUES = "\n\r\t\u200C\u200D";

  private ShownText() {}

  /** In one line. {@link #parse} returns the same bytes. */
  static String of(Bytes bytes) {
    var text = new String(bytes.array(), StandardCharsets.UTF_8);
    return text.equals(text.strip()) && isPlain(text, ShownText::isPrintable) ? text : quoted(bytes);
  }

  /** It keeps its lines. */
  static String ofValue(Bytes bytes) {
    var text = new String(bytes.array(), StandardCharsets.UTF_8);
    return !text.isBlank() && isPlain(text, it -> isPrintable(it) || ALSO_IN_VALUES.indexOf(it) >= 0)
        ? text
        : quoted(bytes);
  }

  /** At most so many bytes of a value. The end is never inside a character. */
  static Bytes beginning(Bytes bytes, int maxBytes) {
    if (bytes.size() <= maxBytes) {
      return bytes;
    }
    int end = maxBytes;
    while (end > maxBytes - 3 && (bytes.at(end) & 0xC0) == 0x80) {
      end--;
    }
    return bytes.slice(0, end);
  }

  private static boolean isPlain(String text, IntPredicate isAllowed) {
    return !text.isEmpty() && !text.startsWith("\"") && text.codePoints().allMatch(isAllowed);
  }

  private static String quoted(Bytes bytes) {
    var word = new StringBuilder("\"");
    var decoder = StandardCharsets.UTF_8.newDecoder();
    var in = ByteBuffer.wrap(bytes.array());
    var run = CharBuffer.allocate(bytes.size());
    while (in.hasRemaining()) {
      decoder.reset().decode(in, run.clear(), true);
      run.flip().codePoints().forEach(it -> word.append(it > '~' && isPrintable(it)
          ? Character.toString(it)
          : escaped(Character.toString(it).getBytes(StandardCharsets.UTF_8))));
      if (in.hasRemaining()) {
        word.append(escaped(in.get()));
      }
    }
    return word.append('"').toString();
  }

  private static String escaped(byte... bytes) {
    var word = QuotedWord.of(Bytes.of(bytes));
    return word.substring(1, word.length() - 1);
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
