package dev.torc.compat.history;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.network.wire.record.ContextText;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.stream.Stream;

/** The calls of clients of KV.GET, KV.SET and KV.DEL to many keys, with their answers. */
public final class VersionedHistory {
  private final Map<String, ConcurrentLinkedQueue<KeyEvent>> events = new ConcurrentHashMap<>();

  void add(String key, KeyEvent event) {
    events.computeIfAbsent(key, unseen -> new ConcurrentLinkedQueue<>()).add(event);
  }

  /** Reads the context in the answer of a node. */
  static Context context(String key, String text) {
    return switch (ContextText.read(Bytes.of(text), Key.of(Bytes.of(key)))) {
      case ContextText.Good(var context) -> context;
      case ContextText.Bad(var error) -> throw new AssertionError(error + ": " + text + " of " + key);
    };
  }

  /** The keys for which a write was tried. */
  public List<String> keys() {
    return events.keySet().stream().sorted().toList();
  }

  /**
   * The violations, one a line.
   *
   * @param copies returns the copies of a key, one for each replica
   */
  public List<String> violations(PowerCuts cuts, Function<String, List<KeyCopy>> copies) {
    return keys().stream().flatMap(key -> violations(key, cuts, copies.apply(key))).toList();
  }

  private Stream<String> violations(String key, PowerCuts cuts, List<KeyCopy> copies) {
    var replicas = copies.stream().map(KeyCopy::node).toList();
    return new VersionedKeyHistory(key, new ArrayList<>(events.get(key)), write -> cuts.mayHaveTaken(write, replicas))
        .violations(copies).stream();
  }
}
