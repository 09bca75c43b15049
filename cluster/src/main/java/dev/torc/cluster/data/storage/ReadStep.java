package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.version.Outlines;

/**
 * A {@link StoreStep} whose answer has records, and that may ask for their {@link Outlines}. A store limits the bytes
 * of its answers.
 */
public interface ReadStep {
  /** The answer omits each larger value; {@link Outlines#WHOLE} for none. */
  int outlineAboveBytes();

  /** The same step with another threshold. */
  StoreStep outlining(int aboveBytes);
}
