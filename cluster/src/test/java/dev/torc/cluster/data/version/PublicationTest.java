package dev.torc.cluster.data.version;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PublicationTest {
  private static final Bytes ID = Element.id(ValueType.HASH, Bytes.of("field"));
  private static final Content OLD = Content.of(Bytes.of("old"));
  private static final Content NEW = Content.of(Bytes.of("new"));
  private static final Dot EARLIER = new Dot(5, 10);
  private static final Dot LATER = new Dot(5, 30);
  private static final Publication PUBLICATION = Publication.begin(7, 20);
  private static final VersionVector NOT_SHOWN = VersionVector.EMPTY;
  private static final VersionVector SHOWN = PUBLICATION.shown(ValueType.HASH).deleted();

  private final StoredRecord both = StoredRecord.EMPTY.update(VersionVector.EMPTY, EARLIER, OLD)
      .hiding(PUBLICATION, NEW);

  private static Optional<Bytes> read(StoredRecord record, VersionVector deleted) {
    return new Element(ID, record).live(deleted, 0).map(it -> it.content().value());
  }

  @Test
  void aHiddenValueIsReadAfterItsMarkWasDeleted() {
    assertThat(read(both, NOT_SHOWN)).contains(OLD.value());
    assertThat(read(both, SHOWN.with(EARLIER))).contains(NEW.value());
    assertThat(read(both, SHOWN.with(EARLIER).with(PUBLICATION.dot()))).isEmpty();
    assertThat(both.hiding(PUBLICATION, NEW)).isSameAs(both);
  }

  @Test
  void aWriteReplacesOnlyWhatItsClientCouldSee() {
    var replaced = both.update(both.seenVersion(NOT_SHOWN), LATER, OLD).keepingHidden(both, NOT_SHOWN);
    assertThat(replaced.siblings()).extracting(Sibling::dot).containsExactly(PUBLICATION.dot(), LATER);
    var later = both.update(both.seenVersion(SHOWN), LATER, OLD).keepingHidden(both, SHOWN);
    assertThat(later.siblings()).extracting(Sibling::dot).containsExactly(LATER);
  }

  /** Otherwise it would disappear with the record of its key. */
  @Test
  void aWriteOverAShownValueHasNoMark() {
    var later = both.update(both.version(), LATER, OLD);
    assertThat(later.siblings().getFirst().content()).isEqualTo(OLD);
  }

  @Test
  void aValueThatIsNeverShownBecomesATombstoneAfterATime() {
    assertThat(both.withoutForgotten(NOT_SHOWN, 20)).isSameAs(both);
    assertThat(both.withoutForgotten(SHOWN, 21)).isSameAs(both);
    var swept = both.withoutForgotten(NOT_SHOWN, 21);
    assertThat(read(swept, SHOWN.with(EARLIER))).isEmpty();
    assertThat(read(swept, NOT_SHOWN)).contains(OLD.value());
  }
}
