package dev.torc.cluster.sim.mutant;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.ConfirmedTime;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.CoordinatorConfig;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.cluster.Threads;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** Wrong coordinators. Each mutant changes the requests, messages or effects of a correct one. */
final class ShellMutants {
  private ShellMutants() {}

  /** Acknowledges a write at a quorum after one replica has it. */
  static final class OneIsAWriteQuorum extends Mutant {
    @Override
    public Request asked(SimNode node, long id, Request request) {
      return request instanceof Request.Write w
          ? new Request.Write(w.key(), w.content(), w.keepsExpiry(), w.causality(), w.terms().at(Level.ONE))
          : request;
    }
  }

  static final class OneIsAReadQuorum extends Mutant {
    @Override
    public Request asked(SimNode node, long id, Request request) {
      return request instanceof Request.Read read
          ? new Request.Read(read.key(), read.terms().at(Level.ONE), read.bound())
          : request;
    }
  }

  /** Accepts any number of open requests. */
  static final class TakesWhateverComes extends Mutant {
    @Override
    public CoordinatorConfig config() {
      var as = SimConfig.COORDINATOR;
      return new CoordinatorConfig(as.timeoutMillis(), as.speculateAfterMillis(), as.versionOnlyAboveBytes(),
          1_000_000, as.maxSkewMillis(), as.siblings(), as.hintAfterMillis(), as.timeoutMillis());
    }
  }

  /** Scans its own records only. */
  static final class ScansItself extends Mutant {
    @Override
    public Request asked(SimNode node, long id, Request request) {
      return request instanceof Request.Scan scan
          ? new Request.ScanHere(scan.database(), List.<SlotRange>copyOf(scan.ranges()), scan.from(), scan.limit())
          : request;
    }
  }

  /** Counts an answer that arrives twice as the answers of two replicas. */
  static final class CountsDuplicates extends Mutant {
    private final TreeMap<Long, StoreStep> waiting = new TreeMap<>();
    private final TreeMap<Long, StoreStep> answered = new TreeMap<>();

    @Override
    public List<Effect> effects(SimNode node, List<Effect> effects) {
      for (var effect : effects) {
        if (effect instanceof Effect.Send send && send.message() instanceof PeerMessage.Perform perform) {
          waiting.put(perform.id(), perform.step());
        }
      }
      return effects;
    }

    @Override
    public List<PeerMessage.Single> received(SimNode node, PeerMessage.Single message) {
      if (message instanceof PeerMessage.Performed done && answered.get(done.id()) instanceof StoreStep step) {
        for (var other : waiting.entrySet()) {
          if (other.getValue() == step) {
            return List.of(new PeerMessage.Performed(other.getKey(), done.hlc(), done.answer()));
          }
        }
      } else if (message instanceof PeerMessage.Performed done && waiting.containsKey(done.id())) {
        answered.put(done.id(), waiting.remove(done.id()));
      }
      return List.of(message);
    }
  }

  /** Merges the records of other nodes into the keys of database 0 with the same names. */
  static final class ForgetsTheDatabase extends Mutant {
    @Override
    public List<PeerMessage.Single> received(SimNode node, PeerMessage.Single message) {
      return List.of(message instanceof PeerMessage.Perform ask && ask.step() instanceof StoreStep.Merge merge
          ? new PeerMessage.Perform(ask.id(), ask.deadlineMillis(), ask.hlc(),
              new StoreStep.Merge(Key.of(merge.key().bytes()), merge.incoming()))
          : message);
    }
  }

  /** Starts with the same request id after each restart. */
  static final class ReusesIds extends Mutant {
    @Override
    public RandomGenerator ids(RandomGenerator random) {
      return () -> 42;
    }

    /** The simulation finds the loop of a stored answer by its id. */
    @Override
    public Threads threads(Threads drawn) {
      return new Threads(1, drawn.shards());
    }
  }

  /** Answers a read before the repair that it started has ended. */
  static final class AnswersBeforeRepair extends Mutant {
    @Override
    public List<Effect> effects(SimNode node, List<Effect> effects) {
      if (!effects.contains(new Effect.Announce(Effect.Event.REPAIRED_BEFORE_ANSWER))) {
        return effects;
      }
      var rest = new ArrayList<Effect>();
      for (var effect : effects) {
        if (effect instanceof Effect.Store store && store.step() instanceof StoreStep.Merge) {
          node.cluster().kernel().after(0, () -> node.onStored(new long[] {store.ticket()}, List.of(merged())));
        } else if (effect instanceof Effect.Send send && send.message() instanceof PeerMessage.Perform perform
            && perform.step() instanceof StoreStep.Merge) {
          var answer = new PeerMessage.Performed(perform.id(), 0, merged());
          long now = node.moment().wallMillis();
          int from = node.cluster().indexOf(send.to());
          node.cluster().kernel().after(0, () -> node.inbox().onArrival(from, answer, now));
        } else {
          rest.add(effect);
        }
      }
      return rest;
    }

    private static StoreAnswer merged() {
      return new StoreAnswer.Merged(StoreAnswer.Before.NOTHING);
    }
  }

  /** Rule 3: sends the new value and the version vector instead of the whole record. */
  static final class SendsALoneSibling extends Mutant {
    @Override
    public List<Effect> effects(SimNode node, List<Effect> effects) {
      return effects.stream().map(SendsALoneSibling::lone).toList();
    }

    private static Effect lone(Effect effect) {
      if (effect instanceof Effect.Send send && send.message() instanceof PeerMessage.Perform perform
          && perform.step() instanceof StoreStep.Merge merge && merge.incoming().siblings().size() > 1) {
        var record = merge.incoming();
        var lone = new StoredRecord(record.version(), List.of(record.siblings().getLast()));
        return new Effect.Send(send.to(), new PeerMessage.Perform(perform.id(), perform.deadlineMillis(),
            perform.hlc(), new StoreStep.Merge(merge.key(), lone)));
      }
      return effect;
    }
  }

  /** Treats a version without its values as the whole record. */
  static final class TakesVersionsForRecords extends Mutant {
    @Override
    public List<PeerMessage.Single> received(SimNode node, PeerMessage.Single message) {
      return List.of(message instanceof PeerMessage.Performed done
          && done.answer() instanceof StoreAnswer.HeldVersion held
              ? new PeerMessage.Performed(done.id(), done.hlc(),
                  new StoreAnswer.Held(new StoredRecord(held.version(), List.of())))
              : message);
    }
  }

  /** Performs requests after their deadline. */
  static final class TakesLateMessages extends Mutant {
    @Override
    public List<PeerMessage.Single> received(SimNode node, PeerMessage.Single message) {
      long never = Long.MAX_VALUE / 2;
      return List.of(switch (message) {
        case PeerMessage.Perform ask -> new PeerMessage.Perform(ask.id(), never, ask.hlc(), ask.step());
        case PeerMessage.Spread ask -> new PeerMessage.Spread(
            new PeerMessage.Perform(ask.id(), never, ask.hlc(), ask.perform().step()), ask.further());
        case PeerMessage.Forward ask -> new PeerMessage.Forward(ask.id(), never, ask.hlc(), ask.request());
        default -> message;
      });
    }
  }

  /** Reports a write as refused although its outcome is uncertain. */
  static final class RefusesWhatIsUncertain extends Mutant {
    @Override
    public List<Effect> effects(SimNode node, List<Effect> effects) {
      return effects.stream()
          .map(effect -> effect instanceof Effect.Reply reply && reply.outcome() instanceof Outcome.Uncertain maybe
              ? new Effect.Reply(reply.request(), new Outcome.Refused(Outcome.Reason.WRITE_LEVEL, maybe.detail()))
              : effect)
          .toList();
    }
  }

  static final class FollowsItsOwnClock extends Mutant {
    @Override
    public ConfirmedTime time(ConfirmedTime confirmed) {
      return ConfirmedTime.ALONE;
    }
  }
}
