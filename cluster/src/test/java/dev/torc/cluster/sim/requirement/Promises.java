package dev.torc.cluster.sim.requirement;

import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.command.option.Level;
import dev.torc.protocol.command.table.CommandTable;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;

/**
 * Which writes a command must see, by the manual. It sees a write if R + W > N, if both have a majority, or if its
 * session has made or read that write. This class uses no rule of the path of commands.
 */
final class Promises {
  /**
   * So many of a key's N replicas have answered a read, or hold a write.
   *
   * @param centers the data centres in which they are a majority
   */
  record Reach(int count, int replicas, Set<String> centers) {
    boolean isMajority() { return 2 * count > replicas; }

    /** N may have changed since the write. A new replica copies from a majority. */
    boolean meets(Reach write) {
      int lacking = write.count == write.replicas ? 0 : Math.max(replicas, write.replicas) - write.count;
      // A local read does not wait for the locks of an ordered write from another data centre.
      boolean isLocal = !centers.isEmpty() && !isMajority();
      return (count > lacking && !isLocal) || (isMajority() && write.isMajority())
          || !Collections.disjoint(centers, write.centers);
    }

    Reach atMost(int most) {
      return count <= most ? this : new Reach(most, replicas, Set.of());
    }

    Reach atLeast(int least) {
      return new Reach(Math.max(count, least), replicas, centers);
    }
  }

  private final SimCluster cluster;

  Promises(SimCluster cluster) {
    this.cluster = cluster;
  }

  Level level(Issued issued, KeyModel key) {
    return level(issued.level(), issued.onlyReads(), key);
  }

  /** The first that names one decides: the request or its connection, the prefix, the cluster. */
  Level level(Optional<Level> chosen, boolean reads, KeyModel key) {
    var policy = cluster.policies().resolve(key.key.bytes());
    return chosen.or(() -> policy.mode().filter(KvCommand.Mode.STRONG::equals).map(strong -> Level.STRONG))
        .or(() -> reads ? policy.read() : policy.write()).orElse(Level.SLOPPY);
  }

  /** The replicas whose writes the command sees. A write that can merge reads at its write level, up to a majority. */
  Reach view(Issued issued, KeyModel key) {
    if (isOrdered(issued, key)) {
      return ofOrdered(level(issued.setting().read(), true, key), key, issued.setting().node());
    }
    var reach = reach(issued, key);
    boolean hasStoodIn = level(issued, key).countsHints() && key.hasMetFallback;
    return reach.atMost(hasStoodIn ? 0 : issued.onlyReads() ? reach.count : majority(reach));
  }

  /** A majority, or more if the level says so. */
  Reach ofOrdered(Level level, KeyModel key, int node) {
    var reach = reach(level, key, node);
    return reach.atLeast(majority(reach));
  }

  /** The replicas that the command has waited for. */
  Reach reach(Issued issued, KeyModel key) {
    var level = level(issued, key);
    var reach = reach(level, key, issued.setting().node());
    return isOrdered(issued, key)
        ? ofOrdered(level, key, issued.setting().node())
        : reach.atMost(level.countsHints() ? key.reported : reach.count);
  }

  /** A cut-off replica may have missed a move. Until it is back, only majorities meet. */
  Reach reach(Level level, KeyModel key, int node) {
    var list = replicas(key);
    int replicas = Math.max(list.owners(), Long.bitCount(list.next()));
    var here = cluster.ring().dataCenter(cluster.node(node).id());
    int local = (int) list.owned().nodes().stream().filter(it -> cluster.ring().dataCenter(it).equals(here)).count();
    int count = Math.min(replicas, level.required(level.isLocal() ? local : replicas));
    var reach = new Reach(count, replicas, cluster.moves() ? Set.of() : centers(level, here));
    return reach.isMajority() || !cluster.hasUnawareFormerOwner(key.key) ? reach : reach.atMost(0);
  }

  private static Set<String> centers(Level level, String here) {
    if (Level.EACH_QUORUM.equals(level) || Level.ALL.equals(level)) {
      return Set.of("center0", "center1");
    }
    return level.isLocal() ? Set.of(here) : Set.of();
  }

  private static int majority(Reach reach) {
    return Level.QUORUM.required(reach.replicas);
  }

  /** Whether the command is ordered at each level. */
  private boolean isOrdered(Issued issued, KeyModel key) {
    var command = issued.first();
    boolean counts = command instanceof StrongCommand.Add
        && cluster.policies().resolve(key.key.bytes()).conflict().equals(Optional.of(KvCommand.Conflict.COUNTER));
    return issued.isProgram()
        || !(command instanceof KvCommand || counts || CommandTable.find(issued.words()).merges(command));
  }

  boolean sees(Reach view, int session, KeyModel key) {
    boolean isBesideMove = hasStrayCopy(key);
    return key.isKnown && key.writes.stream().allMatch(write -> write.sessions().contains(session)
        || (view.meets(write.reach()) && (!isBesideMove || write.reach().isMajority())));
  }

  /** A replica that was cut off during a move passes its writes on when it is back. */
  private boolean hasStrayCopy(KeyModel key) {
    return cluster.moves() && !cluster.config().isCalm() && cluster.nodes().stream().anyMatch(
        node -> node.disk().store().records().containsKey(key.key) && !replicas(key).isOwner(node.id()));
  }

  PreferenceList replicas(KeyModel key) {
    return cluster.ring().preferenceList(key.key.slot(), cluster.replicasOf(key.key));
  }
}
