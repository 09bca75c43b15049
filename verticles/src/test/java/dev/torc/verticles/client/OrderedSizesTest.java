package dev.torc.verticles.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.protocol.Bytes;
import dev.torc.verticles.OneNode;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node learns the sizes of values from ordered commands. */
class OrderedSizesTest {
  private static final int KEYS = 1_000;
  /** It holds one value of the assumed size. */
  private static final Map<String, String> SMALL_BUDGET = Map.of("client.reply-limit", "32 MiB");

  @Test
  void afterARestartPipelinedReadsShareTheirRequestsAgain(@TempDir Path data) {
    var large = "v".repeat(100_000);
    try (var node = OneNode.start(data, SMALL_BUDGET); var client = node.connect()) {
      client.askAll(lines("SET k%d v"));
      client.ask("SET large " + large);
    }
    try (var node = OneNode.start(data, SMALL_BUDGET); var client = node.connect()) {
      client.askAll(lines("GET k%d"));
      long before = node.state().events().of(Effect.Event.STRONG);

      assertThat(client.askAll(lines("GET k%d"))).containsOnly("'v'");
      assertThat(node.state().events().of(Effect.Event.STRONG) - before).isLessThan(KEYS / 10);
      client.ask("GET large");
      assertThat(node.state().memory().knownBytes(Bytes.of("large"))).isBetween(100_000L, 100_100L);
    }
  }

  @Test
  void aReplicaKnowsTheSizeOfAStringThatABatchHasWritten(@TempDir Path data) {
    var large = "v".repeat(100_000);
    try (var node = OneNode.start(data); var client = node.connect()) {
      client.askAll("EVAL redis.call('SET','string',ARGV[1]) 0 " + large, "HSET hash field " + large);

      assertThat(node.state().memory().knownBytes(Bytes.of("string"))).isBetween(100_000L, 100_100L);
      assertThat(node.state().memory().knownBytes(Bytes.of("hash"))).isZero();
    }
  }

  private static String[] lines(String form) {
    return IntStream.range(0, KEYS).mapToObj(form::formatted).toArray(String[]::new);
  }
}
