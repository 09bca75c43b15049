package dev.torc.verticles.client.command;

import dev.torc.cluster.data.storage.slot.ProofState;
import dev.torc.cluster.membership.gossip.KeySpread;
import dev.torc.cluster.network.message.Member;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The one list of what an operator should know. INFO, torc status, {@code /health} and the console show it.
 *
 * <p>
 * Most warnings follow from gossip, so each node has them. A <em>local</em> warning is known only to the node that it
 * concerns, and begins with the name of that node. Status and the console ask all nodes for theirs.
 */
public final class Warnings {
  private static final Duration LAST_DAYS = Duration.ofDays(30);
  private static final int MAX_NAMES = 5;
  private static final String BEHIND_NAME = ": ";

  private Warnings() {}

  /** The most urgent first. */
  public enum Kind {
    /** Requests fail. */
    OUTAGE,
    /** A node is down, or nodes and users cannot change. */
    TROUBLE,
    WARNING
  }

  public record Warning(Kind kind, String text) {}

  /** All that this node knows, the most urgent first. */
  public static List<Warning> of(NodeState node) {
    return of(node, Map.of(node.view().self().name(), local(node)));
  }

  /** @param local the local warnings of nodes, by their names */
  public static List<Warning> of(NodeState node, Map<String, List<String>> local) {
    var view = node.view();
    var outages = Stream.of(unformed(view), unproven(node), node.outage().complaint(view)).flatMap(Optional::stream);
    var troubles = Stream.of(down(view), node.shared().councilTrouble()).flatMap(Optional::stream);
    var others = Stream.of(ofMembers(node), named(local), ofSetup(node)).flatMap(List::stream);
    return Stream.of(outages.map(it -> new Warning(Kind.OUTAGE, it)), troubles.map(it -> new Warning(Kind.TROUBLE, it)),
        others.map(it -> new Warning(Kind.WARNING, it))).flatMap(Function.identity()).toList();
  }

  /**
   * The list of one node, with the local warnings of all nodes.
   *
   * @param lists the texts of each node's own list, by the name of the node
   */
  public static List<String> joined(String asked, Map<String, List<String>> lists) {
    var local = new HashMap<String, List<String>>();
    lists.forEach((name, texts) -> local.put(name, texts.stream().filter(it -> it.startsWith(name + BEHIND_NAME))
        .map(it -> it.substring((name + BEHIND_NAME).length())).toList()));
    return Stream.concat(lists.get(asked).stream().filter(it -> !it.startsWith(asked + BEHIND_NAME)),
        named(local).stream()).toList();
  }

  /** A warning that several nodes have appears once. */
  private static List<String> named(Map<String, List<String>> local) {
    var names = new TreeMap<String, List<String>>();
    local.forEach(
        (name, texts) -> texts.forEach(text -> names.computeIfAbsent(text, first -> new ArrayList<>()).add(name)));
    return names.entrySet().stream().map(it -> listed(it.getValue()) + BEHIND_NAME + it.getKey()).toList();
  }

  static String listed(List<String> names) {
    return names.stream().sorted().limit(MAX_NAMES).collect(Collectors.joining(", "))
        + (names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more" : "");
  }

  /** What only this node knows, without its name. */
  public static List<String> local(NodeState node) {
    var warnings = new ArrayList<String>();
    node.engine().refusal().ifPresent(why -> warnings.add("writes are refused: " + why));
    if (node.upkeep().catchUp().isWaiting() && !node.upkeep().proof().hasUnproven()) {
      warnings.add("catching up waits, because too few of the other replicas can be reached");
    }
    node.backups().warning().ifPresent(warnings::add);
    node.backups().changesWarning().ifPresent(warnings::add);
    if (node.events().hasMergedLately()) {
      warnings.add("commands at level sloppy have merged within the last minute, because most replicas of their keys"
          + " could not be reached; they were not atomic");
    }
    return warnings;
  }

  private static Optional<String> unformed(ClusterView view) {
    return view.isFormed() ? Optional.empty() : Optional.of("the cluster has not formed yet");
  }

  private static Optional<String> down(ClusterView view) {
    var down = view.ringMembers().stream().filter(member -> view.standing(member.id()) == ClusterView.Standing.DOWN)
        .map(Member::name).toList();
    return down.isEmpty()
        ? Optional.empty()
        : Optional.of(listed(down) + (down.size() == 1 ? " is down" : " are down")
            + ". Start a node that is down, or replace it with torc replace");
  }

  /** About the settings of this node and of the other members. The log shows them at the start. */
  public static List<String> ofSetup(NodeState node) {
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

  /** About unfit members, and those that a new key waits for. */
  private static List<String> ofMembers(NodeState node) {
    var view = node.view();
    var warnings = new ArrayList<String>();
    view.ringMembers().stream().filter(member -> view.isFormed() && view.isAlive(member.id()))
        .forEach(member -> view.fitness(member).complaint().ifPresent(it -> warnings.add(member.name() + " " + it)));
    var down = KeySpread.of(view.self(), view.members()).others().stream().filter(it -> !view.isAlive(it.id()))
        .toList();
    if (node.shared().key().isOutdated() && !down.isEmpty()) {
      warnings.add("the cluster key from before format 5 is not replaced yet" + awaited(down));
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
    return members.isEmpty() ? "" : "; it waits for " + names;
  }

  private static boolean isSoon(Instant end) {
    return end.isBefore(Instant.ofEpochMilli(SystemClock.wallMillis()).plus(LAST_DAYS));
  }

  private static List<String> of(NodeConfig config, UserTable users, boolean isProtected) {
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
