package dev.torc.engine.table;

import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.config.OpenFiles;
import dev.torc.engine.files.DatabaseFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.DataBlockIndexType;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.TablePropertiesCollectorFactory;

/** The options of RocksDB and their native memory, which is freed after the database is closed. */
public final class Tuning implements AutoCloseable {
  private static final long MEGABYTE = 1 << 20;
  private static final int BLOOM_BITS = 10;
  /**
   * Scans, flushes and compactions pay for each block, so values of 4 kB share one. A larger block makes reads that
   * miss the caches dearer, and damage loses more keys.
   */
  private static final int BLOCK_BYTES = 6 << 10;
  private static final int INDEX_PART_BYTES = 4 << 10;
  /** Values of this size and more are written to blob files, which compaction does not copy. */
  private static final int BLOB_BYTES = 16_000;
  /** The tables whose large values are in blob files that {@link BlobCleaning} empties. */
  static final List<Table> WITH_BLOBS = List.of(Table.RECORDS, Table.ACCEPTORS, Table.HINTS);

  /**
   * From the newest files to the oldest. New files are soon compacted again, so they are not compressed. A read that
   * misses the caches decompresses a whole block, and with Zstandard that would be a third of its CPU time.
   */
  private static final List<CompressionType> COMPRESSION = List.of(CompressionType.NO_COMPRESSION,
      CompressionType.LZ4_COMPRESSION);

  /** The part of the memtable's memory that its Bloom filter uses. */
  private static final double MEMTABLE_BLOOM = 0.05;

  /** A compaction reads about this many memtables at a time: the new files, and the level below them. */
  static final int MEMTABLES_IN_COMPACTION = 4;
  /**
   * The part of the block cache that is reserved for indexes and filters, so that blocks of records do not evict them.
   */
  private static final double CACHE_FOR_INDEXES = 0.5;

  /** RocksDB renews the manifest at this size, or at six times its live part. Each backup and each start reads it. */
  private static final long MANIFEST_BYTES = 4 * MEGABYTE;

  /**
   * Keys with so many equal first bytes are written in about their order: the batches of an executor, the expiries of a
   * bucket, and the changes of a shard. So an insertion searches the memtable from the last one on.
   */
  private static final Map<Table, Integer> ASCENDING_BEHIND_BYTES = Map.of(Table.LEDGER, 5, Table.EXPIRY, 1,
      Table.CHANGES, 1);

  private final CompactionRoom room;
  private final LRUCache blockCache;
  private final BloomFilter bloom = new BloomFilter(BLOOM_BITS, false);
  /**
   * A file is compacted for its deletions alone if half of this many consecutive entries are deletions.
   */
  private static final int DELETIONS_LOOKED_AT = 4_096;
  private final TablePropertiesCollectorFactory deletions = TablePropertiesCollectorFactory
      .NewCompactOnDeletionCollectorFactory(DELETIONS_LOOKED_AT, DELETIONS_LOOKED_AT / 2, 0);
  private final List<ColumnFamilyDescriptor> families = new ArrayList<>();
  private final DBOptions options;

  public Tuning(EngineConfig config) throws RocksDBException {
    this(config, true);
  }

  /** @param verifiesLogs whether opening fails if a write-ahead log is missing or ends early */
  public Tuning(EngineConfig config, boolean verifiesLogs) throws RocksDBException {
    room = new CompactionRoom(config);
    blockCache = new LRUCache(config.blockCacheBytes(), -1, false, CACHE_FOR_INDEXES);
    for (var table : Table.values()) {
      families.add(new ColumnFamilyDescriptor(table.familyName(), family(table, config)));
    }
    // Compactions keep the usual priority. RocksDB only knows the lowest one below it. With that, they stand still on
    // busy cores, until writes must be refused.
    options = withLogs(verifiesLogs).setCreateIfMissing(true).setCreateMissingColumnFamilies(true)
        .setParanoidChecks(true).setMaxManifestFileSize(MANIFEST_BYTES)
        .setMaxOpenFiles(OpenFiles.ofThisProcess().tables())
        .setMaxBackgroundJobs(backgroundJobs(Runtime.getRuntime().availableProcessors()))
        .setDbWriteBufferSize(config.memtableBytes()).setMaxTotalWalSize(4 * config.memtableBytes())
        .setBytesPerSync(MEGABYTE).setWalBytesPerSync(MEGABYTE).setAvoidUnnecessaryBlockingIO(true)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL).setMaxLogFileSize(4 * MEGABYTE).setKeepLogFileNum(2)
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0);
    room.limit(options);
  }

  /** Flushes and compactions may take up to four cores, or half of a larger machine. */
  public static int backgroundJobs(int cores) {
    return Math.max(Math.clamp(cores, 2, 4), cores / 2);
  }

  CompactionRoom room() {
    return room;
  }

  /** With this option each log names the end of the log before it. The Java interface has no setter for it. */
  private static DBOptions withLogs(boolean stalenessBounds) {
    var options = new Properties();
    options.setProperty("track_and_verify_wals", Boolean.toString(stalenessBounds));
    return DBOptions.getDBOptionsFromProps(options);
  }

  /** The options of a table for which {@link ColumnFamilyOptions} has no setter. */
  private ColumnFamilyOptions withoutSetters(Table table) {
    var named = new Properties();
    // Without it, the blocks of compacted files stay until they fill the cache.
    named.setProperty("uncache_aggressiveness", "300");
    if (ASCENDING_BEHIND_BYTES.containsKey(table)) {
      named.setProperty("memtable_insert_with_hint_prefix_extractor", "capped:" + ASCENDING_BEHIND_BYTES.get(table));
    }
    try (var any = new DBOptions();
        var family = ColumnFamilyOptions.getColumnFamilyOptionsFromProps(named);
        var all = new Options(any, family)) {
      all.setTablePropertiesCollectorFactory(isQueue(table) ? List.of(deletions) : List.of());
      return new ColumnFamilyOptions(all);
    }
  }

  public DBOptions options() {
    return options;
  }

  /** The tables to open in this directory: the optional ones that it has, and all others. */
  public static List<Table> tables(Path directory) throws RocksDBException {
    try (var any = new Options()) {
      boolean isNew = Files.notExists(directory.resolve(DatabaseFiles.CURRENT));
      var names = isNew ? List.<byte[]>of() : RocksDB.listColumnFamilies(any, directory.toString());
      if (!isNew && names.isEmpty()) {
        // RocksDB returns no error. A database that is opened for reading would lack its optional tables.
        var why = "the manifest in " + directory + " cannot be read";
        throw new RocksDBException(why, new Status(Status.Code.Corruption, Status.SubCode.None, why));
      }
      return Arrays.stream(Table.values())
          .filter(it -> !it.isOptional() || names.stream().anyMatch(name -> Arrays.equals(name, it.familyName())))
          .toList();
    }
  }

  public List<ColumnFamilyDescriptor> families(List<Table> tables) {
    return tables.stream().map(this::family).toList();
  }

  ColumnFamilyDescriptor family(Table table) {
    return families.get(table.ordinal());
  }

  @Override
  public void close() {
    options.close();
    families.forEach(family -> family.getOptions().close());
    deletions.close();
    bloom.close();
    blockCache.close();
    room.close();
  }

  /**
   * Whether entries are deleted soon after they are written. A read of the first entry must then skip all deleted ones.
   */
  private static boolean isQueue(Table table) {
    return table == Table.LEDGER || table == Table.EXPIRY || table == Table.HINTS || table == Table.HINT_AGES
        || table == Table.LEFTOVERS
        || table == Table.ORDER || table == Table.OTHER_KEYS || table == Table.CHANGES;
  }

  private ColumnFamilyOptions family(Table table, EngineConfig config) {
    var blocks = new BlockBasedTableConfig().setBlockCache(blockCache).setFilterPolicy(bloom).setWholeKeyFiltering(true)
        .setBlockSize(BLOCK_BYTES).setCacheIndexAndFilterBlocks(true)
        .setCacheIndexAndFilterBlocksWithHighPriority(true).setPinL0FilterAndIndexBlocksInCache(true)
        .setDataBlockIndexType(DataBlockIndexType.kDataBlockBinaryAndHash);
    // Indexes and filters have small parts. If they do not all fit into the cache, a read loads one part and not
    // the whole index of a file.
    blocks.setIndexType(IndexType.kTwoLevelIndexSearch).setPartitionFilters(true).setMetadataBlockSize(INDEX_PART_BYTES)
        .setPinTopLevelIndexAndFilter(true);
    var family = withoutSetters(table).setTableFormatConfig(blocks)
        .setCompressionPerLevel(COMPRESSION)
        .setWriteBufferSize(Math.max(MEGABYTE, config.memtableBytes() / 2)).setMaxWriteBufferNumber(3)
        .setTargetFileSizeBase(Math.max(MEGABYTE, config.memtableBytes() / 4)).setTargetFileSizeMultiplier(2)
        .setMaxBytesForLevelBase(2 * config.memtableBytes());
    if (WITH_BLOBS.contains(table)) {
      family.setMemtablePrefixBloomSizeRatio(MEMTABLE_BLOOM).setMemtableWholeKeyFiltering(true).setEnableBlobFiles(true)
          .setMinBlobSize(BLOB_BYTES).setBlobFileSize(room.blobFileBytes())
          .setBlobCompressionType(CompressionType.LZ4_COMPRESSION);
    }
    if (table == Table.SUMMARIES || table == Table.OUTLINES) {
      family.setMemtablePrefixBloomSizeRatio(MEMTABLE_BLOOM).setMemtableWholeKeyFiltering(true);
    }
    // Entries of the journal are deleted in the order of their writes. So whole blob files go, and none is copied.
    return table == Table.JOURNAL ? family.setEnableBlobFiles(true).setMinBlobSize(0) : family;
  }
}
