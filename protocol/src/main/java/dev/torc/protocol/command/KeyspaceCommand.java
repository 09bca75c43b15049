package dev.torc.protocol.command;

import dev.torc.protocol.command.option.Glob;
import java.util.Optional;

/**
 * Commands about keys that they do not name, in the selected database. KV.SIZE, KV.SCAN and the flushes cover the whole
 * cluster. DBSIZE, KEYS, SCAN and RANDOMKEY do so at the client port. At the port for cluster clients they cover only
 * the slots that are announced at the node, and SCAN also those of the last ten minutes.
 */
public sealed interface KeyspaceCommand extends Command {
  /** How many databases clients can select. */
  int DATABASES = 16;

  static boolean isDatabase(int number) {
    return number >= 0 && number < DATABASES;
  }

  @Override
  default Access access() {
    return Access.BARRIER;
  }

  record DbSize() implements KeyspaceCommand {}

  record Keys(Glob pattern) implements KeyspaceCommand {}

  record RandomKey() implements KeyspaceCommand {}

  /**
   * @param cursor unsigned; 0 starts a new scan
   * @param pattern empty for all keys
   * @param count about how many keys to examine, at least 1
   * @param type as the client wrote it, in lower case; empty for all types
   */
  record Scan(long cursor, Optional<Glob> pattern, long count, Optional<String> type) implements KeyspaceCommand {}

  /** SCAN over the whole cluster. */
  record KvScan(long cursor, Optional<Glob> pattern, long count) implements KeyspaceCommand {}

  /** KV.SCAN with SIBLINGS: the keys and fields of all databases that may have siblings. */
  record SiblingScan(long cursor, Optional<Glob> pattern, long count) implements KeyspaceCommand {}

  /** DBSIZE over the whole cluster. */
  record KvSize() implements KeyspaceCommand {}

  /**
   * FLUSHALL and FLUSHDB: deletes the keys of the cluster, in all databases or in the selected one.
   *
   * @param async whether the client has asked for ASYNC, which Torc performs as SYNC
   */
  record Flush(boolean isEveryDatabase, boolean async) implements KeyspaceCommand {}

  /** WAIT: the number of replicas that have this connection's writes. */
  record Wait(long replicas, long timeoutMillis) implements KeyspaceCommand {}

  /**
   * WAITAOF: the number of nodes on which this connection's writes are on disk.
   *
   * @param local whether this node must be among them
   * @param replicas the number of other nodes, at least 0
   * @param timeoutMillis 0: no time limit
   */
  record WaitAof(boolean local, long replicas, long timeoutMillis) implements KeyspaceCommand {}

  record CountKeysInSlot(int slot) implements KeyspaceCommand {}

  record KeysInSlot(int slot, long count) implements KeyspaceCommand {}
}
