package dev.torc.engine.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessMode;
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
    if (SyncedFile.exists(place.resolve(CURRENT))) {
      // A missing permission is no damage.
      place.getFileSystem().provider().checkAccess(place.resolve(CURRENT), AccessMode.READ);
    }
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
    return FirstFault.of(all.getLast()).offset >= noted.bytes();
  }

  /**
   * Called if writes may be lost, and the manifest {@linkplain #have has} all that is known to be synced. RocksDB takes
   * a torn end for damage. A copy of the whole file stays beside it.
   *
   * @param isRestarted whether the machine was restarted. Only then may an end be torn of which nothing is noted
   */
  public void cutTornManifest(Manifest noted, boolean isRestarted) throws IOException {
    var manifest = current().orElseThrow();
    var fault = FirstFault.of(manifest);
    if (fault.offset < Files.size(manifest) && (number(manifest) == noted.number() || isRestarted && fault.isLast)) {
      SyncedFile.write(place.resolve("torn-" + manifest.getFileName()), Files.readAllBytes(manifest));
      LogFile.cut(manifest, fault.offset);
    }
  }

  private static final class FirstFault implements LogFile.Visitor {
    private long offset;
    private boolean isFound;

    /** Whether no readable record follows. */
    private boolean isLast = true;

    /** At the end of the file if it has none. */
    static FirstFault of(Path file) throws IOException {
      var fault = new FirstFault();
      fault.offset = Files.size(file);
      LogFile.read(file, fault);
      return fault;
    }

    @Override
    public int wantedBytes() {
      return 0;
    }

    @Override
    public void onRecord(byte[] record) {
      isLast &= !isFound;
    }

    @Override
    public void onFault(long at, boolean isCutShort) {
      offset = Math.min(offset, at);
      isFound = true;
    }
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
