package dev.torc.verticles.client.connection;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.verticles.client.memory.CommandQueue;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Parses the commands of one client, and refuses those that its user, its port or its state do not allow. */
final class CommandChecks {
  private static final Logger LOG = LoggerFactory.getLogger(CommandChecks.class);
  private static final List<String> WHILE_LISTENING = List.of("subscribe", "psubscribe", "ssubscribe", "unsubscribe",
      "punsubscribe", "sunsubscribe", "ping", "quit", "reset");

  private final ClientConnection connection;
  private final ClientLoop loop;
  private final ClientSession session;
  private final CommandQueue transaction;

  CommandChecks(ClientConnection connection, CommandQueue transaction) {
    this.connection = connection;
    this.loop = connection.loop();
    this.session = connection.session();
    this.transaction = transaction;
  }

  /** Whether the table has a command with these words. The parser refuses all others, whatever the user and port. */
  static boolean isWellFormed(List<Bytes> words, CommandSpec spec) {
    return spec != null && spec.accepts(words.size());
  }

  Command parse(List<Bytes> words, CommandSpec spec) {
    try {
      var parsed = loop.parser().parse(words);
      if (!isWellFormed(words, spec)) {
        // No user was checked for it, so no rule of a port may replace the refusal.
        return parsed;
      }
      if (connection.isStandalone() && spec.name().startsWith("cluster|")) {
        return new Command.Refused(Errors.NO_CLUSTER);
      }
      return connection.isSentinel() ? SentinelRules.atSentinelPort(words, parsed) : SentinelRules.atOtherPort(parsed);
    } catch (RuntimeException | StackOverflowError fault) {
      LOG.error("a command of {} could not be parsed", session.address, fault);
      return new Command.Refused(ErrorCode.ERR.text("fault of the node: " + fault + "; the command did not run"));
    }
  }

  /** The answer to a command that the connection does not take in its present state; null if it does. */
  Command refusal(List<Bytes> words, CommandSpec spec) {
    var denied = session.identity().isUnrestricted() ? null : denial(words, spec);
    if (denied != null || spec == null) {
      return denied;
    }
    if (connection.mayOnlyListen() && !WHILE_LISTENING.contains(spec.name())) {
      return new Command.Refused(Errors.whileListening(spec.name()));
    }
    return transaction.isOpen() && spec.flags().contains("no_multi")
        ? new Command.Refused(Errors.NOT_IN_TRANSACTION)
        : null;
  }

  /** The answer to a command that the client may not run; null if it may. Other errors come first, as in Redis. */
  Command denial(List<Bytes> words, CommandSpec spec) {
    if (!isWellFormed(words, spec)) {
      return null;
    }
    if (!session.identity().isKnown()) {
      return spec.flags().contains("no_auth") ? null : new Command.Refused(Errors.NO_AUTH);
    }
    var moment = transaction.isOpen() ? AclLog.Moment.MULTI : AclLog.Moment.TOPLEVEL;
    return connection.denial(spec, words, moment).map(denial -> new Command.Refused(denial.error(spec))).orElse(null);
  }
}
