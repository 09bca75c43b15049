package dev.torc.verticles.config;

import dev.torc.engine.config.WriteSync;
import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.config.file.Settings;
import dev.torc.verticles.config.memory.MemorySettings;

/**
 * The storage of a node.
 *
 * @param shards the number of writer threads, each with its part of the slots: 1, 2, 4, 8 or 16
 * @param fsync when writes are synced to the disk
 * @param blockCacheBytes memory for blocks that were read from the disk
 * @param memtableBytes memory for writes that are not in a sorted file yet
 * @param hotRecordsBytes memory for records that are used often; 0 for none
 * @param queueLimitBytes steps that wait for one shard; above this, requests are answered with -BUSY
 * @param lowSpaceBytes writes are refused while less disk space than this is free
 */
public record EngineSettings(int shards, WriteSync fsync, long blockCacheBytes, long memtableBytes,
    long hotRecordsBytes,
    long queueLimitBytes, long lowSpaceBytes) {

  public EngineSettings {
    if (shards < 1 || shards > 16 || Integer.bitCount(shards) != 1) {
      throw new ConfigException("torc.engine.shards", shards, "1, 2, 4, 8 or 16");
    }
    Allowed.bytes("torc.engine.block-cache", blockCacheBytes, 1L << 20, 1L << 40);
    Allowed.bytes("torc.engine.memtable", memtableBytes, 1L << 20, 4L << 30);
    Allowed.bytes("torc.engine.hot-records", hotRecordsBytes, 0, 64L << 30);
    Allowed.bytes("torc.engine.queue-limit", queueLimitBytes, 1L << 20, 4L << 30);
    Allowed.bytes("torc.engine.low-space", lowSpaceBytes, 0, 1L << 40);
  }

  static EngineSettings from(Settings settings, MemorySettings memory) {
    int shards = settings.autoOrCount("torc.engine.shards", memory.heap().shards());
    return new EngineSettings(shards, settings.choice("torc.engine.fsync", WriteSync.class),
        settings.autoOrBytes("torc.engine.block-cache", memory.plan().blockCacheBytes()),
        settings.autoOrBytes("torc.engine.memtable", memory.plan().memtableBytes()),
        settings.autoOrBytes("torc.engine.hot-records", memory.heap().hotRecordsBytes()),
        settings.autoOrBytes("torc.engine.queue-limit", memory.heap().shardQueueBytes(shards)),
        settings.bytes("torc.engine.low-space"));
  }
}
