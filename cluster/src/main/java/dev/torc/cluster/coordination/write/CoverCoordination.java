package dev.torc.cluster.coordination.write;

import dev.torc.cluster.coordination.operation.CompositeCoordination;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.coordination.operation.WriteOrder;
import dev.torc.cluster.message.ChosenLevels;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.version.Causality;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.Context;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.protocol.command.option.Level;
import java.util.Optional;

/**
 * Makes a plain {@code SET} or {@code DEL} again, because a replica held a collection that this node's store had not
 * seen. A collection stays beside a write that has not seen its last element. So a quorum is read first, and the second
 * write supersedes what it held. Elements that are added meanwhile stay. They cause no third write.
 *
 * <p>
 * A value is visible beside the collection. So a batch may read and replace it, and a second plain write would apply it
 * twice. If batches write the key, the second write is a compare-and-swap instead. It changes nothing after such a
 * batch.
 *
 * <p>
 * A later {@code SET} of this coordinator may follow in the same pipeline, and a second write would replace it. It
 * replaces the collection itself. So the first one only waits until it is done.
 */
final class CoverCoordination extends CompositeCoordination {
  private static final int READ = 0;
  private static final int SWAP = 1;
  private static final int WRITE = 2;
  private static final Outcome UNCOVERED = new Outcome.Uncertain(
      "the write may have left a collection beside it, and was not repeated");

  private final Request.Write write;
  private final Outcome.Written first;
  private WriteOrder.Place place;
  private WriteCoordination second;
  private boolean onlySwaps;
  private StoredRecord held;

  /**
   * @param write with the time that is left
   * @param first the write that has left the collection
   * @param place the place of that write, which this operation leaves
   * @param onlySwaps whether that write is above all earlier ones, so that no plain write may follow
   */
  CoverCoordination(Request.Write write, Outcome.Written first, WriteOrder.Place place, boolean onlySwaps,
      ReplyTarget target) {
    super(target, write.terms().timeoutMillis());
    this.write = write;
    this.first = first;
    this.place = place;
    this.onlySwaps = onlySwaps;
  }

  @Override
  public void start(EventContext context) {
    var level = write.level().countsHints() ? Level.SLOPPY : Level.QUORUM;
    context.open(write.readAt(level), new ReplyTarget.Part(this, READ));
  }

  /** The first write is applied. So the client gets no refusal, which would say that nothing is. */
  @Override
  public void onPart(int part, Outcome outcome, EventContext context) {
    switch (outcome) {
      case Outcome.Found found -> onRead(found.record(), context);
      // A write with a lower rank may have changed the version. It leaves the collection to this one.
      case Outcome.Swapped swapped when !swapped.isDone() && expires() -> {
        onlySwaps = true;
        readAgain(context);
      }
      case Outcome.Swapped swapped -> finishAs(swapped.isDone()
          ? new Outcome.Written(swapped.context().version().greatest(), first.existed(), swapped.context(),
              first.replicas())
          : first, context);
      case Outcome.Refused refused when part == SWAP && refused.reason() == Outcome.Reason.WRONG_TYPE ->
        finishAs(first, context);
      case Outcome.Refused refused when onlySwaps -> finishAs(expires() ? UNCOVERED : first, context);
      // Contention means that batches have written the key since the read.
      case Outcome.Refused refused when part == SWAP && refused.reason() != Outcome.Reason.CONTENTION ->
        writeAgain(context);
      // A count has reached the own store since the read.
      case Outcome.Refused refused when part == WRITE && refused.reason() == Outcome.Reason.BAD_CONTEXT -> {
        // In its former place, it would wait for the refused write as for a later SET.
        var former = place;
        place = second.place().share();
        former.leave();
        readAgain(context);
      }
      case Outcome.Refused refused -> finish(UNCOVERED, context);
      default -> finish(outcome, context);
    }
  }

  private void readAgain(EventContext context) {
    if (leftMillis(context) > 1) {
      start(context);
    } else {
      finish(UNCOVERED, context);
    }
  }

  @Override
  public void onWake(EventContext context) {
    var later = place.levelOfLaterSet();
    if (later.isEmpty() && leftMillis(context) > 1) {
      context.wakeAfter(this, 1);
    } else {
      finishAs(later.equals(Optional.of(write.level())) ? first : UNCOVERED, context);
    }
  }

  @Override
  public void onClosed() {
    place.leave();
  }

  private void finishAs(Outcome outcome, EventContext context) {
    if (outcome instanceof Outcome.Written) {
      place.onDone(write.level());
    }
    finish(outcome, context);
  }

  /** Such a value hides a collection only until its expiry. */
  private boolean expires() {
    return write.content().expiresAtMillis() != Content.NEVER;
  }

  private void onRead(StoredRecord record, EventContext context) {
    held = record;
    boolean mayBeRead = !write.content().isTombstone() && held.knowsBatches() && !held.hasCounts();
    // A batch may have added the counts that the first write had left.
    boolean wasCounted = held.siblings().stream().anyMatch(it -> !it.content().counter().tallies().isEmpty());
    if (mayBeRead && !wasCounted && held.mayHaveBatchAfter(first.dot())) {
      finishAs(first, context);
    } else if (mayBeRead && held.shown().filter(it -> it.dot().equals(first.dot())).isPresent()) {
      context.open(new Request.Swap(write.key(), Context.of(held.version()), write.content(), false,
          ChosenLevels.MAJORITY.withWrite(write.level())), new ReplyTarget.Part(this, SWAP));
    } else if (onlySwaps) {
      finishAs(first, context);
    } else {
      writeAgain(context);
    }
  }

  private void writeAgain(EventContext context) {
    if (place.isBeforeSet()) {
      onWake(context);
      return;
    }
    var seen = Causality.after(Context.of(held.version())).until(write.causality().untilMillis());
    var again = new Request.Write(write.key(), held.superseding(write.content()), false, seen, write.terms());
    second = WriteCoordination.ofCover(write, again, new ReplyTarget.Part(this, WRITE), context);
    context.open(second);
  }
}
