package dev.torc.engine;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.storage.ReplicaStore;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.Format;
import dev.torc.engine.config.Boot;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.config.EngineHost;
import dev.torc.engine.config.WriteSync;
import dev.torc.engine.database.Database;
import dev.torc.engine.scan.StoreMeters;
import dev.torc.engine.store.RocksReplicaStore;
import dev.torc.engine.table.DiskKey;
import dev.torc.engine.table.Table;
import dev.torc.protocol.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** Stores and steps for the engine's tests, without threads, with a fixed time and with actors from a seed. */
public final class Scratch {
  public static final Moment NOW = new Moment(1_000, 1_800_000_000_000L);
  public static final String BOOT = "this-boot";
  static final NodeId SELF = new NodeId(1);
  /** A cluster of one node that has a topology. */
  static final Ring ALONE = Ring.of(Topology.first(Ring.of(List.of(new RingMember(SELF, 0, 1, "", "")), 1)),
      Ring.empty());
  private static final long MEGABYTE = 1 << 20;

  private Scratch() {}

  public static EngineConfig config(Path directory) {
    return new EngineConfig(directory, 1, 8 * MEGABYTE, 4 * MEGABYTE, MEGABYTE, WriteSync.EVERYSEC, 10_000, 1 << 30,
        5_000, 0).withMaxAbsenceMillis(Long.MAX_VALUE);
  }

  /** A boot whose memory is a directory of the build. So the tests leave no files in the machine's memory. */
  public static Boot boot(String id) {
    try {
      return new Boot(id, Files.createDirectories(Path.of("target", "boot")));
    } catch (IOException unwritable) {
      throw new UncheckedIOException(unwritable);
    }
  }

  public static EngineHost host(String bootId, long seed) {
    return host(boot(bootId), seed);
  }

  public static EngineHost host(Boot boot, long seed) {
    return new EngineHost(() -> NOW, new SplittableRandom(seed), boot, broken -> {
      throw new AssertionError(broken);
    });
  }

  public static Database database(Path directory, String bootId) {
    var database = Database.open(config(directory), host(bootId, 1));
    database.onFormat(Format.CURRENT);
    return database;
  }

  /** The engine does its work of each second now. */
  public static void onSecond(RocksEngine engine) {
    engine.onSecond();
    engine.shards().forEach(StorageShard::wake);
  }

  /** The engine no longer syncs by itself. */
  public static void stopUpkeep(RocksEngine engine) {
    engine.stopUpkeep();
  }

  public static RocksReplicaStore store(Database database, long seed) {
    return new RocksReplicaStore(database, 0, new SplittableRandom(seed), new StoreMeters());
  }

  public static boolean isEmpty(Database database, Table table) {
    try (var entries = database.enter().iterate(table)) {
      entries.seekToFirst();
      return !entries.isValid();
    } catch (RocksDBException unreadable) {
      throw new AssertionError(unreadable);
    } finally {
      database.leave();
    }
  }

  public static StoreStep put(String key, String value) {
    return new StoreStep.Put(Key.of(Bytes.of(key)), Content.of(Bytes.of(value)), Causality.BLIND, 0);
  }

  public static StoreStep fetch(String key) {
    return new StoreStep.Fetch(Key.of(Bytes.of(key)), StoreStep.Fetch.NO_LIMIT);
  }

  /** The record of a new key that another replica has written, so many events after {@link #NOW}. */
  public static StoredRecord foreign(String value, int events) {
    return StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(77, (NOW.wallMillis() << 16) + events),
        Content.of(Bytes.of(value)));
  }

  /** Writes the states of acceptors as a former release did. No store of this opening may have performed a step. */
  public static void leave(Database database, Map<Key, byte[]> states) throws RocksDBException {
    var tables = database.enter();
    try (var batch = new WriteBatch()) {
      for (var state : states.entrySet()) {
        tables.put(batch, Table.ACCEPTORS, DiskKey.of(state.getKey()), state.getValue());
      }
      tables.write(batch);
    } finally {
      database.leave();
    }
  }

  public static StoreAnswer one(ReplicaStore store, StoreStep step) {
    return store.perform(List.of(step), NOW).getFirst();
  }

  public static StoreAnswer.Stored write(ReplicaStore store, String key, String value) {
    return (StoreAnswer.Stored) one(store, put(key, value));
  }

  /** The latest value in the store; null if there is none. */
  public static String read(ReplicaStore store, String key) {
    var held = (StoreAnswer.Held) one(store, fetch(key)).content();
    return held.record().latestLive(NOW.wallMillis()).map(sibling -> sibling.content().value().text()).orElse(null);
  }
}
