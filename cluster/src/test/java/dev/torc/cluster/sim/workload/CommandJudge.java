package dev.torc.cluster.sim.workload;

import dev.torc.cluster.check.Call;
import dev.torc.cluster.check.Linearizability;
import dev.torc.cluster.check.Verdict;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.cluster.sim.history.BatchOracle;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.commands.program.Program;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks that ordered requests, with plain reads and writes at a quorum, are strictly serializable. All keys together
 * must behave as the {@link RedisModel}.
 *
 * <p>
 * The {@link BatchOracle} knows the committed runs. Each takes effect between the begin of its request and the decision
 * of its batch, whatever its client has got. So only plain writes have unknown outcomes.
 */
final class CommandJudge {
  /** An ordered request. */
  static final class Asked {
    final int client;
    final List<Program> programs;
    final String text;
    final boolean onlyReads;
    final long invoked;
    long returned;
    /** Null without an answer. */
    Outcome outcome;

    Asked(int client, List<Program> programs, String text, boolean onlyReads, long invoked) {
      this.client = client;
      this.programs = programs;
      this.text = text;
      this.onlyReads = onlyReads;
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
  /** The values of the plain writes that a batch has answered. */
  private final Set<Bytes> inBatches = new TreeSet<>();

  CommandJudge(SimCluster cluster) {
    this.cluster = cluster;
  }

  int nextNumber() {
    return ordered.size() + 1;
  }

  void add(Asked asked) {
    ordered.add(asked);
  }

  void add(Call<RedisModel.Op, String> call) {
    plain.add(call);
  }

  void onWrittenByBatch(Bytes value) {
    inBatches.add(value);
  }

  void judge() {
    var calls = new ArrayList<Call<RedisModel.Op, String>>();
    var committed = new TreeMap<Long, List<BatchOracle.Committed>>();
    for (var it : cluster.batches().committed()) {
      SimPrograms.Run.of(it.reply())
          .ifPresent(run -> committed.computeIfAbsent(run.number(), none -> new ArrayList<>()).add(it));
    }
    for (int i = 0; i < ordered.size(); i++) {
      addRuns(ordered.get(i), committed.getOrDefault(i + 1L, List.of()), calls);
    }
    plain.forEach(call -> calls.addAll(Collections.nCopies(times(call), call)));
    var verdict = Linearizability.check(new RedisModel(), calls);
    cluster.violations().check(verdict instanceof Verdict.Linearizable, Invariant.COMMANDS_ARE_SERIALIZABLE,
        verdict::toString);
  }

  /** A plain write that is made again may be seen twice before it is acknowledged. */
  private int times(Call<RedisModel.Op, String> call) {
    return call.input() instanceof RedisModel.Put put
        ? Math.max(1, cluster.batches().stamps(put.value()) + (inBatches.contains(put.value()) ? 1 : 0))
        : 1;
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
