package dev.torc.cluster.membership.gossip;

import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberDigest;
import dev.torc.cluster.network.message.NodeLoad;
import dev.torc.cluster.network.message.Suspicion;
import java.util.OptionalLong;

/**
 * The entry of this node, which this node alone writes. Its heartbeat is later than any that another node can know.
 *
 * <p>
 * Other nodes know of this node only what it sent itself. If they know something later, another process of the same
 * identity sent it. Then this process was started on an older copy of its data, or two processes run. If both have one
 * generation and this process has the later heartbeat, a node that knows the other process sends back that entry.
 */
final class OwnEntry {
  private static final int LOAD_MILLIS = 2_000;
  /** Each change of load goes to all members. So with more members, each node announces its load less often. */
  private static final int LOAD_MILLIS_PER_MEMBER = 1_000;
  /** A generation or heartbeat above this is not credible, and could not be exceeded. */
  private static final long MAX_COUNTER = 1L << 62;

  private final MemberTable table;
  private NodeLoad load = NodeLoad.NONE;
  private long loadDueMillis = Long.MIN_VALUE;
  /** Whether this node has refuted a vote against it and must send its heartbeat at once. */
  private boolean accused;
  private long refutedHeartbeat = -1;
  /** The generation of another process with this node's identity that said more than this one. */
  private OptionalLong laterLife = OptionalLong.empty();

  OwnEntry(MemberTable table) {
    this.table = table;
  }

  void beat() {
    table.setSelf(table.self().withHeartbeat(table.self().heartbeat() + 1));
  }

  /** Called in each round. */
  void renew(long awakeMillis) {
    beat();
    load = load.with(table.self().load().fitness());
    var announced = table.self().load();
    if (!load.equals(announced) && (awakeMillis >= loadDueMillis || load.databases().addsTo(announced.databases()))) {
      loadDueMillis = awakeMillis + Math.max(LOAD_MILLIS, LOAD_MILLIS_PER_MEMBER * table.size());
      table.setSelf(table.self().withLoad(load).revised());
    }
  }

  /** The entry gets this load in one of the next rounds. */
  void onLoad(NodeLoad newLoad) {
    load = newLoad;
  }

  /** A later heartbeat refutes a vote against this node. Votes that name an older heartbeat are refuted already. */
  void refute(Suspicion vote) {
    Member self = table.self();
    if (vote.generation() > self.generation()) {
      onLaterLife(vote.generation());
    }
    if (vote.generation() == self.generation() && vote.heartbeat() > refutedHeartbeat
        && vote.heartbeat() < MAX_COUNTER) {
      refutedHeartbeat = Math.max(self.heartbeat(), vote.heartbeat());
      table.setSelf(self.withHeartbeat(refutedHeartbeat + 1));
      accused = true;
    }
  }

  /** Whether a vote was refuted since the last call. Then the heartbeat must leave at once. */
  boolean takeAccusation() {
    boolean was = accused;
    accused = false;
    return was;
  }

  /** @param said the entry of this node, as another node knows it */
  void compare(Member said) {
    compare(said.digest());
    if (said.isOfAnotherLifeThan(table.self())) {
      onLaterLife(said.generation());
    }
  }

  void compare(MemberDigest said) {
    if (said.isNewerThan(table.self().digest())) {
      onLaterLife(said.generation());
    }
  }

  private void onLaterLife(long generation) {
    if (generation < MAX_COUNTER) {
      laterLife = OptionalLong.of(Math.max(generation, laterLife.orElse(0)));
    }
  }

  /** The generation of another process that has the identity of this node; empty if there is none. */
  OptionalLong laterLife() {
    return laterLife;
  }
}
