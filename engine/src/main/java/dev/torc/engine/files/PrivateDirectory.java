package dev.torc.engine.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the rights of the group and of other users from a data directory, and from Torc's entries in it. The directory
 * itself keeps its mode if other programs use it too, as {@code /tmp}, or if it belongs to another user, as the root of
 * a volume in Kubernetes.
 */
final class PrivateDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(PrivateDirectory.class);
  private static final Pattern OWN = Pattern.compile("(torc|rocksdb|removed)\\..+|rocksdb|backups|\\.restore");
  private static final String MODE = "unix:mode";
  private static final int OF_OWNER = 0b111_000_000;
  private static final int OF_OTHERS = 0b000_111_111;
  private static final int STICKY = 1 << 9;

  private PrivateDirectory() {}

  /** Creates the directory if it is missing. */
  static void make(Path directory) throws IOException {
    Files.createDirectories(directory);
    if (!directory.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return;
    }
    List<Path> entries;
    try (var files = Files.list(directory)) {
      entries = files.filter(it -> !it.endsWith("lost+found")).toList();
    }
    var own = entries.stream().filter(it -> OWN.matcher(it.getFileName().toString()).matches()).toList();
    boolean isPrivate = own.size() == entries.size() && (mode(directory) & STICKY) == 0 && restrict(directory);
    // In a directory that others can write, a link may lead anywhere.
    var open = own.stream().filter(it -> isPrivate || !Files.isSymbolicLink(it)).filter(it -> !restrict(it)).toList();
    if (!isPrivate && !open.isEmpty()) {
      LOG.warn("other users may read {}, and this process cannot change that. Give {} to the user {}", open.getFirst(),
          directory, System.getProperty("user.name"));
    }
  }

  /** Returns whether only its owner can use the file now. */
  private static boolean restrict(Path file) {
    try {
      int mode = mode(file);
      if ((mode & OF_OTHERS) != 0) {
        Files.setAttribute(file, MODE, mode & OF_OWNER);
      }
      return true;
    } catch (NoSuchFileException gone) {
      return true;
    } catch (IOException refused) {
      LOG.debug("the mode of {} stays: {}", file, refused.toString());
      return false;
    }
  }

  private static int mode(Path file) throws IOException {
    return (Integer) Files.getAttribute(file, MODE);
  }
}
