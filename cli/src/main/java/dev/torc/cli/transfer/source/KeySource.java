package dev.torc.cli.transfer.source;

import dev.torc.cli.transfer.context.KeySelection;
import dev.torc.cli.transfer.context.TransferReport;
import dev.torc.protocol.rdb.KeySink;

/** A file or a server, as a dry run and a comparison read it. */
public interface KeySource {
  /** Checks the source as far as that is possible. Returns whether it has commands behind its keys. */
  boolean hasCommands(int maxBytes, TransferReport report);

  /**
   * Passes on all keys and libraries.
   *
   * @param step its name in the report
   */
  void readAll(String step, int maxBytes, KeySelection selection, KeySink sink, TransferReport report);
}
