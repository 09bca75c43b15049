package dev.torc.compat.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.Torc;
import dev.torc.compat.resp.KvReply;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** RocksDB cannot open a database, and an operator does what the message says. */
@Tag("long")
class UpRecoverTest {
  private static final int KEYS = 300;

  @Test
  void theCommandThatUpPrintsBringsTheNodeBackWithAllData() throws IOException {
    try (var cluster = Cluster.start("up-recover", 3, Cluster.HASTE)) {
      try (var socket = cluster.connect(0)) {
        for (int i = 0; i < KEYS; i++) {
          assertThat(socket.call("SET", "key" + i, "value" + i)).isEqualTo("OK");
        }
      }
      cluster.kill(1);
      var database = cluster.home(1).resolve("rocksdb");
      // A damaged file would be set aside without the operator.
      Files.delete(database.resolve("LOCK"));
      Files.createDirectory(database.resolve("LOCK"));
      var up = Torc.run("up", "--detach", "--data", cluster.data().toString());
      assertThat(up.exit()).isEqualTo(1);
      var advice = "up --recover n2 --data " + cluster.data();
      assertThat(up.err()).startsWith("torc: n2 ended at its start: ").contains(advice).hasLineCount(1);

      var words = List.of(advice.substring(advice.indexOf("up")).split(" "));
      var followed = new ArrayList<>(words);
      followed.add("--detach");
      var recovered = Torc.run(followed.toArray(String[]::new));
      assertThat(recovered.exit()).as(recovered.text()).isZero();
      assertThat(recovered.out()).contains("Recovering n2: the old database is set aside, not deleted");

      Eventually.that("n2 has caught up", Duration.ofSeconds(60), () -> isWhole(cluster));
      try (var socket = cluster.connect(1)) {
        for (int i = 0; i < KEYS; i++) {
          var answer = socket.call("KV.GET", "key" + i, "LEVEL", "ONE");
          assertThat(KvReply.of(answer).value()).isEqualTo("value" + i);
        }
      }
      assertThat(setAside(cluster)).hasSize(1).allSatisfy(name -> assertThat(
          cluster.home(1).resolve(name).resolve("LOCK")).isDirectory());
    }
  }

  private static boolean isWhole(Cluster cluster) {
    try (var socket = cluster.connect(1)) {
      return socket.call("INFO", "torc").toString().contains("catching_up:no");
    }
  }

  private static List<String> setAside(Cluster cluster) throws IOException {
    try (var files = Files.list(cluster.home(1))) {
      return files.map(file -> file.getFileName().toString()).filter(name -> name.startsWith("rocksdb.")).toList();
    }
  }
}
