package dev.torc.verticles.client.connection;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.BlockingCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.FunctionCommand;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.command.ScriptCommand;
import dev.torc.protocol.command.TransactionCommand;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.Level;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.table.CommandTable;
import java.util.List;
import java.util.Optional;

/** Which commands KV.ONCE takes, and with which deadline. */
final class OnceRules {
  static final CommandSpec SPEC = CommandTable.find(Bytes.of("KV.ONCE"));

  private static final CommandSpec RING = CommandTable.find(Bytes.of("KV.RING"));
  /** Replicas keep a reply until the deadline. */
  private static final long MOST_AHEAD_MILLIS = 60_000;
  private static final int OWN_WORDS = 4;

  private OnceRules() {}

  /**
   * The command, or what answers in its place.
   *
   * @param spec of the command; null if it is unknown
   */
  static Command checked(KvCommand.Once once, CommandSpec spec, Command command, boolean isInTransaction,
      long nowMillis) {
    if (command instanceof Command.Refused) {
      return command;
    }
    if (once.untilMillis().isPresent()) {
      if (isInTransaction || !isPlainWrite(command)) {
        return new Command.Refused(Errors.notAllowed("command", once.words().getFirst(),
            "with UNTIL, a SET without a condition, MSET, KV.SET without FIELD or KV.DEL, outside of a transaction"));
      }
    } else if (isInTransaction ? !(command instanceof TransactionCommand.Exec) : !isOrderedWrite(spec, command)) {
      return new Command.Refused(Errors.notAllowed("command", once.words().getFirst(), isInTransaction
          ? "EXEC, because a transaction is open"
          : "one that writes keys, a script, or EXEC. KV.SET and KV.DEL need LEVEL STRONG, and no FIELD"));
    }
    long leftMillis = once.deadlineMillis() - nowMillis;
    if (leftMillis > MOST_AHEAD_MILLIS) {
      return new Command.Refused((once.attempt() == 1 ? ErrorCode.ERR : ErrorCode.UNCERTAIN).text("the deadline is "
          + leftMillis + " ms ahead of this node's clock, allowed is " + MOST_AHEAD_MILLIS));
    }
    if (once.attempt() == 1 && command instanceof BlockingCommand blocking
        && blocking.waitMillis().stream().anyMatch(millis -> millis == 0 || millis > leftMillis)) {
      return new Command.Refused(
          "ERR the command may wait beyond its deadline; allowed is a wait of up to " + leftMillis + " ms");
    }
    return command;
  }

  /**
   * Each release of the Java client sends KV.RING with a version on the connections that its requests share, also if
   * its user lacks the right.
   */
  static boolean sharesConnection(List<Bytes> words, CommandSpec spec) {
    return spec == RING && words.size() == 2;
  }

  /** The command behind the id, the deadline and the attempt, even if these are malformed. */
  static List<Bytes> inner(List<Bytes> words) {
    return words.size() > OWN_WORDS ? words.subList(OWN_WORDS, words.size()) : words;
  }

  private static boolean isPlainWrite(Command command) {
    return command instanceof DataCommand.Set || command instanceof DataCommand.MSet || command instanceof KvCommand.Del
        || (command instanceof KvCommand.Set set && set.field().isEmpty());
  }

  private static boolean isOrderedWrite(CommandSpec spec, Command command) {
    return switch (command) {
      case KvCommand.Set set -> set.field().isEmpty() && isStrong(set.terms());
      case KvCommand.Del del -> isStrong(del.terms());
      case KvCommand other -> false;
      case ScriptCommand.Eval eval -> true;
      case FunctionCommand.Call call -> true;
      case TransactionCommand.Exec exec -> true;
      case Command.Answered answered -> true;
      default -> spec.flags().contains("write") && !command.keys().isEmpty();
    };
  }

  private static boolean isStrong(KvCommand.WriteTerms terms) {
    return terms.level().equals(Optional.of(Level.STRONG));
  }
}
