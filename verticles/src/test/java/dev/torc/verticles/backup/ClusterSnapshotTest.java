package dev.torc.verticles.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.data.key.Key;
import dev.torc.verticles.admission.Nodes;
import dev.torc.verticles.backup.archive.BackupException;
import dev.torc.verticles.transfer.Answers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes in this process. Each copy has several pieces, and each snapshot several scratch stores. */
@Timeout(180)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClusterSnapshotTest {
  private static final int KEYS = 40;
  private static final String VALUE = "x".repeat(25_000);
  private static final long PART_BYTES = 700_000;
  private static final List<String> NAMES = List.of("a", "b", "c");

  @TempDir
  static Path directory;
  private static Nodes nodes;

  @BeforeAll
  static void start() {
    nodes = new Nodes(directory);
    NAMES.forEach(name -> nodes.start(name, "cluster.expect=3", nodes.seeds("a")));
    NAMES.forEach(name -> nodes.await(name + " is ready", () -> nodes.http(name, "/health").startsWith("200")));
  }

  @AfterAll
  static void stop() {
    nodes.close();
  }

  @BeforeEach
  void fill() {
    assertThat(nodes.ask("a", "", "FLUSHALL")).isEqualTo("+OK");
    try (var client = nodes.node("a").connect()) {
      for (int i = 0; i < KEYS; i++) {
        assertThat(client.askAll("SELECT " + i % 2, "SET text" + i + " " + VALUE, "RPUSH list" + i + " a " + VALUE))
            .containsExactly("+OK", "+OK", ":2");
      }
    }
  }

  @Test
  @Order(1)
  void noWriteAfterTheMomentIsInTheSnapshotAndNoFileOutlastsIt() {
    var lengths = read(() -> assertThat(nodes.ask("b", "", "FLUSHALL")).isEqualTo("+OK"));

    assertThat(lengths).isEqualTo(expected());
    NAMES.forEach(name -> nodes.await("the copy of " + name + " is deleted",
        () -> directory.resolve(name).resolve("backups").toFile().list().length == 0));
  }

  @Test
  @Order(2)
  void aBackupAndAnotherSnapshotAreMadeWhileASnapshotIsRead(@TempDir Path target) {
    var lengths = read(() -> {
      assertThat(nodes.node("b").state().backups().make(target.toString(), "night").join()).contains("is complete")
          .doesNotContain("Warning");
      assertThat(read(() -> {})).isEqualTo(expected());
    });

    assertThat(lengths).isEqualTo(expected());
  }

  /** It leaves one node. */
  @Test
  @Order(3)
  @Tag("long")
  void aSnapshotOutlastsTheLossOfOneCopyAndFailsAfterThatOfTwo() {
    assertThatThrownBy(() -> read(() -> {
      assertThat(read(() -> nodes.stop("c"))).isEqualTo(expected());
      nodes.stop("b");
    })).isInstanceOf(BackupException.class).hasMessageContaining("the others are not enough");
  }

  private static Map<String, Long> expected() {
    var lengths = new TreeMap<String, Long>();
    for (int i = 0; i < KEYS; i++) {
      lengths.put(i % 2 + " text" + i, (long) VALUE.length());
      lengths.put(i % 2 + " list" + i, 2L);
    }
    return lengths;
  }

  /** Returns the length of each key. */
  private static Map<String, Long> read(Runnable beforeFirstPage) {
    var state = nodes.node("a").state();
    var lengths = new TreeMap<String, Long>();
    state.backups().snapshot(state.commandLimits(), PART_BYTES, key -> key.database() < Key.DATABASES)
        .forEach((server, database, names) -> {
          if (lengths.isEmpty()) {
            beforeFirstPage.run();
          }
          for (var name : names) {
            var length = server.askOne(database, name.text().startsWith("text") ? "STRLEN" : "LLEN", name);
            assertThat(lengths.put(database + " " + name.text(), Answers.number(length))).as("no key repeats").isNull();
          }
        });
    return lengths;
  }
}
