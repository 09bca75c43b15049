package dev.torc.losing.engine;

import java.util.List;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

final class ReadsSeveralKeys {
  List<byte[]> values(RocksDB db, List<byte[]> keys) throws RocksDBException {
    return db.multiGetAsList(keys);
  }
}
