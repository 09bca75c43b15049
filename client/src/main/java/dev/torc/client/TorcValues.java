package dev.torc.client;

import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Reads and writes values of one type, as {@link TorcKeys} does, for the users of {@link Torc}.
 *
 * @param <V> the type of the values; null is no value
 */
public final class TorcValues<V> {
  private final TorcKeys<V> keys;

  TorcValues(TorcKeys<V> keys) {
    this.keys = keys;
  }

  /** See {@link TorcKeys#resolvingWith(BinaryOperator)}. */
  public TorcValues<V> resolvingWith(BinaryOperator<V> resolver) {
    return new TorcValues<>(keys.resolvingWith(resolver));
  }

  /** See {@link TorcKeys#startingWith(Object)}. */
  public TorcValues<V> startingWith(V initial) {
    return new TorcValues<>(keys.startingWith(initial));
  }

  /** See {@link TorcKeys#at(Consistency)}. */
  public TorcValues<V> at(Consistency level) {
    return new TorcValues<>(keys.at(level));
  }

  /** See {@link TorcKeys#at(Consistency, Consistency)}. */
  public TorcValues<V> at(Consistency read, Consistency write) {
    return new TorcValues<>(keys.at(read, write));
  }

  /** See {@link TorcKeys#maxStale(Duration)}. */
  public TorcValues<V> maxStale(Duration age) {
    return new TorcValues<>(keys.maxStale(age));
  }

  /** See {@link TorcKeys#within(Duration)}. */
  public TorcValues<V> within(Duration timeout) {
    return new TorcValues<>(keys.within(timeout));
  }

  /** See {@link TorcKeys#expiringAfter(Duration)}. */
  public TorcValues<V> expiringAfter(Duration timeToLive) {
    return new TorcValues<>(keys.expiringAfter(timeToLive));
  }

  /** See {@link TorcKeys#cached()}. */
  public TorcValues<V> cached() {
    return new TorcValues<>(keys.cached());
  }

  /** Requests belong to this session. */
  public TorcValues<V> in(Torc.Session session) {
    return new TorcValues<>(keys.in(session.inner));
  }

  /** See {@link TorcKeys#get(String)}. */
  public TorcFuture<Versioned<V>> get(String key) {
    return new TorcFuture<>(keys.get(key));
  }

  /** See {@link TorcKeys#value(String)}. */
  public TorcFuture<Optional<V>> value(String key) {
    return new TorcFuture<>(keys.value(key));
  }

  /** See {@link TorcKeys#set(String, Object)}. */
  public TorcFuture<Void> set(String key, V value) {
    return new TorcFuture<>(keys.set(key, value));
  }

  /** See {@link TorcKeys#put(String, Object, CausalContext)}. */
  public TorcFuture<CausalContext> put(String key, V value, CausalContext context) {
    return new TorcFuture<>(keys.put(key, value, context));
  }

  /** See {@link TorcKeys#delete(String)}. */
  public TorcFuture<Void> delete(String key) {
    return new TorcFuture<>(keys.delete(key));
  }

  /** See {@link TorcKeys#delete(String, CausalContext)}. */
  public TorcFuture<CausalContext> delete(String key, CausalContext context) {
    return new TorcFuture<>(keys.delete(key, context));
  }

  /** See {@link TorcKeys#compareAndSwap(String, CausalContext, Object)}. */
  public TorcFuture<Boolean> compareAndSwap(String key, CausalContext context, V value) {
    return new TorcFuture<>(keys.compareAndSwap(key, context, value));
  }

  /** See {@link TorcKeys#update(String, UnaryOperator)}. */
  public TorcFuture<V> update(String key, UnaryOperator<V> change) {
    return new TorcFuture<>(keys.update(key, change));
  }

  /** See {@link TorcKeys#updateAtomically(String, UnaryOperator)}. */
  public TorcFuture<V> updateAtomically(String key, UnaryOperator<V> change) {
    return new TorcFuture<>(keys.updateAtomically(key, change));
  }

  /** Reads many keys. The future does not fail: each key has its own result. */
  public TorcFuture<Map<String, TorcFuture<Versioned<V>>>> getAll(Collection<String> names) {
    return new TorcFuture<>(keys.getAll(names).map(TorcValues::each));
  }

  /** Sets many keys, each by itself. The future does not fail: each key has its own result. */
  public TorcFuture<Map<String, TorcFuture<Void>>> setAll(Map<String, ? extends V> values) {
    return new TorcFuture<>(keys.setAll(values).map(TorcValues::each));
  }

  private static <T> Map<String, TorcFuture<T>> each(Map<String, AsyncResult<T>> results) {
    var futures = new LinkedHashMap<String, TorcFuture<T>>();
    results
        .forEach((key, result) -> futures.put(key, new TorcFuture<>(Future.future(promise -> promise.handle(result)))));
    return Collections.unmodifiableMap(futures);
  }

  /** The keys of the cluster that match a pattern of {@code SCAN}. The stream blocks while it reads a page. */
  public Stream<String> scan(String pattern) {
    return keys.scan(pattern).blockingStream();
  }
}
