package dev.torc.engine.store;

import static dev.torc.engine.Scratch.BOOT;
import static dev.torc.engine.Scratch.one;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.ReplicaStore;
import dev.torc.cluster.data.storage.StoreAnswer.HeldPage;
import dev.torc.cluster.data.storage.StoreAnswer.HeldRange;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Survey;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.ElementWrite;
import dev.torc.cluster.data.version.SiblingLimits;
import dev.torc.engine.Scratch;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The sizes of collections that are too large to be counted for one answer. */
class CollectionSizeTest {
  private static final Key BOARD = Key.of(Bytes.of("board"));
  private static final int SIZE = 12_000;
  private static final int AT_ONCE = 500;
  private static final Content VALUE = Content.of(Bytes.of("value"));

  @TempDir
  private Path directory;

  @Test
  void aLargeCollectionIsCountedWhileItIsWritten() {
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 1);
      write(store, VALUE, 0, SIZE);
      assertThat(firstAnswer(store).isCounted()).isTrue();
      assertThat(firstAnswer(store).count()).isEqualTo(SIZE);
    }
  }

  @Test
  void itsSizeIsKnownAfterAStart() {
    try (var database = Scratch.database(directory, BOOT)) {
      write(Scratch.store(database, 1), VALUE, 0, SIZE);
    }
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 2);
      write(store, Content.TOMBSTONE, 0, AT_ONCE);
      write(store, VALUE, SIZE, SIZE + 2 * AT_ONCE);
    }
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 3);
      var survey = firstAnswer(store);
      assertThat(survey.isCounted()).isTrue();
      assertThat(survey.count()).isEqualTo(SIZE + AT_ONCE);
      assertThat(survey.sum()).isEqualTo(sum(store));
      one(store, new StoreStep.Put(BOARD, Content.TOMBSTONE, Causality.BLIND, 0));
      write(store, VALUE, 0, 1);
    }
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 4);
      var survey = firstAnswer(store);
      while (!survey.isCounted()) {
        survey = firstAnswer(store);
      }
      assertThat(survey.count()).isEqualTo(1);
      assertThat(survey.sum()).isEqualTo(sum(store));
    }
  }

  private static Survey firstAnswer(ReplicaStore store) {
    var range = Selected.Range.count(ValueType.HASH);
    return ((HeldRange) one(store, new StoreStep.FetchRange(BOARD, range)).content()).others();
  }

  /** As the elements on disk say it. */
  private static long sum(ReplicaStore store) {
    long sum = 0;
    int place = 0;
    while (place <= Key.LAST_PLACE) {
      var page = (HeldPage) one(store,
          new StoreStep.FetchPage(BOARD, new Selected.Page(ValueType.HASH, place, AT_ONCE), StoreStep.Fetch.NO_LIMIT))
          .content();
      for (var element : page.record().elements()) {
        sum ^= Survey.hash(BOARD.element(element.id()), element.record(), page.record().deleted(0));
      }
      place = page.lastPlace() + 1;
    }
    return sum;
  }

  private static void write(ReplicaStore store, Content content, int from, int to) {
    for (int first = from; first < to; first += AT_ONCE) {
      one(store, new StoreStep.Put(BOARD, Content.of(CollectionState.of(ValueType.HASH)), Causality.BLIND, 0,
          SiblingLimits.NONE, IntStream.range(first, Math.min(to, first + AT_ONCE))
              .mapToObj(i -> new ElementWrite(Element.id(ValueType.HASH, Bytes.of("field" + i)), content))
              .sorted(Comparator.comparing(ElementWrite::id)).toList()));
    }
  }
}
