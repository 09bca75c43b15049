package dev.torc.cluster.coordination.strong;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.change.Register;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.ProgramInput;
import dev.torc.cluster.message.ProgramResult;
import dev.torc.cluster.ring.Key;
import dev.torc.cluster.storage.Selected;
import dev.torc.cluster.version.Element;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransactionPartsTest {
  private static final Key CART = Key.of(Bytes.of("cart"));
  private static final Key OTHER = Key.of(Bytes.of("other"));

  /** A strong operation may change the element between the first read and the lock. WATCH must notice that. */
  @Test
  void theSumOfACollectionIsReadAgainAfterOneOfItsElementsIsLocked() {
    var parts = new TransactionParts(List.of(new Register(CART, 0), new Register(OTHER, 0)));
    var sum = Selected.Range.count(ValueType.HASH);
    parts.add(new ProgramResult.Lacks(List.of(),
        List.of(new ProgramInput.Part(CART, sum), new ProgramInput.Part(OTHER, sum)), List.of()));
    parts.unread().forEach(place -> parts.onRead(place, new Outcome.Found(StoredRecord.EMPTY, 2, 0)));

    var field = CART.element(Element.id(ValueType.HASH, Bytes.of("apple")));
    parts.add(new ProgramResult.Lacks(List.of(field), List.of(), List.of()));

    assertThat(parts.unread()).map(parts::reading).containsExactly(new ProgramInput.Part(CART, sum));
  }
}
