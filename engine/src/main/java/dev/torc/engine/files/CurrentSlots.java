package dev.torc.engine.files;

import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.network.wire.gossip.DiskCodec;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The file {@code torc.current} in a database that was set aside as outdated. It names the slots in which no other disk
 * of the node has superseded the database. A damaged file names none.
 */
public final class CurrentSlots {
  private static final String FILE = "torc.current";

  private CurrentSlots() {}

  /** Empty if the database is not outdated. */
  public static Optional<SlotSet> of(Path database) throws IOException {
    var file = database.resolve(FILE);
    try {
      return SyncedFile.exists(file) ? Optional.of(DiskCodec.readSlots(ChecksummedFile.read(file))) : Optional.empty();
    } catch (MalformedException damaged) {
      return Optional.of(SlotSet.NONE);
    }
  }

  /** A slot that was superseded once stays so. */
  public static void limit(Path database, SlotSet slots) throws IOException {
    ChecksummedFile.write(database.resolve(FILE),
        DiskCodec.write(of(database).orElse(SlotSet.ALL).intersection(slots), new ByteWriter(64)));
  }
}
