package dev.torc.cli.transfer.source;

import dev.torc.cli.transfer.context.ImportState;
import dev.torc.cli.transfer.context.TransferReport;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.QuotedWord;
import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.transfer.TransferException;
import java.io.BufferedInputStream;
import java.io.FileInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/** The bytes of a SOURCE that is no server: a file, a pipe, or an append-only directory. Each may be compressed. */
public final class SourceFiles {
  public static final String FORMS = "an RDB or append-only file, also with gzip; an appendonlydir;"
      + " - for standard input; a target of backups, or a directory with the copies of one; or "
      + RedisSource.FORM;
  private static final int BUFFER_BYTES = 64 << 10;
  private static final Pattern LISTED = Pattern.compile("file \"?([^/]+?)\"? seq \\d+ type ([bhi])( .*)?");

  private final String name;
  private final String identity;
  private final List<Path> files;
  /** What a pipe has sent, in a file without a name; null for other sources. */
  private final FileChannel piped;

  private SourceFiles(String name, String identity, List<Path> files, FileChannel piped) {
    this.name = name;
    this.identity = identity;
    this.files = files;
    this.piped = piped;
  }

  public static SourceFiles of(Path file) {
    return of(file, List.of(file));
  }

  private static SourceFiles of(Path named, List<Path> files) {
    return new SourceFiles(named.toString(),
        named.toAbsolutePath().normalize() + " of " + Instant.ofEpochMilli(named.toFile().lastModified()), files, null);
  }

  /** A pipe is stored in the scratch directory, because it must be checked before anything is written. */
  public static SourceFiles of(String name, Path scratch, TransferReport report) {
    var path = Path.of(name);
    try {
      if (name.equals("-")) {
        return stored("the standard input", System.in, scratch);
      } else if (!Files.isReadable(path)) {
        throw new ConfigException("SOURCE", name.replaceFirst("(?s).*@", "***@"), FORMS);
      } else if (Files.isDirectory(path)) {
        return of(path, listedIn(onlyManifest(path)));
      } else if (Files.isRegularFile(path)) {
        return of(path, name.endsWith(".manifest") ? listedIn(path) : withSiblings(path, report));
      }
      try (var in = new FileInputStream(name)) {
        return stored(name, in, scratch);
      }
    } catch (IOException failed) {
      throw new TransferException(name + " cannot be read: " + failed, failed);
    }
  }

  public static SourceFiles named(String name, Path file) {
    return new SourceFiles(name, name, List.of(file), null);
  }

  private static SourceFiles stored(String name, InputStream pipe, Path scratch) throws IOException {
    var file = FileChannel.open(Files.createTempFile(Files.createDirectories(scratch), "import-", ".tmp"),
        StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
    pipe.transferTo(Channels.newOutputStream(file));
    return new SourceFiles(name, name, List.of(), file);
  }

  // ---- append-only directories

  private static Path onlyManifest(Path directory) throws IOException {
    var found = ImportState.files(directory).stream().filter(it -> it.toString().endsWith(".manifest")).toList();
    if (found.size() != 1) {
      throw new ConfigException("SOURCE", directory, "a directory with one file *.manifest; it has " + found.size());
    }
    return found.getFirst();
  }

  /** One file of an append-only directory stands for all. */
  private static List<Path> withSiblings(Path file, TransferReport report) throws IOException {
    var manifest = file
        .resolveSibling(file.getFileName().toString().replaceFirst("\\.\\d+\\.(base|incr)\\.(rdb|aof)$", ".manifest"));
    if (manifest.equals(file) || !Files.exists(manifest)) {
      return List.of(file);
    }
    report.say("Reading all append-only files that %s lists.", manifest);
    return listedIn(manifest);
  }

  /** The base comes first. Files of the type h are outdated. */
  private static List<Path> listedIn(Path manifest) throws IOException {
    var files = new ArrayList<Path>();
    for (var line : Files.readAllLines(manifest)) {
      var listed = LISTED.matcher(line);
      if (!listed.matches() && !line.isBlank() && !line.startsWith("#")) {
        throw new TransferException(manifest + " has the line " + QuotedWord.of(Bytes.of(line))
            + "; allowed: file NAME seq NUMBER type b|h|i");
      } else if (listed.matches() && !listed.group(2).equals("h")) {
        files.add(listed.group(2).equals("b") ? 0 : files.size(), manifest.resolveSibling(listed.group(1)));
      }
    }
    return files;
  }

  // ---- reading

  /** It differs for another file, and after a change of this one. */
  public String identity() {
    return identity;
  }

  boolean isSingle() { return files.size() < 2; }

  /** On disk. */
  public long bytes() {
    try {
      return piped != null ? piped.size() : files.stream().mapToLong(file -> file.toFile().length()).sum();
    } catch (IOException failed) {
      throw unreadable(failed);
    }
  }

  /** The content of all files, one after the other. The counter follows the bytes on disk. */
  public InputStream open(AtomicLong readBytes) throws IOException {
    var parts = new ArrayList<InputStream>();
    if (piped != null) {
      parts.add(expanded(Channels.newInputStream(piped.position(0)), readBytes));
    }
    for (var file : files) {
      parts.add(expanded(Files.newInputStream(file), readBytes));
    }
    return new SequenceInputStream(Collections.enumeration(parts));
  }

  private InputStream expanded(InputStream stored, AtomicLong readBytes) throws IOException {
    var buffered = new BufferedInputStream(new FilterInputStream(stored) {
      @Override
      public int read(byte[] into, int from, int most) throws IOException {
        int count = stored.read(into, from, most);
        readBytes.addAndGet(Math.max(0, count));
        return count;
      }

      @Override
      public void close() throws IOException {
        if (piped == null) {
          stored.close();
        }
      }
    });
    buffered.mark(2);
    boolean isCompressed = (buffered.read() | (buffered.read() << Byte.SIZE)) == GZIPInputStream.GZIP_MAGIC;
    buffered.reset();
    return isCompressed ? new GZIPInputStream(buffered, BUFFER_BYTES) : buffered;
  }

  public TransferException unreadable(IOException failed) {
    return new TransferException(name + " cannot be read: " + failed, failed);
  }

  @Override
  public String toString() {
    return name;
  }
}
