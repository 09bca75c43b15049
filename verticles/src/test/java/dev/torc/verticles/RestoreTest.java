package dev.torc.verticles;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.policy.Policy;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.policy.ReplicaCounts;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.wire.gossip.PolicyCodec;
import dev.torc.cluster.restore.BackupHolds;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.StepBatch;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.config.EngineHost;
import dev.torc.engine.files.NodeIdentity;
import dev.torc.engine.scan.StoredOutlines;
import dev.torc.engine.table.DiskKey;
import dev.torc.engine.table.MetaKey;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.verticles.config.Seed;
import dev.torc.verticles.time.NodeClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.RocksDBException;

/** The rules of storage that a restore must know. The copies are of two replicas that differ. */
@Timeout(180)
class RestoreTest {
  private static final List<Seed> TWO = List.of(Seed.parse("127.0.0.1:7001"), Seed.parse("127.0.0.1:7002"));
  private static final Dot ADDED = new Dot(Dot.BATCHES, Hlc.atMillis(1_000));
  private static final StoredRecord SET = written(Content.of(CollectionState.of(ValueType.SET)));
  private static final StoredRecord MEMBER = written(Content.of(Bytes.EMPTY));
  private static final StoredRecord DELETED = SET.replacedBy(Content.TOMBSTONE, VersionVector.EMPTY,
      new Dot(Dot.BATCHES, Hlc.atMillis(2_000)));
  private static final Key LARGE = key(0, "single:large");
  private static final PolicyTable POLICIES = PolicyTable.EMPTY.with(Bytes.of("single:"), Optional
      .of(new Policy(Optional.empty(), Optional.empty(), Optional.empty(), OptionalInt.of(1), Optional.empty())));

  @TempDir
  static Path directory;
  private static List<Path> copies;

  private static StoredRecord written(Content content) {
    return StoredRecord.EMPTY.replacedBy(content, VersionVector.EMPTY, ADDED);
  }

  private static Key key(int database, String name) {
    return Key.of(database, Bytes.of(name));
  }

  private static Key member(int database, String set) {
    return key(database, set).element(Element.id(ValueType.SET, Bytes.of("old")));
  }

  /** In database 0, a key precedes its elements. In the others, it may follow them. */
  @BeforeAll
  static void backUp() throws IOException {
    ReleasedDataTest.unpack("/released/backups-at-0cd71026.zip", directory);
    var nodes = new Restore(List.of(directory.resolve("n1"), directory.resolve("n2")), TWO, directory.resolve("former"),
        false).run();
    var current = new ArrayList<StoreStep>();
    var behind = new ArrayList<StoreStep>();
    for (int database : List.of(0, 5)) {
      for (var name : List.of("missed", "unswept", "hinted-deletion", "hinted-key", "orphan")) {
        behind.add(new StoreStep.Merge(member(database, name), MEMBER));
      }
      behind.add(new StoreStep.Merge(key(database, "missed"), SET));
      current.add(new StoreStep.Merge(key(database, "missed"), DELETED));
      behind.add(new StoreStep.Merge(key(database, "unswept"), DELETED));
      behind.add(new StoreStep.Merge(key(database, "hinted-deletion"), SET));
      current.add(new HintStep.Keep(new NodeId(9), key(database, "hinted-deletion"), DELETED));
      current.add(new HintStep.Keep(new NodeId(9), key(database, "hinted-key"), SET));
    }
    current.add(new StoreStep.Merge(LARGE, written(Content.of(Bytes.of(new byte[10 << 20])))));
    copies = List.of(copy(nodes.getFirst().directory(), current), copy(nodes.getLast().directory(), behind));
  }

  private static Path copy(Path data, List<StoreStep> steps) {
    try (var engine = RocksEngine.open(EngineConfig.of(data, 64 << 20),
        EngineHost.ofThisMachine(new NodeClock()::now, new SecureRandom(), TorcNode::onBroken))) {
      for (var step : steps) {
        var key = step instanceof HintStep.Keep keep ? keep.key() : ((StoreStep.Merge) step).key();
        var answered = new CompletableFuture<List<StoreAnswer>>();
        assertThat(engine.shardOf(key.slot()).submit(new StepBatch(List.of(step), answered::complete))).isTrue();
        assertThat(answered.join()).singleElement().isInstanceOf(StoreAnswer.Merged.class);
      }
      engine.backup().prepare("night");
      engine.backup().hold(BackupHolds.MAX_MILLIS, "id");
      assertThat(engine.backup().take("id")).isTrue();
      return engine.backup().finish("night", "id", PolicyCodec.encode(POLICIES));
    }
  }

  @Test
  void noDeletedElementReturnsWhenItsKeyIsWrittenAgain(@TempDir Path target) {
    var restored = new Restore(copies, TWO.subList(0, 1), target, false).run().getFirst();

    try (var node = OneNode.start(restored.directory(), Map.of("name", "n1", "cluster.replicas", "3"));
        var client = node.connect()) {
      for (int database : List.of(0, 5)) {
        client.ask("SELECT " + database);
        for (var name : List.of("missed", "unswept", "hinted-deletion", "orphan")) {
          assertThat(client.askAll("EXISTS " + name, "SADD " + name + " new", "SMEMBERS " + name, "SCARD " + name))
              .as(name + " in " + database).containsExactly(":0", ":1", "['new']", ":1");
        }
        assertThat(client.askAll("SMEMBERS hinted-key", "SCARD hinted-key")).containsExactly("['old']", ":1");
      }
    }
  }

  /** The original was configured with one password, and a client has set another one before the backup. */
  @ParameterizedTest
  @CsvSource({"later, later", "configured, rotated"})
  void aRestoredNodeAdmitsNoRetiredPassword(String configured, String admitted, @TempDir Path target) {
    var original = new Restore(copies, TWO.subList(0, 1), target.resolve("original"), false).run().getFirst();
    try (var node = withPassword(original, "configured"); var client = node.connect()) {
      assertThat(client.askAll("AUTH configured", "CONFIG SET requirepass rotated")).containsOnly("+OK");
    }
    var restored = new Restore(List.of(copy(original.directory(), List.of())), TWO.subList(0, 1),
        target.resolve("restored"), false).run().getFirst();

    try (var node = withPassword(restored, configured); var client = node.connect()) {
      assertThat(Stream.of("configured", "rotated", "later").filter(it -> client.ask("AUTH " + it).equals("+OK")))
          .containsExactly(admitted);
    }
  }

  private static OneNode withPassword(Restore.Restored node, String password) {
    return OneNode.start(node.directory(), Map.of("name", "n1", "cluster.replicas", "3", "requirepass", password));
  }

  @Test
  void aNewNodeHasTheOutlinesAndTheTreesOfItsKeys(@TempDir Path target) throws RocksDBException {
    var outlines = new ArrayList<StoredRecord>();

    for (var node : new Restore(copies, TWO, target, false).run()) {
      try (var tables = Tables.openForReading(node.directory().resolve(Tables.DIRECTORY),
          EngineConfig.of(node.directory(), 64 << 20))) {
        if (tables.record(DiskKey.of(LARGE)) != null) {
          outlines.add(StoredOutlines.find(tables, LARGE));
        }
        assertThat(tables.metaNumber(MetaKey.TREES.bytes(), 0)).isEqualTo(ReplicaCounts.of(POLICIES).digest());
        assertThat(tables.meta(MetaKey.SUMMARIZED.bytes())).isNotNull();
      }
    }

    assertThat(outlines).singleElement().isNotNull().extracting(StoredRecord::valueBytes).isEqualTo(10L << 20);
  }

  @Test
  void anInterruptedRestoreBeginsAgainButDeletesNoNodeThatHasRun(@TempDir Path target) throws IOException {
    var restore = new Restore(copies, TWO.subList(0, 1), target, false);
    Files.createDirectories(target.resolve(".unfinished/n2/rocksdb"));
    NodeIdentity.ofDirectory(target.resolve("n1"), new SecureRandom());

    var node = restore.run().getFirst().directory();

    assertThat(target.toFile().list()).containsExactly("n1");
    NodeIdentity.inDirectory(node).raise(node);
    Files.createDirectories(target.resolve(".unfinished"));
    assertThatThrownBy(restore::run).hasMessageContaining("a new or empty directory");
    assertThat(node.resolve(Tables.DIRECTORY)).isNotEmptyDirectory();
  }
}
