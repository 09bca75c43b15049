package dev.torc.compat.ordered;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.OnSharedCluster;
import dev.torc.compat.process.SharedCluster;
import dev.torc.compat.resp.RespSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Streams through three nodes: clients that wait, long streams, weak levels and rights. */
@OnSharedCluster
@Tag("system")
class StreamNodesTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final Client client = Client.at(SharedCluster.get().port(0));
  private final String key = Client.freshKey();
  private final String other = Client.freshKey();
  private final String restored = Client.freshKey();

  @AfterEach
  void deleteKeys() {
    try (client) {
      client.call("DEL", key, other, restored);
    }
  }

  @Test
  void anEntryWakesEachReaderAndOneConsumerOfEachGroup() {
    client.call("XADD", key, "1-1", "f", "old");
    List.of("a", "b").forEach(group -> client.call("XGROUP", "CREATE", key, group, "$"));
    var commands = List.of("XREAD BLOCK 0 STREAMS # $", "XREAD BLOCK 0 STREAMS # $",
        "XREADGROUP GROUP a first BLOCK 0 STREAMS # >", "XREADGROUP GROUP b first BLOCK 0 STREAMS # >",
        "XREADGROUP GROUP a second BLOCK 0 STREAMS # >");
    var waiting = new ArrayList<RespSocket>();
    try {
      commands.forEach(command -> waiting.add(block(command.replace("#", key))));
      client.call("XADD", key, "2-1", "f", "new");
      waiting.subList(0, 4).forEach(socket -> assertThat(socket.read()).isEqualTo(read("2-1", "new")));
      client.call("XADD", key, "3-1", "f", "newer");
      assertThat(waiting.getLast().read()).isEqualTo(read("3-1", "newer"));
    } finally {
      waiting.forEach(RespSocket::close);
    }
  }

  private List<?> read(String id, String value) {
    return List.of(List.of(key, List.of(List.of(id, List.of("f", value)))));
  }

  /** Returns when the command waits at the second node. */
  private static RespSocket block(String command) {
    var socket = SharedCluster.get().connect(1);
    var id = socket.call("CLIENT", "ID").toString();
    socket.send(RespSocket.command(command.split(" ", -1)));
    try (var observer = SharedCluster.get().connect(1)) {
      Eventually.that("the client waits", PATIENCE,
          () -> observer.call("CLIENT", "LIST", "ID", id).toString().contains("flags=b"));
    }
    return socket;
  }

  /** The entries of the copies were published, and those that are added to them are appended. */
  @Test
  @Tag("long")
  void aLongStreamIsCopiedAndRestoredWithItsGroupAndEachIsTrimmed() {
    for (int i = 0; i < 12; i++) {
      client.pipeline(Collections.nCopies(1_000, List.of("XADD", key, "1-*", "f", "v")));
    }
    client.call("XGROUP", "CREATE", key, "g", "0");
    client.call("XREADGROUP", "GROUP", "g", "c", "COUNT", 2, "STREAMS", key, ">");
    assertThat(client.call("COPY", key, other)).isEqualTo(1L);
    assertThat(client.call("RESTORE", restored, 0, client.call("DUMP", key))).isEqualTo("OK");
    for (var name : List.of(key, other, restored)) {
      assertThat(client.call("XADD", name, "MAXLEN", 2, "2-0", "f", "last")).isEqualTo("2-0");
      assertThat(client.call("XRANGE", name, "-", "+"))
          .isEqualTo(List.of(List.of("1-11999", List.of("f", "v")), List.of("2-0", List.of("f", "last"))));
      assertThat(client.call("XPENDING", name, "g")).isEqualTo(List.of(2L, "1-0", "1-1", List.of(List.of("c", "2"))));
      assertThat(client.call("XTRIM", name, "MAXLEN", 0)).isEqualTo(2L);
    }
  }

  @Test
  void writesAreOrderedAlsoAtTheLevelOne() {
    var writers = IntStream.range(0, 3).mapToObj(node -> CompletableFuture.supplyAsync(() -> {
      try (var writer = Client.at(SharedCluster.get().port(node))) {
        writer.call("KV.LEVEL", "READ", "ONE", "WRITE", "ONE");
        return Stream.generate(() -> writer.call("XADD", key, "1-*", "f", "v")).limit(30).toList();
      }
    })).toList();
    assertThat(writers.stream().<Object>flatMap(writer -> writer.join().stream())).doesNotHaveDuplicates().hasSize(90);
    assertThat(client.call("XTRIM", key, "MAXLEN", 1)).isEqualTo(89L);
    client.call("KV.LEVEL", "READ", "ONE", "WRITE", "ONE");
    Eventually.that("one replica has the last entry alone", PATIENCE,
        () -> client.call("XRANGE", key, "-", "+").equals(List.of(List.of("1-89", List.of("f", "v")))));
  }

  @Test
  void rightsHoldForKeysBehindAKeyword() {
    try (var socket = SharedCluster.get().connect(0)) {
      socket.call("ACL", "SETUSER", "streams", "on", "nopass", "+@stream", "+@geo", "~mine");
      assertThat(socket.call("ACL", "DRYRUN", "streams", "XREAD", "STREAMS", "mine", "0")).isEqualTo("OK");
      for (var command : List.of("XREAD STREAMS mine other 0 0",
          "XREADGROUP GROUP STREAMS mine COUNT 1 STREAMS other >",
          "XINFO STREAM other", "GEORADIUS mine 0 0 1 km STOREDIST STORE STORE other")) {
        assertThat(socket.call(("ACL DRYRUN streams " + command).split(" ", -1)).toString()).as(command)
            .contains("no permissions to access");
      }
      assertThat(socket.call("COMMAND GETKEYS GEORADIUS mine 0 0 1 km STORE other".split(" ", -1)))
          .isEqualTo(List.of("mine", "other"));
      socket.call("ACL", "DELUSER", "streams");
    }
  }
}
