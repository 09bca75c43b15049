package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.element.Survey;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.stream.Stream;

/** The memory of the stored data in answers. Each kind is named here, so that a new one cannot count as 0 unnoticed. */
public final class AnswerSizes {
  /** What an element takes in memory, apart from its name and its value. */
  public static final long ELEMENT_BYTES = 150;

  /** Approximate size of the disks of one member. */
  public static final long DISKS_BYTES = 200;

  private AnswerSizes() {}

  /** The answer to a step whose elements do not fit into the limit of a store. */
  public static StoreAnswer tooLarge(long maxBytes) {
    return new StoreAnswer.Failed(StoreAnswer.Cause.SIBLINGS,
        "the elements of one command have more than " + maxBytes + " bytes (engine.queue-limit); name fewer");
  }

  public static long of(List<StoreAnswer> answers) {
    long bytes = 0;
    for (int i = 0; i < answers.size(); i++) {
      bytes += of(answers.get(i));
    }
    return bytes;
  }

  /** In memory. */
  public static long of(StoreAnswer answer) {
    return of(answer, ELEMENT_BYTES);
  }

  /** In a message. */
  public static long sent(StoreAnswer answer) {
    return of(answer, 0);
  }

  /** The most frequent kinds come first. */
  private static long of(StoreAnswer answer, long eachBytes) {
    return switch (answer) {
      case StoreAnswer.Merged it -> it.counts().heldBytes();
      case StoreAnswer.Held it -> of(it.record(), eachBytes);
      case StoreAnswer.Stored it -> ofOtherWrites(it.record(), it.dot());
      case StoreAnswer.Seen it -> of(it.record(), it.survey(), eachBytes);
      case BatchAnswer.Done it ->
        it.replies().stream().flatMap(kept -> kept.reply().stream()).mapToLong(Bytes::size).sum();
      case BatchAnswer.Ended it -> it.rows().stream().mapToLong(Bytes::size).sum();
      case BatchAnswer other -> 0;
      case StoreAnswer.HeldVersion it -> 0;
      case StoreAnswer.Lent it -> 0;
      case StoreAnswer.LentActor it -> of(it.record(), eachBytes);
      case StoreAnswer.HeldPage it -> of(it.record(), eachBytes);
      case StoreAnswer.HeldPageSum it -> it.record().heldBytes();
      case StoreAnswer.HeldRange it -> of(it.record(), it.others(), eachBytes);
      case StoreAnswer.CatchingUp it -> of(it.content(), eachBytes);
      case StoreAnswer.Locked it -> of(it.answer(), eachBytes);
      case StoreAnswer.Page it -> of(it.keys().stream());
      case StoreAnswer.ElementSums it -> 2L * Long.BYTES * it.parts().size();
      case StoreAnswer.Witnessed it -> DISKS_BYTES * it.known().members().size();
      case SlotAnswer.Lost it -> (long) Integer.BYTES * it.ranges().size();
      case SlotAnswer.Records it -> it.bytes();
      case HintAnswer.Listed it -> it.hints().stream().mapToLong(HintAnswer.Pending::bytes).sum();
      case MigrationAnswer.Held it -> it.state().size() + it.record().heldBytes();
      case MigrationAnswer.Open it -> of(it.keys().stream());
      case TreeAnswer.Digested it -> of(it.keys().stream().map(TreeAnswer.Digest::key));
      case TreeAnswer.Compared it -> 0;
      case TreeAnswer.Divided it -> 0;
      case HintAnswer.Tally it -> 0;
      case ReapAnswer withoutValues -> 0;
      case StoreAnswer.Counted it -> 0;
      case StoreAnswer.Counts it -> 2L * Long.BYTES * it.parts().size();
      case StoreAnswer.Confirmed it -> 0;
      case StoreAnswer.Failed it -> 0;
      case StoreAnswer.Moved it -> 0;
    };
  }

  private static long of(StoredRecord record, Survey survey, long eachBytes) {
    return of(record, eachBytes) + survey.heldBytes() + eachBytes * survey.listed().size();
  }

  private static long of(StoredRecord record, long eachBytes) {
    return record.heldBytes() + eachBytes * record.elements().size();
  }

  private static long of(Stream<Key> keys) {
    return keys.mapToLong(key -> key.bytes().size()).sum();
  }

  /** The values of the write itself belong to its request. */
  private static long ofOtherWrites(StoredRecord record, Dot write) {
    long bytes = 0;
    for (int i = 0; i < record.siblings().size(); i++) {
      var sibling = record.siblings().get(i);
      bytes += sibling.dot().equals(write) ? 0 : sibling.content().payload().heldBytes();
    }
    for (int i = 0; i < record.elements().size(); i++) {
      bytes += ofOtherWrites(record.elements().get(i).record(), write);
    }
    return bytes;
  }
}
