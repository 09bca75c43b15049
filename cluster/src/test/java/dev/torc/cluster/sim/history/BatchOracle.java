package dev.torc.cluster.sim.history;

import dev.torc.cluster.commit.execution.Round;
import dev.torc.cluster.data.batch.Batch;
import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.batch.Piece;
import dev.torc.cluster.data.batch.Verdict;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.wire.BatchCodec;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.cluster.sim.kernel.Violations;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Observes the batches of all executors and recoveries. A batch is decided when the first node sends its outcome. So
 * the oracle knows which runs of requests are committed, also if no client gets their replies.
 */
public final class BatchOracle {
  /**
   * The run of a request in a committed batch.
   *
   * @param decidedAt the time of the simulation
   */
  public record Committed(Bytes reply, boolean hasWritten, long decidedAt) {}

  private final SimKernel kernel;
  private final Violations violations;
  private final CausalOracle causal;
  /** By the identity of their writes. */
  private final Map<StoredRecord, Round.Group<?>> groups = new IdentityHashMap<>();
  /** By their first pieces, which have the records of their keys. */
  private final Map<Bytes, Round.Group<?>> spilled = new TreeMap<>();
  private final Map<Long, List<Round.Group<?>>> open = new TreeMap<>();
  private final Map<Long, Verdict> verdicts = new TreeMap<>();
  private final List<Committed> committed = new ArrayList<>();

  public BatchOracle(SimKernel kernel, Violations violations, CausalOracle causal) {
    this.kernel = kernel;
    this.violations = violations;
    this.causal = causal;
  }

  /** In the order of their decisions. */
  public List<Committed> committed() {
    return committed;
  }

  public void onRound(Round<?> round) {
    for (var group : round.groups()) {
      group.keys().stream().filter(key -> !key.writes().isEmpty()).forEach(key -> groups.put(key.writes(), group));
      if (round.spool().isPresent() && !group.packed().pieces().isEmpty()) {
        spilled.put(group.packed().pieces().getFirst().head(), group);
      }
    }
  }

  /** A node sends the step to a store, which may be its own. */
  public void onSent(StoreStep step) {
    switch (step) {
      case BatchStep.Prepare it -> onPrepare(it.batch());
      case BatchStep.Stage it when spilled.containsKey(it.parts()) ->
        open.putIfAbsent(it.batch(), List.of(spilled.get(it.parts())));
      case BatchStep.End it -> onEnd(it.id(), it.verdict());
      default -> {
      }
    }
  }

  private void onPrepare(Batch batch) {
    for (var part : batch.keys()) {
      if (groups.remove(part.writes()) instanceof Round.Group<?> group) {
        var known = open.computeIfAbsent(batch.header().id(), id -> new ArrayList<>());
        if (known.stream().noneMatch(other -> other.jobs().getFirst().id().equals(group.jobs().getFirst().id()))) {
          known.add(group);
        }
      }
    }
  }

  private void onEnd(long id, Verdict verdict) {
    var first = verdicts.putIfAbsent(id, verdict);
    violations.check(first == null || first == verdict, Invariant.BATCH_HAS_ONE_OUTCOME,
        () -> "batch " + id + " was " + first + ", and is " + verdict);
    if (verdict == Verdict.COMMITTED && open.containsKey(id)) {
      for (var group : open.remove(id)) {
        group.jobs().forEach(job -> committed.add(new Committed(job.reply(), job.hasWritten(), kernel.now())));
        group.keys().forEach(key -> causal.onCommitted(key.key(), key.writes()));
        onCommitted(group.packed().pieces());
      }
    }
  }

  private void onCommitted(List<Piece> pieces) {
    var records = new TreeMap<Key, StoredRecord>();
    pieces.stream().filter(piece -> piece.tail().isEmpty()).flatMap(it -> BatchCodec.readPiece(it.head()).stream())
        .filter(KeyPart::isWritten).forEach(part -> records.put(part.key(), part.writes()));
    records.forEach(causal::onCommitted);
  }
}
