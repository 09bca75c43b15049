package dev.torc.protocol.command;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Glob;
import java.util.List;

/** The COMMAND family; {@code CommandReplies} answers it. */
public sealed interface TableCommand extends Command {
  @Override
  default Access access() {
    return Access.NONE;
  }

  record All() implements TableCommand {}

  record Count() implements TableCommand {}

  /** @param names empty for all */
  record Info(List<Bytes> names) implements TableCommand {}

  /** @param names empty for all */
  record Docs(List<Bytes> names) implements TableCommand {}

  record Names(NameFilter filter) implements TableCommand {}

  /** @param words the command whose keys are requested */
  record GetKeys(List<Bytes> words) implements TableCommand {}

  /** As {@link GetKeys}, with the use of each key. */
  record GetKeysAndFlags(List<Bytes> words) implements TableCommand {}

  /** The filter of COMMAND LIST. */
  sealed interface NameFilter {
    record Everything() implements NameFilter {}

    /** Torc has no modules, so the list is empty. */
    record Module(Bytes name) implements NameFilter {}

    record AclCategory(Bytes name) implements NameFilter {}

    record Pattern(Glob glob) implements NameFilter {}
  }
}
