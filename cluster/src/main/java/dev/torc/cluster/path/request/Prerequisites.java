package dev.torc.cluster.path.request;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.SegmentedValues;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.ElementProof;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.ReadBound;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Terms;
import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.quorum.session.Session;
import dev.torc.cluster.quorum.session.SessionRules;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The steps around a request by which it covers what its client has seen. A plain read of a key needs none, because it
 * carries a context. These requests cannot:
 *
 * <ul>
 * <li>An <b>ordered</b> one asks a majority. So reads and gatherings first bring the client's writes there.
 * <li>One on <b>elements</b> needs an {@link ElementProof}. Below a majority it runs at a replica that holds them all.
 * <li>A plain <b>deletion or increment</b> depends on what the key holds, so a read may come first.
 * </ul>
 */
record Prerequisites(KeyRequests requests) {
  private static final Outcome ONLY_HINTED = new Outcome.Refused(Outcome.Reason.BUSY,
      "a write of this connection may be at fallbacks only, and no memory was left for its key (client.input-limit)");

  /** Whether {@link #ask} may do more than send the request. */
  boolean concern(Request request, ConnectionTerms by) {
    return covered(request).isPresent() || (by.session().isPresent() && isOnElements(request))
        || needsRead(request, by)
        || ((by.session().isPresent() || !by.writes().weak().isEmpty()) && !readKeys(request).isEmpty());
  }

  /** @param usesAnyKey whether the request may use keys that it does not name */
  void ask(Request request, boolean usesAnyKey, ConnectionTerms by, Consumer<Outcome> then) {
    if (request instanceof Request.WriteElements write && write.bound().provesReaped() > 0) {
      readFirst(write.key(), write.terms(), by, then, found -> onElements(
          write.with(write.terms(), requests.read(write.key(), write.terms(), Selected.NONE, by).bound()),
          by.session().orElseThrow(), by, then));
    } else if (by.session().isPresent() && isOnElements(request)) {
      onElements(request, by.session().get(), by, then);
    } else if (needsRead(request, by)) {
      writeAfterRead((Request.Write) request, by, then);
    } else if (by.session().isPresent() || !by.writes().weak().isEmpty()) {
      new ToMajority(readKeys(request), by, then,
          () -> askCovering(usesAnyKey ? withWeakBuckets(request, by) : request, usesAnyKey, by, then))
          .begin(usesAnyKey);
    } else {
      askCovering(request, usesAnyKey, by, then);
    }
  }

  private long oneTimeoutAgo() {
    return Hlc.atMillis(requests.loop().wallMillis() - requests.requirements().maxTimeoutMillis());
  }

  // ---- Before a request that reads at a majority.

  /** SET with KEEPTTL reads the expiry there, unless fallbacks stand in. */
  private List<Key> readKeys(Request request) {
    return request instanceof Request.Write write && write.keepsExpiry() && requests.reachesMajority(write.key())
        ? List.of(write.key())
        : SessionRules.orderedKeys(request);
  }

  /** A session has only hashes of its keys, so the executor must find those that it has seen below a majority. */
  private static Request withWeakBuckets(Request request, ConnectionTerms by) {
    long buckets = by.session().map(Session::bucketsBeyondQuorum).orElse(0L) | by.writes().weak().buckets();
    return switch (request) {
      case Request.Ordered it when buckets != 0 -> it.with(it.levels().withWeak(buckets));
      case Request.Flush it when buckets != 0 ->
        new Request.Flush(it.database(), it.levels().withWeak(buckets), it.pattern());
      default -> request;
    };
  }

  /** Brings the records of the keys to a majority, and then their elements. Only a named key can fail the request. */
  private final class ToMajority {
    private final Set<Key> named;
    private final ConnectionTerms by;
    private final Consumer<Outcome> failed;
    private final Action then;
    private final Set<Key> collections = new LinkedHashSet<>(0);
    private Outcome error;

    private ToMajority(List<Key> named, ConnectionTerms by, Consumer<Outcome> failed, Action then) {
      this.named = new LinkedHashSet<>(named);
      this.by = by;
      this.failed = failed;
      this.then = then;
    }

    private void begin(boolean usesAnyKey) {
      var writes = by.writes().weak();
      writes.expire(oneTimeoutAgo());
      if (writes.hasHinted() && named.stream().anyMatch(writes::isSummarized)) {
        failed.accept(ONLY_HINTED);
        return;
      }
      var weak = writes.exact();
      var keys = new LinkedHashSet<>(named);
      keys.addAll(usesAnyKey ? weak.keySet() : List.of());
      var reads = new ArrayList<Request.Read>();
      for (var key : keys) {
        var read = requests.requirements().read(key, Level.QUORUM, Selected.NONE).withoutValues();
        var ofSession = by.session().flatMap(session -> requests.rules(session).before(read));
        ofSession.ifPresent(reads::add);
        if (weak.containsKey(key)) {
          reads.add(read.with(read.bound().covering(Context.of(VersionVector.of(weak.get(key))), 0)));
        } else if (writes.isSummarized(key)) {
          reads.add(requests.requirements().read(key, Level.ALL, Selected.NONE).withoutValues());
        } else if (ofSession.isEmpty() && !seen(key).isOnQuorum()) {
          collections.add(key);
        }
      }
      requests.sendInParts(reads, by, (outcome, place) -> onRead(reads.get(place).key(), outcome), this::gather);
    }

    private ElementProof seen(Key key) {
      return by.session().map(session -> session.elements(key)).orElse(ElementProof.NOTHING_SEEN);
    }

    private void onRead(Key key, Outcome outcome) {
      if (outcome instanceof Outcome.Found found) {
        by.writes().weak().onMajority(key, found.record().version());
        if (found.record().collectionType().isPresent() && (by.session().isEmpty() || !seen(key).isOnQuorum())) {
          collections.add(key);
        }
      } else if (named.contains(key)) {
        error = outcome;
      }
    }

    private void gather() {
      var gathers = collections.stream().filter(key -> error == null)
          .map(key -> new Request.Gather(key, requests.requirement(key.bytes(), by).at(Level.QUORUM), seen(key)))
          .toList();
      requests.sendInParts(gathers, by, (outcome, place) -> onGathered(gathers.get(place), outcome), () -> {
        if (error == null) {
          then.run();
        } else {
          failed.accept(error);
        }
      });
    }

    private void onGathered(Request.Gather gather, Outcome outcome) {
      if (outcome instanceof Outcome.Gathered gathered) {
        by.session().ifPresent(session -> session.onElements(gather.key(), gather.seen(), gathered.held()));
      } else if (named.contains(gather.key())) {
        error = outcome;
      }
    }
  }

  // ---- The context of an ordered request.

  /** A read whose answer must cover the context that the client gives. The session's own one is at a majority. */
  private Optional<Request.Read> covered(Request request) {
    return switch (request) {
      case Request.Read read when Level.STRONG.equals(read.level()) && !read.bound().after().isNothing()
          && read.bound().provesReaped() == 0 ->
        Optional.of(covering(read.key(), read.bound().after()));
      // An older context may be reaped. It does not swap then, and no read could find it.
      case Request.Swap swap when !requests.mayBeReaped(SegmentedValues.unmarked(swap.expected())) ->
        Optional.of(covering(swap.key(), SegmentedValues.unmarked(swap.expected())));
      default -> Optional.empty();
    };
  }

  private Request.Read covering(Key key, Context context) {
    var read = requests.requirements().read(key, Level.QUORUM, Selected.NONE).withoutValues();
    return read.with(read.bound().covering(context, 0));
  }

  /** A majority nearly always has the context. If it has not, nothing was written, and the request is repeated. */
  private void askCovering(Request request, boolean usesAnyKey, ConnectionTerms by, Consumer<Outcome> then) {
    var read = covered(request);
    requests.askNow(request, usesAnyKey, by, read.isEmpty() ? then : outcome -> {
      var after = read.get().bound().after();
      if ((outcome instanceof Outcome.Found found && !after.isCoveredBy(found.record().version()))
          || (outcome instanceof Outcome.Swapped it && !it.isDone() && !after.isCoveredBy(it.context().version()))) {
        step(read.get(), by, then, any -> requests.askNow(request, usesAnyKey, by, then));
      } else {
        then.accept(outcome);
      }
    });
  }

  private void step(Request request, ConnectionTerms by, Consumer<Outcome> failed, Consumer<Outcome> then) {
    requests.sendInParts(List.of(request), by,
        (outcome, place) -> (OutcomeReplies.isError(outcome) ? failed : then).accept(outcome), () -> {});
  }

  // ---- A plain deletion or increment.

  /**
   * The replica that stamps a deletion may lack the key, and would say that it did not exist. An increment waits for
   * what the session has seen, so that must be known exactly, and must not be reaped.
   */
  private boolean needsRead(Request request, ConnectionTerms by) {
    if (!(request instanceof Request.Write write) || Level.STRONG.equals(write.level())) {
      return false;
    }
    if (by.session().isEmpty()) {
      return deletesOwnBatch(write, by);
    }
    var seen = write.causality().seen();
    boolean isDropped = !by.session().get().isWhole(write.key());
    return write.content().isTombstone()
        ? isDropped || !seen.isNothing()
        : write.content().isIncrement() && (isDropped || (!seen.isNothing() && requests.mayBeReaped(seen)));
  }

  /**
   * A batch answers before the replicas have merged it. Its value would stay below the deletion, and keep its space.
   */
  private boolean deletesOwnBatch(Request.Write write, ConnectionTerms by) {
    return write.content().isTombstone() && write.causality().context().isEmpty()
        && by.writes().endsWithBatch(write.key(), oneTimeoutAgo());
  }

  private void readFirst(Key key, Terms ofWrite, ConnectionTerms by, Consumer<Outcome> failed,
      Consumer<Outcome> then) {
    var terms = Level.ANY.equals(ofWrite.level()) ? ofWrite.at(Level.ONE) : ofWrite;
    step(requests.read(key, terms, Selected.NONE, by).withoutValues(), by,
        error -> failed.accept(OutcomeReplies.ofWrite(error)), then);
  }

  /** Without a session, the write does not depend on the read. It may reach its level with replicas that catch up. */
  private void writeAfterRead(Request.Write write, ConnectionTerms by, Consumer<Outcome> then) {
    Consumer<Outcome> failed = by.session().isPresent() ? then : error -> requests.askNow(write, false, by, then);
    readFirst(write.key(), write.terms(), by, failed, outcomeOfRead -> {
      var found = (Outcome.Found) outcomeOfRead;
      boolean existed = ValueReplies.latest(found, requests.loop()).isPresent();
      var before = write.causality();
      var seen = by.session().map(it -> it.seen(write.key())).orElseGet(() -> Context.of(found.record().version()));
      var causality = new Causality(before.context(), seen, before.latestOnly(), before.untilMillis());
      requests.askNow(new Request.Write(write.key(), write.content(), false, causality, write.terms(), write.line()),
          false, by, outcome -> then.accept(outcome instanceof Outcome.Written it
              ? new Outcome.Written(it.dot(), existed, it.context(), it.replicas())
              : outcome));
    });
  }

  // ---- Elements in a session.

  private static boolean isOnElements(Request request) {
    return request instanceof Request.WriteElements
        || (request instanceof Request.Read read && !read.selected().equals(Selected.NONE));
  }

  private void onElements(Request request, Session session, ConnectionTerms by, Consumer<Outcome> then) {
    var asked = request instanceof Request.WriteElements write
        ? new Request.Read(write.key(), write.terms(), write.bound())
        : (Request.Read) request;
    var key = asked.key();
    var seen = session.elements(key);
    // Fallbacks prove nothing about elements.
    var terms = Level.SLOPPY.equals(asked.level()) && requests.reachesMajority(key)
        ? asked.terms().at(Level.QUORUM)
        : asked.terms();
    if (!Session.isQuorum(terms.level(), requests.replicas(terms))) {
      step(new Request.Gather(key, terms, seen), by, error -> then.accept(errorOf(request, error)),
          gathered -> atHolder(request, asked, seen, ((Outcome.Gathered) gathered).held(), by, then));
      return;
    }
    Consumer<Outcome> atQuorum = any -> requests.askNow(with(request, terms, asked.bound()), false, by, outcome -> {
      if (!OutcomeReplies.isError(outcome)) {
        session.onElements(key, seen, ElementProof.of(true));
      }
      then.accept(outcome);
    });
    if (seen.isOnQuorum()) {
      atQuorum.accept(new Outcome.Gathered(seen));
    } else {
      step(new Request.Gather(key, terms.at(Level.QUORUM), seen), by, error -> then.accept(errorOf(request, error)),
          atQuorum);
    }
  }

  /** The holder's fingerprint afterwards lets the session go on without that replica. */
  private void atHolder(Request request, Request.Read asked, ElementProof seen, ElementProof held, ConnectionTerms by,
      Consumer<Outcome> then) {
    var session = by.session().orElseThrow();
    var key = asked.key();
    var holder = held.holders().getFirst();
    var pinned = with(request, asked.terms(), asked.bound().heldBy(holder));
    requests.askNow(pinned, false, by, outcome -> {
      if (OutcomeReplies.isError(outcome)) {
        then.accept(outcome);
        return;
      }
      var onlyHolder = ElementProof.heldBy(holder, 0, false);
      session.onElements(key, seen, onlyHolder);
      var look = new Request.Gather(key, asked.terms(), new ElementProof(false, held.holders(), false, 0, false));
      step(look, by, error -> then.accept(outcome), looked -> {
        var now = ((Outcome.Gathered) looked).held();
        if (now.holders().equals(held.holders()) && now.fingerprint() != 0) {
          session.onElements(key, onlyHolder, ElementProof.heldBy(holder, now.fingerprint(),
              seen.isOnQuorum() && seen.fingerprint() == now.fingerprint()));
        }
        then.accept(outcome);
      });
    });
  }

  private static Request with(Request request, Terms terms, ReadBound bound) {
    return request instanceof Request.Read read
        ? new Request.Read(read.key(), terms, bound, read.selected())
        : ((Request.WriteElements) request).with(terms, bound);
  }

  private static Outcome errorOf(Request request, Outcome error) {
    return request instanceof Request.Read ? error : OutcomeReplies.ofWrite(error);
  }
}
