package dev.torc.verticles;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.HintAnswer;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.MigrationAnswer;
import dev.torc.cluster.data.storage.MigrationStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.wire.gossip.PolicyCodec;
import dev.torc.cluster.repair.migration.FormerState;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.StepBatch;
import dev.torc.engine.config.Boot;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.config.EngineHost;
import dev.torc.engine.files.NodeIdentity;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.command.KvCommand.Conflict;
import dev.torc.verticles.start.MembersFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Two data directories that nodes of commit ddc4c12 have written, in a cluster of three whose third node was down. One
 * node was killed, the other one was stopped. Both have sorted files, a file of large values and a write-ahead log.
 * {@link #assertIsWhole} says what clients had written.
 */
@Timeout(180)
class ReleasedDataTest {
  private static final long WRITTEN_MILLIS = 1_797_829_200_000L;

  @TempDir
  Path directory;

  @ParameterizedTest
  @CsvSource({"killed, 90", "stopped, 0"})
  void dataOfAnEarlierReleaseOpensWhole(String end, int hints) throws Exception {
    unpack("/released/" + end + "-at-ddc4c12.zip", directory);
    // The second opening reads what the first one has written in the present format.
    for (int opening = 0; opening < 2; opening++) {
      try (var engine = open()) {
        assertThat(engine.slots().isCatchingUp()).isFalse();
        assertThat(engine.refusal()).isEmpty();
        assertIsWhole(engine);
        assertIsKept(engine, hints);
        var other = Key.of(1, Bytes.of("plain:0"));
        if (opening == 0) {
          one(engine, new StoreStep.Put(other, Content.of(Bytes.of("of database 1")), Causality.BLIND, 0));
        }
        var found = (StoreAnswer.Held) one(engine, new StoreStep.Fetch(other, StoreStep.Fetch.NO_LIMIT));
        assertThat(live(found.record())).containsExactly("of database 1");
      }
    }
  }

  /** A backup of that release is a copy of a stopped node's directory, which another machine opens. */
  @Test
  void aBackupOfAnEarlierReleaseOpensWholeOnAnotherMachine() throws Exception {
    unpack("/released/stopped-at-ddc4c12.zip", directory);
    try (var engine = open("another-boot")) {
      assertThat(engine.slots().isCatchingUp()).isFalse();
      assertIsWhole(engine);
      assertIsKept(engine, 0);
    }
  }

  private static void assertIsWhole(RocksEngine engine) throws Exception {
    for (int i = 0; i < 220; i++) {
      assertThat(values(engine, "plain:" + i)).containsExactly("value-" + i);
    }
    for (int i = 0; i < 70; i++) {
      assertThat(values(engine, "missed:" + i)).containsExactly("late-" + i);
    }
    for (int i = 0; i < 20; i++) {
      assertThat(record(engine, "gone:" + i).siblings()).singleElement()
          .satisfies(sibling -> assertThat(sibling.content().isTombstone()).isTrue());
    }
    assertThat(values(engine, "large")).containsExactly("x".repeat(100_000));
    assertThat(values(engine, "both")).containsExactlyInAnyOrder("one", "two");
    assertThat(values(engine, "cart:a")).containsExactly("apples");
    assertThat(record(engine, "expires").siblings().getFirst().content().expiresAtMillis())
        .isEqualTo(4_102_444_800_000L);
    assertThat(values(engine, "expired")).isEmpty();
    for (var strong : List.of(List.of("counter", "9"), List.of("once", "first"), List.of("ledger:a", "5"))) {
      assertThat(values(engine, strong.getFirst())).containsExactly(strong.getLast());
      var step = new MigrationStep.Advance(Key.of(Bytes.of(strong.getFirst())), FormerState.NONE.encode());
      var remembered = FormerState.decode(((MigrationAnswer.Held) one(engine, step)).state().array());
      assertThat(live(remembered.value())).containsExactly(strong.getLast());
    }
  }

  /** @param hints for the node that was down; the killed node coordinated all writes that it missed */
  private static void assertIsKept(RocksEngine engine, int hints) throws Exception {
    var members = MembersFile.decode(engine.load(MembersFile.NAME).orElseThrow());
    assertThat(members).extracting(Member::name).containsExactlyInAnyOrder("n1", "n2", "n3");
    assertThat(members).extracting(Member::clientPort).containsExactlyInAnyOrder(7001, 7002, 7003);
    var policies = PolicyCodec.decode(engine.load(ClusterFiles.POLICIES).orElseThrow());
    assertThat(policies.resolve(Bytes.of("cart:a")).conflict()).contains(Conflict.LATEST);
    assertThat(policies.resolve(Bytes.of("ledger:a")).mode()).contains(KvCommand.Mode.STRONG);
    var down = members.stream().filter(member -> member.name().equals("n3")).findFirst().orElseThrow().id();
    var listed = (HintAnswer.Listed) one(engine, new HintStep.ListKept(down, Optional.empty(), 1_000));
    assertThat(listed.hints()).hasSize(hints);
    for (var pending : listed.hints()) {
      assertThat(pending.hint().record()).isEqualTo(record(engine, pending.key().bytes().text()));
    }
  }

  private static StoredRecord record(RocksEngine engine, String key) throws Exception {
    var step = new StoreStep.Fetch(Key.of(Bytes.of(key)), StoreStep.Fetch.NO_LIMIT);
    return ((StoreAnswer.Held) one(engine, step)).record();
  }

  private static List<String> values(RocksEngine engine, String key) throws Exception {
    return live(record(engine, key));
  }

  private static List<String> live(StoredRecord record) {
    return record.siblings().stream().map(Sibling::content)
        .filter(content -> !content.isTombstone() && !content.isExpired(WRITTEN_MILLIS))
        .map(content -> content.value().text()).toList();
  }

  private static StoreAnswer one(RocksEngine engine, StoreStep step) throws Exception {
    var answer = new CompletableFuture<StoreAnswer>();
    assertThat(engine.shards().getFirst()
        .submit(new StepBatch(List.of(step), answers -> answer.complete(answers.getFirst())))).isTrue();
    return answer.get(60, TimeUnit.SECONDS);
  }

  private RocksEngine open() throws IOException {
    return open(Files.readString(directory.resolve("torc.boot")).lines().findFirst().orElseThrow());
  }

  private RocksEngine open(String bootId) {
    var identity = NodeIdentity.ofDirectory(directory, new SplittableRandom(1));
    assertThat(identity.generation()).isPositive();
    var host = new EngineHost(() -> new Moment(1_000, WRITTEN_MILLIS), new SplittableRandom(1),
        new Boot(bootId, directory), broken -> {
          throw new AssertionError(broken);
        });
    return RocksEngine.open(EngineConfig.of(directory, 64 << 20).withShards(1).withLowSpaceBytes(0), host);
  }

  static void unpack(String resource, Path directory) throws IOException {
    try (var packed = new ZipInputStream(ReleasedDataTest.class.getResourceAsStream(resource))) {
      for (var entry = packed.getNextEntry(); entry != null; entry = packed.getNextEntry()) {
        var file = directory.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(packed, file);
      }
    }
  }
}
