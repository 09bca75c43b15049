package dev.torc.verticles.client.command;

import dev.torc.cluster.message.Format;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.path.port.Requests;
import dev.torc.cluster.path.request.OutcomeReplies;
import dev.torc.cluster.ring.SlotRange;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.resp.RespValue;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** KV.TOPOLOGY ACCEPTLOSS, and the same acceptance after a forced change of the topology. */
public final class LossCommand {
  private static final Logger LOG = LoggerFactory.getLogger(LossCommand.class);

  private final NodeState node;
  private final Requests requests;

  public LossCommand(NodeState node, Requests requests) {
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

  /** A change that gives up data accepts each present loss. If a node misses that, its slots go on waiting. */
  void acceptAll(RespValue answer, Consumer<RespValue> reply) {
    if (node.view().format() <= Format.FOURTH) {
      reply.accept(answer);
    } else {
      requests.request(new Request.AcceptLoss(SlotRange.ALL), outcome -> reply.accept(answer));
    }
  }
}
