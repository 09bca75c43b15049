package dev.torc.verticles.client.command;

import dev.torc.cluster.membership.KeySpread;
import dev.torc.cluster.message.Member;
import dev.torc.cluster.storage.slot.ProofState;
import dev.torc.protocol.acl.UserTable;
import dev.torc.protocol.command.option.Level;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.gossip.ClusterView;
import dev.torc.verticles.security.Certificates;
import dev.torc.verticles.security.PeerTls;
import dev.torc.verticles.time.SystemClock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What an operator should know about the safety of a node. The log at the start, INFO and torc status show it. */
public final class Warnings {
  private static final Duration LAST_DAYS = Duration.ofDays(30);

  private Warnings() {}

  /** About this node, and about what it knows of the other members. */
  public static List<String> of(NodeState node) {
    var view = node.view();
    var warnings = new ArrayList<>(of(node.config(), view.users(), node.clients().isProtected()));
    var key = node.shared().key();
    if (key.isWanted() && !key.isDemanded()) {
      warnings.add("any node can join and read everything, because the cluster does not demand its key yet"
          + awaited(KeySpread.of(view.self(), view.members()).lacking()));
    }
    if (!view.withOtherPolicies().isEmpty()) {
      warnings.add("torc.cluster.policies differs between " + view.self().name() + " and "
          + String.join(", ", view.withOtherPolicies().stream().map(Member::name).sorted().toList())
          + "; compare KV.POLICY LIST, and give all nodes the same setting");
    }
    otherLevels(view).ifPresent(warnings::add);
    twoReplicas(node).ifPresent(warnings::add);
    node.tolerance().warning().ifPresent(warnings::add);
    view.health().unconnected().forEach(member -> warnings.add(view.name(member) + " gossips, but its connections with"
        + " other nodes fail; the logs name the cause, such as a certificate. Otherwise check the firewall for TCP"));
    for (var member : view.ringMembers()) {
      var end = Instant.ofEpochSecond(member.access().certificateEndSeconds());
      if (!member.id().equals(view.self().id()) && !end.equals(Instant.EPOCH) && isSoon(end)) {
        warnings.add("the certificate of " + member.name() + " is valid until " + end);
      }
      if (member.access().foundsAlone() && view.isFormed() && view.ringMembers().size() > 1) {
        warnings.add(member.name() + " would found a second cluster on an empty disk; give it other members as"
            + " torc.cluster.seeds, and torc.topology.join = yes");
      }
    }
    return warnings;
  }

  private static Optional<String> otherLevels(ClusterView view) {
    var self = view.self();
    var others = view.ringMembers().stream().filter(it -> it.access().hasOtherLevelsThan(self.access()))
        .map(it -> it.name() + " has " + it.access().levels()).sorted().toList();
    return others.isEmpty()
        ? Optional.empty()
        : Optional.of("the default levels differ: " + self.name() + " has " + self.access().levels() + ", "
            + String.join(", ", others) + "; give all nodes the same torc.cluster.read-level and write-level");
  }

  private static Optional<String> twoReplicas(NodeState node) {
    var ring = node.view().ring();
    boolean isStrong = Level.STRONG.equals(node.config().cluster().levels().write());
    return isStrong && Math.min(ring.mostReplicas(), ring.members().size()) == 2
        ? Optional.of("each key has 2 replicas, so one dead replica stops its keys; "
            + (ring.members().size() == 2 ? "add a third node" : "raise N with torc replicas 3"))
        : Optional.empty();
  }

  /** The present troubles: slots without proof, unfit nodes, and commands that merge. */
  public static List<String> ofTheMoment(NodeState node) {
    var view = node.view();
    var warnings = new ArrayList<String>();
    unproven(node).ifPresent(warnings::add);
    view.ringMembers().stream().filter(member -> view.isFormed() && view.isAlive(member.id()))
        .forEach(member -> view.fitness(member).complaint().ifPresent(it -> warnings.add(member.name() + " " + it)));
    var down = KeySpread.of(view.self(), view.members()).others().stream().filter(it -> !view.isAlive(it.id()))
        .toList();
    if (node.shared().key().isOutdated() && !down.isEmpty()) {
      warnings.add("the cluster key from before format 5 is not replaced yet" + awaited(down));
    }
    node.backups().warning().ifPresent(warnings::add);
    if (node.events().hasMergedLately()) {
      warnings
          .add("commands at level sloppy have merged at " + view.self().name() + " within the last minute, because most"
              + " replicas of their keys could not be reached; they were not atomic");
    }
    return warnings;
  }

  /** About the slots that refuse requests, because most of their replicas have lost their data. */
  public static Optional<String> unproven(NodeState node) {
    return Optional.of(node.upkeep().proof()).filter(ProofState::hasUnproven)
        .map(proof -> proof.complaint(node.view()::name));
  }

  private static String awaited(List<Member> members) {
    var names = String.join(", ", members.stream().map(Member::name).sorted().toList());
    return members.isEmpty()
        ? ""
        : members.getFirst().format() < KeySpread.FORMAT ? "; upgrade " + names : "; it waits for " + names;
  }

  private static boolean isSoon(Instant end) {
    return end.isBefore(Instant.ofEpochMilli(SystemClock.wallMillis()).plus(LAST_DAYS));
  }

  public static List<String> of(NodeConfig config, UserTable users, boolean isProtected) {
    var warnings = new ArrayList<String>();
    boolean isReached = config.machine().isExposed();
    if (isReached && users.isOpen()) {
      warnings.add(isProtected
          ? "clients of other machines are refused until a password is set: CONFIG SET requirepass, or torc.requirepass"
          : "clients of other machines need no password (torc.bind is " + config.bind()
              + "). Set one: CONFIG SET requirepass, or torc.requirepass");
    }
    if (isReached && config.tls().port() == 0) {
      warnings.add("clients of other machines send passwords and values without encryption; torc.tls.port adds a port"
          + " with TLS");
    }
    if (isReached && config.peer().tls().mode() != PeerTls.Mode.REQUIRED) {
      warnings.add("other nodes need no certificate, and what nodes send is not encrypted; set torc.tls.peers");
    }
    config.tls().certificates().map(Certificates::expiry).filter(Warnings::isSoon)
        .ifPresent(end -> warnings.add("the certificate in torc.tls.cert-file is valid until " + end));
    return warnings;
  }
}
