package dev.torc.verticles.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.verticles.OneNode;
import dev.torc.verticles.RespClient;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BroadcastFunctionsTest {
  @TempDir
  Path directory;

  private static String load(RespClient client, int result) {
    client.sendRaw("FUNCTION LOAD \"#!lua name=app\\nredis.register_function('f', function() return " + result
        + " end)\"\r\n");
    return client.read();
  }

  @Test
  void anyNumberOfClientsMayLoadTheSameLibraryAtOnce() {
    var load = "FUNCTION LOAD REPLACE \"#!lua name=app\\nredis.register_function('f', function() end)\"\r\n";
    try (var node = OneNode.start(directory, Map.of())) {
      var clients = Stream.generate(() -> node.connect()).limit(100).toList();
      try {
        clients.forEach(client -> client.sendRaw(load));
        assertThat(clients.stream().map(client -> client.read()).toList()).containsOnly("'app'");
      } finally {
        clients.forEach(RespClient::close);
      }
    }
  }

  @Test
  void theChangesOfOneEventLoopTakeTurnsAlsoAfterAnError() {
    try (var node = OneNode.start(directory, Map.of("event-loops", "1"))) {
      var clients = Stream.generate(() -> node.connect()).limit(60).toList();
      try {
        for (int i = 0; i < clients.size(); i++) {
          clients.get(i).sendRaw("FUNCTION DELETE missing\r\nFUNCTION LOAD \"#!lua name=app" + i
              + "\\nredis.register_function('f" + i + "', function() end)\"\r\n");
        }
        for (int i = 0; i < clients.size(); i++) {
          assertThat(clients.get(i).read(2)).containsExactly("-ERR Library not found", "'app" + i + "'");
        }
      } finally {
        clients.forEach(RespClient::close);
      }
    }
  }

  @Test
  void aClusterClientMayRepeatAChangeForEachNode() {
    int port = OneNode.freePorts(1)[0];
    try (var node = OneNode.start(directory, Map.of("client.cluster-port", "" + port));
        var standalone = node.connect();
        var client = RespClient.to(port)) {
      assertThat(load(client, 1)).isEqualTo("'app'");
      assertThat(load(client, 1)).isEqualTo("'app'");
      assertThat(load(client, 2)).contains("already exists");
      assertThat(load(standalone, 1)).contains("already exists");
      assertThat(client.askAll("FUNCTION DELETE app", "FUNCTION DELETE app")).containsOnly("+OK");
      assertThat(standalone.ask("FUNCTION DELETE app")).contains("not found");
    }
  }
}
