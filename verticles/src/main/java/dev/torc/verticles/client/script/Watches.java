package dev.torc.verticles.client.script;

import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.ReadBound;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.ring.Key;
import dev.torc.cluster.storage.Selected;
import dev.torc.protocol.command.Level;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.connection.ClientSession;
import dev.torc.verticles.client.connection.WatchedKey;
import dev.torc.verticles.client.reply.OutcomeReplies;
import dev.torc.verticles.client.request.Gather;
import dev.torc.verticles.client.request.Levels;
import dev.torc.verticles.loop.Requests;
import dev.torc.verticles.time.SystemClock;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;

/** WATCH reads its keys at a quorum, and then the sums of those that are collections. */
final class Watches {
  private final Requests requests;
  private final Levels levels;

  Watches(Requests requests, Levels levels) {
    this.requests = requests;
    this.levels = levels;
  }

  /** Each key is remembered as it was when it was watched first. */
  void watch(List<Key> asked, ClientSession session, Consumer<RespValue> reply) {
    var seen = new TreeMap<>(session.watched());
    var keys = asked.stream().distinct().filter(key -> !seen.containsKey(key)).toList();
    readAll(keys.stream().map(key -> read(key, Selected.NONE)).toList(), reply, records -> {
      long wall = SystemClock.wallMillis();
      var counts = new ArrayList<Request.Read>();
      for (int i = 0; i < keys.size(); i++) {
        var key = keys.get(i);
        var record = records.get(i).record();
        seen.put(key, new WatchedKey(WatchedKey.dots(record, wall), OptionalLong.empty()));
        record.latestLive(wall).filter(it -> it.content().isCollection())
            .ifPresent(it -> counts.add(read(key, Selected.Range.count(it.content().collection().type()))));
      }
      readAll(counts, reply, counted -> {
        for (int i = 0; i < counts.size(); i++) {
          var sum = OptionalLong.of(counted.get(i).surveys().getFirst().sum());
          seen.compute(counts.get(i).key(), (key, before) -> new WatchedKey(before.dots(), sum));
        }
        session.watch(seen);
        reply.accept(RespValue.OK);
      });
    });
  }

  private Request.Read read(Key key, Selected selected) {
    return new Request.Read(key, levels.strong(key.bytes()).at(Level.QUORUM), ReadBound.NONE, selected);
  }

  private void readAll(List<Request.Read> reads, Consumer<RespValue> reply, Consumer<List<Outcome.Found>> then) {
    if (reads.isEmpty()) {
      then.accept(List.of());
      return;
    }
    var gather = new Gather(reads.size(), outcomes -> OutcomeReplies.error(outcomes, false).ifPresentOrElse(reply,
        () -> then.accept(List.of(outcomes).stream().map(Outcome.Found.class::cast).toList())));
    requests.requestAll(reads, gather::onOutcome);
  }
}
