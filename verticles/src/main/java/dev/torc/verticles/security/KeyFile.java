package dev.torc.verticles.security;

import dev.torc.engine.config.EngineException;
import dev.torc.engine.files.SyncedFile;
import dev.torc.verticles.security.ClusterKey.Stage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * The content of the file {@code torc.key} in a data directory. Only its owner can read the file. It is no part of the
 * database, so no backup contains it. It has one line: its format, the stage, the origin, the key and a checksum.
 *
 * @param key empty if the node has none
 * @param isSecret whether the key came from {@code cluster.secret}
 * @param next follows the key in the line during a renewal; otherwise empty
 */
record KeyFile(Stage stage, String key, boolean isSecret, String next) {
  static final KeyFile NONE = new KeyFile(Stage.OPEN, "", false);
  private static final String FORMAT = "torc-key-1";
  private static final int SUM_BYTES = 4;

  KeyFile(Stage stage, String key, boolean isSecret) {
    this(stage, key, isSecret, "");
  }

  /**
   * A damaged file counts as a missing one. The members that the directory lists say whether the node demands a key.
   *
   * @throws EngineException if the file cannot be read
   */
  static Optional<KeyFile> read(Path file) {
    try {
      if (!Files.isDirectory(file.getParent()) || !SyncedFile.exists(file)) {
        return Optional.empty();
      }
      var text = Files.readString(file, StandardCharsets.ISO_8859_1);
      var words = text.split(" ");
      if (words.length == 5 || words.length == 6) {
        var read = new KeyFile(Stage.valueOf(words[1]),
            new String(HexFormat.of().parseHex(words[3]), StandardCharsets.UTF_8), words[2].equals("secret"),
            words.length == 6 ? new String(HexFormat.of().parseHex(words[4]), StandardCharsets.UTF_8) : "");
        if (read.line().equals(text)) {
          return Optional.of(read);
        }
      }
    } catch (IOException cause) {
      throw new EngineException("the cluster key in " + file + " cannot be read: " + cause, cause);
    } catch (IllegalArgumentException damaged) {
      // Its message may contain a part of the key.
    }
    LoggerFactory.getLogger(KeyFile.class).warn("{} is damaged, so this node asks the other members for the key", file);
    return Optional.empty();
  }

  /** @throws EngineException if the file cannot be written */
  void write(Path file) {
    try {
      if (key.isEmpty()) {
        Files.deleteIfExists(file);
      } else {
        SyncedFile.writePrivate(file, line().getBytes(StandardCharsets.US_ASCII));
      }
    } catch (IOException cause) {
      throw new EngineException("the cluster key cannot be written to " + file + ": " + cause, cause);
    }
  }

  private String line() {
    var body = String.join(" ", FORMAT, stage.name(), isSecret ? "secret" : "made",
        HexFormat.of().formatHex(key.getBytes(StandardCharsets.UTF_8)),
        HexFormat.of().formatHex(next.getBytes(StandardCharsets.UTF_8))).strip();
    var sum = Arrays.copyOf(Cpace.sha512(body.getBytes(StandardCharsets.US_ASCII)), SUM_BYTES);
    return body + " " + HexFormat.of().formatHex(sum) + "\n";
  }

  /** Omits the key. */
  @Override
  public String toString() {
    return "KeyFile[" + stage + "]";
  }
}
