package dev.torc.engine.faults;

import dev.torc.engine.files.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;

/** The directories of the test, on the disk that {@code filestops.c} provides. */
record Disk(Path root) {
  interface Work {
    void run() throws IOException;
  }

  /** It holds the homes of the nodes. A home has a data directory and the memory of its boot. */
  Path watched() {
    return root.resolve("watched");
  }

  /** Keeps a copy of the watched directory as it is now, as after a kill. */
  Path keep(String name) throws IOException {
    return Files.move(record(() -> Files.delete(Files.createDirectory(watched().resolve("now")))).getFirst(),
        root.resolve(name));
  }

  /** Returns what a kill leaves at each file operation of the work. The next recording deletes these copies. */
  List<Path> record(Work work) throws IOException {
    DirectoryTree.delete(root.resolve("stops"));
    Files.createDirectories(root.resolve("stops"));
    Files.createFile(root.resolve("recording"));
    try {
      work.run();
    } finally {
      Files.delete(root.resolve("recording"));
    }
    // This waits for a copy that another thread is making.
    Files.delete(Files.createDirectory(watched().resolve("now")));
    return stops();
  }

  List<Path> stops() throws IOException {
    try (var stops = Files.list(root.resolve("stops"))) {
      return stops.sorted(Comparator.comparingInt(it -> Integer.parseInt(it.getFileName().toString()))).toList();
    }
  }

  /** The watched directory becomes a copy of this one. */
  void restore(Path kept) throws IOException {
    DirectoryTree.delete(watched());
    copy(kept, watched());
  }

  /** Harms each unsynced tail in the watched directory, which was restored from a stop. */
  void cutPower(Harm harm, RandomGenerator random) throws IOException {
    for (var line : Files.readAllLines(watched().resolve("unsynced"))) {
      int space = line.indexOf(' ');
      var file = watched().resolve(line.substring(space + 1));
      int synced = Integer.parseInt(line.substring(0, space));
      int size = (int) Files.size(file);
      harm.apply(file,
          random.nextInt(4) == 0 ? Math.min(size, synced) : random.nextInt(Math.min(synced, size), size + 1),
          random);
    }
  }

  /** The names and the checksums of all files. */
  static String content(Path directory) throws IOException {
    var text = new StringBuilder();
    for (var file : below(directory)) {
      var crc = new CRC32C();
      crc.update(Files.isDirectory(file) ? new byte[0] : Files.readAllBytes(file));
      text.append(directory.relativize(file)).append(' ').append(crc.getValue()).append('\n');
    }
    return text.toString();
  }

  static void copy(Path from, Path to) throws IOException {
    for (var file : below(from)) {
      Files.copy(file, to.resolve(from.relativize(file)));
    }
  }

  static List<Path> below(Path directory) throws IOException {
    try (var files = Files.walk(directory)) {
      return files.sorted().toList();
    }
  }
}
