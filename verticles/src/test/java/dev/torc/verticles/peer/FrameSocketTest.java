package dev.torc.verticles.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.verticles.UnwritableSocket;
import dev.torc.verticles.config.PeerSettings;
import dev.torc.verticles.loop.ByteBudget;
import dev.torc.verticles.loop.LoopTurn;
import dev.torc.verticles.loop.NodeMemory;
import dev.torc.verticles.loop.ValueSizes;
import dev.torc.verticles.security.PeerTls;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FrameSocketTest {
  private static final long LIMIT_BYTES = 16 << 20;
  @Test
  void aConnectionWhoseFrameCouldNotBeWrittenIsClosed() throws Exception {
    var vertx = Vertx.vertx();
    try {
      var context = vertx.getOrCreateContext();
      var open = new CompletableFuture<List<Boolean>>();
      context.runOnContext(nothing -> open.complete(beforeAndAfterAWrite(context)));
      assertThat(open.get(60, TimeUnit.SECONDS)).containsExactly(true, false);
    } finally {
      vertx.close().toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }
  }

  @Test
  void theBacklogsOfManyConnectionsShareOneLimitAndEachLeavesRoom() {
    var backlogs = withConnections(3, all -> all.stream().map(FrameSocketTest::backlog).toList());
    assertThat(backlogs.stream().mapToLong(bytes -> bytes).sum()).isLessThanOrEqualTo(LIMIT_BYTES);
    assertThat(backlogs).allMatch(bytes -> bytes > 1 << 20);
  }

  @Test
  void aSmallMessageIsTakenBehindLargeOnes() {
    assertThat(withConnections(1, all -> {
      var frames = all.getFirst();
      return List.of(frames.send(new byte[12 << 20]), frames.send(new byte[100]));
    })).containsOnly(true);
  }

  @ParameterizedTest
  @ValueSource(ints = {1 << 20, 4 << 20, 10 << 20})
  void aPeerThatReadsNothingLeavesRoomForALargeRequestToAnother(int bytes) {
    assertThat(withConnections(2, all -> {
      while (all.getFirst().reserve(bytes)) {
        all.getFirst().send(new byte[bytes]);
      }
      return List.of(all.getLast().reserve(bytes), all.getLast().send(new byte[bytes]),
          all.getFirst().waitingBytes() <= Math.max(bytes, LIMIT_BYTES / 2));
    })).containsOnly(true);
  }

  @Test
  void onlyOneConnectionExceedsTheLimit() {
    assertThat(withConnections(3, all -> all.stream().map(frames -> frames.reserve(10 << 20)).toList()))
        .containsExactly(true, true, false);
  }

  /** Runs the task with connections that share one limit. Nothing is written, because the turn does not end. */
  private static <T> List<T> withConnections(int count, Function<List<FrameSocket>, List<T>> task) {
    var memory = new NodeMemory(new ByteBudget(0), new ByteBudget(0), new ByteBudget(0), new ByteBudget(LIMIT_BYTES),
        new ValueSizes(0));
    var settings = new PeerSettings(2, Optional.empty(), LIMIT_BYTES, RawPeer.CHUNK, 64 << 20, 8 << 20, 10, 20,
        PeerTls.NONE);
    var vertx = Vertx.vertx();
    try {
      var context = vertx.getOrCreateContext();
      return CompletableFuture.supplyAsync(() -> task.apply(Stream.generate(() -> new FrameSocket(
          new UnwritableSocket().socket(), new LoopTurn(context), settings, memory, context, message -> {}))
          .limit(count).toList()), work -> context.runOnContext(nothing -> work.run()))
          .orTimeout(60, TimeUnit.SECONDS).join();
    } finally {
      vertx.close().toCompletionStage().toCompletableFuture().join();
    }
  }

  /** The connection takes small messages until it refuses one. */
  private static long backlog(FrameSocket frames) {
    boolean isTaken = true;
    while (isTaken) {
      isTaken = frames.send(new byte[1_000]);
    }
    return frames.waitingBytes();
  }

  private static List<Boolean> beforeAndAfterAWrite(Context context) {
    var turn = new LoopTurn(context);
    var memory = new NodeMemory(new ByteBudget(0), new ByteBudget(0), new ByteBudget(0), new ByteBudget(0),
        new ValueSizes(0));
    var settings = new PeerSettings(2, Optional.empty(), 1 << 20, RawPeer.CHUNK, 64 << 20, 8 << 20, 10, 20,
        PeerTls.NONE);
    var unwritable = new UnwritableSocket();
    var frames = new FrameSocket(unwritable.socket(), turn, settings, memory, context, message -> {});
    frames.send(new byte[] {1});
    boolean before = unwritable.isOpen();
    turn.finish();
    return List.of(before, unwritable.isOpen());
  }
}
