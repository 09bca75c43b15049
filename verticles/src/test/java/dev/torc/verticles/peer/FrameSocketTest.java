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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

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
    var vertx = Vertx.vertx();
    try {
      var context = vertx.getOrCreateContext();
      var waiting = new CompletableFuture<List<Long>>();
      context.runOnContext(nothing -> waiting.complete(backlogs(context)));
      var backlogs = waiting.orTimeout(60, TimeUnit.SECONDS).join();
      assertThat(backlogs.stream().mapToLong(bytes -> bytes).sum()).isLessThanOrEqualTo(LIMIT_BYTES);
      assertThat(backlogs).allMatch(bytes -> bytes > 1 << 20);
    } finally {
      vertx.close().toCompletionStage().toCompletableFuture().join();
    }
  }

  /** Three connections take small messages until they refuse one. None is written, because the turn does not end. */
  private static List<Long> backlogs(Context context) {
    var memory = new NodeMemory(new ByteBudget(0), new ByteBudget(0), new ByteBudget(0), new ByteBudget(LIMIT_BYTES),
        new ValueSizes(0));
    var settings = new PeerSettings(2, Optional.empty(), LIMIT_BYTES, RawPeer.CHUNK, 64 << 20, 8 << 20, 10, 20,
        PeerTls.NONE);
    var backlogs = new ArrayList<Long>();
    for (int i = 0; i < 3; i++) {
      var frames = new FrameSocket(new UnwritableSocket().socket(), new LoopTurn(context), settings, memory, context,
          message -> {});
      boolean isTaken = true;
      while (isTaken) {
        isTaken = frames.send(new byte[1_000]);
      }
      backlogs.add(frames.waitingBytes());
    }
    return backlogs;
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
