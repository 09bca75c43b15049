package dev.torc.engine.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The file {@code torc.forgotten}. It makes the next opening treat all acknowledged writes and promises of this replica
 * as lost. It is removed when the database itself holds that fact on disk. So an interrupted start does not lose it.
 */
public final class ForgottenMark {
  private static final String FILE = "torc.forgotten";

  private ForgottenMark() {}

  public static void write(Path directory, String why) throws IOException {
    Files.createDirectories(directory);
    SyncedFile.write(directory.resolve(FILE), (why + "\n").getBytes(StandardCharsets.UTF_8));
  }

  public static boolean isThere(Path directory) throws IOException {
    return SyncedFile.exists(directory.resolve(FILE));
  }

  public static void remove(Path directory) throws IOException {
    SyncedFile.delete(directory.resolve(FILE));
  }
}
