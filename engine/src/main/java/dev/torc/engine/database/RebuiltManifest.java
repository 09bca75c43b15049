package dev.torc.engine.database;

import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.files.DatabaseFiles;
import dev.torc.engine.files.DirectoryTree;
import dev.torc.engine.files.LogFile;
import dev.torc.engine.files.SyncedFile;
import dev.torc.engine.files.WriteAheadLog;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.rocksdb.DbPath;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.WALRecoveryMode;

/**
 * Opens what is left of a database whose manifest, log or table files are damaged. RocksDB's own repair rewrites the
 * database, and Java cannot call it. So this writes a manifest that names each usable file, and a log of each readable
 * batch, into a directory of their own.
 *
 * <p>
 * All table files are in level 0, where an iterator merges them by the numbers of their writes. If a write is lost, the
 * result has the version before it, and nothing shows that.
 */
final class RebuiltManifest {
  // The tags of RocksDB's VersionEdit.
  private static final int LOG_NUMBER = 2;
  private static final int NEXT_FILE = 3;
  private static final int LAST_SEQUENCE = 4;
  private static final int NEW_FILE = 103;
  private static final int FAMILY = 200;
  private static final int NEW_FAMILY = 201;
  private static final int NEW_BLOB_FILE = 400;
  private static final int END_OF_FILE_FIELDS = 1;
  private static final int OLDEST_BLOB_FILE = 4;

  /** A block of a larger file hides at most a thousandth of the file's range, and its check would hold up the shard. */
  private static final long MAX_VERIFIED_BYTES = 4 << 20;

  private static final long LATEST = 1L << 55;
  private static final long ABOVE_ALL_FILES = 1L << 40;

  /** Keys below and above all others, with the 8 bytes that RocksDB appends. */
  private static final byte[] LEAST_KEY = HexFormat.of().parseHex("0100000000000000");
  private static final byte[] GREATEST_KEY = HexFormat.of().parseHex("ff".repeat(16) + "0100000000000000");

  private static final Pattern FAMILY_IN_OPTIONS = Pattern.compile("\\[CFOptions \"(.+)\"]");

  private final DatabaseFiles files;
  private final Map<Long, Table> families = new TreeMap<>(Map.of(0L, Table.RECORDS));
  private final Map<Long, Long> oldestBlobs = new TreeMap<>();

  /** The edits of each family. */
  private final Map<Long, ByteWriter> edits = new TreeMap<>();

  private RebuiltManifest(DatabaseFiles files) {
    this.files = files;
  }

  /**
   * @param view a directory for the new files; its content is replaced
   * @param verified its small files are left out if one of their blocks is damaged. An iterator fails in the whole
   *   range of such a block, which may be wide in a small file
   */
  static Tables open(DatabaseFiles files, Path view, Optional<Table> verified, EngineConfig config)
      throws IOException, RocksDBException {
    DirectoryTree.delete(view);
    Files.createDirectories(view);
    var manifest = new RebuiltManifest(files);
    manifest.addFamiliesOfOptions();
    for (var blobs : files.blobs()) {
      manifest.addBlobs(blobs);
    }
    for (var table : files.tables()) {
      manifest.addTable(table, verified);
    }
    manifest.write(view.resolve(DatabaseFiles.MANIFEST + "000001"));
    Files.writeString(view.resolve(DatabaseFiles.CURRENT), DatabaseFiles.MANIFEST + "000001\n");
    WriteAheadLog.copy(files, view.resolve("000002.log"));
    return Tables.openForReading(view, config, false, options -> options.setParanoidChecks(false)
        .setWalRecoveryMode(WALRecoveryMode.SkipAnyCorruptedRecords).setDbPaths(List.of(new DbPath(files.place(), 0))));
  }

  /** A table without files is only named there. The tables are listed in the order of their ids. */
  private void addFamiliesOfOptions() throws IOException {
    for (var options : files.options()) {
      var names = FAMILY_IN_OPTIONS
          .matcher(new String(SyncedFile.readable(options).orElse(new byte[0]), StandardCharsets.ISO_8859_1));
      for (long id = 0; names.find(); id++) {
        addFamily(id, names.group(1).getBytes(StandardCharsets.ISO_8859_1));
      }
    }
  }

  private void addFamily(long id, byte[] name) {
    Arrays.stream(Table.values()).filter(it -> Arrays.equals(it.familyName(), name)).forEach(table -> {
      families.values().remove(table);
      families.put(id, table);
    });
  }

  /** The header of a blob file is a magic number, a version and the id of the family. */
  private void addBlobs(Path file) {
    try (var in = Files.newInputStream(file)) {
      var header = ByteBuffer.wrap(Arrays.copyOf(in.readNBytes(3 * Integer.BYTES), 3 * Integer.BYTES));
      long family = header.order(ByteOrder.LITTLE_ENDIAN).getInt(2 * Integer.BYTES);
      long bytes = Files.size(file);
      oldestBlobs.putIfAbsent(family, DatabaseFiles.number(file));
      edit(family).varint(NEW_BLOB_FILE).varint(DatabaseFiles.number(file)).varint(1).varint(bytes).u8(0).u8(0).u8(0);
    } catch (IOException unusable) {
      // Reads of its values fail.
    }
  }

  private void addTable(Path file, Optional<Table> verified) {
    try (var options = new Options(); var reader = new SstFileReader(options)) {
      reader.open(file.toString());
      var properties = reader.getTableProperties();
      long family = properties.getColumnFamilyId();
      addFamily(family, properties.getColumnFamilyName());
      long bytes = Files.size(file);
      if (bytes <= MAX_VERIFIED_BYTES && verified.isPresent() && verified.get() == families.get(family)) {
        reader.verifyChecksum();
      }
      long number = DatabaseFiles.number(file);
      var edit = edit(family).varint(NEW_FILE).varint(0).varint(number).varint(bytes).bytes(Bytes.of(LEAST_KEY))
          .bytes(Bytes.of(GREATEST_KEY)).varint(0).varint(number);
      if (oldestBlobs.containsKey(family)) {
        edit.varint(OLDEST_BLOB_FILE).bytes(new ByteWriter(0).varint(oldestBlobs.get(family)).finish());
      }
      edit.varint(END_OF_FILE_FIELDS);
    } catch (IOException | RocksDBException unusable) {
      // The other files are read without it.
    }
  }

  private ByteWriter edit(long family) {
    return edits.computeIfAbsent(family, first -> new ByteWriter(0).varint(FAMILY).varint(family).varint(LOG_NUMBER)
        .varint(0).varint(NEXT_FILE).varint(ABOVE_ALL_FILES).varint(LAST_SEQUENCE).varint(LATEST));
  }

  private void write(Path file) throws IOException {
    for (var table : Table.values()) {
      if (!families.containsValue(table)) {
        families.put(Collections.max(families.keySet()) + Table.values().length, table);
      }
    }
    try (var manifest = new LogFile.Writer(file)) {
      for (var family : families.entrySet()) {
        if (family.getKey() != 0) {
          manifest.add(new ByteWriter(0).varint(FAMILY).varint(family.getKey()).varint(NEW_FAMILY)
              .bytes(Bytes.of(family.getValue().familyName())).toArray());
        }
        manifest.add(edit(family.getKey()).toArray());
      }
    }
  }
}
