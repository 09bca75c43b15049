package dev.torc.verticles.config.file;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * Text as editors and other systems save it. A byte order mark, or else the place of zero bytes, names the encoding.
 */
public final class SavedText {

  /** Stands for bytes that are not in the encoding of their file. */
  public static final String UNDECODED = "\ufffd";
  private static final String MARK = "\ufeff";

  private SavedText() {}

  /** The text without its byte order mark. Each kind of line end becomes {@code \n}. */
  public static String of(byte[] bytes) {
    return new String(bytes, encoding(bytes)).replaceFirst("^" + MARK + "+", "").replace("\r\n", "\n").replace('\r',
        '\n');
  }

  /** The same text in UTF-8 if the bytes begin with a byte order mark, and otherwise the same bytes. */
  public static byte[] withoutMark(byte[] bytes) {
    return new String(bytes, encoding(bytes)).startsWith(MARK) ? of(bytes).getBytes(StandardCharsets.UTF_8) : bytes;
  }

  /** Text in UTF-16 and UTF-32 has zero bytes, because it begins in ASCII; text in UTF-8 has none. */
  private static Charset encoding(byte[] bytes) {
    int[] first = new int[4];
    for (int i = 0; i < 4; i++) {
      first[i] = i < bytes.length ? bytes[i] & 0xff : 1;
    }
    if (first[0] == 0 && first[1] == 0) {
      return Charset.forName("UTF-32BE");
    } else if (first[2] == 0 && first[3] == 0) {
      return Charset.forName("UTF-32LE");
    } else if (first[0] == 0xfe && first[1] == 0xff || first[0] == 0) {
      return StandardCharsets.UTF_16BE;
    } else if (first[0] == 0xff && first[1] == 0xfe || first[1] == 0) {
      return StandardCharsets.UTF_16LE;
    }
    return StandardCharsets.UTF_8;
  }
}
