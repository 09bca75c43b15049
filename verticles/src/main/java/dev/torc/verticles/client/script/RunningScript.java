package dev.torc.verticles.client.script;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.User;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.ErrorCode;
import dev.torc.protocol.command.Errors;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.command.table.CommandParser;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import dev.torc.script.host.ScriptHost;
import dev.torc.verticles.client.command.KeyCommands;
import dev.torc.verticles.client.connection.ConnectionTerms;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The commands that a script may call, with the rights of its user. */
final class RunningScript implements ScriptHost {
  private static final Logger LOG = LoggerFactory.getLogger(RunningScript.class);
  private static final int WARNING = 3;

  private final ProgramRun run;
  private final int place;
  private final CommandParser parser;
  private final User user;
  private final boolean isReadOnly;
  private final BooleanSupplier isOver;
  private ConnectionTerms terms;

  /**
   * @param place of the script in its transaction
   * @param terms with the database that is selected before the script
   */
  RunningScript(ProgramRun run, int place, CommandParser parser, ConnectionTerms terms, User user, boolean isReadOnly,
      BooleanSupplier isOver) {
    this.run = run;
    this.place = place;
    this.parser = parser;
    this.terms = terms;
    this.user = user;
    this.isReadOnly = isReadOnly;
    this.isOver = isOver;
  }

  @Override
  public RespValue call(List<Bytes> words, RespVersion version) {
    var spec = CommandTable.find(words);
    if (spec == null) {
      return RespValue.error(Errors.SCRIPT_UNKNOWN_COMMAND);
    }
    if (!spec.accepts(words.size())) {
      return RespValue.error(Errors.SCRIPT_ARITY);
    }
    if (spec.flags().contains("noscript")) {
      return RespValue.error(Errors.SCRIPT_NOT_ALLOWED);
    }
    if (isReadOnly && spec.flags().contains("write")) {
      return RespValue.error(Errors.SCRIPT_READ_ONLY);
    }
    if (words.stream().anyMatch(word -> word.size() > run.maxBytes())) {
      return ErrorCode.ERR.error("an argument has more than " + run.maxBytes() + " bytes (client.max-bulk)");
    }
    var denial = user.denial(spec, words);
    if (denial.isPresent()) {
      return RespValue.error(Errors.scriptDenied(denial.get().error(spec)));
    }
    return run(parser.parse(words));
  }

  private RespValue run(Command command) {
    if (command instanceof PubSubCommand.Publish publish) {
      return run.publish(publish, place);
    }
    if (!KeyCommands.accepts(command)) {
      return RespValue.error(Errors.SCRIPT_NOT_ALLOWED);
    }
    var reply = run.run(command, terms);
    terms = KeyCommands.after(command, terms);
    return reply;
  }

  @Override
  public Optional<Boolean> mayCall(List<Bytes> words) {
    return Optional.ofNullable(CommandTable.find(words)).map(spec -> user.denial(spec, words).isEmpty());
  }

  @Override
  public void log(int level, Bytes message) {
    if (level == WARNING) {
      LOG.warn("a script says: {}", message);
    } else {
      LOG.info("a script says: {}", message);
    }
  }

  @Override
  public boolean isOver() { return isOver.getAsBoolean(); }
}
