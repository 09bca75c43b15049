package dev.torc.cluster.path.port;

import dev.torc.cluster.data.version.SegmentedValues;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.protocol.Bytes;

/** What a node knows about the sizes of values. It bounds the reads that one command has open. */
public interface ReadSizes {
  long expectedBytes(Bytes key);

  /** The same, but 0 for a value that the node has not seen since its start. */
  long knownBytes(Bytes key);

  void onRead(Bytes key, long bytes);

  /** The record of a string in segments does not show its size. */
  default void onFound(Request.Read read, Outcome.Found found) {
    if (!SegmentedValues.areIn(found.record(), 0)) {
      onRead(read.key().bytes(), found.record().valueBytes());
    }
  }

  long mostOpenBytes();
}
