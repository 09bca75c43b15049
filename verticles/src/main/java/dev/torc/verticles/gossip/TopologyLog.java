package dev.torc.verticles.gossip;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.membership.topology.CouncilState;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.User;
import dev.torc.protocol.acl.UserTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the changes of the topology that concern an operator: members, users, and whether the council can vote. */
final class TopologyLog {
  private static final Logger LOG = LoggerFactory.getLogger(TopologyLog.class);
  /** A node that starts has not heard the others yet. */
  private static final long PATIENCE_MILLIS = 5_000;

  private final Function<NodeId, String> name;
  /** A member that has left has no entry in gossip. */
  private final TreeMap<NodeId, String> names = new TreeMap<>();
  private Topology last;
  private long votedMillis;
  private boolean isLost;

  TopologyLog(Function<NodeId, String> name, Topology first, Moment now) {
    this.name = name;
    this.last = first;
    this.votedMillis = now.steadyMillis();
  }

  void onTopology(Topology next) {
    lines(next).forEach(LOG::info);
  }

  List<String> lines(Topology next) {
    var lines = new ArrayList<String>();
    for (var member : next.members()) {
      var label = label(member.id());
      change(last.member(member.id()), member).ifPresent(what -> lines.add("node " + label + " " + what));
    }
    last.members().stream().map(TopologyMember::id).filter(id -> !next.hasMember(id))
        .forEach(id -> lines.add("node " + name(id) + " is no member any more, and other nodes hold its slots"));
    names.keySet().removeIf(id -> !next.hasMember(id));
    users(last.users().table(), next.users().table(), lines);
    last = next;
    return lines;
  }

  /** Gossip brings the name of a new node later. */
  private String label(NodeId node) {
    var known = name(node);
    return known.equals(node.toString()) ? "with the id " + known : known;
  }

  private String name(NodeId node) {
    return names.merge(node, name.apply(node), (known, now) -> now.equals(node.toString()) ? known : now);
  }

  private static Optional<String> change(Optional<TopologyMember> before, TopologyMember now) {
    if (before.isEmpty() || before.get().standing() != now.standing()) {
      return Optional.of(switch (now.standing()) {
        case IN -> before.isEmpty() ? "joins" : "stays";
        case OUT -> "leaves";
        case DEAD -> "is lost for good; other nodes take over its slots";
      });
    }
    if (!now.isIn() || before.get().isChanging() == now.isChanging()) {
      return Optional.empty();
    }
    return Optional.of(now.isChanging()
        ? "changes its share"
        : before.get().isJoining() ? "has joined, and holds all its slots" : "has its share, and holds all its slots");
  }

  /** Names only, because the rules hold the hashes of passwords. */
  private static void users(UserTable before, UserTable now, List<String> lines) {
    var all = new TreeSet<Bytes>(before.users().keySet());
    all.addAll(now.users().keySet());
    for (var user : all) {
      if (!before.find(user).map(User::rules).equals(now.find(user).map(User::rules))) {
        lines.add("the user " + user + " was "
            + (now.find(user).isEmpty() ? "deleted" : before.find(user).isEmpty() ? "created" : "changed"));
      }
    }
  }

  void onCouncil(CouncilState council, Moment now) {
    if (!council.isLost()) {
      votedMillis = now.steadyMillis();
      if (isLost) {
        LOG.info("the council can vote again");
      }
      isLost = false;
    } else if (!isLost && now.steadyMillis() - votedMillis >= PATIENCE_MILLIS) {
      isLost = true;
      LOG.warn(council.trouble(name).orElseThrow());
    }
  }
}
