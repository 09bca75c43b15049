package dev.torc.protocol.command.parse.server;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.parse.RefusedException;

/** The name of a master. Events contain it beside addresses, and clients split them at white space. */
public final class SentinelParsing {
  private static final int MAX_NAME_BYTES = 256;

  private SentinelParsing() {}

  public static Bytes name(Bytes word) {
    if (!isName(word)) {
      throw new RefusedException(Errors.notAllowed("name", word,
          "1 to " + MAX_NAME_BYTES + " bytes of UTF-8, without spaces and control characters"));
    }
    return word;
  }

  public static boolean isName(Bytes word) {
    return word.size() > 0 && word.size() <= MAX_NAME_BYTES && Bytes.of(word.text()).equals(word)
        && word.text().chars().noneMatch(letter -> Character.isSpaceChar(letter) || Character.isISOControl(letter));
  }
}
