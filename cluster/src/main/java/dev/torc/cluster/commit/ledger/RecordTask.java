package dev.torc.cluster.commit.ledger;

import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Moment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * One step on each key of a batch. The shards of these keys perform the steps, while the ledger handles other batches.
 */
public final class RecordTask {

  /** So many records take about as long as it takes to wake a thread and to be woken by it. */
  public static final int FEW_RECORDS = 32;
  private static final int BYTES_FOR_RECORD = 1 << 10;

  public enum Kind {
    /** Reads the fingerprints. */
    LOOK,
    /** Merges writes that the replica has synced with its vote. They need no further sync under any setting. */
    MERGE_VOTED,
    /** Merges the writes of a batch for which the replica has not voted. */
    MERGE
  }

  /** @param answers one for each of the task's parts */
  public record Done(RecordTask task, List<StoreAnswer> answers) {}

  /** Turns the answers of the shards into the answer of the ledger. */
  interface Conclusion {
    StoreAnswer of(List<StoreAnswer> answers, Moment now);
  }

  final Conclusion conclusion;
  final Consumer<StoreAnswer> reply;
  private final Kind kind;
  private final List<KeyPart> parts;
  /** Null if the task only reads. */
  private final BatchHeader header;

  /** Reads the fingerprints. */
  RecordTask(List<KeyPart> parts, Conclusion conclusion, Consumer<StoreAnswer> reply) {
    this(Kind.LOOK, null, parts, conclusion, reply);
  }

  RecordTask(Kind kind, BatchHeader header, List<KeyPart> parts, Conclusion conclusion, Consumer<StoreAnswer> reply) {
    this.kind = kind;
    this.header = header;
    this.parts = parts;
    this.conclusion = conclusion;
    this.reply = reply;
  }

  public Kind kind() {
    return kind;
  }

  /** At least one. */
  public List<KeyPart> parts() {
    return parts;
  }

  /** The work of these parts. A large value counts as several records. */
  public static int records(List<KeyPart> parts) {
    int records = 0;
    for (int i = 0; i < parts.size() && records <= FEW_RECORDS; i++) {
      records += 1 + parts.get(i).writes().elements().size();
      records += records > FEW_RECORDS ? 0 : (int) (parts.get(i).writes().valueBytes() / BYTES_FOR_RECORD);
    }
    return records;
  }

  public List<StoreStep> steps() {
    return kind == Kind.LOOK ? looks(parts) : commits(header, parts);
  }

  static List<StoreStep> looks(List<KeyPart> parts) {
    var steps = new ArrayList<StoreStep>(parts.size());
    for (var part : parts) {
      steps.add(StoreStep.Look.atOutline(part.key()));
    }
    return steps;
  }

  /** @param parts written ones */
  static List<StoreStep> commits(BatchHeader header, List<KeyPart> parts) {
    var steps = new ArrayList<StoreStep>(parts.size());
    for (var part : parts) {
      steps.add(new StoreStep.Commit(part.key(), header.committed(part.writes()), header.timeMillis()));
    }
    return steps;
  }
}
