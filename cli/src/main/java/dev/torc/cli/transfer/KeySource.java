package dev.torc.cli.transfer;

import dev.torc.protocol.rdb.KeySink;

/** A file or a server, as a dry run and a comparison read it. */
interface KeySource {
  /**
   * Passes on all keys and libraries.
   *
   * @param step its name in the report
   */
  void readAll(String step, int maxBytes, KeySink sink, TransferReport report);
}
