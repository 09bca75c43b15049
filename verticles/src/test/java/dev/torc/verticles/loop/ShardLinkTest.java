package dev.torc.verticles.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.time.Moment;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.StepBatch;
import dev.torc.engine.config.Boot;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.config.EngineHost;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShardLinkTest {
  private static final StoreStep READ = new StoreStep.Fetch(Key.of(Bytes.of("k")), StoreStep.Fetch.NO_LIMIT);

  /** A node closes its event loops first, and its shards when no loop can ask them any more. */
  @Test
  void whatIsAnsweredWhenTheEventLoopHasEndedBreaksNothing(@TempDir Path directory) {
    var broken = new ConcurrentLinkedQueue<Throwable>();
    var host = new EngineHost(() -> new Moment(System.nanoTime() / 1_000_000, System.currentTimeMillis()),
        new SplittableRandom(1), Boot.ofThisMachine(), broken::add);
    var vertx = Vertx.vertx();
    try (var engine = RocksEngine.open(EngineConfig.of(directory, 64 << 20).withShards(1), host)) {
      var shard = engine.shards().getFirst();
      var closed = new CompletableFuture<Void>();
      // A batch of requests may be answered on the calling thread.
      var isHeld = new CompletableFuture<Void>();
      shard.submit(new StepBatch(List.of(READ), 0, true, answers -> {
        isHeld.complete(null);
        closed.join();
      }));
      isHeld.join();
      var asked = new CompletableFuture<Void>();
      var context = vertx.getOrCreateContext();
      context.runOnContext(nothing -> {
        var turn = new LoopTurn(context);
        new ShardLink(shard, context, turn, new ValueSizes(0), false, (tickets, answers) -> {}).add(1, READ);
        turn.finish();
        asked.complete(null);
      });
      asked.join();
      vertx.close().toCompletionStage().toCompletableFuture().join();
      closed.complete(null);
    }
    assertThat(broken).isEmpty();
  }

  @Test
  void aShortReadPassesLongOnesThatWait(@TempDir Path directory) {
    var host = new EngineHost(() -> new Moment(System.nanoTime() / 1_000_000, System.currentTimeMillis()),
        new SplittableRandom(1), Boot.ofThisMachine(), broken -> {});
    var page = new StoreStep.FetchPage(Key.of(Bytes.of("k")), new Selected.Page(ValueType.SET, 0, 1_000),
        StoreStep.Fetch.NO_LIMIT);
    var vertx = Vertx.vertx();
    var answered = new ArrayList<Long>();
    try (var engine = RocksEngine.open(EngineConfig.of(directory, 64 << 20).withShards(1), host)) {
      var context = vertx.getOrCreateContext();
      var done = new CompletableFuture<Void>();
      context.runOnContext(nothing -> {
        var link = new ShardLink(engine.shards().getFirst(), context, new LoopTurn(context), new ValueSizes(0), false,
            (tickets, answers) -> {
              LongStream.of(tickets).forEach(answered::add);
              if (answered.size() == 101) {
                done.complete(null);
              }
            });
        LongStream.range(0, 100).forEach(ticket -> link.add(ticket, page));
        link.add(100, READ);
      });
      done.orTimeout(60, TimeUnit.SECONDS).join();
      vertx.close().toCompletionStage().toCompletableFuture().join();
    }
    assertThat(answered.indexOf(100L)).isLessThanOrEqualTo(16);
    assertThat(answered).doesNotHaveDuplicates();
  }

  /** A request may have to wait for the answers to one batch of background work. */
  @Test
  void backgroundStepsGoInSmallBatchesAndInTheirOrder(@TempDir Path directory) {
    var host = new EngineHost(() -> new Moment(System.nanoTime() / 1_000_000, System.currentTimeMillis()),
        new SplittableRandom(1), Boot.ofThisMachine(), broken -> {});
    var vertx = Vertx.vertx();
    var batches = new LinkedBlockingQueue<long[]>();
    try (var engine = RocksEngine.open(EngineConfig.of(directory, 64 << 20).withShards(1), host)) {
      var context = vertx.getOrCreateContext();
      var done = new CompletableFuture<Void>();
      context.runOnContext(nothing -> {
        var turn = new LoopTurn(context);
        var link = new ShardLink(engine.shards().getFirst(), context, turn, new ValueSizes(0), true,
            (tickets, answers) -> {
              batches.add(tickets);
              if (tickets[tickets.length - 1] == 299) {
                done.complete(null);
              }
            });
        LongStream.range(0, 300).forEach(ticket -> link.add(ticket, READ));
        turn.finish();
      });
      done.orTimeout(60, TimeUnit.SECONDS).join();
      vertx.close().toCompletionStage().toCompletableFuture().join();
    }
    assertThat(batches).extracting(tickets -> tickets.length).containsExactly(128, 128, 44);
    assertThat(batches.stream().flatMapToLong(LongStream::of)).isSorted();
  }
}
