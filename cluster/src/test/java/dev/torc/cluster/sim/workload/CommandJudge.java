package dev.torc.cluster.sim.workload;

import dev.torc.cluster.check.Call;
import dev.torc.cluster.check.Linearizability;
import dev.torc.cluster.check.Verdict;
import dev.torc.cluster.data.version.SegmentedValues;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.path.request.OutcomeReplies;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.cluster.sim.cluster.SimReply;
import dev.torc.cluster.sim.cluster.SimRequests;
import dev.torc.cluster.sim.history.BatchOracle;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.commands.program.Program;
import dev.torc.commands.program.ProgramRequest;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks that ordered requests, with plain reads and writes at a quorum, are strictly serializable. All keys together
 * must behave as the {@link RedisModel}.
 *
 * <p>
 * The {@link BatchOracle} knows the committed runs. Each takes effect between the begin of its request and the decision
 * of its batch, whatever its client has got. So only plain writes have unknown outcomes.
 *
 * <p>
 * The judge also follows each command through its requests. It is applied at most once, and its reply is that of its
 * run.
 */
final class CommandJudge {
  /** Without faults, a request ends within this time. */
  static final long READ_MILLIS = 1_500;
  /** The client of the requests that background tasks begin. */
  private static final int TASKS = -1;

  /** An ordered request. */
  private static final class Asked {
    final int client;
    final List<Program> programs;
    final long number;
    final String text;
    final boolean onlyReads;
    final long invoked;
    long returned;
    /** Null without an answer. */
    Outcome outcome;

    Asked(int client, Bytes program, long invoked) {
      var request = ProgramRequest.decode(program);
      this.client = client;
      this.programs = request.programs();
      this.number = request.seed();
      this.text = programs.stream().map(it -> SimPrograms.text(it.work())).collect(Collectors.joining("; "));
      this.onlyReads = programs.stream().allMatch(it -> SimPrograms.onlyReads(it.work()));
      this.invoked = invoked;
    }

    @Override
    public String toString() {
      return text + " of " + invoked + " ms: " + SimPrograms.text(outcome);
    }
  }

  private final SimCluster cluster;
  private final List<Asked> ordered = new ArrayList<>();
  private final List<Call<RedisModel.Op, String>> plain = new ArrayList<>();
  CommandJudge(SimCluster cluster) {
    this.cluster = cluster;
  }

  /** @param mayBeStale whether fallbacks may complete a plain read. Its answer then says that it may be old */
  Connection connection(int client, boolean mayBeStale) {
    return new Connection(client, mayBeStale);
  }

  /** The requests of one connection. */
  final class Connection implements SimRequests.Observer {
    private final int client;
    private final boolean mayBeStale;
    private final List<Asked> own = new ArrayList<>();

    private Connection(int client, boolean mayBeStale) {
      this.client = client;
      this.mayBeStale = mayBeStale;
    }

    @Override
    public Consumer<Outcome> onRequest(Request request) {
      long invoked = cluster.kernel().now();
      boolean mustSucceed = cluster.isHealthy()
          || invoked > cluster.config().activeMillis() + READ_MILLIS && cluster.isWell();
      Consumer<Outcome> noting = switch (request) {
        case Request.Ordered it -> onOrdered(new Asked(client, it.program(), invoked));
        case Request.Read it -> outcome -> onRead(it, outcome, invoked);
        case Request.Write it when !it.content().isTombstone() -> outcome -> onWritten(it, outcome, invoked);
        default ->
          outcome -> cluster.violations().report(Invariant.COMMANDS_ARE_SERIALIZABLE, "a command merges: " + request);
      };
      return noting.andThen(outcome -> cluster.violations().check(!mustSucceed || !OutcomeReplies.isError(outcome),
          Invariant.RECOVERS, () -> "without faults, " + request + " gets " + outcome));
    }

    private Consumer<Outcome> onOrdered(Asked asked) {
      own.add(asked);
      ordered.add(asked);
      return outcome -> {
        asked.outcome = outcome;
        asked.returned = cluster.kernel().now();
      };
    }

    private void onRead(Request.Read read, Outcome outcome, long invoked) {
      // A further read brings the bytes of a string in segments.
      if (outcome instanceof Outcome.Found found && (found.staleMillis() == 0 || !mayBeStale)
          && !SegmentedValues.areShown(found.record(), 0)) {
        var value = found.record().latestLive(0).map(Sibling::content).filter(it -> !it.isCollection());
        plain.add(Call.known(client, new RedisModel.Get(read.key().bytes().text()),
            value.map(it -> it.value().text()).orElse(RedisModel.NO_STRING), invoked, cluster.kernel().now()));
      }
    }

    private void onWritten(Request.Write write, Outcome outcome, long invoked) {
      var put = new RedisModel.Put(write.key().bytes().text(), write.content().value());
      if (outcome instanceof Outcome.Written) {
        plain.add(Call.known(client, put, "OK", invoked, cluster.kernel().now()));
      } else if (!(outcome instanceof Outcome.Refused)) {
        plain.add(Call.unknown(client, put, invoked));
      }
    }

    /** @param lines all commands of the connection, without duplicates */
    void onReplies(List<String> lines, List<SimReply> replies) {
      IntStream.range(0, lines.size())
          .forEach(place -> onReply(SimPrograms.program(lines.get(place)), replies.get(place)));
    }

    private void onReply(Program program, SimReply reply) {
      var violations = cluster.violations();
      var sent = own.stream().filter(it -> it.programs.contains(program) && !(it.outcome instanceof Outcome.Refused))
          .toList();
      Supplier<String> story = () -> SimPrograms.text(program.work()) + " answers " + reply + " after " + sent;
      violations.check(sent.size() < 2, Invariant.APPLIED_ONCE, story);
      for (var asked : reply.equals(SimReply.LOST) ? List.<Asked>of() : sent) {
        if (asked.outcome instanceof Outcome.Executed it) {
          var result = SimPrograms.Run.of(it.reply()).orElseThrow().results().get(asked.programs.indexOf(program));
          violations.check(SimPrograms.text(List.of(result)).equals(reply.text()), Invariant.ANSWERS_BELONG, story);
        } else {
          violations.check(reply.isUncertain() || SimPrograms.onlyReads(program.work()),
              Invariant.REFUSED_IS_NOT_APPLIED, story);
        }
      }
    }
  }

  void judge() {
    var calls = new ArrayList<Call<RedisModel.Op, String>>();
    var committed = new TreeMap<Long, List<BatchOracle.Committed>>();
    for (var it : cluster.batches().committed()) {
      SimPrograms.Run.of(it.reply())
          .ifPresent(run -> committed.computeIfAbsent(run.number(), none -> new ArrayList<>()).add(it));
    }
    var removals = cluster.expiries().removals().stream().map(it -> new Asked(TASKS, it.program(), it.beganAt()));
    Stream.concat(ordered.stream(), removals)
        .forEach(asked -> addRuns(asked, committed.getOrDefault(asked.number, List.of()), calls));
    calls.addAll(plain);
    var verdict = Linearizability.check(new RedisModel(), calls);
    cluster.violations().check(verdict instanceof Verdict.Linearizable, Invariant.COMMANDS_ARE_SERIALIZABLE,
        verdict::toString);
  }

  /** A request that only reads may remove what has expired, in each of its runs. */
  private void addRuns(Asked asked, List<BatchOracle.Committed> runs, List<Call<RedisModel.Op, String>> calls) {
    var violations = cluster.violations();
    var applied = runs.stream().filter(it -> it.hasWritten() && !asked.onlyReads).toList();
    violations.check(applied.size() < 2, Invariant.APPLIED_ONCE, asked::toString);
    violations.check(applied.isEmpty() || !(asked.outcome instanceof Outcome.Refused), Invariant.REFUSED_IS_NOT_APPLIED,
        asked::toString);
    runs.forEach(it -> calls.add(call(asked, it.reply(), it.hasWritten(), it.decidedAt())));
    if (asked.outcome instanceof Outcome.Executed answer
        && runs.stream().noneMatch(it -> it.reply().equals(answer.reply()))) {
      violations.check(applied.isEmpty(), Invariant.ANSWERS_BELONG, () -> "another run was applied of " + asked);
      calls.add(call(asked, answer.reply(), false, asked.returned));
    }
  }

  /** The model has other fingerprints. So it takes the word of the executor on whether a watched key has changed. */
  private static Call<RedisModel.Op, String> call(Asked asked, Bytes reply, boolean hasWritten, long returned) {
    var run = SimPrograms.Run.of(reply).orElseThrow();
    var programs = asked.programs;
    boolean isDiscarded = false;
    if (programs.getFirst().work() instanceof Program.Transaction it && !it.watched().isEmpty()) {
      isDiscarded = run.text().equals(CommandWorkload.DISCARDED);
      programs = isDiscarded ? List.of() : List.of(Program.of(0, new Program.Transaction(List.of(), it.steps())));
    }
    return Call.known(asked.client, new RedisModel.Ordered(programs, asked.text, run.nowMillis(), hasWritten),
        isDiscarded ? "" : run.text(), asked.invoked, returned);
  }
}
