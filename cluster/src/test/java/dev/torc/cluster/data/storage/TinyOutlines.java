package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.storage.element.Survey;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.protocol.collection.ValueType;
import java.util.List;

/**
 * Treats each value as large that a real outline could omit: all but numbers and scores. So the short values of seeded
 * tests take the paths of large ones.
 */
public final class TinyOutlines {
  private TinyOutlines() {}

  /** The answer without such values, unless the step has asked for whole records. */
  public static StoreAnswer of(StoreStep step, StoreAnswer answer) {
    return EpochStep.within(step) instanceof ReadStep read && read.outlineAboveBytes() != Outlines.WHOLE
        ? of(answer)
        : answer;
  }

  private static StoreAnswer of(StoreAnswer answer) {
    return switch (answer) {
      case StoreAnswer.Held it -> new StoreAnswer.Held(of(it.record()));
      case StoreAnswer.HeldPage it -> new StoreAnswer.HeldPage(of(it.record()), it.lastPlace());
      case StoreAnswer.HeldPageSum it -> new StoreAnswer.HeldPageSum(of(it.record()), it.lastPlace(), it.sum());
      case StoreAnswer.HeldRange it -> new StoreAnswer.HeldRange(of(it.record()), of(it.others()));
      case StoreAnswer.LentActor it -> new StoreAnswer.LentActor(it.actor(), of(it.record()));
      case StoreAnswer.Seen it -> new StoreAnswer.Seen(of(it.record()), it.summary(), it.lastPlace(), of(it.survey()));
      case StoreAnswer.CatchingUp it -> new StoreAnswer.CatchingUp(of(it.content()), it.hasLostSynced());
      default -> answer;
    };
  }

  private static Survey of(Survey it) {
    return new Survey(it.isCounted(), it.sum(), it.count(), of(it.listed()), it.next(), it.changed());
  }

  private static List<Element> of(List<Element> elements) {
    return elements.stream()
        .map(it -> it.id().at(0) == ValueType.SORTED_SET.ordinal()
            ? it
            : new Element(it.id(), Outlines.of(it.record(), 0)))
        .toList();
  }

  private static StoredRecord of(StoredRecord record) {
    var siblings = record.siblings().stream()
        .map(it -> it.content().number().isPresent()
            ? it
            : Outlines.of(new StoredRecord(record.version(), List.of(it)), 0).siblings().getFirst())
        .toList();
    return new StoredRecord(record.version(), siblings, of(record.elements()));
  }
}
