package dev.torc.cluster.quorum.read;

import dev.torc.cluster.data.ring.SplitMix64;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.table.LongTable;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.ReadBound;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.CompositeCoordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import java.util.ArrayList;
import java.util.List;

/**
 * Clients that read the same key at the same time share one read. So a hot key costs the replicas no more than a key
 * with one client.
 *
 * <p>
 * A request only shares a read that starts after it has arrived. So later requests wait for the running read, unless
 * that is late. A request that comes alone costs one entry in a table, and no memory.
 *
 * <p>
 * Their requests must be equal: the same key, level, N, timeout, bound on the age, and elements. Only the contexts that
 * the answers must cover may differ. If the shared answer does not cover the context of a client, this client's request
 * is then performed alone.
 */
public final class CoalescedReads {
  /** The first receiver of each running read, by its place. */
  private final LongTable<ReplyTarget.Reader> running = new LongTable<>();
  private final LongTable<Group> next = new LongTable<>();
  private int waiting;

  /** How many requests wait. */
  public int waiting() {
    return waiting;
  }

  /** Whether the request waits for a read that it shares. Otherwise the caller starts it now. */
  public boolean isJoined(ReplyTarget.Reader reader, EventContext context) {
    long place = place(reader.read());
    var present = running.find(place);
    if (present == null) {
      running.put(place, reader);
      return false;
    }
    if (!canShare(present.read(), reader.read())) {
      return false;
    }
    if (next.find(place) == null) {
      next.put(place, new Group(reader.read()));
      context.open(next.find(place));
    }
    next.find(place).readers.add(reader);
    waiting++;
    return true;
  }

  /** The receiver has the outcome of its request. */
  @SuppressWarnings("ReferenceEquality")
  public void onAnswered(ReplyTarget.Reader reader, EventContext context) {
    long place = place(reader.read());
    if (running.find(place) == reader) {
      running.remove(place);
      if (next.size() > 0 && next.find(place) instanceof Group group) {
        group.onWake(context);
      }
    }
  }

  /** Requests that may share a read have the same place. Few others have it. */
  private static long place(Request.Read read) {
    return read.selected() instanceof Selected.Ids some && !some.ids().isEmpty()
        ? read.key().position() ^ some.ids().getFirst().hashCode() * SplitMix64.GAMMA
        : read.key().position();
  }

  private static boolean canShare(Request.Read one, Request.Read other) {
    return one.key().equals(other.key()) && one.terms().equals(other.terms())
        && one.selected().equals(other.selected()) && withoutContext(one.bound()).equals(withoutContext(other.bound()));
  }

  private static ReadBound withoutContext(ReadBound bound) {
    return bound.after().isNothing() && bound.provesReaped() == 0 ? bound : bound.covering(Context.NOTHING, 0);
  }

  /** Requests that wait, and later the read that they share. */
  private final class Group extends CompositeCoordination {
    private final Request.Read shared;
    private final List<ReplyTarget.Reader> readers = new ArrayList<>();
    private boolean hasBegun;

    private Group(Request.Read first) {
      super(new ReplyTarget.None(), first.terms().timeoutMillis());
      this.shared = new Request.Read(first.key(), first.terms(), withoutContext(first.bound()), first.selected());
    }

    @Override
    public void start(EventContext context) {
      context.wakeAfter(this, context.config().speculateAfterMillis());
    }

    @Override
    public void onWake(EventContext context) {
      if (!hasBegun) {
        hasBegun = true;
        next.remove(place(shared));
        running.put(place(shared), readers.getFirst());
        context.open(shared.terms().timeoutMillis() == 0 ? shared : timed(shared, context), new ReplyTarget.Part(this));
      }
    }

    private Request.Read timed(Request.Read read, EventContext context) {
      return read.with(read.terms().within(restMillis(read.key(), context)));
    }

    @Override
    public void onPart(Outcome outcome, EventContext context) {
      context.end(this);
      waiting -= readers.size();
      onAnswered(readers.getFirst(), context);
      for (var reader : readers) {
        if (outcome instanceof Outcome.Found it && !reader.read().bound().after().isCoveredBy(it.record().version())) {
          context.open(timed(reader.read(), context), reader);
        } else {
          context.reply(reader, outcome);
        }
      }
    }

    /** The shared read has a timeout of its own, and always has an outcome. */
    @Override
    public void onTimeout(EventContext context) {
      onWake(context);
    }
  }
}
