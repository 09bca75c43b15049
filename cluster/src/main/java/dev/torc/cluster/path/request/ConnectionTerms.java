package dev.torc.cluster.path.request;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.cluster.path.port.CommandMemory;
import dev.torc.cluster.quorum.session.RecentWrites;
import dev.torc.cluster.quorum.session.Session;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import dev.torc.protocol.resp.RespVersion;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;

/**
 * The settings of a connection at the moment of one command. A command keeps the settings that held when it was sent,
 * however long it waits for others. Code that runs after a wait reads them here, and not from the connection.
 *
 * @param line the number of the connection
 * @param database the selected one
 * @param read the level of reads that name none; if empty, the key's policy or the configuration decides
 * @param write the same for writes
 * @param readOnly whether READONLY was sent to a node that announces replicas; a read without its own level then asks
 *   one replica
 * @param session what the client has seen, while a session is open
 * @param writes what the client has written
 * @param version of the reply
 * @param identity whose rights hold
 * @param watched the keys that a transaction depends on, with their fingerprints
 * @param memory takes what the command reads or makes, until its reply
 * @param requestId of a command in KV.ONCE
 * @param slot an ordered command keeps its order with the commands of this slot, or of {@link #ALL_SLOTS}
 */
public record ConnectionTerms(long line, int database, Optional<Level> read, Optional<Level> write,
    boolean readOnly, Optional<Session> session, RecentWrites writes, RespVersion version, Identity identity,
    Map<Key, Long> watched, CommandMemory memory, Optional<RequestId> requestId, int slot) {
  public static final int ALL_SLOTS = -1;
  private static final Optional<Level> ONE = Optional.of(Level.ONE);

  /** The terms of a client that has not changed any setting. */
  public static ConnectionTerms fresh(long line) {
    return new ConnectionTerms(line, 0, Optional.empty(), Optional.empty(), false, Optional.empty(),
        new RecentWrites(), RespVersion.RESP2, Identity.UNKNOWN, Collections.emptyMap(), CommandMemory.NONE,
        Optional.empty(), ALL_SLOTS);
  }

  /** The key of this name in the selected database. */
  public Key key(Bytes name) {
    return Key.of(database, name);
  }

  /** The level for reads. It may come from READONLY. */
  public Optional<Level> readLevel() {
    return read.isPresent() || !readOnly ? read : ONE;
  }

  public ChosenLevels levels() {
    return read.isEmpty() && write.isEmpty() && !readOnly ? ChosenLevels.NONE : ChosenLevels.of(readLevel(), write);
  }

  public ConnectionTerms withLevels(Optional<Level> newRead, Optional<Level> newWrite) {
    return new ConnectionTerms(line, database, newRead, newWrite, readOnly, session, writes, version, identity, watched,
        memory, requestId, slot);
  }

  public ConnectionTerms withDatabase(int selected) {
    return new ConnectionTerms(line, selected, read, write, readOnly, session, writes, version, identity, watched,
        memory, requestId, slot);
  }

  public ConnectionTerms withReadOnly(boolean on) {
    return new ConnectionTerms(line, database, read, write, on, session, writes, version, identity, watched, memory,
        requestId, slot);
  }

  public ConnectionTerms withSession(Optional<Session> newSession) {
    return new ConnectionTerms(line, database, read, write, readOnly, newSession, writes, version, identity, watched,
        memory, requestId, slot);
  }

  public ConnectionTerms withVersion(RespVersion newVersion) {
    return new ConnectionTerms(line, database, read, write, readOnly, session, writes, newVersion, identity, watched,
        memory, requestId, slot);
  }

  public ConnectionTerms withIdentity(Identity newIdentity) {
    return new ConnectionTerms(line, database, read, write, readOnly, session, writes, version, newIdentity, watched,
        memory, requestId, slot);
  }

  public ConnectionTerms withWatched(Map<Key, Long> newWatched) {
    return new ConnectionTerms(line, database, read, write, readOnly, session, writes, version, identity, newWatched,
        memory, requestId, slot);
  }

  public ConnectionTerms withMemory(CommandMemory newMemory) {
    return new ConnectionTerms(line, database, read, write, readOnly, session, writes, version, identity, watched,
        newMemory, requestId, slot);
  }

  public ConnectionTerms withRequestId(RequestId id) {
    return new ConnectionTerms(line, database, read, write, readOnly, session, writes, version, identity, watched,
        memory, Optional.of(id), slot);
  }

  public ConnectionTerms withinSlot(int ofKeys) {
    return new ConnectionTerms(line, database, read, write, readOnly, session, writes, version, identity, watched,
        memory, requestId, ofKeys);
  }
}
