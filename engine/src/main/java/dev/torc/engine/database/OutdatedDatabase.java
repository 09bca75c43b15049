package dev.torc.engine.database;

import dev.torc.cluster.copies.DiskVerdict;
import dev.torc.cluster.disk.Disks;
import dev.torc.engine.files.DisksFile;
import dev.torc.engine.files.NodeIdentity;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets the database of an older copy or of a former disk aside. The label of the directory changes last. So after an
 * interruption the members give the same verdict again.
 */
public final class OutdatedDatabase {
  private static final Logger LOG = LoggerFactory.getLogger(OutdatedDatabase.class);

  private OutdatedDatabase() {}

  /** Returns the new place of the database. */
  public static Path setAside(DiskVerdict verdict, Path directory, long wallMillis, String suffix) throws IOException {
    var aside = SetAside.named("older-" + suffix, SetAside.UNCERTAIN, directory);
    aside.takeForGood(directory);
    NodeIdentity.outlive(directory, verdict.generation());
    if (!verdict.known().equals(Disks.NONE)) {
      DisksFile.write(directory, DisksFile.read(directory).with(NodeIdentity.inDirectory(directory).id(),
          Disks.of(verdict.known().next(wallMillis))));
    }
    LOG.warn("{} is an older copy: the other members know a later state of this node. Its database was set aside as {},"
        + " and the node fetches its records from the other replicas", directory, aside.name());
    return aside.in(directory);
  }
}
