package dev.torc.engine.files;

import dev.torc.engine.config.Boot;
import dev.torc.engine.config.WriteSync;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The file {@code torc.boot}. It holds the kernel boot under which the database was opened, and the number of the
 * opening ({@link LogReach}). It also records whether every write of the opening was synced before its answer.
 *
 * <p>
 * The first failed write removes the file. The mark is not in the database, because a database that has failed accepts
 * no write. If a data directory is restored from a copy, the operator must remove the file. Without it the node stamps
 * writes under new actors.
 *
 * <p>
 * The boot's id alone does not prove that the cache of the file system survived: a volume can lose it without a reboot.
 */
public final class BootMark {
  private static final String SYNCED = "synced";

  private final Path file;
  private final Boot boot;
  private final WriteSync sync;
  /** Of the current opening. */
  private LogReach present;
  private boolean isWritten;

  /** @param sync when the writes of the next opening are synced */
  public BootMark(Path directory, Boot boot, WriteSync sync) {
    this.file = directory.resolve("torc.boot");
    this.boot = boot;
    this.sync = sync;
  }

  public boolean exists() throws IOException {
    return SyncedFile.exists(file);
  }

  /**
   * Whether the machine has not restarted since the mark was written. Then the kernel holds all writes of a killed
   * process.
   */
  public boolean isOfThisBoot() throws IOException {
    return !boot.id().isEmpty() && boot.id().equals(line(0)) && (opening().isEmpty() || reach().isPresent());
  }

  /** Whether the machine may have restarted since the mark was written. */
  public boolean isOfAnotherBoot() throws IOException {
    return boot.id().isEmpty() || !boot.id().equals(line(0));
  }

  /**
   * Whether every write of the marked opening was on disk before its answer. Older writes are on disk too, because
   * RocksDB turns the log that it reads into sorted files when it opens.
   */
  public boolean isOfSyncedWrites() throws IOException { return SYNCED.equals(line(1)); }

  /** The number of the opening; empty if an older release without this number wrote the mark. */
  public OptionalLong opening() throws IOException {
    var number = line(2);
    if (number.isEmpty()) {
      return OptionalLong.empty();
    }
    // No opening has the number of a damaged line.
    return OptionalLong.of(number.matches("\\p{XDigit}{16}") ? HexFormat.fromHexDigitsToLong(number) : 0);
  }

  /** The writes that the log of the marked opening must hold. */
  public LogReach.Least least(WrittenMark written) throws IOException {
    // The first release also noted writes that were not synced.
    boolean isSynced = isOfThisBoot() || isOfSyncedWrites() || opening().isPresent();
    long noted = Math.max(written.readChecked(), isSynced ? written.read(opening()) : 0);
    var reached = (isOfThisBoot() ? reach() : Optional.<LogReach.Least>empty()).orElse(new LogReach.Least(0, 0));
    return new LogReach.Least(Math.max(noted, reached.written()), Math.max(noted, reached.synced()));
  }

  /** How far the log had come; empty if the boot's memory does not hold this any more. */
  private Optional<LogReach.Least> reach() throws IOException {
    var opening = opening();
    return opening.isEmpty() ? Optional.empty() : LogReach.of(boot, opening.getAsLong());
  }

  /** A file that cannot be read says nothing, and the start then assumes a power cut. */
  private String line(int number) throws IOException {
    var content = exists() ? SyncedFile.readable(file).orElse(new byte[0]) : new byte[0];
    var lines = new String(content, StandardCharsets.ISO_8859_1).lines().toList();
    return number < lines.size() ? lines.get(number).strip() : "";
  }

  /** Starts a new opening under a new number. {@link #write} writes the number to the file. */
  public LogReach begin() {
    present = LogReach.begin(boot);
    isWritten = false;
    return present;
  }

  /** Called if the opening fails. The file stays unchanged unless it was written already. */
  public void giveUp() {
    if (!isWritten) {
      LogReach.forget(boot, present.opening());
    }
  }

  /** Marks the database as open and without a failed write. */
  public void write() throws IOException {
    var before = opening();
    var text = boot.id() + "\n" + (sync == WriteSync.ALWAYS ? SYNCED : "") + "\n"
        + HexFormat.of().toHexDigits(present.opening()) + "\n";
    SyncedFile.write(file, text.getBytes(StandardCharsets.US_ASCII));
    isWritten = true;
    before.ifPresent(opening -> LogReach.forget(boot, opening));
  }

  /** After a clean stop all writes are on disk, so the next start does not need the file in the boot's memory. */
  public void onCleanStop() throws IOException {
    opening().ifPresent(opening -> LogReach.forget(boot, opening));
  }

  @Override
  public String toString() {
    return file.toString();
  }

  /** The removal is on disk when this returns. */
  public void remove() throws IOException {
    onCleanStop();
    SyncedFile.delete(file);
  }
}
