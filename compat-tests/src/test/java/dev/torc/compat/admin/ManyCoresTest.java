package dev.torc.compat.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Cluster;
import dev.torc.compat.resp.RespSocket;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node with many cores and little memory. */
@Tag("long")
class ManyCoresTest {

  private static final int CORES = 16;
  /** It holds 50 MB for a while, and stays within the limits of a script. */
  private static final String SCRIPT = "local s = string.rep('x', 5e7) for i = 1, 2e5 do end return #s";

  @Test
  void aScriptForEachCoreDoesNotEndTheNode() {
    var environment = Map.of("TORC_MEMORY", "1 GiB", "TORC_JAVA_OPTS",
        "-XX:TieredStopAtLevel=1 -XX:ActiveProcessorCount=" + CORES);
    try (var cluster = Cluster.start("cores", 1, environment)) {
      var clients = Stream.generate(() -> cluster.connect(0)).limit(CORES).toList();
      clients.forEach(client -> client.send(RespSocket.command("EVAL", SCRIPT, "0")));
      assertThat(clients).allSatisfy(client -> assertThat(client.read()).isEqualTo(50_000_000L));
      clients.forEach(RespSocket::close);
      assertThat(cluster.log(0)).contains("memory: 1024 MiB, with at most ", "128 MiB for sockets")
          .doesNotContain("Give it more");
    }
  }
}
