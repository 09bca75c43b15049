package dev.torc.cluster.sim.mutant;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.ReadBound;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimNode;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Nodes whose answers promise too much: which writes they cover, how old they are, or which replicas hold a write. */
final class BoundMutants {
  private BoundMutants() {}

  /** Ignores the context that an answer must cover. */
  static final class AnswersWithWhatItHas extends Mutant {
    @Override
    public Request asked(SimNode node, long id, Request request) {
      return request instanceof Request.Read read
          ? new Request.Read(read.key(), read.terms(), new ReadBound(Context.NOTHING, read.bound().maxStaleMillis(),
              read.bound().latestOnly()))
          : request;
    }
  }

  /** Writes without the context of the client's session. */
  static final class WritesWithoutTheSession extends Mutant {
    @Override
    public Request asked(SimNode node, long id, Request request) {
      return request instanceof Request.Write write
          ? new Request.Write(write.key(), write.content(), write.keepsExpiry(),
              new Causality(write.causality().context(), Context.NOTHING, write.causality().latestOnly()),
              write.terms())
          : request;
    }
  }

  /** Returns the age of an earlier read of the key, although another replica may not have what that read found. */
  static final class BelievesTheClock extends Mutant {
    private final TreeMap<Key, Long> stalenessBounds = new TreeMap<>();
    private final TreeMap<Long, Key> asked = new TreeMap<>();
    private final TreeMap<Long, Long> startedAt = new TreeMap<>();
    private final TreeMap<Long, Long> ages = new TreeMap<>();

    @Override
    public Request asked(SimNode node, long id, Request request) {
      if (!(request instanceof Request.Read read) || read.bound().maxStaleMillis() == ReadBound.ANY_AGE) {
        return request;
      }
      long now = node.cluster().kernel().now();
      long age = now - stalenessBounds.getOrDefault(read.key(), -1_000_000L);
      if (age <= read.bound().maxStaleMillis()) {
        ages.put(id, age);
        return new Request.Read(read.key(), read.terms(), new ReadBound(read.bound().after(), ReadBound.ANY_AGE,
            read.bound().latestOnly()));
      }
      asked.put(id, read.key());
      startedAt.put(id, now);
      return request;
    }

    @Override
    public List<Effect> effects(SimNode node, List<Effect> effects) {
      return effects.stream().map(this::aged).toList();
    }

    private Effect aged(Effect effect) {
      if (!(effect instanceof Effect.Reply reply) || !(reply.outcome() instanceof Outcome.Found found)) {
        return effect;
      }
      if (found.staleMillis() == 0 && asked.containsKey(reply.request())) {
        stalenessBounds.put(asked.get(reply.request()), startedAt.get(reply.request()));
      }
      return ages.containsKey(reply.request())
          ? new Effect.Reply(reply.request(),
              new Outcome.Found(found.record(), found.replicas(), ages.get(reply.request())))
          : effect;
    }
  }

  /** Confirms a write as synced before it is on disk. */
  static final class ConfirmsUnsynced extends Mutant {
    @Override
    public List<Effect> effects(SimNode node, List<Effect> effects) {
      return effects.stream().map(ConfirmsUnsynced::unsynced).toList();
    }

    private static Effect unsynced(Effect effect) {
      if (effect instanceof Effect.Store store && store.step() instanceof StoreStep.Confirm confirm) {
        return new Effect.Store(store.ticket(), unsynced(confirm));
      }
      if (effect instanceof Effect.Send send && send.message() instanceof PeerMessage.Perform perform
          && perform.step() instanceof StoreStep.Confirm confirm) {
        return new Effect.Send(send.to(), new PeerMessage.Perform(perform.id(), perform.deadlineMillis(),
            perform.hlc(), unsynced(confirm)));
      }
      return effect;
    }

    private static StoreStep unsynced(StoreStep.Confirm confirm) {
      return new StoreStep.Confirm(confirm.key(), confirm.version(), false);
    }
  }

  /** Treats a single replica without the write as proof that the write was deleted and removed. */
  static final class TakesAbsenceForReaped extends Mutant {
    @Override
    public Request asked(SimNode node, long id, Request request) {
      return request instanceof Request.Read it && it.bound().provesReaped() > 0
          ? new Request.Read(it.key(), it.terms(), new ReadBound(it.bound().after(), it.bound().maxStaleMillis(),
              it.bound().latestOnly(), 1, Outlines.WHOLE, Optional.empty(), false))
          : request;
    }
  }

  /** Confirms each write, whether the replica holds it or not. */
  static final class ConfirmsWhatIsAbsent extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      var answer = super.perform(store, step, now);
      return step instanceof StoreStep.Confirm ? new StoreAnswer.Confirmed(true) : answer;
    }
  }
}
