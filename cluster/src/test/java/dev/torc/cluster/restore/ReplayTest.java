package dev.torc.cluster.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.Publication;
import dev.torc.cluster.data.version.Purge;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.repair.migration.Decisions;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Each key that begins from the empty record after its first life stands for a key that was reaped. */
class ReplayTest {
  private static final Key KEY = Key.of(Bytes.of("k"));
  private static final long A = 77;
  private static final long B = 88;
  private static final long NOW = 9_000;
  private static final Content SET = Content.of(CollectionState.of(ValueType.SET));

  private final TreeMap<Key, KeyCopies> keys = new TreeMap<>();

  @Test
  void aChangeCountsIfItsRowIsNotOlderThanTheBackupAndItsTimeNotAfterTheMoment() {
    var replay = new Replay(100, 5, 200);
    assertThat(replay.takes(95, 200)).isTrue();
    assertThat(replay.takes(900, 1)).isTrue();
    assertThat(replay.takes(94, 94)).isFalse();
    assertThat(replay.takes(150, 201)).isFalse();
  }

  @Test
  void noElementReturnsInACollectionThatWasCreatedAgain() {
    var first = backUp(add(StoredRecord.EMPTY, "old", Dot.BATCHES, 10));
    replay(write(first, Content.TOMBSTONE, Dot.BATCHES, 20));
    replay(add(StoredRecord.EMPTY, "new", Dot.BATCHES, 30));
    assertThat(members()).containsExactly("new");
  }

  @Test
  void anElementOfAnEarlierLifeDoesNotOutlastItsRemovalInALaterOne() {
    var first = backUp(add(StoredRecord.EMPTY, "both", A, 10));
    replay(write(first, Content.TOMBSTONE, Dot.BATCHES, 20));
    var second = replay(add(StoredRecord.EMPTY, "both", Dot.BATCHES, 30));
    var third = replay(add(second, "new", Dot.BATCHES, 40));
    var removed = write(second.element(id("both")), Content.TOMBSTONE, Dot.BATCHES, 50);
    replay(write(third, SET, Dot.BATCHES, 50).withElements(List.of(new Element(id("both"), removed))));
    assertThat(members()).containsExactly("new");
  }

  @Test
  void purgedElementsStayDeletedAfterTheNextLife() {
    var first = backUp(add(StoredRecord.EMPTY, "purged", Dot.BATCHES, 10));
    var purged = replay(write(first, Content.of(Purge.of(SET.collection(), Hlc.atMillis(20))), Dot.BATCHES, 20));
    replay(write(purged, Content.emptied(ValueType.SET, 25), A, 25));
    replay(add(StoredRecord.EMPTY, "new", A, 30));
    assertThat(members()).containsExactly("new");
  }

  @Test
  void theElementsOfADeletedPublicationStayDeleted() {
    var publication = Publication.begin(5, Hlc.atMillis(10));
    var hidden = new Element(id("published"), StoredRecord.EMPTY.hiding(publication, Content.of(Bytes.EMPTY)));
    var shown = write(StoredRecord.EMPTY, Content.of(publication.shown(ValueType.SET)), Dot.BATCHES, 15);
    replay(shown.withElements(List.of(hidden)));
    assertThat(members()).containsExactly("published");
    replay(write(shown, Content.TOMBSTONE, Dot.BATCHES, 20));
    replay(add(StoredRecord.EMPTY, "new", Dot.BATCHES, 30));
    assertThat(members()).containsExactly("new");
  }

  @Test
  void anElementThatADeletionHasNotSeenStays() {
    var first = backUp(add(StoredRecord.EMPTY, "seen", A, 10));
    replay(add(first, "concurrent", B, 19));
    replay(write(first, Content.TOMBSTONE, A, 20));
    assertThat(members()).containsExactly("concurrent");
  }

  @Test
  void anExpiredStringDoesNotHideALaterCollection() {
    backUp(write(StoredRecord.EMPTY, Content.of(Bytes.of("v"), 15), A, 10));
    replay(add(StoredRecord.EMPTY, "new", B, 30));
    assertThat(restored(KEY).mayHaveElements(ValueType.SET, NOW)).isTrue();
  }

  @Test
  void expiredCountsAreNotAddedToALaterCounter() {
    backUp(write(StoredRecord.EMPTY, count(100, A, 10).withExpiry(15, 10), A, 10));
    replay(write(StoredRecord.EMPTY, count(1, B, 30).withExpiry(NOW + 1, 30), B, 30));
    assertThat(restored(KEY).latestLive(NOW).orElseThrow().content().number()).hasValue(1);
  }

  private static Content count(long by, long actor, long millis) {
    return StoredRecord.EMPTY.counting(by, new Dot(actor, Hlc.atMillis(millis)), millis);
  }

  private static StoredRecord write(StoredRecord before, Content content, long actor, long millis) {
    return before.replacedBy(content, VersionVector.EMPTY, new Dot(actor, Hlc.atMillis(millis)));
  }

  private static StoredRecord add(StoredRecord before, String member, long actor, long millis) {
    return write(before, SET, actor, millis).withElements(
        List.of(new Element(id(member), write(StoredRecord.EMPTY, Content.of(Bytes.EMPTY), actor, millis))));
  }

  private static Bytes id(String member) {
    return Element.id(ValueType.SET, Bytes.of(member));
  }

  private StoredRecord backUp(StoredRecord record) {
    Replay.split(KEY, record, (key, part) -> copies(key).add(part));
    return record;
  }

  private StoredRecord replay(StoredRecord change) {
    Replay.split(KEY, change, (key, part) -> copies(key).replay(key, part, Hlc.millis(change.version().greatestHlc())));
    return change;
  }

  private KeyCopies copies(Key key) {
    return keys.computeIfAbsent(key, _ -> new KeyCopies());
  }

  private StoredRecord restored(Key key) {
    return new RestoredRecords(new Decisions(), this::copies).of(key, copies(key));
  }

  private List<String> members() {
    var deleted = restored(KEY).deleted(NOW);
    return keys.keySet().stream().filter(Key::isElement).map(key -> new Element(key.elementId(), restored(key)))
        .filter(it -> it.live(deleted, NOW).isPresent())
        .map(it -> new String(it.name().array(), StandardCharsets.UTF_8)).toList();
  }
}
