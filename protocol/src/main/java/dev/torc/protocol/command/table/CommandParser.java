package dev.torc.protocol.command.table;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.parse.RefusedException;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.spec.KeyRange;
import dev.torc.protocol.command.spec.NameTable;
import dev.torc.protocol.resp.RespValue;
import java.util.List;

/**
 * Turns words into a typed command. A command that cannot run becomes a {@link Command.Refused} with Redis's error
 * text. The checks have the same order as in Redis: unknown command, unknown subcommand, number of words, and then the
 * command's own checks.
 */
public final class CommandParser {

  private final int maxKeyBytes;
  private final NameTable<CommandSpec> commands;

  public CommandParser() {
    this(Words.DEFAULT_MAX_KEY_BYTES);
  }

  /** @param maxKeyBytes the maximum size of a key, at least 1 */
  public CommandParser(int maxKeyBytes) {
    this(maxKeyBytes, CommandTable.names());
  }

  /** @param commands may differ from those that the server has */
  CommandParser(int maxKeyBytes, NameTable<CommandSpec> commands) {
    if (maxKeyBytes < 1) {
      throw new IllegalArgumentException("maxKeyBytes = " + maxKeyBytes + ", allowed is 1 and more");
    }
    this.maxKeyBytes = maxKeyBytes;
    this.commands = commands;
  }

  /** @param words at least one */
  public Command parse(List<Bytes> words) {
    var spec = commands.find(words.get(0));
    if (spec == null) {
      return new Command.Refused(AbsentFeatures.error(words.get(0)).orElseGet(() -> Errors.unknownCommand(words)));
    }
    if (spec.isContainer() && words.size() > 1) {
      var subcommand = spec.index().find(words.get(1));
      if (subcommand == null) {
        return new Command.Refused(Errors.unknownSubcommand(spec.name(), words.get(1)));
      }
      spec = subcommand;
    }
    if (!spec.accepts(words.size())) {
      return new Command.Refused(Errors.wrongArity(spec.name()));
    }
    try {
      if (spec.keys().isNone() && spec.flags().contains("admin")) {
        AdminLimits.check(spec, words);
      }
      checkKeys(spec.keys(), words);
      var command = spec.parsing().parse(words);
      if (spec.keySpecs().size() > 1) {
        // An option such as STORE names a key outside of the range.
        command.keys().forEach(this::checkKey);
      }
      return command;
    } catch (RefusedException e) {
      return new Command.Refused(e.reply());
    }
  }

  private void checkKeys(KeyRange keys, List<Bytes> words) {
    if (keys.isNone()) {
      return;
    }
    if (keys.destinationAt() > 0) {
      checkKey(words.get(keys.destinationAt()));
    }
    int last = keys.lastOf(words);
    for (int i = keys.firstOf(words); i <= last; i += keys.step()) {
      checkKey(words.get(i));
    }
  }

  private void checkKey(Bytes key) {
    if (key.size() > maxKeyBytes) {
      throw new RefusedException(RespValue.Error.atLimit(Errors.keyTooLong(key.size(), maxKeyBytes)));
    }
  }
}
