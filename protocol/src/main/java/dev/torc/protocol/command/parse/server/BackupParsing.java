package dev.torc.protocol.command.parse.server;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.parse.RefusedException;
import dev.torc.protocol.command.parse.Words;
import java.util.List;

/** The arguments of KV.BACKUP. */
public final class BackupParsing {
  public static final String ALLOWED = "1 to 64 letters, digits, dots, dashes and underscores, beginning with a letter"
      + " or a digit";
  private static final int LONGEST = 64;
  /** That of a path on Linux. */
  private static final int MAX_TARGET_BYTES = 4_096;

  private BackupParsing() {}

  public static String name(List<Bytes> words) {
    String name = words.get(2).text();
    if (!isName(name)) {
      throw new RefusedException(Errors.notAllowed("name", words.get(2), ALLOWED));
    }
    return name;
  }

  public static String target(Bytes word) {
    if (word.size() > MAX_TARGET_BYTES) {
      throw new RefusedException(Errors.notAllowed("target", word, "up to " + MAX_TARGET_BYTES + " bytes"));
    }
    return word.text();
  }

  /** 0 if the command names no time. */
  public static int holdMillis(List<Bytes> words) {
    return words.size() == 2
        ? 0
        : (int) Words.between("milliseconds", words.get(2), 1, KvCommand.BackupHold.MAX_MILLIS);
  }

  /** The last word, at this place; empty if there is none. */
  public static String id(List<Bytes> words, int at) {
    Words.refuseIf(words.size() > at + 1, Errors.SYNTAX);
    if (words.size() > at && !isName(words.get(at).text())) {
      throw new RefusedException(Errors.notAllowed("id", words.get(at), ALLOWED));
    }
    return words.size() > at ? words.get(at).text() : "";
  }

  /** The name becomes that of a directory, so it must not lead out of the parent. */
  public static boolean isName(String name) {
    return !name.isEmpty() && name.length() <= LONGEST && isLetterOrDigit(name.charAt(0))
        && name.chars().allMatch(letter -> isLetterOrDigit(letter) || letter == '.' || letter == '-' || letter == '_');
  }

  private static boolean isLetterOrDigit(int letter) {
    return letter >= '0' && letter <= '9' || letter >= 'A' && letter <= 'Z' || letter >= 'a' && letter <= 'z';
  }
}
