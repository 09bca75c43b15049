package dev.torc.engine;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.files.SyncedFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;

/**
 * A complete copy of one node's database, and the policies that applied. Nothing in its directory has the name that a
 * data directory would need, so a node that is started there by mistake does not use it.
 *
 * <p>
 * The file {@code torc.backup} lists all other files. RocksDB's table files have checksums of their own, which are
 * compared when they are read. So they are listed only with their sizes, and the list is made at once.
 *
 * <pre>
 * torc-backup-1 node millis name id    (a copy of format 2 has no name and no id)
 * size checksum path            (a line for each file; the checksum of a table file is -)
 * end checksum                  (of the lines above)
 * </pre>
 *
 * @param node the copied one
 * @param takenMillis its wall time then
 * @param name of the backup; empty if the copy does not say
 * @param id the same random word in all copies of one backup; empty if the copy does not say
 */
public record Backup(Path directory, NodeId node, long takenMillis, String name, String id) {
  static final String DATABASE = "database";
  static final String POLICIES = "policies";
  private static final String LIST = "torc.backup";
  private static final String FORMAT = "torc-backup-1";
  private static final String END = "end";
  private static final String UNCHECKED = "-";

  /** Writes the list, without which the copy is not complete. */
  void seal() throws IOException {
    var list = new StringBuilder((FORMAT + " " + node + " " + takenMillis + " " + name + " " + id).strip() + "\n");
    try (var files = Files.walk(directory)) {
      for (var file : files.filter(Files::isRegularFile).sorted().toList()) {
        var checksum = hasOwnChecksums(file) ? UNCHECKED : checksum(Files.newInputStream(file));
        list.append(Files.size(file)).append(' ').append(checksum).append(' ')
            .append(directory.relativize(file)).append('\n');
      }
    }
    SyncedFile.write(directory.resolve(LIST), (list + lastLine(list.toString())).getBytes(StandardCharsets.UTF_8));
  }

  public static boolean isIn(Path directory) {
    return Files.exists(directory.resolve(LIST));
  }

  /** @throws EngineException if the directory holds no copy, or if one of its files is missing or damaged */
  public static Backup in(Path directory) {
    var list = directory.resolve(LIST);
    try {
      if (!SyncedFile.exists(list)) {
        throw new EngineException(directory + " is no complete copy that torc backup made: it has no file " + LIST);
      }
      var text = Files.readString(list);
      int end = text.lastIndexOf(END + " ");
      if (end < 0 || !text.substring(end).equals(lastLine(text.substring(0, end)))) {
        throw new EngineException(list + " is damaged");
      }
      return parse(directory, text.substring(0, end).lines().toArray(String[]::new));
    } catch (IOException unreadable) {
      throw new EngineException(list + " cannot be read: " + EngineException.line(unreadable), unreadable);
    }
  }

  private static Backup parse(Path directory, String[] lines) throws IOException {
    var head = lines[0].split(" ");
    if (!head[0].equals(FORMAT)) {
      throw new EngineException(directory + " was made by a later release, in the format " + head[0]);
    }
    for (int i = 1; i < lines.length; i++) {
      var words = lines[i].split(" ", 3);
      check(directory.resolve(words[2]), Long.parseLong(words[0]), words[1]);
    }
    return new Backup(directory, new NodeId(Long.parseUnsignedLong(head[1], 16)), Long.parseLong(head[2]),
        head.length > 3 ? head[3] : "", head.length > 4 ? head[4] : "");
  }

  private static void check(Path file, long size, String checksum) throws IOException {
    if (!SyncedFile.exists(file)) {
      throw new EngineException(file + " is missing, so this copy is not complete");
    }
    if (Files.size(file) != size) {
      throw new EngineException(file + " has " + Files.size(file) + " bytes instead of " + size
          + ", so this copy is not complete");
    }
    if (!checksum.equals(UNCHECKED) && !checksum.equals(checksum(Files.newInputStream(file)))) {
      throw new EngineException(file + " is damaged: its checksum is wrong");
    }
  }

  private static boolean hasOwnChecksums(Path file) {
    var name = file.getFileName().toString();
    return name.endsWith(".sst") || name.endsWith(".blob");
  }

  private static String lastLine(String linesAbove) throws IOException {
    return END + " " + checksum(new ByteArrayInputStream(linesAbove.getBytes(StandardCharsets.UTF_8))) + "\n";
  }

  private static String checksum(InputStream content) throws IOException {
    try (var in = new CheckedInputStream(content, new CRC32())) {
      in.transferTo(OutputStream.nullOutputStream());
      return String.format("%08x", in.getChecksum().getValue());
    }
  }

  Path database() {
    return directory.resolve(DATABASE);
  }

  byte[] policies() {
    try {
      return Files.readAllBytes(directory.resolve(POLICIES));
    } catch (IOException unreadable) {
      throw new EngineException(directory.resolve(POLICIES) + " cannot be read: " + EngineException.line(unreadable),
          unreadable);
    }
  }
}
