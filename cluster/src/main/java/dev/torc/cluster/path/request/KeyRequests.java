package dev.torc.cluster.path.request;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.ElementWrite;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.ReadBound;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Terms;
import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.path.port.KeyEvents;
import dev.torc.cluster.path.port.Loop;
import dev.torc.cluster.path.port.ReadSizes;
import dev.torc.cluster.path.port.Requests;
import dev.torc.cluster.pubsub.notification.ChangedKeys;
import dev.torc.cluster.pubsub.notification.KeyEvent;
import dev.torc.cluster.quorum.requirement.Requirement;
import dev.torc.cluster.quorum.requirement.Requirements;
import dev.torc.cluster.quorum.session.RecentWrites;
import dev.torc.cluster.quorum.session.RecentWrites.Subject;
import dev.torc.cluster.quorum.session.Session;
import dev.torc.cluster.quorum.session.SessionRules;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.option.Expiry;
import dev.torc.protocol.command.option.Level;
import dev.torc.protocol.resp.RespValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Makes the requests of a client, and sends them. Each gets the {@link Requirement} of its key and its
 * {@link Prerequisites} here. From the outcomes it records the sizes of values, the writes of the connection, and what
 * its session has seen. There is one for each event loop.
 */
public final class KeyRequests {
  private static final ReadBound LATEST = ReadBound.of(true);
  private static final ReadBound WITH_SIBLINGS = ReadBound.of(false);

  private final Requests shell;
  private final ReadSizes sizes;
  private final Requirements requirements;
  private final Prerequisites prerequisites = new Prerequisites(this);
  private final Supplier<Ring> ring;
  private final Loop loop;
  /** The age from which a deletion may have been reaped, by any clock of the cluster. */
  private final long reapedAfterMillis;
  private final KeyEvents events;

  /**
   * @param graceMillis the age from which deletions are reaped; half of it is more than clocks may differ
   * @param events receives what the requests have done to keys
   */
  public KeyRequests(Loop loop, Requests shell, ReadSizes sizes, Requirements requirements, Supplier<Ring> ring,
      long graceMillis,
      KeyEvents events) {
    this.events = events;
    this.loop = loop;
    this.reapedAfterMillis = graceMillis / 2;
    this.shell = shell;
    this.ring = ring;
    this.sizes = sizes;
    this.requirements = requirements;
  }

  /** As in {@link Requests#onSeen}. */
  public void onSeen(long hlc) {
    shell.onSeen(hlc);
  }

  /** As {@link Requests#format}. */
  public int format() {
    return shell.format();
  }

  public ReadSizes sizes() {
    return sizes;
  }

  public KeyEvents events() {
    return events;
  }

  public Requirements requirements() {
    return requirements;
  }

  public Requirement requirement(Bytes key, ConnectionTerms by) {
    return requirements.of(key, by.levels());
  }

  /**
   * The terms of a request that may name its own.
   *
   * @param timeoutMillis 0 for the configured one
   */
  public Terms terms(Terms otherwise, Optional<Level> asked, long timeoutMillis) {
    return new Terms(asked.orElse(otherwise.level()), otherwise.replicas(),
        Math.min(timeoutMillis, requirements.maxTimeoutMillis()));
  }

  /**
   * The levels that an ordered request takes to its executor. They are {@link ChosenLevels#MAJORITY} if no key needs
   * more, so that the executor resolves none, and the commands of a pipeline share a request.
   *
   * @param usesAnyKey whether it may use keys that it does not name
   */
  public ChosenLevels orderedLevels(ChosenLevels chosen, List<Key> keys, boolean onlyReads, boolean usesAnyKey) {
    boolean exceeds = requirements.mayExceedMajority(chosen)
        && (usesAnyKey || keys.stream().anyMatch(key -> exceedsMajority(key, chosen, onlyReads)));
    return exceeds ? chosen : ChosenLevels.MAJORITY;
  }

  private boolean exceedsMajority(Key key, ChosenLevels chosen, boolean onlyReads) {
    var requirement = requirements.of(key.bytes(), chosen);
    int owners = ring.get().preferenceList(key.slot(), requirement.replicas()).owners();
    return (!chosen.isBlind() && !Level.QUORUM.equals(requirement.orderedRead(owners)))
        || (!onlyReads && !Level.QUORUM.equals(requirement.orderedWrite(owners)));
  }

  public Loop loop() {
    return loop;
  }

  /** Unix milliseconds. {@link Content#NEVER} if there is no expiry, or if the old one is kept. */
  public long expiresAt(Expiry expiry) {
    return switch (expiry) {
      case Expiry.Never never -> Content.NEVER;
      case Expiry.KeepTtl keep -> Content.NEVER;
      case Expiry.At at -> at.unixMillis();
      case Expiry.In in -> loop.wallMillis() + in.millis();
    };
  }

  private int members() {
    return ring.get().members().size();
  }

  /** How many nodes hold a key with these terms. */
  public int replicas(Terms terms) {
    var current = ring.get();
    return Math.clamp(current.members().size(), 1, terms.replicas() == 0 ? current.mostReplicas() : terms.replicas());
  }

  public List<NodeId> replicasOf(Key key) {
    return ring.get().preferenceList(key.slot(), requirements.replicas(key)).nodes();
  }

  public Ring ring() {
    return ring.get();
  }

  public void onMergedWithoutMajority() {
    shell.announce(Effect.Event.MERGED_WITHOUT_MAJORITY);
  }

  public boolean reachesMajority(Key key) {
    return shell.reachesMajority(key);
  }

  public Request.Read read(Bytes key, ConnectionTerms by) {
    var requirement = requirement(key, by);
    return inSession(new Request.Read(by.key(key), requirement.read(), bound(requirement)), by);
  }

  /**
   * @param after the context that the answer must cover
   * @param maxStaleMillis the greatest age of the answer, or {@link ReadBound#ANY_AGE}
   */
  public Request.Read read(Bytes key, Terms terms, Context after, long maxStaleMillis, ConnectionTerms by) {
    var bound = new ReadBound(after, maxStaleMillis, requirement(key, by).latestOnly());
    return inSession(new Request.Read(by.key(key), terms, bound), by);
  }

  public Request.Read read(Key key, Terms terms, Selected selected, ConnectionTerms by) {
    return inSession(new Request.Read(key, terms, bound(requirement(key.bytes(), by)), selected), by);
  }

  private static ReadBound bound(Requirement requirement) {
    return requirement.latestOnly() ? LATEST : WITH_SIBLINGS;
  }

  private Request.Read inSession(Request.Read read, ConnectionTerms by) {
    return by.session().isEmpty() ? read : rules(by.session().get()).read(read);
  }

  /** A write of elements reads them first, and that read follows the session. */
  public Request.WriteElements writeElements(Key key, ValueType type, List<ElementWrite> writes, boolean replaces,
      Terms terms, ConnectionTerms by) {
    return new Request.WriteElements(key, type, writes, replaces, terms, read(key, terms, Selected.NONE, by).bound());
  }

  public Request.Swap swap(Bytes name, Context expected, Content content, boolean keepsExpiry, ConnectionTerms by) {
    var key = by.key(name);
    return new Request.Swap(key, expected, content, keepsExpiry,
        orderedLevels(by.levels(), List.of(key), false, false));
  }

  /** The client learns nothing but that the write was applied. */
  public Request put(Bytes key, Content content, boolean keepsExpiry, ConnectionTerms by) {
    return write(by.key(key), content, keepsExpiry, Optional.empty(), requirement(key, by).write(), true, by);
  }

  /** At level STRONG the write is ordered, and the context is not used. */
  public Request put(Bytes key, Content content, boolean keepsExpiry, Optional<Context> after, Terms terms,
      ConnectionTerms by) {
    return write(by.key(key), content, keepsExpiry, after, terms, false, by);
  }

  public Request delete(Bytes key, ConnectionTerms by) {
    return delete(key, Optional.empty(), requirement(key, by).write(), by);
  }

  public Request delete(Bytes key, Optional<Context> after, Terms terms, ConnectionTerms by) {
    return write(by.key(key), Content.TOMBSTONE, false, after, terms, false, by);
  }

  private Request write(Key key, Content content, boolean keepsExpiry, Optional<Context> after, Terms terms,
      boolean isPlain, ConnectionTerms by) {
    long untilMillis = by.requestId().isPresent() ? by.requestId().get().untilMillis() : Causality.ANY_TIME;
    return new Request.Write(key, content, keepsExpiry, causality(key, after, by).until(untilMillis), terms, by.line(),
        List.of(), isPlain);
  }

  private Causality causality(Key key, Optional<Context> after, ConnectionTerms by) {
    boolean latestOnly = requirement(key.bytes(), by).latestOnly();
    if (!latestOnly && after.isEmpty() && by.session().isEmpty()) {
      return Causality.BLIND;
    }
    return new Causality(after, by.session().map(session -> session.seen(key)).orElse(Context.NOTHING), latestOnly);
  }

  /** An increment of a counter that merges. It adds to what its session has seen. */
  public Request add(Bytes name, long number, ConnectionTerms by) {
    var key = by.key(name);
    var causality = by.session().map(session -> session.seen(key))
        .map(seen -> new Causality(Optional.empty(), seen, false)).orElse(Causality.BLIND);
    return new Request.Write(key, Content.adding(number), false, causality, requirement(name, by).write(), by.line());
  }

  /** @param made makes the reply of an outcome that is no error */
  public void send(Request request, ConnectionTerms by, Consumer<RespValue> reply, Function<Outcome, RespValue> made) {
    ask(request, by, outcome -> reply
        .accept(OutcomeReplies.isError(outcome) ? OutcomeReplies.error(outcome) : made.apply(outcome)));
  }

  public void ask(Request request, ConnectionTerms by, Consumer<Outcome> then) {
    ask(request, false, by, then);
  }

  /** @param usesAnyKey whether the request may use keys that it does not name */
  public void ask(Request request, boolean usesAnyKey, ConnectionTerms by, Consumer<Outcome> then) {
    prerequisites.ask(request, usesAnyKey, by, then);
  }

  /** Without the prerequisites. */
  void askNow(Request request, boolean usesAnyKey, ConnectionTerms by, Consumer<Outcome> then) {
    followSession(by);
    shell.request(by.requestId().isPresent() ? by.requestId().get().attachTo(request) : request, outcome -> {
      teachSession(request, outcome, by);
      learn(request, outcome, by.writes());
      invalidate(request, outcome, usesAnyKey, by);
      if (by.requestId().isPresent()) {
        by.requestId().get().onOutcome(outcome);
      }
      then.accept(outcome);
    });
  }

  /** Sends all requests, and gives one reply. They are either all reads or all writes. */
  public void sendAll(List<? extends Request> requests, ConnectionTerms by, Consumer<RespValue> reply,
      Function<Outcome[], RespValue> made) {
    boolean writes = !(requests.getFirst() instanceof Request.Read);
    gather(requests, by,
        outcomes -> reply.accept(OutcomeReplies.error(outcomes, writes).orElseGet(() -> made.apply(outcomes))));
  }

  /**
   * Sends all requests. When the last one has ended, the outcomes follow in the order of the requests. The values in
   * them count against the memory of the command.
   */
  public void gather(List<? extends Request> requests, ConnectionTerms by, Consumer<Outcome[]> whole) {
    var outcomes = new Outcome[requests.size()];
    sendEach(requests, by, (outcome, place) -> {
      if (outcome instanceof Outcome.Found found) {
        by.memory().charge(heldBytes(found));
      }
      outcomes[place] = outcome;
    }, () -> whole.accept(outcomes));
  }

  /** The memory of the values in an outcome. */
  public static long heldBytes(Outcome.Found found) {
    return found.record().heldBytes() + (found.surveys().isEmpty() ? 0 : found.surveys().getFirst().heldBytes());
  }

  /**
   * Reads keys for a command that needs only a fact about each. So their large values are not read. A key that is named
   * several times is read once.
   *
   * @param reply gets the first error
   * @param then gets the facts, in the order of the keys
   */
  public <T> void readFacts(List<Bytes> keys, ConnectionTerms by, Function<Outcome.Found, T> fact,
      Consumer<RespValue> reply, Consumer<List<T>> then) {
    var places = new LinkedHashMap<Bytes, Integer>();
    keys.forEach(key -> places.putIfAbsent(key, places.size()));
    var facts = new Facts<T>(places.size(), fact, reply,
        distinct -> then.accept(keys.stream().map(key -> distinct.get(places.get(key))).toList()));
    sendEach(places.keySet().stream().map(key -> read(key, by).withoutValues()).toList(), by,
        (outcome, place) -> facts.onOutcome(ValueReplies.certain(outcome, Selected.NONE), place), () -> {});
  }

  /** The caller counts the memory of the outcomes that it keeps. */
  public void sendEach(List<? extends Request> requests, ConnectionTerms by, ObjIntConsumer<Outcome> each,
      Action end) {
    if (requests.stream().anyMatch(request -> prerequisites.concern(request, by))) {
      new InParts(requests, (part, outcomes) -> IntStream.range(0, part.size())
          .forEach(place -> ask(part.get(place), by, outcome -> outcomes.accept(outcome, place))), sizes, each, end)
          .send();
      return;
    }
    new InParts(requests, sender(by), sizes, (outcome, place) -> {
      learn(requests.get(place), outcome, by.writes());
      invalidate(requests.get(place), outcome, false, by);
      each.accept(outcome, place);
    }, end).send();
  }

  /** For the steps of the prerequisites. Only the session learns from them. */
  void sendInParts(List<? extends Request> steps, ConnectionTerms by, ObjIntConsumer<Outcome> each, Action end) {
    new InParts(steps, sender(by), sizes, each, end).send();
  }

  private BiConsumer<List<? extends Request>, ObjIntConsumer<Outcome>> sender(ConnectionTerms by) {
    return (part, outcomes) -> {
      followSession(by);
      shell.requestAll(part, (outcome, place) -> {
        teachSession(part.get(place), outcome, by);
        outcomes.accept(outcome, place);
      });
    };
  }

  /** The next writes get later dots than all that the session has seen. */
  private void followSession(ConnectionTerms by) {
    if (by.session().isPresent()) {
      shell.onSeen(by.session().get().greatestHlc());
    }
  }

  private void teachSession(Request request, Outcome outcome, ConnectionTerms by) {
    if (by.session().isPresent()) {
      rules(by.session().get()).learn(request, outcome);
    }
  }

  SessionRules rules(Session session) {
    return new SessionRules(session, members(), ring.get().mostReplicas(), reapableHlc());
  }

  boolean mayBeReaped(Context context) {
    return context.greatestHlc() < reapableHlc();
  }

  /** An older write may have been deleted and reaped. */
  public long reapableHlc() {
    return Hlc.atMillis(loop.wallMillis() - reapedAfterMillis);
  }

  /** A client does not know the result of an uncertain write, nor that its read has removed an expired key. */
  private void invalidate(Request request, Outcome outcome, boolean usesAnyKey, ConnectionTerms by) {
    if (outcome instanceof Outcome.Uncertain && !(request instanceof Request.Ordered it && it.onlyReads())) {
      events.onUncertain();
    }
    if (events.isTracked() && !(request instanceof Request.Read)) {
      boolean isKnown = !(outcome instanceof Outcome.Uncertain
          || request instanceof Request.Ordered it && it.onlyReads());
      events.onChanged(ChangedKeys.of(request, outcome, usesAnyKey, this::replicas),
          isKnown ? by.line() : KeyEvents.NO_CLIENT);
    }
  }

  private void learn(Request request, Outcome outcome, RecentWrites writes) {
    if (outcome instanceof Outcome.Found found && request instanceof Request.Read read) {
      sizes.onFound(read, found);
      return;
    }
    if (events.isOn()) {
      KeyEvent.of(request, outcome).forEach(events::send);
    }
    if (outcome instanceof Outcome.Written written && request instanceof Request.Write write) {
      onWritten(Subject.of(write.key()), write.terms(), written.dot(), written.replicas(), writes);
    } else if (outcome instanceof Outcome.Executed executed) {
      writes.wrote(executed);
    } else if (outcome instanceof Outcome.Replaced replaced && request instanceof Request.WriteElements write) {
      replaced.written().ifPresent(it -> onWritten(new Subject(write.key(), Optional.of(replaced.ids())),
          write.terms(), it.dot(), it.replicas(), writes));
    } else if (outcome instanceof Outcome.Incremented changed && request instanceof Request.Write increment) {
      onWritten(Subject.of(increment.key()), increment.terms(), changed.version().greatest(), changed.replicas(),
          writes);
    } else if (outcome instanceof Outcome.Swapped swapped && request instanceof Request.Swap swap && swapped.isDone()) {
      writes.wrote(swap.key(), swapped.context().version().greatest(),
          Level.QUORUM.required(replicas(requirements.of(swap.key().bytes(), swap.levels()).write())));
    } else if (outcome instanceof Outcome.Swapped swapped && request instanceof Request.Publish publish
        && swapped.isDone()) {
      writes.wrote(Subject.whole(publish.to()), swapped.context().version().greatest(),
          Level.QUORUM.required(replicas(requirements.of(publish.to().bytes(), publish.levels()).write())));
    } else if (request instanceof Request.Flush) {
      writes.wroteMany(Level.QUORUM.required(Math.min(ring.get().replicas(), members())));
    }
  }

  private void onWritten(Subject subject, Terms terms, Dot dot, int acknowledged, RecentWrites writes) {
    writes.wrote(subject, dot, acknowledged);
    if (2 * acknowledged <= replicas(terms)) {
      writes.weak().onWritten(subject.key(), dot, acknowledged);
    }
  }
}
