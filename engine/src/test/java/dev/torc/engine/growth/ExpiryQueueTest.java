package dev.torc.engine.growth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.engine.ExpiredKeys;
import dev.torc.engine.scan.ExpiryIndex;
import dev.torc.engine.scan.OldestTombstone;
import dev.torc.engine.store.RocksReplicaStore;
import dev.torc.engine.table.Table;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** The index of expiries has one entry for each subject, and no entry starves others. */
class ExpiryQueueTest {
  private static final int BACKLOG = 4_000;

  private Bench bench;

  @BeforeEach
  void open(@TempDir Path directory) throws RocksDBException {
    bench = new Bench(directory);
  }

  @AfterEach
  void close() {
    bench.close();
  }

  @Test
  void manyDeletionsOfOneCollectionShareOneVisit() throws RocksDBException {
    for (int turn = 0; turn < 20; turn++) {
      fillAndDelete(50);
    }
    assertThat(bench.rows(Table.EXPIRY)).isOne();

    sweepForSeconds();

    assertThat(bench.rows(Table.EXPIRY)).isZero();
    assertThat(bench.rows(Table.RECORDS)).as("the tombstone of the key").isOne();
  }

  @Test
  void aDeletionDuringAVisitIsNotLostInARestart() throws RocksDBException {
    fillAndDelete(1_000);
    sweep(64);
    fillAndDelete(1_000);
    bench.kill();

    sweepForSeconds();

    assertThat(bench.rows(Table.RECORDS)).isOne();
  }

  @Test
  void aLongVisitLetsValuesExpire() {
    fillAndDelete(BACKLOG);
    Keys.fill(bench, "SET login:# v PX 1", 0, 64);
    bench.pass(2);

    IntStream.range(0, 4).forEach(slice -> sweep(32));

    assertThat(new Tasks(bench).tombstones()).hasSize(1 + 64);
  }

  /** Such a release has planned a walk over all tombstones for each emptying of the queue. */
  @Test
  void theVisitsOfFormatFiveMerge() throws RocksDBException {
    Keys.fill(bench, "RPUSH q #", 0, BACKLOG);
    Keys.fill(bench, "LPOP q", 50, BACKLOG);
    Keys.commit(bench, Stream.of("DEL q"));
    var visit = Key.of(Bytes.of("q")).element(
        Bytes.of(new byte[] {(byte) ValueType.STRING.ordinal(), (byte) ValueType.LIST.ordinal(), 0, 0, 0, 0}));
    bench.database().write(tables -> {
      var former = new ExpiryIndex(0, 1);
      IntStream.range(0, 1_000).forEach(ago -> former.plan(visit, bench.now().wallMillis() - ago));
      try (var batch = new WriteBatch()) {
        former.writePlanned(tables, batch);
        tables.write(batch);
      }
    });
    bench.kill();

    assertThat(bench.cost(this::sweepForSeconds).steps()).isLessThan(5 * BACKLOG);
    assertThat(bench.rows(Table.EXPIRY) + bench.rows(Table.ORDER)).isZero();
  }

  @Test
  void writesWithLongRandomLifetimesLeaveFewEntriesAndTheLastOneExpiresInTime() throws RocksDBException {
    var random = new SplittableRandom(1);
    for (int turn = 0; turn < 200; turn++) {
      bench.pass(1);
      Stream.of("SET page v EX " + random.nextInt(80_000, 86_400), "SET lock v EX 86400", "DEL lock")
          .forEach(line -> Keys.commit(bench, Stream.of(line)));
    }
    Keys.commit(bench, Stream.of("SET page v EX 70000"));
    assertThat(bench.rows(Table.EXPIRY)).isLessThan(6);

    bench.pass(69_999_000);
    sweep(32);
    assertThat(new Tasks(bench).tombstones()).hasSize(1);
    bench.pass(1_001);
    sweep(32);
    assertThat(new Tasks(bench).tombstones()).hasSize(2);
  }

  @Test
  void aValueIsOverdueFromItsExpiryAndItsTombstoneFromItsRemoval() {
    var tombstones = new OldestTombstone();
    sweep(32);
    tombstones.onSecond(bench.database());
    long expiryMillis = bench.now().wallMillis() + 1_000;
    Keys.commit(bench, Stream.of("SET page v PX 1000"));
    bench.pass(86_400_000);

    sweep(32);
    tombstones.onSecond(bench.database());
    assertThat(bench.call(RocksReplicaStore::firstSweptMillis)).isEqualTo(expiryMillis);
    assertThat(tombstones.millis()).isEqualTo(bench.now().wallMillis());

    sweep(32);
    new Tasks(bench).reap();
    tombstones.onSecond(bench.database());
    assertThat(bench.call(RocksReplicaStore::firstSweptMillis)).isGreaterThan(bench.now().wallMillis());
    assertThat(tombstones.millis()).isEqualTo(Long.MAX_VALUE);
  }

  private void fillAndDelete(int items) {
    Keys.fill(bench, "RPUSH q #", 0, items);
    Keys.commit(bench, Stream.of("DEL q"));
    bench.pass(1);
  }

  private void sweep(int limit) {
    bench.call(store -> store.sweepExpired(limit, bench.now(), new ExpiredKeys()));
    bench.pass(1);
  }

  private void sweepForSeconds() {
    for (int second = 0; second < 5; second++) {
      new Tasks(bench).sweep();
      bench.pass(1_000);
    }
  }
}
