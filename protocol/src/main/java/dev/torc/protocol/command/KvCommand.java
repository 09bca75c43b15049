package dev.torc.protocol.command;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Expiry;
import dev.torc.protocol.command.option.Level;
import dev.torc.protocol.command.option.LevelChange;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Torc's own commands: values with contexts and siblings, levels, sessions, and the policies of key prefixes. */
public sealed interface KvCommand extends Command {
  @Override
  default Access access() {
    return Access.NONE;
  }

  /**
   * The conditions of a read. An empty one is taken from the connection, the key's policy or the configuration.
   *
   * @param after a context that the answer must cover
   * @param maxStaleMillis the maximum age of an answer, 0 to 3,600,000
   * @param timeoutMillis 1 to 600,000
   */
  record ReadTerms(Optional<Level> level, Optional<Bytes> after, OptionalLong maxStaleMillis,
      OptionalLong timeoutMillis) {}

  /** The conditions of a write. An empty one is taken from the connection, the key's policy or the configuration. */
  record WriteTerms(Optional<Level> level, OptionalLong timeoutMillis) {}

  /** A command that reads its keys. */
  sealed interface Read extends KvCommand {
    @Override
    default Access access() {
      return Access.READ;
    }
  }

  /** A command that changes its keys. */
  sealed interface Update extends KvCommand {
    @Override
    default Access access() {
      return Access.WRITE;
    }
  }

  /** A command that depends on all earlier ones, or concerns all later ones. */
  sealed interface Barrier extends KvCommand {
    @Override
    default Access access() {
      return Access.BARRIER;
    }
  }

  /** A command about one key. */
  sealed interface OfOneKey extends KvCommand, OneKey {}

  /**
   * KV.GET: all siblings and their context.
   *
   * @param field of a hash; empty for the value of the key
   */
  record Get(Bytes key, Optional<Bytes> field, ReadTerms terms) implements OfOneKey, Read {}

  /**
   * KV.SET.
   *
   * @param context the write supersedes exactly the siblings that the context covers. If it is empty, the write
   *   supersedes all that the coordinator holds, like a plain SET
   * @param field of a hash; empty for the value of the key
   */
  record Set(Bytes key, Bytes value, Optional<Bytes> field, Optional<Bytes> context, Expiry expiry, WriteTerms terms)
      implements
        OfOneKey,
        Update {}

  /**
   * KV.DEL.
   *
   * @param isAuto whether it has the level of SET: STRONG, unless the connection, a policy or the cluster names one
   */
  record Del(Bytes key, Optional<Bytes> context, WriteTerms terms, boolean isAuto) implements OfOneKey, Update {}

  /** KV.MGET: for each key the answer of KV.GET. {@code terms.after} is empty. */
  record MGet(List<Bytes> keys, ReadTerms terms) implements Read {}

  /** KV.MSET. If a key is named twice, its last value is stored. */
  record MSet(List<DataCommand.Entry> entries, Expiry expiry, WriteTerms terms) implements Update {
    @Override
    public List<Bytes> keys() {
      return entries.stream().map(DataCommand.Entry::key).toList();
    }
  }

  /** KV.EXPLAIN: the replicas of a key, its policy, and the versions that each replica has. */
  record Explain(Bytes key) implements OfOneKey, Read {}

  /** KV.LEVEL: changes the connection's levels, or shows them if neither changes. */
  record Levels(LevelChange read, LevelChange write) implements KvCommand {}

  /** KV.SESSION BEGIN: from now on this connection reads its own writes, and never an older state than it has read. */
  record SessionBegin() implements KvCommand {}

  /** KV.SESSION TOKEN: a token with which another connection can resume the session. */
  record SessionToken() implements Barrier {}

  /** KV.SESSION RESUME. */
  record SessionResume(Bytes token) implements KvCommand {}

  /** KV.SESSION END. */
  record SessionEnd() implements KvCommand {}

  /**
   * KV.ONCE: a command under an id of the client, which is applied once however often it is sent.
   *
   * @param deadlineMillis in Unix time. No attempt is applied after it
   * @param attempt 1, unless an earlier attempt may have been applied
   * @param untilMillis if present, a plain write stays plain, and this attempt is not applied after that Unix time
   * @param words of the command
   */
  record Once(Bytes id, long deadlineMillis, long attempt, OptionalLong untilMillis, List<Bytes> words)
      implements
        KvCommand {}

  /**
   * KV.RING: the nodes, and the replicas of each slot.
   *
   * @param version of the answer that the client has; empty if it has none
   */
  record ShowRing(Bytes version) implements KvCommand {}

  /** KV.PROOF: shows a client, before its login, that this address belongs to a node of its cluster. */
  record Proof(Bytes nonce) implements KvCommand {}

  /** What KV.TOPOLOGY does. */
  enum TopologyVerb {
    /** Shows the epoch, the members, and the changes in progress. */
    SHOW,
    /** A node gives its slots away and leaves. */
    LEAVE,
    /** A node is gone for good, and the others take over its slots. */
    REMOVE,
    /** A node gets another share of the slots. */
    WEIGHT,
    /** Keys get another number of replicas. */
    REPLICAS,
    /** Each node copies at most so many bytes a second for slots that move; 0: as configured. */
    PACE,
    /** The nodes get their positions on one ring, or within their zones. */
    PLACEMENT,
    /** The last change of a node is taken back. */
    CANCEL,
    /** This node decides alone, because a majority of the council is lost for good. */
    RECOVER,
    /** Says what the slots without proof have lost. If it is forced, they continue with what is left. */
    ACCEPTLOSS,
    /** Asks whether nodes can stop without harm. It changes nothing. */
    CANSTOP
  }

  /**
   * KV.TOPOLOGY.
   *
   * @param node its name or id; for {@code RECOVER} the lost ones with commas between; empty if the verb needs none
   * @param number the weight, the replicas or the bytes; 0 if the verb needs none
   * @param isForced whether the change is made although it may risk data
   */
  record Topology(TopologyVerb verb, Bytes node, long number, boolean isForced) implements KvCommand {}

  /** KV.BACKUP, by which torc backup copies all nodes. */
  sealed interface Backup extends KvCommand {}

  /** Writes what is in memory to files. */
  record BackupPrepare(String name) implements Backup {}

  /**
   * The node votes on no batch for a moment, so that the copies of all nodes fit together.
   *
   * @param millis the longest time of the hold; 0 if the command names none
   * @param id as that of {@link BackupFinish}
   */
  record BackupHold(int millis, String id) implements Backup {
    public static final int MAX_MILLIS = 10_000;
  }

  /** Takes the copy of the database. */
  record BackupTake(String id) implements Backup {}

  /**
   * Ends the hold, and makes the copy available.
   *
   * @param name of its directory
   * @param id the same word for all nodes, and another one for each backup; empty if there is none
   */
  record BackupFinish(String name, String id) implements Backup {}

  /** A whole backup of the cluster, at a target. Both words may be empty. */
  record BackupUpload(String name, String target) implements Backup {}

  /** KV.POLICY GET: the policy of exactly this prefix. */
  record PolicyGet(Bytes prefix) implements KvCommand {}

  /** KV.POLICY LIST. */
  record PolicyList() implements KvCommand {}

  /** KV.POLICY DEL. */
  record PolicyDel(Bytes prefix) implements Barrier {}

  /**
   * KV.POLICY SET: changes the given attributes, at least one, and keeps the others.
   *
   * @param replicas N, 1 to 16
   * @param mode which path the commands take
   */
  record PolicySet(Bytes prefix, Optional<Conflict> conflict, Optional<Level> read, Optional<Level> write,
      OptionalInt replicas, Optional<Mode> mode) implements Barrier {}

  /** Which path the commands on a key take. */
  enum Mode {
    /** The level of each command decides. */
    NORMAL,
    /** Plain reads and writes are ordered too. */
    STRONG,
    /** The commands that can merge do so, at each level but STRONG. */
    MERGE;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }

    /** Empty if there is none with this word in lower case. */
    public static Optional<Mode> of(String word) {
      return Stream.of(values()).filter(mode -> mode.word().equals(word)).findFirst();
    }
  }

  /** How concurrent writes are resolved. */
  enum Conflict {
    /** All values are kept as siblings until a write supersedes them. */
    SIBLINGS,
    /** Only the latest value is kept. */
    LATEST,
    /** As {@link #SIBLINGS}, but increments are ordinary writes, and concurrent ones are added. */
    COUNTER;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }

    /** Empty if there is none with this word in lower case. */
    public static Optional<Conflict> of(String word) {
      return Stream.of(values()).filter(conflict -> conflict.word().equals(word)).findFirst();
    }
  }
}
