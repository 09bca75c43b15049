package dev.torc.cluster.storage;

import dev.torc.cluster.version.Outlines;

/**
 * A {@link StoreStep} whose answer has records, and that may ask for their {@link Outlines}. A node of format 4 sends
 * whole records all the same. A store limits the bytes of its answers in both cases.
 */
public interface ReadStep {
  /** The answer omits each larger value; {@link Outlines#WHOLE} for none. */
  int outlineAboveBytes();

  /** The same step with another threshold. */
  StoreStep outlining(int aboveBytes);

  /** The answer as a node of format 5 gives it. So the records of equal replicas are equal. */
  default StoreAnswer outlined(StoreAnswer answer) {
    int aboveBytes = outlineAboveBytes();
    return switch (answer) {
      case StoreAnswer.Held it -> new StoreAnswer.Held(Outlines.of(it.record(), aboveBytes));
      case StoreAnswer.HeldPage it -> new StoreAnswer.HeldPage(Outlines.of(it.record(), aboveBytes), it.lastPlace());
      case StoreAnswer.Seen it ->
        new StoreAnswer.Seen(Outlines.of(it.record(), aboveBytes), it.summary(), it.lastPlace(), it.survey());
      default -> answer;
    };
  }
}
