package dev.torc.engine.database;

import dev.torc.cluster.copies.DiskVerdict;
import dev.torc.cluster.disk.Disks;
import dev.torc.cluster.ring.SlotSet;
import dev.torc.engine.files.CurrentSlots;
import dev.torc.engine.files.DisksFile;
import dev.torc.engine.files.MetadataBackup;
import dev.torc.engine.files.NodeIdentity;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets the database of an older copy or of a former disk aside. In the slots of the verdict it is then salvaged like a
 * damaged one. Its other records are uncertain, so they are used only if the operator accepts a loss.
 *
 * <p>
 * The label of the directory changes last. So after an interruption the members give the same verdict again.
 */
public final class OutdatedDatabase {
  private static final Logger LOG = LoggerFactory.getLogger(OutdatedDatabase.class);

  private OutdatedDatabase() {}

  /** Returns the new place of the database. */
  public static Path setAside(DiskVerdict verdict, Path directory, long wallMillis, String suffix) throws IOException {
    boolean isFormer = verdict.kind() == DiskVerdict.Kind.FORMER_DISK;
    var place = SetAside.byOperator((isFormer ? "former-" : "older-") + suffix, directory);
    for (var aside : SetAside.unread(directory)) {
      CurrentSlots.limit(aside.in(directory), verdict.salvaged());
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
    return place;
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
