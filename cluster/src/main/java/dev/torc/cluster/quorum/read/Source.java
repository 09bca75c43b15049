package dev.torc.cluster.quorum.read;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Survey;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.RecordHash;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** A replica or a fallback, and what it has answered. */
final class Source {
  /** No value has expired at this time. */
  static final long BEGINNING = 0;

  /** Whether the last fetch asked for the record whatever its size. */
  boolean wasAskedWhole;

  /** Whether it may have lost synced writes. Then it counts at no level. */
  boolean hasLostSynced;
  /** The version of its record; null without an answer. */
  VersionVector version;
  /** Where only the latest sibling is kept, records of equal versions can differ in their number of siblings. */
  int siblings;
  List<Element> elements = List.of();
  /** Where its page of elements ends. */
  int lastPlace = Key.LAST_PLACE;
  /**
   * Its answer, while the elements of its page are not known; else null. The record of the key waits for them. Alone it
   * could hide the elements of the other replicas, and the read would spread it without those that replace them.
   */
  private StoreAnswer.HeldPageSum summed;
  /** Of the elements that the read leaves out; null if it leaves out none. */
  Survey others;
  /** By its record of the key. */
  VersionVector deleted;

  /** How many answers the read had when it last asked this source, and when it asked for the present answer. */
  int askedAfter;
  int answeredAfter;

  /**
   * The versions that it has named without their values, and whether it has sent a sum without its page. Both outlast
   * its answer, which may be withdrawn.
   */
  private VersionVector named = VersionVector.EMPTY;
  private boolean owesPage;

  /** The number of its last answer without values. */
  int namedIn;

  /**
   * Notes the answer to a fetch.
   *
   * @param number of the answer among those of the read, from 1
   * @return what the answer adds to the merged record; null if it answers no fetch
   */
  StoredRecord take(StoreAnswer answer, int number, boolean readsElements, boolean isFallback) {
    answeredAfter = askedAfter;
    return switch (answer) {
      case StoreAnswer.Held held -> onRecord(held.record(), Key.LAST_PLACE,
          !isFallback && (readsElements || held.record().collectionType().isPresent()));
      case StoreAnswer.HeldVersion held -> {
        version = held.version();
        siblings = held.siblings();
        onNamed(number);
        yield StoredRecord.EMPTY;
      }
      case StoreAnswer.HeldPage held -> onRecord(held.record(), held.lastPlace(), true);
      case StoreAnswer.HeldPageSum held -> {
        onRecord(held.record(), held.lastPlace(), true);
        summed = held;
        owesPage = true;
        onNamed(number);
        yield StoredRecord.EMPTY;
      }
      case StoreAnswer.HeldRange held -> {
        others = held.others();
        yield onRecord(held.record(), Key.LAST_PLACE, true);
      }
      default -> null;
    };
  }

  private void onNamed(int number) {
    named = named.merge(version);
    namedIn = number;
  }

  private StoredRecord onRecord(StoredRecord record, int endOfPage, boolean isOfCollection) {
    version = record.version();
    siblings = record.siblings().size();
    elements = record.elements();
    lastPlace = endOfPage;
    owesPage = false;
    summed = null;
    deleted = isOfCollection ? record.deleted(BEGINNING) : null;
    return record;
  }

  boolean lacksPage() {
    return summed != null;
  }

  /** Takes the elements of the other source if they have the sum of its page. Returns what {@link #take} held back. */
  StoredRecord takePageOf(Source other) {
    if (other.lacksPage() || RecordHash.of(other.elements) != summed.sum()) {
      return StoredRecord.EMPTY;
    }
    var record = summed.record();
    elements = other.elements;
    owesPage = false;
    summed = null;
    return record;
  }

  /** Its answer no longer counts. */
  void withdraw() {
    version = null;
    deleted = lacksPage() ? null : deleted;
    summed = null;
  }

  boolean hasAnswered() {
    return version != null;
  }

  /**
   * Whether its record can change nothing in the merged one. Of two records with equal versions, the one with fewer
   * siblings has dropped the others.
   */
  boolean isContainedIn(StoredRecord merged) {
    return version != null && !lacksPage() && merged.version().covers(version)
        && (siblings >= merged.siblings().size() || !version.equals(merged.version()));
  }

  /** Whether it has told of a write that the merged record lacks. */
  boolean owesValues(StoredRecord merged) {
    return owesPage || (namedIn > 0 && !merged.version().covers(named)) || (hasAnswered() && !isContainedIn(merged));
  }

  boolean isEqualTo(StoredRecord merged, int lastPlace) {
    return version != null && version.equals(merged.version()) && siblings == merged.siblings().size()
        && !lacksPage() && Selected.upTo(lastPlace, elements).equals(merged.elements());
  }

  boolean holds(Element element) {
    int place = Collections.binarySearch(elements, element, Comparator.comparing(Element::id));
    return place >= 0 && elements.get(place).equals(element);
  }

  boolean isAheadOf(StoredRecord merged) {
    return version.covers(merged.version()) && !version.equals(merged.version());
  }
}
