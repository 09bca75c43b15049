package dev.torc.losing.engine;

import org.rocksdb.RocksIterator;

final class IteratesByItself {
  boolean isAtEnd(RocksIterator entries) {
    return !entries.isValid();
  }
}
