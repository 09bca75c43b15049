package dev.torc.verticles.client.request;

import dev.torc.cluster.change.Change;
import dev.torc.cluster.change.ChangeResult;
import dev.torc.cluster.change.Register;
import dev.torc.cluster.change.TransactionChange;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.ReadBound;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.message.Terms;
import dev.torc.cluster.notification.KeyEvent;
import dev.torc.cluster.ring.Key;
import dev.torc.cluster.ring.Ring;
import dev.torc.cluster.session.RecentWrites;
import dev.torc.cluster.storage.Selected;
import dev.torc.cluster.version.Causality;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.Context;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Condition;
import dev.torc.protocol.command.ErrorCode;
import dev.torc.protocol.command.Level;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.connection.ConnectionTerms;
import dev.torc.verticles.client.memory.NoRoomException;
import dev.torc.verticles.client.reply.OutcomeReplies;
import dev.torc.verticles.loop.NodeMemory;
import dev.torc.verticles.loop.Requests;
import dev.torc.verticles.time.SystemClock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Sends requests about single keys, with the terms that hold for the key and the connection. From the outcomes it
 * records the sizes of values and the writes of the connection. There is one for each event loop.
 */
public final class KeyRequests {
  private static final ReadBound LATEST = new ReadBound(Context.NOTHING, ReadBound.ANY_AGE, true);
  private static final int MOST_STRONG_NAME_BYTES = 256 << 10;
  private static final Change DELETE = new Change.Remove(Condition.ALWAYS, false);

  private final Requests shell;
  private final NodeMemory memory;
  private final Levels levels;
  private final InSession sessions;
  private final KeyEvents events;

  /**
   * @param graceMillis the age from which deletions are reaped; half of it is more than clocks may differ
   * @param events receives what the requests have done to keys
   */
  public KeyRequests(Requests shell, NodeMemory memory, Levels levels, Supplier<Ring> ring, long graceMillis,
      KeyEvents events) {
    this.events = events;
    this.sessions = new InSession(shell, ring, graceMillis / 2);
    this.shell = shell;
    this.memory = memory;
    this.levels = levels;
  }

  /** The {@link dev.torc.cluster.message.Format} of the cluster. */
  public int format() {
    return shell.format();
  }

  /** As in {@link Requests#random}. */
  public RandomGenerator random() {
    return shell.random();
  }

  public NodeMemory memory() {
    return memory;
  }

  public Levels levels() {
    return levels;
  }

  public Request.Read read(Bytes key, ConnectionTerms by) {
    var read = new Request.Read(by.key(key), levels.read(key, by), levels.latestOnly(key) ? LATEST : ReadBound.NONE);
    return by.session().isEmpty() ? read : sessions.read(read, by.session().get());
  }

  /**
   * @param after the context that the answer must cover
   * @param maxStaleMillis the greatest age of the answer, or {@link ReadBound#ANY_AGE}
   */
  public Request.Read read(Bytes key, Terms terms, Context after, long maxStaleMillis, ConnectionTerms by) {
    var bound = new ReadBound(after, maxStaleMillis, levels.latestOnly(key));
    var read = new Request.Read(by.key(key), terms, bound);
    return by.session().isEmpty() ? read : sessions.read(read, by.session().get());
  }

  /** A read of a collection. Its concurrent values are one, so there is no latest one. */
  public Request.Read read(Bytes key, Selected selected, ConnectionTerms by) {
    var read = new Request.Read(by.key(key), levels.read(key, by), ReadBound.NONE, selected);
    return by.session().isEmpty() ? read : sessions.read(read, by.session().get());
  }

  /** The client learns nothing but that the write was applied. */
  public Request put(Bytes key, Content content, boolean keepsExpiry, ConnectionTerms by) {
    return put(key, content, keepsExpiry, Optional.empty(), levels.write(key, by), true, by);
  }

  /** At level STRONG a write is a strong operation without a condition, and the context is not used. */
  public Request put(Bytes key, Content content, boolean keepsExpiry, Optional<Context> after, Terms terms,
      ConnectionTerms by) {
    return put(key, content, keepsExpiry, after, terms, false, by);
  }

  private Request put(Bytes key, Content content, boolean keepsExpiry, Optional<Context> after, Terms terms,
      boolean isPlain, ConnectionTerms by) {
    return terms.level() instanceof Level.Strong
        ? new Request.Strong(by.key(key), new Change.SetIf(content, keepsExpiry, Condition.ALWAYS, false), terms)
        : write(by.key(key), content, keepsExpiry, after, terms, isPlain, by);
  }

  public Request delete(Bytes key, ConnectionTerms by) {
    return delete(key, Optional.empty(), levels.write(key, by), by);
  }

  public Request delete(Bytes key, Optional<Context> after, Terms terms, ConnectionTerms by) {
    return terms.level() instanceof Level.Strong
        ? new Request.Strong(by.key(key), DELETE, terms)
        : write(by.key(key), Content.TOMBSTONE, false, after, terms, false, by);
  }

  private Request write(Key key, Content content, boolean keepsExpiry, Optional<Context> after, Terms terms,
      boolean isPlain, ConnectionTerms by) {
    return new Request.Write(key, content, keepsExpiry, causality(key, after, by), terms, by.line(), List.of(),
        isPlain);
  }

  private Causality causality(Key key, Optional<Context> after, ConnectionTerms by) {
    boolean latestOnly = levels.latestOnly(key.bytes());
    if (!latestOnly && after.isEmpty() && by.session().isEmpty()) {
      return Causality.BLIND;
    }
    return new Causality(after, by.session().map(session -> session.seen(key)).orElse(Context.NOTHING), latestOnly);
  }

  /** INCRBY. It is strong unless the policy of the key says that increments merge. */
  public Request add(Bytes key, long number, ConnectionTerms by) {
    var terms = levels.write(key, by);
    boolean merges = levels.counts(key);
    return merges && !(terms.level() instanceof Level.Strong)
        ? new Request.Write(by.key(key), Content.adding(number), false, Causality.BLIND, terms, by.line())
        : strong(key, new Change.Add(number, merges), by);
  }

  public Request strong(Bytes key, Change change, ConnectionTerms by) {
    return strong(by.key(key), change);
  }

  public Request strong(Key key, Change change) {
    return new Request.Strong(key, change, levels.strong(key.bytes()));
  }

  /** Each key is an own register with its own N. */
  public Request strong(List<Key> keys, TransactionChange transaction) {
    var registers = keys.stream().map(this::register).toList();
    return new Request.StrongAll(registers, transaction, levels.strong(keys.getFirst().bytes()));
  }

  /**
   * A strong operation stores its state under the name of the element, even if there is no such element. A name of many
   * MB would stall the disk for all clients.
   *
   * @throws NoRoomException if the name is that long
   */
  public static void checkStrongName(Bytes name) {
    if (name.size() > MOST_STRONG_NAME_BYTES) {
      throw new NoRoomException(ErrorCode.ERR.text("a field or member of " + name.size()
          + " bytes cannot be locked; allowed: " + MOST_STRONG_NAME_BYTES));
    }
  }

  /** Gives the elements of a collection to another key. */
  public Request transfer(Key from, Key to, boolean moves, boolean onlyIfAbsent) {
    return new Request.Transfer(register(from), register(to), moves, onlyIfAbsent,
        random().nextLong(1L << 62));
  }

  private Register register(Key key) {
    return new Register(key, levels.strong(key.bytes()).replicas());
  }

  /** @param made makes the reply of an outcome that is no error */
  public void send(Request request, ConnectionTerms by, Consumer<RespValue> reply, Function<Outcome, RespValue> made) {
    ask(request, by, outcome -> reply
        .accept(OutcomeReplies.isError(outcome) ? OutcomeReplies.error(outcome) : made.apply(outcome)));
  }

  public void ask(Request request, ConnectionTerms by, Consumer<Outcome> then) {
    Consumer<Outcome> learning = outcome -> {
      learn(request, outcome, by.writes());
      then.accept(outcome);
    };
    if (by.session().isPresent()) {
      sessions.send(request, by.session().get(), learning);
    } else {
      shell.request(request, learning);
    }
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
        by.memory().charge(found.record().valueBytes());
      }
      outcomes[place] = outcome;
    }, () -> whole.accept(outcomes));
  }

  /**
   * Reads keys for a command that needs only a fact about each. So their values are not kept. A key that is named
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
    sendEach(places.keySet().stream().map(key -> read(key, by)).toList(), by, facts::onOutcome, facts::onEnd);
  }

  private void sendEach(List<? extends Request> requests, ConnectionTerms by, ObjIntConsumer<Outcome> each,
      Runnable end) {
    InParts.send(requests,
        by.session().isEmpty()
            ? shell::requestAll
            : (part, outcomes) -> sessions.sendAll(part, by.session().get(), outcomes),
        memory, (outcome, place) -> {
          learn(requests.get(place), outcome, by.writes());
          each.accept(outcome, place);
        }, end);
  }

  private void learn(Request request, Outcome outcome, RecentWrites writes) {
    if (events.isOn()) {
      events(request, outcome).forEach(events::send);
    }
    if (outcome instanceof Outcome.Found found && request instanceof Request.Read read) {
      memory.sizes().saw(read.key().bytes(), found.record().valueBytes());
    } else if (outcome instanceof Outcome.Written written && request instanceof Request.Write write) {
      writes.wrote(write.key(), written.dot(), written.replicas());
    } else if (outcome instanceof Outcome.Replaced replaced && request instanceof Request.WriteElements write) {
      replaced.written().ifPresent(written -> writes.wrote(write.key(), written.dot(), written.replicas()));
    } else if (outcome instanceof Outcome.Changed changed && changed.version().size() > 0) {
      var key = switch (request) {
        case Request.Strong strong -> strong.key();
        case Request.ChangeElement change -> change.key();
        case Request.Write increment -> increment.key();
        default -> null;
      };
      if (key != null) {
        writes.wrote(key, changed.version().greatest(), changed.replicas());
      }
    }
  }

  private static List<KeyEvent> events(Request request, Outcome outcome) {
    return isProgram(request) && outcome instanceof Outcome.Changed changed
        && changed.result() instanceof ChangeResult.Text text
            ? ProgramReply.decode(text.text()).events()
            : KeyEvent.of(request, outcome, SystemClock.wallMillis());
  }

  private static boolean isProgram(Request request) {
    return request instanceof Request.Strong strong && strong.change() instanceof Change.Run
        || request instanceof Request.StrongAll all && all.transaction() instanceof TransactionChange.Run;
  }
}
