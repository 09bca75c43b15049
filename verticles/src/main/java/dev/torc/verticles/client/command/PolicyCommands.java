package dev.torc.verticles.client.command;

import dev.torc.cluster.data.policy.Policy;
import dev.torc.cluster.data.policy.PolicyEntry;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.path.ReplicaCountGuard;
import dev.torc.cluster.path.request.KeyRequests;
import dev.torc.cluster.path.request.OutcomeReplies;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.command.option.EventClasses;
import dev.torc.protocol.resp.RespMap;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.config.ClusterSettings;
import dev.torc.verticles.gossip.PolicyChange;
import dev.torc.verticles.gossip.SharedView;
import dev.torc.verticles.loop.Scopes;
import io.vertx.core.Context;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * KV.POLICY. A change is answered once it is on the disk of this node. Gossip brings it to the others within seconds.
 * The {@link ReplicaCountGuard} checks it first.
 */
public final class PolicyCommands {

  private final KeyRequests requests;
  private final SharedView shared;
  private final ClusterSettings defaults;
  private final Context context;

  public PolicyCommands(KeyRequests requests, SharedView shared, ClusterSettings defaults, Context context) {
    this.requests = requests;
    this.shared = shared;
    this.defaults = defaults;
    this.context = context;
  }

  public RespValue get(KvCommand.PolicyGet get) {
    return policies().at(get.prefix()).map(policy -> map(get.prefix(), policy)).orElse(RespValue.NIL);
  }

  public RespValue list() {
    return RespValue.array(
        policies().said().stream().map(entry -> map(entry.prefix(), entry.policy().orElseThrow())).toList());
  }

  public void set(KvCommand.PolicySet set, Consumer<RespValue> reply) {
    if (set.prefix().size() > PolicyEntry.MAX_PREFIX_BYTES) {
      reply.accept(ErrorCode.ERR.error("the prefix of a policy has at most " + PolicyEntry.MAX_PREFIX_BYTES
          + " bytes, not " + set.prefix().size()));
      return;
    }
    Policy given;
    try {
      given = new Policy(set.conflict(), set.read(), set.write(), set.replicas(), set.mode());
    } catch (IllegalArgumentException wrong) {
      reply.accept(ErrorCode.ERR.error(wrong.getMessage()));
      return;
    }
    var said = given.over(policies().at(set.prefix()).orElse(Policy.NONE));
    change(new PolicyChange(set.prefix(), Optional.of(given)), Optional.of(said), RespValue.OK, reply);
  }

  public void delete(KvCommand.PolicyDel del, Consumer<RespValue> reply) {
    if (policies().at(del.prefix()).isEmpty()) {
      reply.accept(unchanged(RespValue.ZERO));
    } else {
      change(new PolicyChange(del.prefix(), Optional.empty()), Optional.empty(), RespValue.ONE, reply);
    }
  }

  /** Sets which notifications about keys the clients of all nodes can get. */
  public void setEvents(EventClasses events, Consumer<RespValue> reply) {
    if (events.equals(policies().events())) {
      reply.accept(unchanged(RespValue.OK));
    } else {
      var given = Policy.of(events);
      change(new PolicyChange(Bytes.EMPTY, Optional.of(given)),
          Optional.of(given.over(policies().at(Bytes.EMPTY).orElse(Policy.NONE))), RespValue.OK, reply);
    }
  }

  /** A command that changes nothing may repeat a change whose save was refused. */
  private RespValue unchanged(RespValue done) {
    return shared.arePoliciesSaved() ? done : notOnDisk();
  }

  private static RespValue notOnDisk() {
    return OutcomeReplies.error(new Outcome.Uncertain("the policy could not be written to the disk"));
  }

  private PolicyTable policies() {
    return shared.current().policies();
  }

  /** @param said the policy of the prefix after the change */
  private void change(PolicyChange change, Optional<Policy> said, RespValue done, Consumer<RespValue> reply) {
    var after = policies().with(change.prefix(), said);
    var refusal = unready().or(() -> contradiction(change.prefix(), after));
    if (refusal.isPresent()) {
      reply.accept(refusal.get());
    } else {
      new ReplicaCountGuard(requests, change.prefix(), after)
          .check(moving -> moving.ifPresentOrElse(reply, () -> submit(change, done, reply)));
    }
  }

  private Optional<RespValue> unready() {
    var view = shared.current();
    if (!view.isFormed()) {
      return Optional
          .of(OutcomeReplies.error(new Outcome.Refused(Outcome.Reason.LOADING, "the cluster is forming")));
    }
    return view.trustsClock()
        ? Optional.empty()
        : Optional.of(OutcomeReplies.error(new Outcome.Refused(Outcome.Reason.CLOCK,
            "this node's clock is too far from its peers' (clock.max-skew), ask another node")));
  }

  private Optional<RespValue> contradiction(Bytes prefix, PolicyTable after) {
    var levels = defaults.levels();
    return after.resolve(prefix).contradiction(requests.ring().replicas(), levels.read(), levels.write())
        .map(wrong -> ErrorCode.ERR.error(wrong + " of '" + prefix + "'"));
  }

  private void submit(PolicyChange change, RespValue done, Consumer<RespValue> reply) {
    shared.change(change, context, Scopes.nextStep(result -> reply.accept(switch (result) {
      case KEPT -> done;
      case NO_ROOM -> ErrorCode.ERR.error("there are " + PolicyTable.MAX_ENTRIES
          + " policies, which is the limit; a deleted one counts for a week");
      case NOT_ON_DISK -> notOnDisk();
    })));
  }

  private static RespValue map(Bytes prefix, Policy policy) {
    var fields = new RespMap().put("prefix", RespValue.bulk(prefix));
    policy.conflict().ifPresent(kept -> fields.put("conflict", kept.word()));
    policy.read().ifPresent(level -> fields.put("read", level.toString()));
    policy.write().ifPresent(level -> fields.put("write", level.toString()));
    policy.replicas().ifPresent(n -> fields.put("n", n));
    policy.mode().ifPresent(mode -> fields.put("mode", mode.word()));
    policy.events().ifPresent(classes -> fields.put("events", classes.letters()));
    return fields.build();
  }
}
