package dev.torc.verticles.client.command;

import dev.torc.cluster.data.storage.slot.ProofState;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.path.port.Requests;
import dev.torc.cluster.path.request.OutcomeReplies;
import dev.torc.cluster.repair.recovery.LossWatch;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.loop.Scopes;
import io.vertx.core.Vertx;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** KV.TOPOLOGY ACCEPTLOSS, and the same acceptance after a forced change of the topology. */
public final class LossCommand {
  private static final Logger LOG = LoggerFactory.getLogger(LossCommand.class);

  private final Vertx vertx;
  private final NodeState node;
  private final Requests requests;

  public LossCommand(Vertx vertx, NodeState node, Requests requests) {
    this.vertx = vertx;
    this.node = node;
    this.requests = requests;
  }

  /** Accepts only the slots that the answer names. */
  void run(boolean isForced, Consumer<RespValue> reply) {
    var proof = node.upkeep().proof();
    if (!proof.hasUnproven()) {
      reply.accept(RespValue.bulk("no slot waits for lost data"));
      return;
    }
    var loss = proof.loss(node.view()::name);
    if (!isForced) {
      reply.accept(ErrorCode.ERR.error(loss + ". With FORCE this loss is accepted for good"));
      return;
    }
    LOG.warn("an operator accepts this loss: {}", loss);
    requests.request(new Request.AcceptLoss(proof.unproven().ranges()),
        outcome -> reply.accept(outcome instanceof Outcome.Counted
            ? RespValue.bulk(loss + ". This loss is accepted, and the slots catch up when all their replicas are up")
            : OutcomeReplies.error(outcome)));
  }

  /**
   * A change that gives up data accepts the loss of the slots that have no proof under its topology. The node needs a
   * moment to find them. If it misses one, that slot waits for the operator's command.
   *
   * @param answer gets the description of the accepted loss, if there is one
   */
  void acceptAfterChange(Function<Optional<String>, RespValue> answer, Consumer<RespValue> reply) {
    var view = node.view();
    if (view.ringMembers().stream().noneMatch(it -> view.fitness(it).has(Fitness.Trouble.CATCHING_UP))) {
      reply.accept(answer.apply(Optional.empty()));
      return;
    }
    Consumer<Long> accept = Scopes.nextStep(timer -> {
      var loss = Optional.of(node.upkeep().proof()).filter(ProofState::hasUnproven)
          .map(proof -> proof.loss(node.view()::name));
      run(true, accepted -> reply.accept(answer.apply(loss)));
    });
    vertx.setTimer(LossWatch.KNOWN_MILLIS, accept::accept);
  }
}
