package dev.torc.commands.program;

import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.keyspace.Keyspace;
import dev.torc.commands.keyspace.Root;
import dev.torc.protocol.collection.ValueType;

/** The fingerprints of WATCH. They change when a key is written, and when it or one of its fields expires. */
record WatchedKeys(Keyspace keyspace, long nowMillis) {
  /** Of a key that has expired and is still stored. WATCH removes such a key first. */
  private static final long EXPIRED = Long.MIN_VALUE;

  long fingerprint(KeyName key) {
    var root = keyspace.root(key);
    if (root.isEmpty()) {
      // An expired string leaves a tombstone with the version of its write.
      return ~keyspace.fingerprint(key);
    }
    long expiry = root.get().expiresAtMillis();
    if (expiry != Root.NEVER && expiry <= nowMillis) {
      return EXPIRED;
    }
    long expiredFields = root.get().type() == ValueType.HASH ? keyspace.countExpired(key, nowMillis) : 0;
    return expiredFields > 0 && expiredFields == keyspace.count(key)
        ? EXPIRED
        : keyspace.fingerprint(key) ^ expiredFields << Integer.SIZE;
  }

  boolean isUnchanged(Program.Watched watched) {
    return fingerprint(watched.key()) == watched.fingerprint();
  }
}
