package dev.torc.verticles.config.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Reads a file that an operator has written. A byte order mark of UTF-8 is no part of the content. If a file cannot be
 * used, a {@link ConfigException} names it and the cause.
 */
public final class TextFile {
  /** With one char for each byte. */
  private static final String BYTE_ORDER_MARKS = "\\A(?:\u00ef\u00bb\u00bf)++";

  private TextFile() {}

  /** The text of a file in UTF-8. */
  public static String read(Path file, int maxMiB) {
    var bytes = readBytes(file, maxMiB);
    // HOCON's errors would repeat the text between the zeros, which may be a password.
    if (bytes.indexOf(0) >= 0) {
      throw notInUtf8(file);
    }
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes.getBytes(StandardCharsets.ISO_8859_1)))
          .toString();
    } catch (CharacterCodingException malformed) {
      throw notInUtf8(file);
    }
  }

  /** One char for each byte, for a file whose bytes need not be text, such as a secret. */
  public static String readBytes(Path file, int maxMiB) {
    int maxBytes = maxMiB << 20;
    try (var in = Files.newInputStream(file)) {
      var bytes = new String(in.readNBytes(maxBytes + 1), StandardCharsets.ISO_8859_1);
      if (bytes.length() > maxBytes) {
        throw ConfigException.line(file + " is larger than " + maxMiB + " MiB");
      }
      // With the mark of UTF-16, a file of secrets would give other secrets than its text shows.
      if (bytes.startsWith("\u00ff\u00fe") || bytes.startsWith("\u00fe\u00ff")) {
        throw notInUtf8(file);
      }
      return bytes.replaceFirst(BYTE_ORDER_MARKS, "");
    } catch (NoSuchFileException missing) {
      throw unreadable(file, "it does not exist");
    } catch (AccessDeniedException denied) {
      throw unreadable(file, "the user " + System.getProperty("user.name")
          + " has no permission for it. Give the file to the user that runs the node");
    } catch (IOException failed) {
      throw unreadable(file, failed.getMessage());
    }
  }

  static ConfigException unreadable(Path file, String cause) {
    return ConfigException.line(file + " cannot be read: " + cause);
  }

  private static ConfigException notInUtf8(Path file) {
    return ConfigException.line(file + " is not in UTF-8; save the file in UTF-8");
  }
}
