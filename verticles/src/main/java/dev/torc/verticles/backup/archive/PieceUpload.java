package dev.torc.verticles.backup.archive;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntConsumer;

/** Uploads those pieces of a node's copies that the target lacks. One thread uses it at a time. */
public final class PieceUpload {
  static final int PIECE_BYTES = 4 << 20;

  /** Two files with these values are hard links of one. */
  private record FileIdentity(Path name, Object inode, long bytes, Instant modified) {}

  /** The hashes of the last copy, so that its files are not read again. */
  private Map<FileIdentity, List<String>> known = Map.of();
  private long newBytes;

  /** @param pace is called with the size of each piece that was read. It may wait or throw */
  public BackupManifest.Copy upload(Path directory, String node, String name, BackupArchive archive, IntConsumer pace)
      throws IOException {
    var present = archive.pieces(node);
    newBytes = 0;
    Function<byte[], String> store = piece -> {
      var hash = BackupArchive.hash(piece);
      if (present.add(hash)) {
        archive.add(node, hash, piece);
        newBytes += piece.length;
      }
      pace.accept(piece.length);
      return hash;
    };
    var hashes = new LinkedHashMap<FileIdentity, List<String>>();
    try (var files = Files.walk(directory)) {
      for (var file : files.filter(it -> !Files.isDirectory(it)).sorted().toList()) {
        var attributes = Files.readAttributes(file, BasicFileAttributes.class);
        var identity = new FileIdentity(directory.relativize(file), attributes.fileKey(), attributes.size(),
            attributes.lastModifiedTime().toInstant());
        var earlier = known.get(identity);
        hashes.put(identity,
            earlier != null && attributes.size() > PIECE_BYTES && present.containsAll(earlier)
                ? earlier
                : cut(file, store));
      }
    }
    known = hashes;
    var index = new StringBuilder();
    hashes.forEach((file, pieces) -> index.append(file.name).append(' ').append(String.join(" ", pieces)).append('\n'));
    var indexHash = store.apply(index.toString().getBytes(StandardCharsets.UTF_8));
    return new BackupManifest.Copy(node, name, indexHash,
        index.length() + hashes.keySet().stream().mapToLong(FileIdentity::bytes).sum(), newBytes);
  }

  private static List<String> cut(Path file, Function<byte[], String> store) throws IOException {
    var hashes = new ArrayList<String>();
    try (var in = Files.newInputStream(file)) {
      for (var piece = in.readNBytes(PIECE_BYTES); piece.length > 0; piece = in.readNBytes(PIECE_BYTES)) {
        hashes.add(store.apply(piece));
      }
    }
    return hashes;
  }
}
