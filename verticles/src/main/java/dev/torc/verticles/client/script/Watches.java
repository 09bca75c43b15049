package dev.torc.verticles.client.script;

import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.ReadBound;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.ring.Key;
import dev.torc.cluster.storage.Selected;
import dev.torc.cluster.version.Dot;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.Level;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.connection.WatchedKey;
import dev.torc.verticles.client.request.Facts;
import dev.torc.verticles.client.request.InParts;
import dev.torc.verticles.client.request.Levels;
import dev.torc.verticles.loop.NodeMemory;
import dev.torc.verticles.loop.Requests;
import dev.torc.verticles.time.SystemClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** WATCH reads its keys at a quorum, and then the sums of those that are collections. */
final class Watches {
  private final Requests requests;
  private final Levels levels;
  private final NodeMemory memory;

  /** @param collection the type of the key; empty for a string or no value */
  private record Seen(List<Dot> dots, Optional<ValueType> collection) {}

  Watches(Requests requests, Levels levels, NodeMemory memory) {
    this.requests = requests;
    this.levels = levels;
    this.memory = memory;
  }

  /**
   * Each key is remembered as it was when it was watched first.
   *
   * @param before what the connection watches already
   * @param keep gets all that it watches from now on
   */
  void watch(List<Key> asked, Map<Key, WatchedKey> before, Consumer<Map<Key, WatchedKey>> keep,
      Consumer<RespValue> reply) {
    var all = new TreeMap<>(before);
    var keys = asked.stream().distinct().filter(key -> !all.containsKey(key)).toList();
    readAll(keys.stream().map(key -> read(key, Selected.NONE)).toList(), Watches::seen, reply, seen -> {
      var counts = new ArrayList<Request.Read>();
      for (int i = 0; i < keys.size(); i++) {
        var key = keys.get(i);
        all.put(key, new WatchedKey(seen.get(i).dots, OptionalLong.empty()));
        seen.get(i).collection.ifPresent(type -> counts.add(read(key, Selected.Range.count(type))));
      }
      readAll(counts, found -> OptionalLong.of(found.surveys().getFirst().sum()), reply, sums -> {
        for (int i = 0; i < counts.size(); i++) {
          var key = counts.get(i).key();
          all.put(key, new WatchedKey(all.get(key).dots(), sums.get(i)));
        }
        keep.accept(all);
        reply.accept(RespValue.OK);
      });
    });
  }

  private static Seen seen(Outcome.Found found) {
    long wall = SystemClock.wallMillis();
    return new Seen(WatchedKey.dots(found.record(), wall), found.record().latestLive(wall)
        .filter(it -> it.content().isCollection()).map(it -> it.content().collection().type()));
  }

  private Request.Read read(Key key, Selected selected) {
    return new Request.Read(key, levels.strong(key.bytes()).at(Level.QUORUM), ReadBound.NONE, selected);
  }

  private <T> void readAll(List<Request.Read> reads, Function<Outcome.Found, T> fact, Consumer<RespValue> reply,
      Consumer<List<T>> then) {
    var facts = new Facts<>(reads.size(), fact, reply, then);
    InParts.send(reads, requests::requestAll, memory, facts::onOutcome, facts::onEnd);
  }
}
