package dev.torc.cluster.path.port;

import dev.torc.protocol.Bytes;

/** What a node knows about the sizes of values. It bounds the reads that one command has open. */
public interface ReadSizes {
  long expectedBytes(Bytes key);

  void onRead(Bytes key, long bytes);

  long mostOpenBytes();
}
