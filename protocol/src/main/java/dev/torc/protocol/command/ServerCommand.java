package dev.torc.protocol.command;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.resp.RespValue;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Commands about one node: its figures, its settings, and its view of the cluster. */
public sealed interface ServerCommand extends Command {
  @Override
  default Access access() {
    return Access.NONE;
  }

  /** @param sections in lower case; empty for the default ones */
  record Info(List<String> sections) implements ServerCommand {}

  record LastSave() implements ServerCommand {}

  record Time() implements ServerCommand {
    public static RespValue reply(long unixMicros) {
      return RespValue.array(RespValue.bulk(Long.toString(unixMicros / 1_000_000)),
          RespValue.bulk(Long.toString(unixMicros % 1_000_000)));
    }
  }

  record ConfigGet(List<Glob> patterns) implements ServerCommand {}

  record ConfigSet(List<Setting> settings) implements ServerCommand {}

  /** @param name as the client wrote it */
  record Setting(String name, Bytes value) {
    public String key() {
      return name.toLowerCase(Locale.ROOT);
    }

    /** Omits the value, which may be a password. */
    @Override
    public String toString() {
      return name;
    }
  }

  record ConfigResetStat() implements ServerCommand {}

  record ConfigRewrite() implements ServerCommand {}

  record ClusterInfo() implements ServerCommand {}

  record ClusterMyId() implements ServerCommand {}

  record ClusterMyShardId() implements ServerCommand {}

  record ClusterNodes() implements ServerCommand {}

  record ClusterSlots() implements ServerCommand {}

  record ClusterShards() implements ServerCommand {}

  record ClusterLinks() implements ServerCommand {}

  record ClusterReplicas(Bytes node) implements ServerCommand {}

  record ClusterKeySlot(Bytes key) implements ServerCommand {}

  /**
   * CLUSTER SLOT-STATS: the numbers of keys in the slots that are announced at this node.
   *
   * @param order empty for that of the slots
   */
  record ClusterSlotStats(int firstSlot, int lastSlot, Optional<Order> order, int limit) implements ServerCommand {
    /** By the number of keys. */
    public enum Order {
      ASC,
      DESC
    }
  }

  /**
   * HOTKEYS START.
   *
   * @param count of the keys to report
   * @param durationMillis {@link Long#MAX_VALUE} until HOTKEYS STOP
   * @param slots ascending; empty for all
   */
  record HotKeysStart(boolean tracksCpu, boolean tracksNet, int count, long durationMillis, List<Integer> slots)
      implements
        ServerCommand {}

  record HotKeysStop() implements ServerCommand {}

  record HotKeysGet() implements ServerCommand {}

  record HotKeysReset() implements ServerCommand {}

  /** @param count -1 for all */
  record SlowLogGet(long count) implements ServerCommand {}

  record SlowLogLen() implements ServerCommand {}

  record SlowLogReset() implements ServerCommand {}

  /** KV.SLOWLOG: the latest slow commands of all nodes. */
  record KvSlowLog(int count) implements ServerCommand {}

  /** @param names of commands; empty for all */
  record LatencyHistogram(List<Bytes> names) implements ServerCommand {}

  /**
   * SAVE, BGSAVE and BGREWRITEAOF: syncs the writes of this node.
   *
   * @param status the reply after the sync
   */
  record Save(String status) implements ServerCommand {
    @Override
    public Access access() {
      return Access.BARRIER;
    }
  }

  /** Stops this node, as a signal does. */
  record Shutdown() implements ServerCommand {
    @Override
    public Access access() {
      return Access.BARRIER;
    }
  }

  record MemoryStats() implements ServerCommand {}

  record ModuleList() implements ServerCommand {}

  record Lolwut() implements ServerCommand {}

  /** @param name of a master; empty if the question has none */
  record Sentinel(Question question, Bytes name) implements ServerCommand {
    public enum Question {
      ADDRESS,
      MASTER,
      MASTERS,
      REPLICAS,
      SENTINELS,
      QUORUM,
      FAILOVER,
      ID,
      ROLE,
      INFO
    }
  }
}
