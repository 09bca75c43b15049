package dev.torc.cluster.quorum.read;

import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.CompositeCoordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.HotCopies;
import dev.torc.cluster.quorum.operation.Refusals;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.protocol.command.option.Level;

/**
 * A read with a bound on the age of its answer. An answer of a quorum has the age 0, and {@link StalenessBounds} keeps
 * its version. A lower level is asked first if such a version is young enough. Its answer is within the bound if it
 * covers that version. Otherwise a quorum is asked. For a hot key, an earlier answer that is within the bound takes the
 * place of the lower level ({@link HotCopies}).
 *
 * <p>
 * A level of one data centre always asks its own replicas, because a quorum of all replicas need not contain them. If a
 * quorum is asked as well, the client gets both answers merged.
 */
public final class BoundedReadCoordination extends CompositeCoordination {
  private final Request.Read read;
  private final long maxStaleMillis;
  private StoredRecord held = StoredRecord.EMPTY;
  private long startedAt;
  private boolean isRaised;

  public BoundedReadCoordination(Request.Read read, ReplyTarget target) {
    super(target, read.terms().timeoutMillis());
    this.read = read;
    this.maxStaleMillis = read.bound().maxStaleMillis();
  }

  @Override
  public void start(EventContext context) {
    var bounds = context.stalenessBounds();
    long now = context.now().steadyMillis();
    var copy = bounds.copies().find(read)
        .map(it -> new Outcome.Found(it.record(), it.replicas(),
            bounds.staleMillis(read.key(), now, it.record().version())))
        .filter(this::isWithinBound);
    if (copy.isPresent() && isBelowQuorum(context)) {
      finish(copy.get(), context);
      return;
    }
    boolean canDo = read.level().isLocal() || !isBelowQuorum(context)
        || bounds.isWithin(read.key(), now, maxStaleMillis);
    ask(canDo ? read.level() : Level.QUORUM, context);
  }

  @Override
  public void onPart(Outcome outcome, EventContext context) {
    if (!(outcome instanceof Outcome.Found found)) {
      finish(outcome, context);
      return;
    }
    context.stalenessBounds().copies().onFound(read, found);
    if (found.staleMillis() == 0) {
      context.stalenessBounds().onQuorum(read.key(), startedAt, found.record().version());
    }
    if (isWithinBound(found)) {
      finish(new Outcome.Found(with(found.record()), found.replicas(), found.staleMillis()), context);
    } else {
      held = found.record();
      ask(Level.QUORUM, context);
    }
  }

  private boolean isWithinBound(Outcome.Found found) {
    return found.staleMillis() != Outcome.Found.UNKNOWN_AGE && found.staleMillis() <= maxStaleMillis;
  }

  /** False for a level that cannot be reached at all: the read itself refuses it. */
  private boolean isBelowQuorum(EventContext context) {
    int replicas = context.replicas(read.key(), read.terms()).size();
    return Refusals.badLevel(read.terms(), true, context).isEmpty()
        && read.level().required(replicas) < Level.QUORUM.required(replicas);
  }

  private void ask(Level level, EventContext context) {
    if (isRaised) {
      throw new IllegalStateException("the answer of a quorum is too old for " + read);
    }
    isRaised = level.equals(Level.QUORUM);
    startedAt = context.now().steadyMillis();
    var part = new Request.Read(read.key(), read.terms().at(level), read.bound());
    context.open(new ReadCoordination(part, new ReplyTarget.Part(this), context));
  }

  private StoredRecord with(StoredRecord found) {
    var both = found.merge(held);
    return read.bound().latestOnly() ? both.latestOnly() : both;
  }

  @Override
  public void onTimeout(EventContext context) {
    finish(Refusals.notYoungEnough(maxStaleMillis, within(context)), context);
  }
}
