package dev.torc.engine;

import dev.torc.cluster.data.batch.Batch;
import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.batch.Place;
import dev.torc.cluster.data.batch.Verdict;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Batches for the ledger of a node that is {@link Scratch#ALONE}. */
final class LedgerSteps {
  static final StoreAnswer YES = new BatchAnswer.Yes();
  private static final long PATIENCE_MILLIS = 150;

  private LedgerSteps() {}

  static BatchStep prepare(long id, Moment now, List<KeyPart> parts) {
    long wall = now.wallMillis();
    var places = parts.stream().map(part -> part.key().slot()).distinct()
        .map(slot -> new Place(slot, 0, Scratch.ALONE.preferenceList(slot))).toList();
    var header = new BatchHeader(id, Scratch.ALONE.epoch(), wall, wall + 1_000, wall + 1_000, PATIENCE_MILLIS, places,
        List.of(Scratch.SELF));
    return new BatchStep.Prepare(new Batch(header, parts, List.of()), false);
  }

  /** A batch that gives each of these new keys the value "v". */
  static BatchStep creating(long id, Key... keys) {
    var write = StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(Dot.BATCHES, id), Content.of(Bytes.of("v")));
    return prepare(id, Scratch.NOW, Stream.of(keys)
        .map(key -> new KeyPart(key, Summary.NONE.fingerprint(key, StoredRecord.EMPTY), 0, write)).toList());
  }

  static BatchStep end(long id, Verdict verdict) {
    return new BatchStep.End(id, verdict, Optional.empty());
  }

  /** Adds the step, but does not wake the ledger's thread. */
  static CompletableFuture<StoreAnswer> add(LedgerWorker ledger, BatchStep step) {
    var answer = new CompletableFuture<StoreAnswer>();
    ledger.add(step, 1, (tickets, answers) -> answer.complete(answers.getFirst()));
    return answer.orTimeout(1, TimeUnit.MINUTES);
  }

  static StoreAnswer ask(LedgerWorker ledger, BatchStep step) {
    var answer = add(ledger, step);
    ledger.wake();
    return answer.join();
  }
}
