package dev.torc.verticles.client.script;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.change.ChangeResult;
import dev.torc.cluster.effect.Effect;
import dev.torc.cluster.message.ProgramInput;
import dev.torc.cluster.message.ProgramResult;
import dev.torc.cluster.ring.Key;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespVersion;
import dev.torc.verticles.OneNode;
import dev.torc.verticles.SharedNode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A program that another replica has got before may have ended that replica. */
class RepeatedProgramTest extends SharedNode {
  private static final List<Key> KEYS = List.of(Key.of(Bytes.of("k")));

  @BeforeAll
  static void start() {
    node = OneNode.start(directory);
  }

  /** The reply, and whether the script has written. */
  private static String run(String script, boolean isRepeated) {
    var step = new Program.Script(false, Bytes.of("default"), Bytes.of("redis.call('set', 'k', 1) " + script),
        Bytes.EMPTY, List.of(), List.of());
    var programs = List.of(new Program(RespVersion.RESP2, 0, KEYS, false, List.of(step), Map.of(), false).encoded());
    var result = new CompletableFuture<ProgramResult>();
    new ProgramThreads(node.state(), new Scripts()).run(new Effect.RunOnKeys(1, 1, programs,
        ProgramInput.of(KEYS, List.of(StoredRecord.EMPTY)), 0, isRepeated ? programs : List.of()), result::complete);
    var done = ((ProgramResult.Ran) result.join()).done().getFirst();
    return ((ChangeResult.Text) done.result()).text().text().strip() + (done.writes() ? " written" : "");
  }

  @Test
  void aSmallOneIsCompleted() {
    assertThat(run("return 7", true)).isEqualTo(":7 written");
  }

  @Test
  void oneThatNeedsMuchMemoryIsRefusedAndWritesNothing() {
    for (var script : List.of("return #string.rep('x', 8e6)", "return redis.call('setrange', 'k', 7999999, 'x')")) {
      assertThat(run(script, false)).isEqualTo(":8000000 written");
      assertThat(run(script, true)).startsWith("-TRYAGAIN").endsWith("nothing was written");
    }
  }
}
