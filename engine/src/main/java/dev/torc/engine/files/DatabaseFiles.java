package dev.torc.engine.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The files in the directory of one database. */
public record DatabaseFiles(Path place) {
  public static final String CURRENT = "CURRENT";
  public static final String MANIFEST = "MANIFEST-";

  /** A manifest, and a length up to which it is on disk. */
  public record Manifest(long number, long bytes) {
    public static final Manifest NONE = new Manifest(0, 0);
  }

  /** The oldest comes first, also in the other lists. */
  public List<Path> logs() throws IOException {
    return named("\\d+\\.log");
  }

  public List<Path> tables() throws IOException {
    return named("\\d+\\.sst");
  }

  public List<Path> blobs() throws IOException {
    return named("\\d+\\.blob");
  }

  public List<Path> manifests() throws IOException {
    return named(MANIFEST + "\\d+");
  }

  public List<Path> options() throws IOException {
    return named("OPTIONS-\\d+");
  }

  public static long number(Path file) {
    return Long.parseLong(file.getFileName().toString().replaceAll("\\D", ""));
  }

  /** False if the directory is missing, or if the creation of the database was interrupted. */
  public boolean holdData() throws IOException {
    for (var log : logs()) {
      if (Files.size(log) > 0) {
        return true;
      }
    }
    return !tables().isEmpty() || !blobs().isEmpty();
  }

  /** The manifest that {@code CURRENT} names; empty if that file is missing or damaged. */
  public Optional<Path> current() throws IOException {
    var name = SyncedFile.readable(place.resolve(CURRENT)).map(it -> new String(it, StandardCharsets.ISO_8859_1));
    return manifests().stream().filter(file -> name.equals(Optional.of(file.getFileName() + "\n"))).findAny();
  }

  /**
   * Whether the manifest can be read up to the length that was noted. RocksDB takes a manifest without its end for an
   * older state, and deletes the table files that it does not name.
   */
  public boolean have(Manifest noted) throws IOException {
    var all = manifests();
    if (all.isEmpty() || number(all.getLast()) != noted.number()) {
      return !all.isEmpty() && number(all.getLast()) > noted.number();
    }
    return wholeBytes(all.getLast()) >= noted.bytes();
  }

  /**
   * Called after a power cut, if the manifest {@linkplain #have has} all that is known to be synced. RocksDB takes a
   * torn end for damage. A copy of the whole file stays beside it.
   */
  public void cutTornManifest() throws IOException {
    var manifest = current().orElseThrow();
    long whole = wholeBytes(manifest);
    if (whole < Files.size(manifest)) {
      SyncedFile.write(place.resolve("torn-" + manifest.getFileName()), Files.readAllBytes(manifest));
      LogFile.cut(manifest, whole);
    }
  }

  private static long wholeBytes(Path manifest) throws IOException {
    var whole = new long[] {Files.size(manifest)};
    LogFile.read(manifest, new LogFile.Visitor() {
      @Override
      public void onRecord(byte[] record) {}

      @Override
      public void onFault(long offset, boolean isCutShort) {
        whole[0] = Math.min(whole[0], offset);
      }
    });
    return whole[0];
  }

  private List<Path> named(String pattern) throws IOException {
    var names = Pattern.compile(pattern);
    try (var files = Files.list(place)) {
      return files.filter(file -> names.matcher(file.getFileName().toString()).matches())
          .sorted(Comparator.comparingLong(DatabaseFiles::number)).toList();
    } catch (NoSuchFileException absent) {
      return List.of();
    } catch (UncheckedIOException unreadable) {
      throw unreadable.getCause();
    }
  }
}
