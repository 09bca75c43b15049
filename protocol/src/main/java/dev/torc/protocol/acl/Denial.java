package dev.torc.protocol.acl;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.spec.CommandSpec;
import java.util.List;

/**
 * What a user may not do.
 *
 * @param at the position of the key or channel in the command; 0 for the command itself
 */
public record Denial(Subject subject, int at) {
  static final Denial OF_COMMAND = new Denial(Subject.COMMAND, 0);

  /** What the user may not use so. */
  public enum Subject {
    COMMAND,
    KEY,
    CHANNEL
  }

  /** The name of the command, the key or the channel. */
  public Bytes object(CommandSpec spec, List<Bytes> words) {
    return subject == Subject.COMMAND ? Bytes.of(spec.name()) : words.get(at);
  }

  /** The error with which the command is answered. */
  public String error(CommandSpec spec) {
    return switch (subject) {
      case COMMAND -> Errors.noCommandPermission(spec.name());
      case KEY -> Errors.NO_KEY_PERMISSION;
      case CHANNEL -> Errors.NO_CHANNEL_PERMISSION;
    };
  }

  /** The error if the command was allowed when it was queued after MULTI. */
  public String errorAtExec() {
    return Errors.deniedAtExec(switch (subject) {
      case COMMAND -> "execute the command or subcommand";
      case KEY -> "touch the specified keys";
      case CHANNEL -> "access one of the channels used as arguments";
    });
  }
}
