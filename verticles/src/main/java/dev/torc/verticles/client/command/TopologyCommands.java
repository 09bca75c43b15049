package dev.torc.verticles.client.command;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Placement;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import dev.torc.cluster.membership.fitness.StopCheck;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.membership.topology.Precautions;
import dev.torc.cluster.membership.topology.TopologyRequest;
import dev.torc.cluster.network.message.Member;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.reply.TopologyText;
import dev.torc.verticles.gossip.ClusterView;
import dev.torc.verticles.gossip.SharedView;
import dev.torc.verticles.loop.Scopes;
import io.vertx.core.Context;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** KV.TOPOLOGY. A change is answered when the council has agreed on it. The slots move afterwards. */
public final class TopologyCommands {
  private final SharedView shared;
  private final Context context;
  private final long bytesPerSecond;
  private final Predicate<NodeId> isConnected;
  private final LossCommand loss;

  /** @param bytesPerSecond how much a node copies at most, as configured */
  public TopologyCommands(SharedView shared, Context context, long bytesPerSecond, Predicate<NodeId> isConnected,
      LossCommand loss) {
    this.loss = loss;
    this.isConnected = isConnected;
    this.shared = shared;
    this.context = context;
    this.bytesPerSecond = bytesPerSecond;
  }

  public void run(KvCommand.Topology command, Consumer<RespValue> reply) {
    if (command.verb() == KvCommand.TopologyVerb.SHOW) {
      reply.accept(new RespValue.Verbatim(TopologyText.of(shared.current(), shared.councilTrouble(), bytesPerSecond)));
    } else if (command.verb() == KvCommand.TopologyVerb.ACCEPTLOSS) {
      loss.run(command.isForced(), reply);
    } else {
      runOnTopology(command, reply);
    }
  }

  private void runOnTopology(KvCommand.Topology command, Consumer<RespValue> reply) {
    var topology = shared.current().ring().topology();
    if (topology.isEmpty()) {
      reply.accept(ErrorCode.ERR.error("the topology cannot change yet: " + shared.current().whyUnchangeable()));
      return;
    }
    if (command.verb() == KvCommand.TopologyVerb.REPLICAS) {
      replicate(command, topology.get(), reply);
      return;
    }
    if (command.verb() == KvCommand.TopologyVerb.PLACEMENT) {
      arrange(command, reply);
      return;
    }
    var members = shared.current().ringMembers();
    var names = names(command, members);
    var unknown = names.stream().filter(name -> find(name, members, topology.get()).isEmpty()).findFirst();
    if (unknown.isPresent()) {
      reply.accept(ErrorCode.ERR.error("no node has the name '" + unknown.get() + "'; the nodes are "
          + String.join(", ", members.stream().map(Member::name).toList())));
      return;
    }
    var nodes = names.stream().map(name -> find(name, members, topology.get()).orElseThrow()).distinct().toList();
    if (command.verb() == KvCommand.TopologyVerb.CANSTOP) {
      reply.accept(canStop(nodes, shared.current()));
    } else if (command.verb() == KvCommand.TopologyVerb.RECOVER) {
      boolean isForced = command.isForced() || hasOnlyForce(command, members);
      shared.recover(nodes, isForced, context, Scopes.nextStep(result -> conclude(result, isForced, reply)));
    } else {
      make(change(command, nodes.isEmpty() ? null : nodes.getFirst()), command.isForced(), reply);
    }
  }

  /** The names of a recovery are optional, so a lone FORCE is a name only if a member has it. */
  private static boolean hasOnlyForce(KvCommand.Topology command, List<Member> members) {
    return !command.isForced() && command.node().isWord("FORCE")
        && members.stream().noneMatch(member -> member.name().equals(command.node().text()));
  }

  /** Each name once. */
  private static List<String> names(KvCommand.Topology command, List<Member> members) {
    var text = command.node().text();
    return switch (command.verb()) {
      case PACE -> List.of();
      case RECOVER -> text.isEmpty() || hasOnlyForce(command, members) ? List.of() : listed(text);
      case CANSTOP -> listed(text);
      default -> List.of(text);
    };
  }

  private static List<String> listed(String names) {
    return Stream.of(names.split(",", -1)).distinct().toList();
  }

  private RespValue canStop(List<NodeId> nodes, ClusterView view) {
    var counting = view.members().stream().filter(it -> isUp(it.id(), view) && StopCheck.counts(view.fitness(it)))
        .map(Member::id).collect(Collectors.toSet());
    return StopCheck.harm(view.ring(), view.replicaCounts(), nodes, counting::contains)
        .<RespValue>map(harm -> ErrorCode.TRYAGAIN.error(harm.slots()
            + " of 16384 slots would have no majority of their replicas"
            + harm.lacking().stream()
                .map(node -> "; " + view.name(node) + " " + view.member(node).filter(it -> isUp(node, view))
                    .flatMap(it -> view.fitness(it).complaint()).orElse("is not up"))
                .collect(Collectors.joining())))
        .orElse(RespValue.OK);
  }

  /** A broken connection shows a dead process some seconds before gossip does. */
  private boolean isUp(NodeId node, ClusterView view) {
    return isConnected.test(node) && view.standing(node) == ClusterView.Standing.UP;
  }

  private RespValue reply(TopologyRequest.Result result) {
    return switch (result) {
      case TopologyRequest.Result.Made made -> RespValue.OK;
      case TopologyRequest.Result.Recovered recovered -> recovery(recovered.slotsInDoubt(), Optional.empty());
      case TopologyRequest.Result.Refused refused ->
        ErrorCode.ERR.error(refused.why()
            + (refused.canBeForced() ? ". With FORCE the change is made all the same" : ""));
      case TopologyRequest.Result.Unanswered none ->
        ErrorCode.UNCERTAIN.error(shared.whyUnanswered("the change"));
    };
  }

  /** Only a lost vote shows an empty disk to a recovery. So the accepted loss may have further slots. */
  static RespValue recovery(int slotsInDoubt, Optional<String> accepted) {
    return RespValue.bulk(slotsInDoubt + " of 16384 slots may have lost writes"
        + accepted.filter(it -> slotsInDoubt < Slot.COUNT).map(it -> ". This loss is accepted too: " + it).orElse(""));
  }

  private void make(OperatorChange change, boolean isForced, Consumer<RespValue> reply) {
    boolean acceptsLoss = isForced
        && (Precautions.deadNode(change).isPresent() || change instanceof OperatorChange.Replicate it && it.isLost());
    shared.change(TopologyRequest.of(change, isForced), context,
        Scopes.nextStep(result -> conclude(result, acceptsLoss, reply)));
  }

  private void conclude(TopologyRequest.Result result, boolean acceptsLoss, Consumer<RespValue> reply) {
    if (acceptsLoss
        && (result instanceof TopologyRequest.Result.Made || result instanceof TopologyRequest.Result.Recovered)) {
      loss.acceptAfterChange(accepted -> result instanceof TopologyRequest.Result.Recovered recovered
          ? recovery(recovered.slotsInDoubt(), accepted)
          : RespValue.OK, reply);
    } else {
      reply.accept(reply(result));
    }
  }

  private void arrange(KvCommand.Topology command, Consumer<RespValue> reply) {
    var change = Stream.of(Placement.values()).filter(it -> command.node().isWord(it.name())).findFirst()
        .map(OperatorChange.Arrange::new);
    if (change.isEmpty()) {
      reply.accept(
          ErrorCode.ERR.error("PLACEMENT '" + command.node().text() + "' is not allowed, allowed is zones or ring"));
    } else {
      make(change.get(), command.isForced(), reply);
    }
  }

  private void replicate(KvCommand.Topology command, Topology topology, Consumer<RespValue> reply) {
    var center = command.node().text();
    var members = topology.members().stream().filter(it -> it.place().dataCenter().equals(center)).toList();
    boolean isLost = command.number() == 0 && members.stream().noneMatch(it -> shared.current().isAlive(it.id()));
    make(new OperatorChange.Replicate(center, (int) command.number(), isLost), command.isForced(), reply);
  }

  private static OperatorChange change(KvCommand.Topology command, NodeId node) {
    return switch (command.verb()) {
      case LEAVE -> new OperatorChange.Stand(node, Standing.OUT);
      case REMOVE -> new OperatorChange.Stand(node, Standing.DEAD);
      case CANCEL -> new OperatorChange.Cancel(node);
      case WEIGHT -> new OperatorChange.Weigh(node, (int) command.number());
      case PACE -> new OperatorChange.Limit(command.number());
      case SHOW, REPLICAS, PLACEMENT, RECOVER, ACCEPTLOSS, CANSTOP -> throw new IllegalArgumentException("no change");
    };
  }

  /**
   * By id or by name. After an interrupted join, a member may have no entry in gossip, and so only an id. A replacement
   * may have the name of the replaced member. The name then means the replacement.
   */
  static Optional<NodeId> find(String node, List<Member> members, Topology topology) {
    Comparator<Member> stayingFirst = Comparator
        .comparing(member -> topology.member(member.id()).map(TopologyMember::standing).orElse(Standing.DEAD));
    return topology.members().stream().map(TopologyMember::id).filter(id -> id.toString().equals(node)).findFirst()
        .or(() -> members.stream().filter(member -> member.name().equals(node)).min(stayingFirst).map(Member::id));
  }
}
