package dev.torc.cluster.sim.mutant;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.Hint;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.MemoryHints;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.CoordinatorConfig;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** Wrong ways to use hints and fallbacks. */
final class HintMutants {
  private HintMutants() {}

  /** Whether the message delivers a hint to its owner, or asks the owner whether it has the write. */
  private static boolean isDelivery(SimNode node, Effect effect) {
    return effect instanceof Effect.Send send && send.message() instanceof PeerMessage.Perform perform
        && switch (perform.step()) {
          case StoreStep.Merge merge -> held(node, send.to(), merge.key()).equals(merge.incoming());
          case StoreStep.Confirm confirm -> held(node, send.to(), confirm.key()).version().equals(confirm.version());
          default -> false;
        };
  }

  private static StoredRecord held(SimNode node, NodeId owner, Key key) {
    return node.disk().store().hints().all().getOrDefault(new MemoryHints.Id(owner, key), Hint.NONE).record();
  }

  /** Counts hints towards a quorum that must consist of replicas. */
  static final class CountsAtAQuorum extends Mutant {
    @Override
    public Request asked(SimNode node, long id, Request request) {
      return request instanceof Request.Write it && it.level().equals(Level.QUORUM)
          ? new Request.Write(it.key(), it.content(), it.keepsExpiry(), it.causality(), it.terms().at(Level.SLOPPY))
          : request;
    }
  }

  /** Gives up a replica that is only late, so that its fallback counts. */
  static final class TakesLateForSilent extends Mutant {
    @Override
    public CoordinatorConfig config() {
      var as = super.config();
      return new CoordinatorConfig(as.timeoutMillis(), as.speculateAfterMillis(), as.versionOnlyAboveBytes(),
          as.maxOpen(), as.maxSkewMillis(), as.siblings(), 1, as.maxTimeoutMillis(), as.sumOnlyAboveElements());
    }
  }

  /** Reads one replica at the level {@code SLOPPY}, and reports that. */
  static class SloppyIsOne extends Mutant {
    final TreeSet<Long> sloppy = new TreeSet<>();

    @Override
    public Request asked(SimNode node, long id, Request request) {
      if (request instanceof Request.Read it && it.level().equals(Level.SLOPPY)) {
        sloppy.add(id);
        return new Request.Read(it.key(), it.terms().at(Level.ONE), it.bound());
      }
      return request;
    }
  }

  /** Reads one replica at the level {@code SLOPPY}, and reports a quorum. */
  static final class TakesOneForASloppyQuorum extends SloppyIsOne {
    @Override
    public List<Effect> effects(SimNode node, List<Effect> effects) {
      int quorum = Level.SLOPPY.required(node.cluster().config().replicas());
      return effects.stream().map(effect -> effect instanceof Effect.Reply reply && sloppy.contains(reply.request())
          && reply.outcome() instanceof Outcome.Found found
              ? new Effect.Reply(reply.request(), new Outcome.Found(found.record(), quorum, 0))
              : effect)
          .toList();
    }
  }

  /** Deletes a hint when it is sent, not when its owner has it. */
  static final class DropsWhatIsUnderWay extends Mutant {
    @Override
    public List<Effect> effects(SimNode node, List<Effect> effects) {
      var more = new ArrayList<>(effects);
      for (var effect : effects) {
        if (isDelivery(node, effect) && effect instanceof Effect.Send send
            && send.message() instanceof PeerMessage.Perform it && it.step() instanceof StoreStep.Merge merge) {
          more.add(new Effect.Store(-1,
              new HintStep.Drop(send.to(), merge.key(), merge.incoming(), HintStep.Why.DELIVERED)));
        }
      }
      return more;
    }
  }

  /** Refuses no hint. */
  static final class StoresWithoutRoom extends Mutant {
    @Override
    public Optional<StoreAnswer> withoutRoom(StoreStep step, StoreAnswer refusal) {
      return Optional.empty();
    }
  }

  /** Delivers a hint to the node after its owner. */
  static final class DeliversToSomebodyElse extends Mutant {
    @Override
    public List<Effect> effects(SimNode node, List<Effect> effects) {
      var others = node.cluster().nodes().stream().filter(other -> other != node).map(SimNode::id).toList();
      return effects.stream().map(effect -> isDelivery(node, effect) && effect instanceof Effect.Send send
          ? new Effect.Send(others.get((others.indexOf(send.to()) + 1) % others.size()), send.message())
          : effect).toList();
    }
  }
}
