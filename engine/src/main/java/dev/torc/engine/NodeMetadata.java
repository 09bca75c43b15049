package dev.torc.engine;

import dev.torc.engine.config.DiskState;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.database.Database;
import dev.torc.engine.files.MetadataBackup;
import dev.torc.engine.table.MetaKey;
import java.io.IOException;
import java.util.Optional;
import org.rocksdb.RocksDBException;

/** The node's metadata, by name. It is stored in the database, and as a copy beside it ({@link MetadataBackup}). */
final class NodeMetadata {
  private final Database database;
  private final MetadataBackup backup;

  NodeMetadata(Database database) {
    this.database = database;
    this.backup = new MetadataBackup(database.config().directory());
  }

  /** Blocks while it reads the disk. */
  Optional<byte[]> load(String name) {
    var open = database.enter();
    try {
      var found = open == null ? null : open.meta(MetaKey.blob(name));
      return found != null ? Optional.of(found) : backup.read(name);
    } catch (RocksDBException cause) {
      database.damage().note("the metadata " + name, cause);
      return Optional.of(backup.read(name).orElseThrow(
          () -> new EngineException("the metadata " + name + " cannot be read: " + EngineException.line(cause),
              cause)));
    } finally {
      database.leave();
    }
  }

  /** The value is on disk when this returns. */
  void save(String name, byte[] value) {
    var open = database.enter();
    try {
      if (open == null || database.state() == DiskState.FAILED) {
        throw new EngineException(String.valueOf(database.refusal()));
      }
      open.putMeta(MetaKey.blob(name), value);
      backup.write(name, value);
    } catch (RocksDBException cause) {
      database.fail(cause);
      throw unwritable(cause);
    } catch (IOException cause) {
      throw unwritable(cause);
    } finally {
      database.leave();
    }
  }

  private static EngineException unwritable(Exception cause) {
    return new EngineException("the disk cannot be written: " + EngineException.line(cause), cause);
  }
}
