package dev.torc.cluster.data.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.element.Parts;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.wire.ChangeCodec;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import dev.torc.protocol.collection.ValueType;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ChangeTest {
  private static final Key KEY = Key.of(Bytes.of("k"));
  private static final Bytes ID = Element.id(ValueType.SET, Bytes.of("m"));
  private static final Content VALUE = Content.of(Bytes.of("v"));
  private static final long ACTOR = 77;
  private static final long NOW = 100_000;
  private static final long SKEW = 5_000;

  private final MemoryReplicaStore store = new MemoryReplicaStore(new HybridClock(0, SKEW), new SplittableRandom(1));

  @Test
  void eachPieceOfACommitIsLoggedWithItsTimeAlsoIfItChangesNothing() {
    var element = written(Dot.BATCHES, 5, VALUE);
    var commit = new StoreStep.Commit(KEY, element.withElements(List.of(new Element(ID, element))), 9);
    assertThat(perform(commit)).contains(new Change(9, KEY, commit.incoming()));
    assertThat(commit.pieces().stream().flatMap(piece -> perform((StoreStep.OnKey) piece).stream()))
        .containsExactly(new Change(9, KEY.element(ID), element), new Change(9, KEY, element));
  }

  @Test
  void aNewWriteIsLoggedAndAReadIsNot() {
    var change = perform(new StoreStep.Put(KEY, VALUE, Causality.BLIND, 0));
    assertThat(change).contains(new Change(NOW, KEY, store.records().get(KEY)));
    assertThat(perform(new StoreStep.Fetch(KEY, 0))).isEmpty();
  }

  @Test
  void aMergeIsLoggedOnlyIfItBringsAPlainWrite() {
    var plain = written(ACTOR, NOW - 1, VALUE);
    assertThat(perform(new StoreStep.Merge(KEY, plain))).contains(new Change(NOW - 1, KEY, plain));
    assertThat(perform(new StoreStep.Merge(KEY, plain))).isEmpty();
    assertThat(perform(new StoreStep.Merge(KEY, written(Dot.BATCHES, NOW, VALUE)))).isEmpty();
    var removal = plain.withElements(List.of(new Element(ID, written(ACTOR, NOW, Content.TOMBSTONE))));
    assertThat(perform(new StoreStep.Merge(KEY, removal))).contains(new Change(NOW, KEY, removal));
  }

  @Test
  void aHintIsLoggedUnlessItWasRefused() {
    var keep = new HintStep.Keep(new NodeId(1), KEY, written(ACTOR, 1, VALUE));
    assertThat(Change.of(keep, StoredRecord.EMPTY, new StoreAnswer.Merged(StoreAnswer.Before.NOTHING), store))
        .contains(new Change(1, KEY, keep.incoming()));
    assertThat(Change.of(keep, StoredRecord.EMPTY, StoreStep.Put.OVERDUE, store)).isEmpty();
  }

  @Test
  void anElementAloneIsNotLoggedIfABatchMayHaveChangedIt() {
    var key = KEY.element(ID);
    assertThat(perform(new StoreStep.Merge(key, written(ACTOR, NOW - 3, VALUE)))).isPresent();
    assertThat(perform(new StoreStep.Merge(key, written(ACTOR, NOW - 2, Content.TOMBSTONE)))).isEmpty();
    var kept = written(ACTOR, NOW - 1, VALUE).seen(new Dot(Dot.BATCHES, Hlc.atMillis(NOW)));
    assertThat(perform(new StoreStep.Merge(key, kept))).isEmpty();
  }

  @Test
  void aPlainWriteHasATimeWithinTheSkewOfItsArrival() {
    assertThat(perform(new StoreStep.Merge(KEY, written(ACTOR, 1, VALUE))).map(Change::millis)).contains(NOW - SKEW);
    assertThat(perform(new StoreStep.Merge(KEY, written(ACTOR, NOW + SKEW, VALUE))).map(Change::millis))
        .contains(NOW + SKEW);
    assertThat(perform(new StoreStep.Merge(KEY, written(ACTOR, NOW + SKEW + 1, VALUE))).map(Change::millis))
        .contains(NOW);
  }

  @Test
  void aRowIsReadAsItWasWrittenAndNoPartOfItIs() {
    var record = written(ACTOR, NOW, VALUE);
    var row = new ChangeRow(NOW, List.of(new Change(1, KEY.element(ID), record),
        new Change(NOW, KEY, record.withElements(List.of(new Element(ID, record))))));
    var bytes = ChangeCodec.write(row, new ByteWriter(0)).toArray();
    assertThat(ChangeCodec.readRow(new ByteReader(bytes))).isEqualTo(row);
    for (int size = 0; size < bytes.length; size++) {
      var part = new ByteReader(bytes, 0, size);
      assertThatThrownBy(() -> ChangeCodec.readRow(part)).isInstanceOf(MalformedException.class);
    }
  }

  private static StoredRecord written(long actor, long millis, Content content) {
    return StoredRecord.EMPTY.replacedBy(content, VersionVector.EMPTY, new Dot(actor, Hlc.atMillis(millis)));
  }

  private Optional<Change> perform(StoreStep.OnKey step) {
    var before = Parts.together(held(step.key()), step.elements(), id -> held(step.key().element(id)));
    return Change.of(step, before, store.perform(List.of(step), new Moment(0, NOW)).getFirst(), store);
  }

  private StoredRecord held(Key key) {
    return store.records().getOrDefault(key, StoredRecord.EMPTY);
  }
}
