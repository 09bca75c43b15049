package dev.torc.verticles.backup.archive;

import dev.torc.protocol.command.parse.server.BackupParsing;
import dev.torc.verticles.backup.archive.BackupManifest.Copy;
import dev.torc.verticles.config.BackupSettings;
import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.time.SystemClock;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The backups at one target. Files are cut into pieces, and a piece has the SHA-256 of its content as its name. So
 * backups share what is equal, whatever the files are called.
 *
 * <pre>
 * manifests/NAME.json   {@link BackupManifest}. It is written last, and deleted first
 * pieces/NODE/HASH      up to 4 MiB of a file, or an index with a line "PATH HASH ..." for each file of a copy
 * leases/               {@link TargetLease}
 * changes/              the changes between backups, which {@code ChangeArchive} keeps
 * </pre>
 */
public final class BackupArchive implements AutoCloseable {
  public static final String LATEST = "latest";

  static final String DRAFT = ".draft";
  /** The names of files that are being written. */
  static final String DRAFTS = "torc-\\d+\\" + DRAFT;

  private static final String MANIFESTS = "manifests/";
  private static final String PIECES = "pieces/";
  private static final Pattern MANIFEST = Pattern.compile(MANIFESTS + "([\\w.-]+)\\.json");
  private static final Pattern PIECE = Pattern
      .compile(PIECES + "(\\p{XDigit}{16})/(\\p{XDigit}{64}|" + DRAFTS + ")");
  private static final long RETRY_MILLIS = 300_000;
  /** A backup reuses no piece that may be archived so soon. */
  private static final long READABLE_MILLIS = 30 * 86_400_000L;

  private final BackupTarget target;
  private final String address;

  /** @param address as {@link BackupSettings#checkedTarget} returns it */
  public BackupArchive(String address, BackupSettings settings) {
    this(address,
        address.startsWith("/") ? new DirectoryTarget(Path.of(address)) : new S3Target(address, settings.s3()));
  }

  BackupArchive(String address, BackupTarget target) {
    this.address = address;
    this.target = target;
  }

  /** The same archive for a restore: its reads outlast an outage of some minutes. Closing one closes both. */
  public BackupArchive retrying(Consumer<String> warnings) {
    return new BackupArchive(address, new RetryingTarget(target, RETRY_MILLIS, warnings));
  }

  public BackupTarget target() {
    return target;
  }

  public static boolean isIn(Path directory) {
    return Files.isDirectory(directory.resolve(MANIFESTS));
  }

  public static String hash(byte[] content) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
    } catch (NoSuchAlgorithmException absent) {
      throw new IllegalStateException("each Java has SHA-256", absent);
    }
  }

  // ---- manifests

  /**
   * The newest first. Each manifest that cannot be read goes to the handler. If the retention deletes one meanwhile,
   * there is a newer one, so the target is listed again.
   */
  public List<BackupManifest> list(Consumer<BackupException> onUnreadable) {
    var found = new ArrayList<BackupManifest>();
    var tried = new HashSet<String>();
    for (boolean isOutdated = true; isOutdated;) {
      isOutdated = false;
      for (var listed : target.list(MANIFESTS)) {
        var name = MANIFEST.matcher(listed.name());
        try {
          if (name.matches() && tried.add(name.group(1))) {
            var manifest = find(name.group(1));
            manifest.ifPresent(found::add);
            isOutdated |= manifest.isEmpty();
          }
        } catch (BackupException unreadable) {
          onUnreadable.accept(unreadable);
        }
      }
    }
    found.sort(Comparator.comparingLong(BackupManifest::takenMillis).thenComparing(BackupManifest::name).reversed());
    return found;
  }

  public List<BackupManifest> list() {
    return list(unreadable -> {
      throw unreadable;
    });
  }

  /** The newest such backup. A manifest that cannot be read matters only if no other one fits. */
  public Optional<BackupManifest> first(Predicate<BackupManifest> fits) {
    var unreadable = new ArrayList<BackupException>();
    var found = list(unreadable::add).stream().filter(fits).findFirst();
    if (found.isEmpty() && !unreadable.isEmpty()) {
      throw unreadable.getFirst();
    }
    return found;
  }

  /**
   * Those that a wrong clock has dated ahead. When such a date has come, the target's times still show the fault: the
   * date is after the upload, and a backup with an earlier date was uploaded later. The first sign alone may be a late
   * clock of the target, and the second alone a copy of the target.
   *
   * @param backups of one cluster, the newest first
   */
  public List<BackupManifest> misdated(List<BackupManifest> backups, long nowMillis) {
    var uploads = target.list(MANIFESTS).stream()
        .collect(Collectors.toMap(BackupTarget.Listed::name, BackupTarget.Listed::modifiedMillis, Math::max));
    var found = new ArrayList<BackupManifest>();
    long lastUploadMillis = Long.MIN_VALUE;
    for (var backup : backups.reversed()) {
      long uploadMillis = uploads.getOrDefault(MANIFESTS + backup.name() + ".json", backup.takenMillis());
      if (BackupManifest.isAhead(backup.takenMillis(), nowMillis)
          || uploadMillis < lastUploadMillis && BackupManifest.isAhead(backup.takenMillis(), uploadMillis)) {
        found.addFirst(backup);
      }
      lastUploadMillis = Math.max(lastUploadMillis, uploadMillis);
    }
    return found;
  }

  /** Of the manifests, without reading them. */
  public List<String> names() {
    return target.list(MANIFESTS).stream().map(BackupTarget.Listed::name).sorted().toList();
  }

  static boolean isManifest(String name) {
    return MANIFEST.matcher(name).matches();
  }

  public Optional<BackupManifest> find(String name) {
    return target.read(manifestOf(name)).map(bytes -> BackupManifest.parse(name, bytes));
  }

  /** @param name or {@link #LATEST} */
  public BackupManifest named(String name) {
    return (name.equals(LATEST) ? latest() : find(name)).orElseThrow(() -> absent(name));
  }

  /** Only an operator can choose between clusters, or say how old a backup with a wrong date is. */
  private Optional<BackupManifest> latest() {
    var all = list();
    var clusters = new LinkedHashMap<String, BackupManifest>();
    all.forEach(it -> clusters.putIfAbsent(it.cluster(), it));
    long nowMillis = SystemClock.wallMillis();
    var doubt = clusters.size() > 1
        ? Optional.of("it has backups of " + clusters.size() + " clusters. The newest ones are " + clusters.values()
            .stream().map(it -> it + " (cluster " + it.cluster() + ", " + it.time() + ")")
            .collect(Collectors.joining(", ")))
        : all.stream().findFirst().filter(misdated(all, nowMillis)::contains).map(it -> it.misdating(nowMillis));
    if (doubt.isPresent()) {
      throw new BackupException(LATEST + " is ambiguous at " + address + ": " + doubt.get() + ". Name the backup");
    }
    return all.stream().findFirst();
  }

  private BackupException absent(String name) {
    return new BackupException(address + " has no backup " + name + "; torc backups lists those that it has");
  }

  private static String manifestOf(String name) {
    if (!BackupParsing.isName(name)) {
      throw new ConfigException("NAME", name, BackupParsing.ALLOWED);
    }
    return MANIFESTS + name + ".json";
  }

  /** From here on, the backup exists. */
  public void complete(BackupManifest manifest, TargetLease lease) {
    for (var copy : manifest.copies()) {
      if (!pieces(copy.node(), 0).containsAll(needed(copy))) {
        throw new BackupException(address + " has lost or archived pieces of " + copy.name() + " during the backup");
      }
      lease.renew();
    }
    target.write(manifestOf(manifest.name()), manifest.encoded());
  }

  // ---- pieces

  /** Those that a new backup need not upload. */
  PieceSet pieces(String node) {
    return pieces(node, READABLE_MILLIS);
  }

  /** Those that can be read for so long. */
  private PieceSet pieces(String node, long millis) {
    long untilMillis = SystemClock.wallMillis() + millis;
    var pieces = new PieceSet();
    target.list(PIECES + node + "/", piece -> {
      var name = PIECE.matcher(piece.name());
      if (name.matches() && !piece.name().endsWith(DRAFT) && piece.archivedMillis() > untilMillis) {
        pieces.add(name.group(2));
      }
    });
    return pieces;
  }

  void add(String node, String hash, byte[] piece) {
    target.write(PIECES + node + "/" + hash, piece);
  }

  private byte[] piece(Copy copy, String hash) {
    var name = PIECES + copy.node() + "/" + hash;
    var piece = Optional.of(name).filter(PIECE.asMatchPredicate()).flatMap(this::read)
        .orElseThrow(() -> BackupException.damage(address + "/" + name + " is missing"));
    if (!hash(piece).equals(hash)) {
      throw BackupException.damage(
          address + "/" + name + " is damaged; delete it, so that the next backup uploads it again");
    }
    return piece;
  }

  private Optional<byte[]> read(String piece) {
    try {
      return target.read(piece);
    } catch (BackupException failed) {
      throw new BackupException(piece + " cannot be read: " + failed.getMessage(), failed, failed.kind());
    }
  }

  /** Each line has a path and its hashes. */
  private List<List<String>> index(Copy copy) {
    return new String(piece(copy, copy.index()), StandardCharsets.UTF_8).lines().map(line -> List.of(line.split(" ")))
        .toList();
  }

  private List<String> needed(Copy copy) {
    return Stream.concat(Stream.of(copy.index()), index(copy).stream().flatMap(line -> line.stream().skip(1))).toList();
  }

  /** Reads each piece, and compares its hash. */
  public void verify(Copy copy) {
    needed(copy).forEach(hash -> piece(copy, hash));
  }

  /**
   * Returns a directory for each copy, as {@code torc backup NAME} makes it. A damaged one is left out, with a warning.
   * Pieces that an earlier download has left in the directory are not read from the target again.
   */
  public List<Path> download(BackupManifest manifest, Path directory, Consumer<String> warnings) throws IOException {
    long freeBytes = Files.getFileStore(Files.createDirectories(directory)).getUsableSpace();
    try (var files = Files.walk(directory)) {
      freeBytes += files.filter(Files::isRegularFile).mapToLong(it -> it.toFile().length()).sum();
    }
    if (freeBytes < manifest.bytes()) {
      throw new BackupException("the backup " + manifest + " has " + manifest.bytes() + " bytes, and " + directory
          + " has room for " + freeBytes);
    }
    var copies = new ArrayList<Path>();
    for (var copy : manifest.copies()) {
      try {
        copies.add(download(copy, directory.resolve(copy.node()).toAbsolutePath().normalize()));
      } catch (BackupException failed) {
        if (failed.kind() != BackupException.Kind.DAMAGE) {
          throw new BackupException(failed.getMessage() + ". The next attempt continues the download in " + directory,
              failed, BackupException.Kind.INTERRUPTION);
        }
        warnings.accept("the copy of " + copy.name() + " is left out: " + failed.getMessage());
      }
    }
    if (copies.isEmpty()) {
      throw new BackupException("no copy of the backup " + manifest + " can be read");
    }
    return copies;
  }

  private Path download(Copy copy, Path directory) throws IOException {
    for (var line : index(copy)) {
      var file = directory.resolve(line.getFirst()).normalize();
      if (!file.startsWith(directory)) {
        throw BackupException.damage("its file " + line.getFirst() + " lies outside of its directory");
      }
      Files.createDirectories(file.getParent());
      download(copy, line.subList(1, line.size()), file);
    }
    return directory;
  }

  private void download(Copy copy, List<String> hashes, Path file) throws IOException {
    try (var out = new RandomAccessFile(file.toFile(), "rw")) {
      for (var hash : hashes) {
        long position = out.getFilePointer();
        var present = new byte[Math.clamp(out.length() - position, 0, PieceUpload.PIECE_BYTES)];
        out.readFully(present);
        if (!hash(present).equals(hash)) {
          out.seek(position);
          out.write(piece(copy, hash));
        }
      }
      out.setLength(out.getFilePointer());
    }
  }

  // ---- retention

  /**
   * Its pieces stay until {@link #sweep}, and the changes of its cluster stay too.
   *
   * @return its manifest, if that could be read
   */
  public Optional<BackupManifest> delete(String name) {
    if (target.read(manifestOf(name)).isEmpty()) {
      throw absent(name);
    }
    var deleted = list(unreadable -> {}).stream().filter(it -> it.name().equals(name)).findFirst();
    target.delete(manifestOf(name));
    return deleted;
  }

  /**
   * Backups of other clusters stay. So a cluster that was founded empty by mistake deletes nothing. A backup that is
   * {@link #misdated} stays too, and displaces no other. Gaps may repeat, so an extra backup counts only if no backup
   * has counted for a whole interval of the schedule.
   */
  public void retain(String cluster, int count, long everyMillis, long nowMillis) {
    var own = list().stream().filter(it -> it.cluster().equals(cluster)).toList();
    var misdated = misdated(own, nowMillis);
    var dated = own.stream().filter(it -> !it.isNamed() && !misdated.contains(it)).toList();
    var counted = new ArrayList<BackupManifest>();
    for (var backup : dated.reversed()) {
      if (counted.isEmpty() || !backup.name().endsWith(BackupManifest.EXTRA)
          || backup.takenMillis() - counted.getLast().takenMillis() >= everyMillis) {
        counted.add(backup);
      }
    }
    if (counted.size() > count) {
      dated.stream().skip(dated.indexOf(counted.get(counted.size() - count)) + 1L)
          .forEach(it -> target.delete(manifestOf(it.name())));
    }
  }

  /**
   * Deletes the pieces of this age that no manifest needs.
   *
   * @return false if it has deleted nothing, because a backup is running
   */
  public boolean sweep(long leastAgeMillis) {
    try (var lease = new TargetLease(target, TargetLease.Use.DELETE)) {
      var admittedMillis = lease.admission();
      if (admittedMillis.isEmpty()) {
        return false;
      }
      var copies = list().stream().flatMap(it -> it.copies().stream()).toList();
      for (var node : target.folders(PIECES)) {
        var needed = new PieceSet();
        copies.stream().filter(it -> it.node().equals(node)).forEach(it -> needed(it).forEach(needed::add));
        target.list(PIECES + node + "/", piece -> {
          var name = PIECE.matcher(piece.name());
          lease.renew();
          if (name.matches() && (piece.name().endsWith(DRAFT) || !needed.contains(name.group(2)))
              && admittedMillis.getAsLong() - piece.modifiedMillis() >= leastAgeMillis) {
            target.delete(piece.name());
          }
        });
      }
      return true;
    }
  }

  @Override
  public void close() {
    target.close();
  }

  @Override
  public String toString() {
    return address;
  }
}
