package dev.torc.protocol.command.spec;

import dev.torc.protocol.collection.ScoreRule;
import dev.torc.protocol.command.BlockingCommand;
import dev.torc.protocol.command.CollectionCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.SortedSetCommand;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.rdb.DumpPayload;

/**
 * Whether a command may take the merged path, because its concurrent runs have a meaning. The attribute {@code merges}
 * of a row stands for {@link #YES}, and {@code merges:with_replace} for {@link #WITH_REPLACE}.
 */
public enum Merging {
  NO,
  YES,
  WITHOUT_CONDITION,
  ONLY_READING,
  WITHOUT_BLOCK,
  /** And not for a stream or a document. */
  WITH_REPLACE;

  /** With a wrong argument, any command only reads the type of its key to choose its error. */
  boolean holdsFor(Command command) {
    return command instanceof CollectionCommand.ByType || command instanceof DataCommand.ByExistence || switch (this) {
      case NO -> false;
      case YES -> true;
      case WITHOUT_CONDITION -> command instanceof DataCommand.Set
          || (command instanceof SortedSetCommand.Add add && add.rule().equals(ScoreRule.ANY));
      case ONLY_READING -> command.onlyReads();
      case WITHOUT_BLOCK -> !BlockingCommand.waits(command);
      case WITH_REPLACE -> command instanceof StrongCommand.Restore it && it.replace()
          && !DumpPayload.isStream(it.payload()) && !DumpPayload.isOfModule(it.payload());
    };
  }
}
