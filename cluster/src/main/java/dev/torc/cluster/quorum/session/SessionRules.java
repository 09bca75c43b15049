package dev.torc.cluster.quorum.session;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.network.message.ElementProof;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Terms;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.Optional;

/**
 * How a session changes its client's requests, and what it learns from their outcomes.
 *
 * @param nodes number of nodes in the ring
 * @param replicas N of the ring
 * @param reapableHlc an older deletion may have been reaped
 */
public record SessionRules(Session session, int nodes, int replicas, long reapableHlc) {

  /** The read with a level and a bound, so that its answer is not older than what the client has seen. */
  public Request.Read read(Request.Read read) {
    int proves = read.bound().after().isNothing() ? provesReaped(read.key(), read.terms()) : 0;
    var bound = read.bound().covering(Session.bound(read.bound().after(), session.seen(read.key())), proves);
    var level = session.atLeast(read.level(), read.key(), replicasOf(read.terms()));
    return new Request.Read(read.key(), read.terms().at(level), bound, read.selected());
  }

  /**
   * The read that must come before an ordered request on the key; empty if there is none. Such a request asks a
   * majority and takes no context. So it could miss what the client has seen. This read first brings that to a
   * majority.
   */
  public Optional<Request.Read> before(Request.Read read) {
    var key = read.key();
    if (!session.isBeyondQuorum(key)) {
      return Optional.empty();
    }
    var bound = read.bound().covering(Session.bound(Context.NOTHING, session.seen(key)),
        provesReaped(key, read.terms()));
    return Optional.of(new Request.Read(key, read.terms().at(session.beforeStrong(key)), bound));
  }

  /** The keys that an ordered request names; empty for other requests. */
  public static List<Key> orderedKeys(Request request) {
    return switch (request) {
      case Request.Ordered ordered -> ordered.keys();
      case Request.Swap swap -> List.of(swap.key());
      case Request.Publish publish -> List.of(publish.to());
      case Request.Read read when read.level() == Level.STRONG && read.selected().equals(Selected.NONE) ->
        List.of(read.key());
      case Request.Write write when write.level() == Level.STRONG -> List.of(write.key());
      default -> List.of();
    };
  }

  private int provesReaped(Key key, Terms terms) {
    return session.provesReaped(key, replicasOf(terms), reapableHlc);
  }

  public void learn(Request request, Outcome outcome) {
    if (outcome instanceof Outcome.Found found && request instanceof Request.Read read) {
      int holders = replicasOf(read.terms());
      if (read.bound().provesReaped() > 0 && !read.bound().after().isCoveredBy(found.record().version())) {
        session.onReaped(read.key(), read.bound().after());
      }
      session.onRead(read.key(), found.record().version(), reached(read.level(), found.replicas(), holders), holders);
    } else if (outcome instanceof Outcome.Written written && request instanceof Request.Write write) {
      if (Level.STRONG.equals(write.level())) {
        session.onChanged(write.key(), written.context().version(), replicasOf(write.terms()));
      } else {
        onWritten(write.key(), written.context(), write.terms(), written.replicas());
      }
      if (session.isWhole(write.key())) {
        // The write has deleted all elements that the session had seen.
        session.onElements(write.key(), session.elements(write.key()), ElementProof.NOTHING_SEEN);
      }
    } else if (outcome instanceof Outcome.Replaced replaced && request instanceof Request.WriteElements write) {
      replaced.written()
          .ifPresent(written -> onWritten(write.key(), written.context(), write.terms(), written.replicas()));
    } else if (outcome instanceof Outcome.Incremented changed && request instanceof Request.Write write) {
      onWritten(write.key(), Context.of(changed.version()), write.terms(), changed.replicas());
    } else if (outcome instanceof Outcome.Swapped swapped && request instanceof Request.Swap swap) {
      session.onChanged(swap.key(), swapped.context().version(), Terms.MAX_REPLICAS);
    } else if (outcome instanceof Outcome.Executed executed) {
      learn(executed);
    } else if (outcome instanceof Outcome.Flushed || outcome instanceof Outcome.Swapped) {
      session.onUnknownWrites();
    }
  }

  private void onWritten(Key key, Context context, Terms terms, int acknowledged) {
    int holders = replicasOf(terms);
    session.onWritten(key, context, reached(terms.level(), acknowledged, holders), holders);
  }

  /** The keys may differ in their N, so a majority never counts as all replicas. */
  private void learn(Outcome.Executed executed) {
    if (!executed.isWhole()) {
      session.onUnknownWrites();
    }
    executed.versions().stream().filter(it -> it.version().size() > 0)
        .forEach(it -> {
          session.onChanged(it.key(), it.version(), Terms.MAX_REPLICAS);
          session.onElements(it.key(), session.elements(it.key()),
              ElementProof.of(true).withFingerprint(it.fingerprint()));
        });
  }

  /**
   * For a level that counts fallbacks: the level that the replicas themselves have reached. If only fallbacks hold the
   * write, the level stays as it is.
   */
  private static Level reached(Level level, int replicas, int holders) {
    if (!level.countsHints()) {
      return level;
    }
    return replicas >= Level.QUORUM.required(holders) ? Level.QUORUM : replicas > 0 ? Level.ONE : Level.SLOPPY;
  }

  private int replicasOf(Terms terms) {
    return Math.min(Math.max(1, nodes), terms.replicas() == 0 ? replicas : terms.replicas());
  }
}
