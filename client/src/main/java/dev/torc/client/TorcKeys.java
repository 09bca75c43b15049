package dev.torc.client;

import dev.torc.client.ClientCall.Lane;
import dev.torc.client.ClientCall.Safety;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Reads and writes values of one type. The object is immutable and cheap. Methods such as {@link #at(Consistency)}
 * return one with other terms, which may serve a single request.
 *
 * <p>
 * Without a level, {@link #set}, {@link #delete(String)} and a {@link #value} without a resolver have that of Redis's
 * commands, by default {@code STRONG}. The methods with siblings or contexts have that of the {@code KV.*} commands, by
 * default {@code SLOPPY}.
 *
 * <p>
 * Below the level {@code STRONG}, the client repeats a write whose outcome it does not know. So the value may be stored
 * twice.
 *
 * @param <V> the type of the values; null is no value
 */
public final class TorcKeys<V> {
  private static final int MOST_AT_ONCE = 256;
  private static final Duration MOST_STALE = Duration.ofHours(1);
  private static final long LONGEST_PAUSE_MILLIS = 100;
  private static final Set<Consistency> CACHED_LEVELS = Set.of(Consistency.SLOPPY, Consistency.QUORUM,
      Consistency.EACH_QUORUM, Consistency.ALL);
  private static final byte[] GET = TorcCommand.word("GET");
  private static final byte[] SET = TorcCommand.word("SET");

  /** Null stands for the default of each term. */
  private static final class KeyTerms<V> {
    private BinaryOperator<V> resolver;
    private V initial;
    private Consistency read;
    private Consistency write;
    private Duration maxStale;
    private Duration timeout;
    private Duration timeToLive;
    private TorcSession session;
    private boolean isCached;
  }

  private final Dispatcher dispatcher;
  private final Codec<V> codec;
  private final KeyTerms<V> terms;

  TorcKeys(Dispatcher dispatcher, Codec<V> codec) {
    this(dispatcher, codec, new KeyTerms<>());
  }

  private TorcKeys(Dispatcher dispatcher, Codec<V> codec, KeyTerms<V> terms) {
    this.dispatcher = dispatcher;
    this.codec = codec;
    this.terms = terms;
  }

  // ---- terms

  /**
   * Reads merge siblings with this function. It must not depend on their order, and must tolerate the same change in
   * both arguments, as the union of sets does.
   */
  public TorcKeys<V> resolvingWith(BinaryOperator<V> resolver) {
    return with(it -> it.resolver = Objects.requireNonNull(resolver, "resolver"));
  }

  /** Updates of a key without a value begin with this one, and not with null. */
  public TorcKeys<V> startingWith(V initial) {
    return with(it -> it.initial = Objects.requireNonNull(initial, "initial"));
  }

  /** Reads and writes have this level, and not that of the key's policy or of the cluster. */
  public TorcKeys<V> at(Consistency level) {
    return at(level, level);
  }

  /** Reads have the first level, and writes the second. */
  public TorcKeys<V> at(Consistency read, Consistency write) {
    return with(it -> {
      it.read = Objects.requireNonNull(read, "read");
      it.write = Objects.requireNonNull(write, "write");
    });
  }

  /** A read at a low level contains all that a quorum had acknowledged so long before it, at most an hour. */
  public TorcKeys<V> maxStale(Duration age) {
    if (age.isNegative() || age.compareTo(MOST_STALE) > 0) {
      throw new IllegalArgumentException("maxStale = " + age + " is not allowed; allowed: 0 to 1 hour");
    }
    return with(it -> it.maxStale = age);
  }

  /** Each request has this timeout, and not that of the client. */
  public TorcKeys<V> within(Duration timeout) {
    return with(it -> it.timeout = TorcOptions.checked("timeout", timeout));
  }

  /** Written values expire after this time. Otherwise updates and swaps keep the expiry, and other writes remove it. */
  public TorcKeys<V> expiringAfter(Duration timeToLive) {
    if (timeToLive.toMillis() < 1) {
      throw new IllegalArgumentException("timeToLive = " + timeToLive + " is not allowed; allowed: 1 ms and more");
    }
    return with(it -> it.timeToLive = timeToLive);
  }

  /** Requests belong to this session. */
  public TorcKeys<V> in(TorcSession session) {
    return with(it -> it.session = Objects.requireNonNull(session, "session"));
  }

  /**
   * The near cache may answer {@link #value}, except in a session, below a majority, and at {@code STRONG}.
   *
   * @throws IllegalStateException without {@link TorcOptions#withNearCache}
   */
  public TorcKeys<V> cached() {
    if (!dispatcher.cache.isOn()) {
      throw new IllegalStateException("the client has no near cache; give it one with TorcOptions.withNearCache");
    }
    return with(it -> it.isCached = true);
  }

  private TorcKeys<V> with(Consumer<KeyTerms<V>> change) {
    var next = new KeyTerms<V>();
    next.resolver = terms.resolver;
    next.initial = terms.initial;
    next.read = terms.read;
    next.write = terms.write;
    next.maxStale = terms.maxStale;
    next.timeout = terms.timeout;
    next.timeToLive = terms.timeToLive;
    next.session = terms.session;
    next.isCached = terms.isCached;
    change.accept(next);
    return new TorcKeys<>(dispatcher, codec, next);
  }

  // ---- reads

  /** The siblings of a key, and their context. */
  public Future<Versioned<V>> get(String key) {
    return submit(call(readWords(key), Safety.READ)).map(this::versioned);
  }

  /** The {@linkplain Versioned#value value} alone. Without a resolver and a level, this is Redis's {@code GET}. */
  public Future<Optional<V>> value(String key) {
    boolean isPlain = terms.resolver == null && terms.read == null && terms.maxStale == null;
    var words = isPlain ? new byte[][] {GET, TorcCommand.word(key)} : readWords(key);
    var reply = mayUseCache()
        ? dispatcher.cache.read(key, isPlain ? "" : "KV.GET " + terms.read, () -> {
          var call = call(words, Safety.READ);
          call.lane = Lane.TRACKED;
          return submit(call);
        })
        : submit(call(words, Safety.READ));
    return reply.map(it -> isPlain ? decoded(it) : versioned(it).value());
  }

  /** A read of fewer than a majority may find the old value after the report of its change. */
  private boolean mayUseCache() {
    return terms.isCached && terms.session == null && (terms.read == null || CACHED_LEVELS.contains(terms.read));
  }

  /** Reads many keys. The future does not fail: each key has its own result. */
  public Future<Map<String, AsyncResult<Versioned<V>>>> getAll(Collection<String> keys) {
    return each(keys, this::get);
  }

  /**
   * The keys of the cluster that match a pattern of {@code SCAN}, whatever their values are. The stream begins when it
   * gets its handler, and has each key that exists during the whole scan.
   */
  public ReadStream<String> scan(String pattern) {
    return new KeyScan(dispatcher, Objects.requireNonNull(pattern, "pattern"), timeout());
  }

  private byte[][] readWords(String key) {
    var words = new ArrayList<Object>(List.of("KV.GET", key));
    if (terms.read != null) {
      words.addAll(List.of("LEVEL", terms.read.toString()));
    }
    if (terms.maxStale != null) {
      words.addAll(List.of("MAXSTALE", terms.maxStale.toMillis()));
    }
    return TorcCommand.words(words.toArray());
  }

  private Optional<V> decoded(TorcReply value) {
    return value.isNil() ? Optional.empty() : Optional.of(codec.decode(value.asBytes()));
  }

  /** A repeated write leaves equal siblings, which count as one. */
  private Versioned<V> versioned(TorcReply reply) {
    var live = reply.field("siblings").asList().stream().filter(it -> !it.field("value").isNil()).toList();
    var siblings = live.stream().map(it -> Buffer.buffer(it.field("value").asBytes())).distinct()
        .map(bytes -> codec.decode(bytes.getBytes())).toList();
    var value = terms.resolver != null
        ? siblings.stream().reduce(terms.resolver)
        : siblings.stream().findFirst().filter(latest -> !reply.field("value").isNil());
    var timeToLive = live.stream().findFirst().map(it -> it.field("ttl").asLong()).filter(millis -> millis >= 0);
    return new Versioned<>(value, siblings, context(reply), timeToLive.map(Duration::ofMillis));
  }

  private static CausalContext context(TorcReply reply) {
    return new CausalContext(reply.field("context").asText());
  }

  // ---- writes

  /** Stores a value in place of all that the node holds. Without a level, this is Redis's {@code SET}. */
  public Future<Void> set(String key, V value) {
    return encoded(value, bytes -> {
      if (terms.write != null) {
        return writeAtLevel(key, expiring(terms.timeToLive, "KV.SET", key, bytes));
      }
      var words = TorcCommand.words(expiring(terms.timeToLive, SET, key, bytes));
      return writeAtDefault(key, level -> words);
    }).mapEmpty();
  }

  /** Sets many keys, each by itself. The future does not fail: each key has its own result. */
  public Future<Map<String, AsyncResult<Void>>> setAll(Map<String, ? extends V> values) {
    var copy = new LinkedHashMap<String, V>(values);
    return each(copy.keySet(), key -> set(key, copy.get(key)));
  }

  /**
   * Stores a value in place of exactly what the context covers. Concurrent values stay as siblings. At the level
   * {@code STRONG}, use {@link #compareAndSwap}.
   *
   * @return the context for the next write
   */
  public Future<CausalContext> put(String key, V value, CausalContext context) {
    return put(key, value, context, terms.timeToLive).map(TorcKeys::context);
  }

  private Future<TorcReply> put(String key, V value, CausalContext context, Duration timeToLive) {
    return encoded(value,
        bytes -> writeAtLevel(key, expiring(timeToLive, "KV.SET", key, bytes, "CONTEXT", context.text())));
  }

  /** Deletes all that the node holds of a key. Without a level, it has that of {@link #set}. */
  public Future<Void> delete(String key) {
    Object[] plain = {"KV.DEL", key};
    if (terms.write != null) {
      return writeAtLevel(key, plain).mapEmpty();
    }
    return writeAtDefault(key, level -> switch (level) {
      case FORMER -> TorcCommand.words(plain);
      case BY_KEY -> TorcCommand.words("KV.DEL", key, "AUTO");
      case STRONG -> TorcCommand.words("KV.DEL", key, "LEVEL", "STRONG");
    }).recover(failure -> lacksAuto(failure) ? writeAtLevel(key, plain) : Future.failedFuture(failure)).mapEmpty();
  }

  /** A user without the right to KV.RING learns only so that a node has an earlier format. */
  private static boolean lacksAuto(Throwable failure) {
    return failure instanceof TorcException.Rejected && failure.getMessage().equals("ERR syntax error");
  }

  /**
   * Deletes exactly what the context covers. Concurrent values stay.
   *
   * @return the context for the next write
   */
  public Future<CausalContext> delete(String key, CausalContext context) {
    return writeAtLevel(key, new Object[] {"KV.DEL", key, "CONTEXT", context.text()}).map(TorcKeys::context);
  }

  /**
   * Stores a value if the key has not changed since the context was read. It is applied exactly once, and needs a
   * majority of the replicas. The key keeps its expiry, unless {@link #expiringAfter} names one.
   *
   * @param context {@link CausalContext#NONE} if the key must have no value
   * @return whether the value was stored
   */
  public Future<Boolean> compareAndSwap(String key, CausalContext context, V value) {
    return swap(key, context, value, terms.timeToLive);
  }

  private Future<Boolean> swap(String key, CausalContext context, V value, Duration timeToLive) {
    return encoded(value, bytes -> write(key, call(TorcCommand.words(timeToLive == null
        ? new Object[] {"KV.CAS", key, context.text(), bytes, "KEEPTTL"}
        : expiring(timeToLive, "KV.CAS", key, context.text(), bytes)), Safety.EXACTLY_ONCE)))
        .map(reply -> reply.field("swapped").asLong() == 1);
  }

  /**
   * Reads a key, merges its siblings, and writes the changed value with the context of the read. Concurrent updates
   * leave siblings, so it needs a resolver. The default level needs two nodes, so a replica that is cut off alone needs
   * {@link Consistency#ONE}. At the level {@code STRONG}, this is {@link #updateAtomically}.
   *
   * @param change gets null for a key without a value, unless {@link #startingWith} names one
   * @return the written value
   * @throws IllegalStateException without a resolver
   */
  public Future<V> update(String key, UnaryOperator<V> change) {
    if (Consistency.STRONG.equals(terms.write)) {
      return updateAtomically(key, change);
    }
    if (terms.resolver == null) {
      throw new IllegalStateException(
          "update would drop concurrent values; name a resolver with resolvingWith, or use updateAtomically");
    }
    return get(key).compose(found -> {
      var next = changed(found, change);
      return put(key, next, found.context(), nextTimeToLive(found)).map(next);
    });
  }

  /**
   * Reads, changes and swaps a value, and begins again if another write came between. Exactly one result of the
   * function is stored. It needs a majority of the replicas.
   *
   * @param change may run several times. It gets null for a key without a value, unless {@link #startingWith} names one
   * @return the written value
   */
  public Future<V> updateAtomically(String key, UnaryOperator<V> change) {
    var result = NodeSocket.<V>promise();
    at(Consistency.STRONG).trySwap(key, change, System.nanoTime() + timeout().toNanos(), 0, result);
    return result.future();
  }

  private void trySwap(String key, UnaryOperator<V> change, long endNanos, int failures, Promise<V> result) {
    var bounded = within(Duration.ofNanos(Math.max(1_000_000, endNanos - System.nanoTime())));
    bounded.get(key).compose(found -> {
      var next = changed(found, change);
      return swap(key, found.context(), next, nextTimeToLive(found)).map(isSwapped -> isSwapped ? next : null);
    }).onComplete((written, failure) -> {
      long pauseMillis = 1 + ThreadLocalRandom.current().nextLong(Math.min(LONGEST_PAUSE_MILLIS, 2L << failures));
      if (written != null || failure != null) {
        result.complete(written, failure);
      } else if (endNanos - System.nanoTime() < pauseMillis * 1_000_000) {
        result.fail(new TorcException.Unavailable(
            "other clients have kept changing the key for " + timeout().toMillis() + " ms", null));
      } else {
        dispatcher.context.owner().setTimer(pauseMillis,
            timer -> trySwap(key, change, endNanos, Math.min(failures + 1, 10), result));
      }
    });
  }

  private V changed(Versioned<V> found, UnaryOperator<V> change) {
    return Objects.requireNonNull(change.apply(found.value().orElse(terms.initial)), "the update has returned null");
  }

  private Duration nextTimeToLive(Versioned<V> found) {
    return terms.timeToLive == null ? found.timeToLive().orElse(null) : terms.timeToLive;
  }

  private Future<TorcReply> encoded(V value, Function<byte[], Future<TorcReply>> write) {
    byte[] bytes;
    try {
      bytes = codec.encode(Objects.requireNonNull(value, "value"));
    } catch (RuntimeException ofCodec) {
      return Future.failedFuture(ofCodec);
    }
    return write.apply(bytes);
  }

  private static Object[] expiring(Duration timeToLive, Object... words) {
    return timeToLive == null ? words : appended(words, "PX", Math.max(1, timeToLive.toMillis()));
  }

  private static Object[] appended(Object[] words, String option, Object value) {
    var more = Arrays.copyOf(words, words.length + 2);
    more[words.length] = option;
    more[words.length + 1] = value;
    return more;
  }

  private Future<TorcReply> writeAtLevel(String key, Object[] words) {
    var all = terms.write == null ? words : appended(words, "LEVEL", terms.write.toString());
    return write(key,
        call(TorcCommand.words(all), Consistency.STRONG.equals(terms.write) ? Safety.EXACTLY_ONCE : Safety.IDEMPOTENT));
  }

  private Future<TorcReply> writeAtDefault(String key, Function<DefaultLevel, byte[][]> words) {
    var call = call(words.apply(DefaultLevel.BY_KEY), Safety.IDEMPOTENT);
    call.wordsAtDefault = words;
    return write(key, call);
  }

  /** A node reports a change a moment after its reply. The client's next read must not wait for that. */
  private Future<TorcReply> write(String key, ClientCall call) {
    var reply = submit(call);
    return dispatcher.cache.isOn() ? reply.andThen(ended -> dispatcher.cache.drop(key)) : reply;
  }

  // ---- calls

  private Duration timeout() {
    return terms.timeout == null ? dispatcher.cluster.options().timeout : terms.timeout;
  }

  private ClientCall call(byte[][] words, Safety safety) {
    return new ClientCall(words, words[1], safety, timeout());
  }

  private Future<TorcReply> submit(ClientCall call) {
    return terms.session == null ? dispatcher.submit(call) : terms.session.submit(call);
  }

  /** Each key is a request, and those for one node share its writes to the socket. */
  private <T> Future<Map<String, AsyncResult<T>>> each(Collection<String> keys, Function<String, Future<T>> request) {
    var distinct = List.copyOf(new LinkedHashSet<>(keys));
    int atOnce = Math.clamp(dispatcher.cluster.options().maxOpenRequests / 2, 1, MOST_AT_ONCE);
    var results = new LinkedHashMap<String, AsyncResult<T>>();
    var done = NodeSocket.<Map<String, AsyncResult<T>>>promise();
    sendPart(distinct, atOnce, request, results, done);
    return done.future();
  }

  private <T> void sendPart(List<String> keys, int atOnce, Function<String, Future<T>> request,
      Map<String, AsyncResult<T>> results, Promise<Map<String, AsyncResult<T>>> done) {
    for (int from = results.size(); from < keys.size(); from = results.size()) {
      var part = new ArrayList<Future<T>>();
      for (var key : keys.subList(from, Math.min(keys.size(), from + atOnce))) {
        part.add(request.apply(key));
        results.put(key, part.getLast());
      }
      var joined = Future.join(part);
      if (!joined.isComplete()) {
        joined.onComplete(ended -> sendPart(keys, atOnce, request, results, done));
        return;
      }
    }
    done.complete(Collections.unmodifiableMap(results));
  }
}
