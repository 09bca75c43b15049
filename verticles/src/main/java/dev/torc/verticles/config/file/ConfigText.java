package dev.torc.verticles.config.file;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * The {@link SavedText} of a configuration file.
 *
 * @param isPlain whether the file has this text in UTF-8
 */
record ConfigText(String text, boolean isPlain) {
  private static final int LONGEST_BYTES = 64 << 20;

  /** @throws ConfigException with one line that names the file, the place and the cause */
  static ConfigText read(Path file) {
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      throw unreadable(file);
    }
    try {
      if (Files.size(file) > LONGEST_BYTES) {
        throw ConfigException.line("--config = " + file + " is not allowed; allowed: a file of at most 64 MiB");
      }
      byte[] bytes = Files.readAllBytes(file);
      String text = SavedText.of(bytes);
      ForeignMarks.check(file, text);
      return new ConfigText(text, Arrays.equals(bytes, text.getBytes(StandardCharsets.UTF_8)));
    } catch (IOException failed) {
      throw unreadable(file);
    }
  }

  private static ConfigException unreadable(Path file) {
    return ConfigException.line("--config = " + file + " is not allowed; allowed: a file that can be read");
  }
}
