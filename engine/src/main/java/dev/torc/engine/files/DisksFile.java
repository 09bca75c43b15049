package dev.torc.engine.files;

import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.network.wire.gossip.DiskCodec;
import dev.torc.engine.config.EngineException;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code torc.disks}: the node's own disk, and what it knows of the disks of its peers. A directory without a
 * readable file, such as one of formats 1 to 4, has number 0. So peers that know its disk take it for an older copy.
 */
public final class DisksFile {
  private static final Logger LOG = LoggerFactory.getLogger(DisksFile.class);
  public static final String FILE = "torc.disks";

  private DisksFile() {}

  /** @throws EngineException if the disk cannot be read */
  public static KnownDisks read(Path directory) {
    var file = directory.resolve(FILE);
    try {
      return SyncedFile.exists(file) ? DiskCodec.read(ChecksummedFile.read(file)) : KnownDisks.NONE;
    } catch (MalformedException damaged) {
      LOG.warn("{} is damaged, so the other members take this directory for an older copy", file);
      return KnownDisks.NONE;
    } catch (IOException cause) {
      throw new EngineException(file + " cannot be read: " + cause, cause);
    }
  }

  public static void write(Path directory, KnownDisks known) throws IOException {
    ChecksummedFile.write(directory.resolve(FILE), DiskCodec.write(known, new ByteWriter(256)));
  }
}
