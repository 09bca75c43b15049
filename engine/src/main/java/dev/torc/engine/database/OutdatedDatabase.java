package dev.torc.engine.database;

import dev.torc.cluster.data.disk.Disks;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.membership.copies.DiskVerdict;
import dev.torc.engine.files.CurrentSlots;
import dev.torc.engine.files.DatabaseFiles;
import dev.torc.engine.files.DirectoryTree;
import dev.torc.engine.files.DisksFile;
import dev.torc.engine.files.MetadataBackup;
import dev.torc.engine.files.NodeIdentity;
import dev.torc.engine.files.SyncedFile;
import dev.torc.engine.table.Tables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets the database of an older copy or of a former disk aside. In the slots of the verdict it is then salvaged like a
 * damaged one. Its other records are uncertain, so they are used only if the operator accepts a loss. So it stays until
 * the disk is nearly full and other replicas have those slots.
 *
 * <p>
 * The label of the directory changes last. So after an interruption the members give the same verdict again.
 */
public final class OutdatedDatabase {
  private static final Logger LOG = LoggerFactory.getLogger(OutdatedDatabase.class);
  /** A database with this file may be deleted. */
  private static final String SPARE = "torc.spare";

  private OutdatedDatabase() {}

  /** Returns the new place of the database. */
  public static Path setAside(DiskVerdict verdict, Path directory, long wallMillis, String suffix) throws IOException {
    boolean isFormer = verdict.kind() == DiskVerdict.Kind.FORMER_DISK;
    var place = SetAside.byOperator((isFormer ? "former-" : "older-") + suffix, directory);
    for (var aside : SetAside.unread(directory)) {
      CurrentSlots.limit(aside.in(directory), verdict.salvaged());
    }
    if (SyncedFile.exists(place)) {
      SyncedFile.write(place.resolve(SPARE), new byte[0]);
    }
    if (!isFormer) {
      // A later copy may have voted under the same seat number. The successor of a former disk has drawn another one.
      new MetadataBackup(directory).delete(MetadataBackup.VOTES);
    }
    if (!verdict.known().equals(Disks.NONE)) {
      DisksFile.write(directory, DisksFile.read(directory).with(NodeIdentity.inDirectory(directory).id(),
          Disks.of(verdict.known().next(wallMillis))));
    }
    NodeIdentity.outlive(directory, verdict.generation());
    log(isFormer, verdict.salvaged(), directory, place);
    LOG.warn("if space runs short while other replicas have all slots, {} is deleted. To keep it, delete its"
        + " file {}", place.getFileName(), SPARE);
    return place;
  }

  /** The database has records that no other replica has, and that were not salvaged. */
  static void keep(Path place) throws IOException {
    if (Files.deleteIfExists(place.resolve(SPARE))) {
      SyncedFile.sync(place);
    }
  }

  /** The databases that may be deleted. One that an operator has renamed or moved is not among them. */
  static List<Path> spare(Path directory) throws IOException {
    try (var files = Files.list(directory)) {
      return files.filter(it -> it.getFileName().toString().matches(Tables.DIRECTORY + "\\.(former|older)-[^.]*"))
          .filter(it -> !Files.isSymbolicLink(it) && Files.exists(it.resolve(SPARE))).toList();
    } catch (UncheckedIOException unreadable) {
      throw unreadable.getCause();
    }
  }

  /** The large files go before the mark, so an interruption leaves none of them for good. */
  static void delete(Path spare) throws IOException {
    LOG.warn("the disk is nearly full, so the outdated database {} is deleted", spare);
    var files = new DatabaseFiles(spare);
    for (var file : Stream.concat(files.tables().stream(), files.blobs().stream()).toList()) {
      Files.delete(file);
    }
    DirectoryTree.delete(spare);
  }

  private static void log(boolean isFormer, SlotSet salvaged, Path directory, Path place) {
    if (isFormer) {
      LOG.warn("{} is a former disk: this node has run on another one since. Its database was set aside as {}. The node"
          + " takes over the {} slots that never caught up on the other disk, and fetches the rest from the other"
          + " replicas", directory, place.getFileName(), salvaged.size());
    } else {
      LOG.warn("{} is an older copy: the other members know a later state of this node. Its database was set aside as"
          + " {}, and the node fetches its records from the other replicas", directory, place.getFileName());
    }
  }
}
