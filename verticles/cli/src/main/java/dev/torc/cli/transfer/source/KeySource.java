package dev.torc.cli.transfer.source;

import dev.torc.cli.transfer.context.KeySelection;
import dev.torc.cli.transfer.context.TransferReport;
import dev.torc.protocol.rdb.KeySink;
import java.util.List;

/** A file or a server, as a dry run and a comparison read it. */
public interface KeySource {
  /** Checks the source as far as that is possible. Returns whether it has commands behind its keys. */
  boolean hasCommands(int maxBytes, TransferReport report);

  /** A line for each thing beside the data that applications may rely on, and that an import does not move. */
  default List<String> leftBehind() {
    return List.of();
  }

  /**
   * Passes on all keys and libraries.
   *
   * @param step its name in the report
   */
  void readAll(String step, int maxBytes, KeySelection selection, KeySink sink, TransferReport report);
}
