package dev.torc.cluster.commit.ordered;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.version.Publication;
import dev.torc.cluster.data.version.StoredRecord;
import org.junit.jupiter.api.Test;

class PublicationsTest {
  private static final Publication EARLIER = Publication.begin(7, 20);
  private static final Publication FRESH = Publication.begin(8, 30);

  private final Publications publications = new Publications();

  @Test
  void oneCopyTakesOverTheActorOfACompletedOne() {
    publications.onShown(EARLIER);
    var before = publications.completed();
    assertThat(publications.begin(before, StoredRecord.EMPTY, FRESH)).isEqualTo(EARLIER.next(30));
    assertThat(publications.begin(before, StoredRecord.EMPTY, FRESH)).isEqualTo(FRESH);
  }

  /** The read may lack the values of that actor, and the copy would supersede them. */
  @Test
  void aCopyTakesOverNoActorThatWasShownAfterItsReadOfTheDestinationBegan() {
    var before = publications.completed();
    publications.onShown(EARLIER);
    assertThat(publications.begin(before, StoredRecord.EMPTY, FRESH)).isEqualTo(FRESH);
  }
}
