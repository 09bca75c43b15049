package dev.torc.engine.store;

import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.version.Element;
import java.util.List;

/**
 * The values that the reads of one batch return. A batch has up to some thousand steps, and a node that asks does not
 * always know the sizes. Beyond the limit, further large reads of the batch are refused.
 */
final class AnswerBytes {
  /** A read of no more than this is always answered. */
  private static final long SMALL_BYTES = 8 << 10;
  /** What an element takes in memory, apart from its name and its value. */
  private static final long ELEMENT_BYTES = 150;
  private static final long LEAST_LIMIT_BYTES = 16 << 20;

  private final long limitBytes;
  private final StoreAnswer busy;
  private final StoreAnswer tooLarge;
  private long bytes;

  AnswerBytes(long queueLimitBytes) {
    this.limitBytes = Math.max(LEAST_LIMIT_BYTES, queueLimitBytes);
    this.busy = new StoreAnswer.Failed(StoreAnswer.Cause.BUSY,
        "the reads that wait for a storage shard return more than " + limitBytes + " bytes (engine.queue-limit)");
    this.tooLarge = new StoreAnswer.Failed(StoreAnswer.Cause.SIBLINGS,
        "the elements of one command have more than " + limitBytes + " bytes (engine.queue-limit); name fewer");
  }

  /** The next batch begins. */
  void clear() {
    bytes = 0;
  }

  /** It holds for the elements of one step, too. */
  long limitBytes() {
    return limitBytes;
  }

  StoreAnswer tooLarge() {
    return tooLarge;
  }

  /** Returns the answer, or a refusal in its place. A promise stays valid, as it does if its answer is lost. */
  StoreAnswer admit(StoreAnswer answer) {
    long size = sizeOf(answer.content());
    if (size > SMALL_BYTES && bytes > limitBytes) {
      return busy;
    }
    bytes += size;
    return answer;
  }

  private static long sizeOf(StoreAnswer answer) {
    if (answer instanceof StoreAnswer.Held held) {
      return held.record().elements().isEmpty() ? held.record().valueBytes() : sizeOf(held.record().elements());
    }
    return switch (answer) {
      case StoreAnswer.LentActor lent -> sizeOf(new StoreAnswer.Held(lent.record()));
      case StoreAnswer.HeldPage page -> sizeOf(page.record().elements());
      case StoreAnswer.Seen seen -> sizeOf(seen.record().elements()) + sizeOf(seen.survey().listed());
      case StoreAnswer.HeldRange range -> sizeOf(range.record().elements()) + sizeOf(range.others().listed());
      default -> 0;
    };
  }

  private static long sizeOf(List<Element> elements) {
    long size = 0;
    for (var element : elements) {
      size += ELEMENT_BYTES + element.id().size() + element.record().valueBytes();
    }
    return size;
  }
}
