package dev.torc.cluster.sim.mutant;

import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.CoordinatorConfig;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.kernel.SimConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.random.RandomGenerator;

/** Nodes whose clients get wrong answers, or none. */
public final class ReplyMutants {
  private ReplyMutants() {}

  /** Answers each write twice. */
  static final class AnswersTwice extends Mutant {
    @Override
    public List<Effect> effects(SimNode node, List<Effect> effects) {
      var told = new ArrayList<>(effects);
      for (var effect : effects) {
        if (effect instanceof Effect.Reply reply && reply.outcome() instanceof Outcome.Written) {
          told.add(reply);
        }
      }
      return told;
    }
  }

  /** Performs each plain write a second time before its answer, as if the first acknowledgements were lost. */
  static final class StampsTwice extends Mutant {
    private static final long PAUSE_MILLIS = 100;

    private final TreeMap<Long, Request> once = new TreeMap<>();
    private final TreeSet<Long> twice = new TreeSet<>();

    @Override
    public Request asked(SimNode node, long id, Request request) {
      if (request instanceof Request.Write write && write.isPlain() && id >= 0 && !twice.contains(id)) {
        once.put(id, request);
      }
      return request;
    }

    @Override
    public List<Effect> effects(SimNode node, List<Effect> effects) {
      var told = new ArrayList<Effect>();
      for (var effect : effects) {
        if (effect instanceof Effect.Reply reply && reply.outcome() instanceof Outcome.Written
            && once.remove(reply.request()) instanceof Request write) {
          twice.add(reply.request());
          node.cluster().kernel().after(PAUSE_MILLIS, () -> node.onRequest(reply.request(), write));
        } else {
          told.add(effect);
        }
      }
      return told;
    }
  }

  /** Answers each write with the outcome of the previous one. */
  static final class IsOneAnswerLate extends Mutant {
    private Outcome.Written last;

    @Override
    public List<Effect> effects(SimNode node, List<Effect> effects) {
      return effects.stream().map(this::late).toList();
    }

    private Effect late(Effect effect) {
      if (!(effect instanceof Effect.Reply reply) || !(reply.outcome() instanceof Outcome.Written written)) {
        return effect;
      }
      var told = last == null ? written : last;
      last = written;
      return new Effect.Reply(reply.request(), told);
    }
  }

  /** Answers a request with the outcome of one that had started before it. */
  static final class JoinsWhatRuns extends Mutant {
    private static final long LONGEST_MILLIS = 1_500;

    /** The first request, and those that joined it. */
    private record Running(int node, Request first, long since, List<Long> all) {}

    private final BiPredicate<Request, Request> joins;
    private final List<Running> running = new ArrayList<>();
    private final TreeSet<Long> answered = new TreeSet<>();

    private JoinsWhatRuns(BiPredicate<Request, Request> joins) {
      this.joins = joins;
    }

    static Mutant ofReads() {
      return new JoinsWhatRuns((first, second) -> first instanceof Request.Read && first.equals(second));
    }

    static Mutant ofWrites() {
      return new JoinsWhatRuns((first, second) -> first instanceof Request.Write one && one.isPlain()
          && second instanceof Request.Write other && other.isPlain() && one.key().equals(other.key()));
    }

    @Override
    public Request asked(SimNode node, long id, Request request) {
      if (joins.test(request, request) && id >= 0) {
        long now = node.cluster().kernel().now();
        running.removeIf(it -> now - it.since > LONGEST_MILLIS);
        running.stream().filter(it -> it.node == node.index() && joins.test(it.first, request)).findFirst()
            .ifPresentOrElse(it -> it.all.add(id),
                () -> running.add(new Running(node.index(), request, now, new ArrayList<>(List.of(id)))));
      }
      return request;
    }

    @Override
    public List<Effect> effects(SimNode node, List<Effect> effects) {
      var told = new ArrayList<Effect>();
      for (var effect : effects) {
        if (!(effect instanceof Effect.Reply reply)) {
          told.add(effect);
        } else if (!answered.remove(reply.request())) {
          told.add(reply);
          running.forEach(it -> it.all.removeIf(id -> id == reply.request() && !it.all.getFirst().equals(id)));
          running.stream().filter(it -> it.all.getFirst() == reply.request()).findFirst().ifPresent(it -> {
            running.remove(it);
            it.all.stream().skip(1).forEach(joined -> {
              answered.add(joined);
              told.add(new Effect.Reply(joined, reply.outcome()));
            });
          });
        }
      }
      return told;
    }
  }

  /** Refuses all reads after one read found too few replicas. */
  static final class NeverTrustsAgain extends Mutant {
    private final TreeSet<Integer> failed = new TreeSet<>();

    @Override
    public List<Effect> effects(SimNode node, List<Effect> effects) {
      return effects.stream().map(effect -> refused(node.index(), effect)).toList();
    }

    private Effect refused(int node, Effect effect) {
      if (effect instanceof Effect.Reply reply && reply.outcome() instanceof Outcome.Refused no
          && no.reason() == Outcome.Reason.READ_LEVEL) {
        failed.add(node);
      }
      return effect instanceof Effect.Reply reply && reply.outcome() instanceof Outcome.Found && failed.contains(node)
          ? new Effect.Reply(reply.request(), new Outcome.Refused(Outcome.Reason.READ_LEVEL, "refused once before"))
          : effect;
    }
  }

  /** Has no deadline for answers. */
  static final class NeverGivesUp extends Mutant {
    @Override
    public CoordinatorConfig config() {
      var as = SimConfig.COORDINATOR;
      return new CoordinatorConfig(1_000_000, as.speculateAfterMillis(), as.versionOnlyAboveBytes(), as.maxOpen(),
          as.maxSkewMillis(), as.siblings(), as.hintAfterMillis(), 1_000_000);
    }
  }

  /** Throws an exception when it needs its 51st random number. */
  static final class RunsOutOfChance extends Mutant {
    private static final int MOST_DRAWS = 50;

    @Override
    public RandomGenerator ids(RandomGenerator random) {
      return new RandomGenerator() {
        private int draws;

        @Override
        public long nextLong() {
          if (draws++ == MOST_DRAWS) {
            throw new IllegalStateException("no more random numbers");
          }
          return random.nextLong();
        }
      };
    }
  }
}
