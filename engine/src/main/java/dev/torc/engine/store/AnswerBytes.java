package dev.torc.engine.store;

import dev.torc.cluster.data.storage.AnswerSizes;
import dev.torc.cluster.data.storage.StoreAnswer;

/**
 * The stored data in the answers of one batch, and in earlier ones that still wait for their event loops. A batch has
 * up to some thousand steps, and a node that asks does not always know the sizes. Beyond the limit, further large reads
 * are refused.
 */
final class AnswerBytes {
  /** A read of no more than this is always answered. */
  private static final long FREE_BYTES = 8 << 10;

  private static final long MIN_LIMIT_BYTES = 16 << 20;

  private final long limitBytes;
  private final StoreAnswer busy;
  private long bytes;

  AnswerBytes(long queueLimitBytes) {
    this.limitBytes = Math.max(MIN_LIMIT_BYTES, queueLimitBytes);
    this.busy = StoreAnswer.Failed.withoutRoom("engine.queue-limit");
  }

  /** The next batch begins. */
  void begin(long undeliveredBytes) {
    bytes = undeliveredBytes;
  }

  /** It holds for the elements of one step, too. */
  long limitBytes() {
    return limitBytes;
  }

  boolean isFull() { return bytes > limitBytes; }

  StoreAnswer busy() {
    return busy;
  }

  /** Returns the answer, or a refusal in its place. A promise stays valid, as it does if its answer is lost. */
  StoreAnswer admit(StoreAnswer answer) {
    long size = AnswerSizes.of(answer);
    if (size > FREE_BYTES && isFull()) {
      return busy;
    }
    bytes += size;
    return answer;
  }

  /** The answer to a write cannot be refused. */
  StoreAnswer charge(StoreAnswer answer) {
    bytes += AnswerSizes.of(answer);
    return answer;
  }
}
