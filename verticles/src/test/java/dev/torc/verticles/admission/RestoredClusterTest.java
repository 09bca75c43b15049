package dev.torc.verticles.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.engine.files.DirectoryTree;
import dev.torc.engine.files.NodeIdentity;
import dev.torc.verticles.backup.archive.BackupArchive;
import dev.torc.verticles.security.ClusterKey;
import dev.torc.verticles.security.ClusterKey.Stage;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes with {@code backup.restore}, and their cluster key. */
@Timeout(300)
class RestoredClusterTest {
  private static final String PASSWORD = "the-password";
  private static final String GUARD = "requirepass=" + PASSWORD;

  @TempDir
  Path directory;
  @TempDir
  Path target;
  private Nodes nodes;

  @BeforeEach
  void prepare() {
    nodes = new Nodes(directory);
  }

  @AfterEach
  void close() {
    nodes.close();
  }

  private void start(String node, String... more) {
    nodes.start(node, Stream.concat(Stream.of(more), Stream.of("backup.target=" + target, "backup.every=0",
        "backup.restore=latest", "cluster.expect=2", "cluster.replicas=2", nodes.seeds("a", "b")))
        .toArray(String[]::new));
  }

  private ClusterKey key(String node) {
    return ClusterKey.read(nodes.data(node), Optional.empty());
  }

  private void awaitValue(String node, String value) {
    nodes.await(node + " serves", () -> {
      try {
        return nodes.ask(node, PASSWORD, "GET key").equals("'" + value + "'");
      } catch (UncheckedIOException | AssertionError opensAgain) {
        return false;
      }
    });
  }

  /** Only the backup has the password. */
  @Test
  void emptyFoundersAgreeOnARandomKeyAndALostDiskRestoresNothing() throws IOException {
    nodes.start("former", GUARD, "cluster.replicas=2", "backup.target=" + target, "backup.every=0");
    nodes.await("it serves", () -> nodes.ask("former", PASSWORD, "SET key old").equals("+OK"));
    assertThat(nodes.ask("former", PASSWORD, "KV.BACKUP UPLOAD night " + target)).contains("is complete");
    nodes.stop("former");

    start("a");
    assertThat(nodes.ask("a", "", "GET key")).startsWith("-LOADING");
    assertThat(NodeIdentity.isIn(nodes.data("a"))).isFalse();
    start("b");
    nodes.await("both are restored", () -> nodes.log().split("restored 1 keys", -1).length == 3);
    awaitValue("a", "old");
    awaitValue("b", "old");

    var id = new JsonObject(Files.readString(target.resolve("manifests/night.json"))).getString("id");
    var addresses = Stream.of("a", "b").map(it -> "127.0.0.1:" + (nodes.peerPort(it) - 10_000)).sorted().toList();
    assertThat(key("a").own()).isEqualTo(key("b").own()).get()
        .isNotEqualTo(BackupArchive.hash(("key " + id + addresses).getBytes(StandardCharsets.UTF_8)));
    assertThat(List.of(key("a"), key("b"))).allMatch(it -> it.stage() == Stage.CLOSED && !it.isOutdated());
    assertThat(nodes.data("a").resolve(".restore")).doesNotExist();
    loseADiskAndStartItFirst();
  }

  @Test
  void aRestoredClusterHasTheLayoutOfItsOriginalAndFollowsItsConfiguredPolicies() {
    var policy = "cluster.policies=[{prefix = cart, conflict = latest}]";
    nodes.start("former", "data-center=east", "cluster.replicas=2", policy, "backup.target=" + target,
        "backup.every=0");
    nodes.await("it has its N", () -> !nodes.ask("former", "", "KV.TOPOLOGY REPLICAS east 1").startsWith("-"));
    nodes.await("it has a backup",
        () -> nodes.ask("former", "", "KV.BACKUP UPLOAD night " + target).contains("is complete"));
    nodes.stop("former");
    nodes.start("a", "data-center=east", "cluster.replicas=2", policy, "backup.target=" + target, "backup.every=0",
        "backup.restore=night");
    nodes.await("it has the layout", () -> nodes.ask("a", "", "KV.TOPOLOGY").contains("N = 1 in east"));
    assertThat(nodes.ask("a", "", "KV.POLICY LIST")).contains("cart");
    nodes.stop("a");
    nodes.start("a", "data-center=east", "cluster.replicas=2");
    assertThat(nodes.ask("a", "", "KV.POLICY LIST")).doesNotContain("cart").doesNotStartWith("-");
  }

  private void loseADiskAndStartItFirst() throws IOException {
    var former = NodeIdentity.inDirectory(nodes.data("b")).id();
    nodes.stop("a");
    nodes.stop("b");
    DirectoryTree.delete(nodes.data("b"));
    // The node needs no backup.
    DirectoryTree.delete(target.resolve("manifests"));

    start("b", GUARD);
    assertThat(nodes.ask("b", PASSWORD, "GET key")).startsWith("-LOADING");
    start("a", GUARD);

    nodes.await("b is its former self", () -> nodes.log().contains(former + " was a member with this name"));
  }

  @Test
  void aKeyFromBeforeFormat5IsReplacedWhenAllMembersHaveTheNextOne() {
    var settings = new String[] {GUARD, "cluster.expect=2", "cluster.replicas=2", nodes.seeds("a", "b")};
    var old = "0123456789abcdef".repeat(4);
    startBoth(settings);
    nodes.await("it serves", () -> nodes.ask("a", PASSWORD, "SET key value").equals("+OK"));
    for (var node : List.of("a", "b")) {
      nodes.stop(node);
      write(node, old, "");
    }

    nodes.start("a", settings);
    nodes.await("a warns", () -> nodes.ask("a", PASSWORD, "INFO torc").contains("not replaced yet; it waits for b"));
    nodes.start("b", settings);

    nodes.await("both have one new key", () -> !key("a").isOutdated() && key("a").own().equals(key("b").own()));
    var renewed = key("a").own().orElseThrow();
    // After its restart, a accepts only the new key. b has missed the end of the renewal, or is a copy from before.
    nodes.stop("a");
    nodes.stop("b");
    write("b", old, renewed);
    startBoth(settings);
    awaitValue("b", "value");
    nodes.stop("b");
    assertThat(key("b").accepted()).containsExactly(renewed);
    write("b", old, "");
    nodes.start("b", settings);
    assertThat(key("b").accepted()).containsExactly(renewed);
  }

  /** A member that starts alone waits some seconds for the other one. */
  private void startBoth(String... settings) {
    var configs = List.of(nodes.config("a", settings), nodes.config("b", settings));
    configs.stream().map(it -> CompletableFuture.runAsync(() -> nodes.start(it), Thread::startVirtualThread)).toList()
        .forEach(CompletableFuture::join);
  }

  private void write(String node, String own, String next) {
    var key = key(node);
    key.take(own, Stage.CLOSED);
    key.takeNext(next);
    key.keepIn(nodes.data(node));
  }
}
