package dev.torc.engine.database;

import dev.torc.engine.config.Boot;
import dev.torc.engine.config.WriteSync;
import dev.torc.engine.files.BootMark;
import dev.torc.engine.files.DatabaseFiles;
import dev.torc.engine.files.ForgottenMark;
import dev.torc.engine.files.SyncedFile;
import dev.torc.engine.files.WrittenMark;
import dev.torc.engine.table.Tables;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A database that was set aside: it has another name in the same directory, and none of its files is deleted. As long
 * as it may be read, it holds the note {@code torc.unread}. The note is written first. If the process ends before the
 * rename, the next start finds the note and completes the steps.
 *
 * <p>
 * A database may be set aside while it is filled from an earlier one. So {@code torc.salvage} names the latest, and
 * each note names the one before. Together, the databases of this <em>chain</em> have all acknowledged writes. Any
 * other database with a note may lack later writes.
 *
 * @param sequence of the last write that was synced; {@link #UNCERTAIN} if the database may lack anything
 */
public record SetAside(String name, long sequence) {
  private static final Logger LOG = LoggerFactory.getLogger(SetAside.class);

  public static final long UNCERTAIN = -1;

  private static final String LATEST = "torc.salvage";
  private static final String NOTE = "torc.unread";
  private static final String NONE = "-";
  private static final String FORMAT_FOUR = "4";

  /** A name, a sequence, and in a note the name before. */
  private static final Pattern LINE = Pattern.compile("(rocksdb\\.[\\w-]+) (-?\\d{1,18})(?: (\\S+))?\n");

  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss")
      .withZone(ZoneOffset.UTC);

  static String suffix(long wallMillis) {
    return TIME.format(Instant.ofEpochMilli(wallMillis));
  }

  /** Adds a number to the name if it exists already. */
  public static SetAside named(String suffix, long sequence, Path directory) throws IOException {
    var name = Tables.DIRECTORY + "." + suffix;
    for (int number = 2; SyncedFile.exists(directory.resolve(name)); number++) {
      name = Tables.DIRECTORY + "." + suffix + "-" + number;
    }
    return new SetAside(name, sequence);
  }

  /** The present database, of which the marks beside it say how far it had come. */
  static SetAside ofPresent(String suffix, Path directory, BootMark boot) throws IOException {
    var written = new WrittenMark(directory);
    boolean hasManifest = new DatabaseFiles(directory.resolve(Tables.DIRECTORY)).have(written.manifest());
    return named(suffix, hasManifest ? boot.least(written).synced() : UNCERTAIN, directory);
  }

  /** Sets the present database aside at the request of the operator, and returns its new place. It may be repeated. */
  public static Path byOperator(String suffix, Path directory) throws IOException {
    goOn(directory, suffix);
    if (new DatabaseFiles(directory.resolve(Tables.DIRECTORY)).holdData()) {
      var aside = ofPresent(suffix, directory, new BootMark(directory, Boot.ofThisMachine(), WriteSync.NO));
      aside.take(directory);
      return aside.in(directory);
    }
    var unread = unread(directory);
    if (unread.isEmpty()) {
      ForgottenMark.write(directory, "there was no database to set aside");
    }
    return (unread.isEmpty() ? named(suffix, UNCERTAIN, directory) : unread.getFirst()).in(directory);
  }

  /** Sets the closed database aside. The next opening fills an empty one from it. */
  public void take(Path directory) throws IOException {
    var before = line(directory.resolve(LATEST)).map(it -> it.group(1)).orElse(NONE);
    var noted = new SetAside(name, ForgottenMark.isThere(directory) ? UNCERTAIN : sequence);
    noted.write(directory.resolve(Tables.DIRECTORY).resolve(NOTE), " " + before);
    noted.complete(directory);
  }

  private void complete(Path directory) throws IOException {
    write(directory.resolve(LATEST), "");
    move(directory);
  }

  /**
   * Sets the current database aside for good, such as that of a stranger. From now on neither this one nor an earlier
   * one is read.
   */
  public void takeForGood(Path directory) throws IOException {
    ForgottenMark.write(directory, "the database was set aside for good as " + name);
    Files.deleteIfExists(directory.resolve(Tables.DIRECTORY).resolve(NOTE));
    end(directory);
    if (SyncedFile.exists(directory.resolve(Tables.DIRECTORY))) {
      move(directory);
    }
  }

  /** Called before each opening. Takes the steps that the previous process has left. */
  static void goOn(Path directory, String suffix) throws IOException {
    var note = directory.resolve(Tables.DIRECTORY).resolve(NOTE);
    if (SyncedFile.exists(note)) {
      var noted = line(note).map(SetAside::of).orElse(null);
      if (noted == null || SyncedFile.exists(noted.in(directory))) {
        named(suffix, UNCERTAIN, directory).take(directory);
      } else {
        noted.complete(directory);
      }
    }
    var latest = line(directory.resolve(LATEST)).map(SetAside::of).orElse(null);
    if (latest != null && !SyncedFile.exists(latest.in(directory))) {
      LOG.warn("{} is missing; its records are fetched from the other replicas", latest.in(directory));
      breakChain(directory);
    } else if (latest != null && !SyncedFile.exists(latest.in(directory).resolve(NOTE))) {
      // Format 4 writes no note. After --recover it knows no sequence, although the database may be intact.
      new SetAside(latest.name, Math.max(0, latest.sequence)).write(latest.in(directory).resolve(NOTE),
          " " + FORMAT_FOUR);
    }
  }

  /** Whether format 4 has begun to read the latest database. It has then copied no votes. */
  static boolean isOfFormatFour(Path directory) throws IOException {
    var latest = line(directory.resolve(LATEST)).map(SetAside::of);
    return latest.isPresent()
        && line(latest.get().in(directory).resolve(NOTE)).filter(it -> FORMAT_FOUR.equals(it.group(3))).isPresent();
  }

  static void onVotesCopied(Path directory) throws IOException {
    if (isOfFormatFour(directory)) {
      var latest = unread(directory).getFirst();
      latest.write(latest.in(directory).resolve(NOTE), " " + NONE);
    }
  }

  /** The databases that are still read: those of the chain from the latest on, and then the others as uncertain. */
  static List<SetAside> unread(Path directory) throws IOException {
    var others = new TreeSet<String>();
    try (var asides = Files.newDirectoryStream(directory, Tables.DIRECTORY + ".*")) {
      for (var aside : asides) {
        if (Files.isDirectory(aside) && SyncedFile.exists(aside.resolve(NOTE))) {
          others.add(aside.getFileName().toString());
        }
      }
    } catch (DirectoryIteratorException unreadable) {
      throw unreadable.getCause();
    }
    var all = new ArrayList<SetAside>();
    for (var next = line(directory.resolve(LATEST)).map(it -> it.group(1)); next.filter(others::remove).isPresent();) {
      var note = line(directory.resolve(next.get()).resolve(NOTE));
      all.add(new SetAside(next.get(), note.map(it -> of(it).sequence).orElse(UNCERTAIN)));
      next = note.map(it -> it.group(3));
    }
    others.descendingSet().forEach(name -> all.add(new SetAside(name, UNCERTAIN)));
    return all;
  }

  /** Called if the database that followed the latest one is lost. */
  static void breakChain(Path directory) throws IOException {
    SyncedFile.delete(directory.resolve(LATEST));
  }

  /** Called if nothing more is read from any of them. */
  static void end(Path directory) throws IOException {
    var all = unread(directory);
    breakChain(directory);
    for (var aside : all) {
      SyncedFile.delete(aside.in(directory).resolve(NOTE));
    }
  }

  public Path in(Path directory) {
    return directory.resolve(name);
  }

  private void move(Path directory) throws IOException {
    new WrittenMark(directory).remove();
    new BootMark(directory, Boot.ofThisMachine(), WriteSync.NO).remove();
    Files.move(directory.resolve(Tables.DIRECTORY), in(directory));
    SyncedFile.sync(directory);
  }

  private void write(Path file, String rest) throws IOException {
    SyncedFile.write(file, (name + " " + sequence + rest + "\n").getBytes(StandardCharsets.UTF_8));
  }

  /** Empty if the file is missing or damaged. */
  private static Optional<Matcher> line(Path file) throws IOException {
    var content = SyncedFile.exists(file) ? SyncedFile.readable(file) : Optional.<byte[]>empty();
    return content.map(bytes -> LINE.matcher(new String(bytes, StandardCharsets.ISO_8859_1)))
        .filter(Matcher::matches);
  }

  private static SetAside of(Matcher line) {
    return new SetAside(line.group(1), Long.parseLong(line.group(2)));
  }
}
