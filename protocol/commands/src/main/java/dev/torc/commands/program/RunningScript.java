package dev.torc.commands.program;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.RedisVersion;
import dev.torc.protocol.acl.Denial;
import dev.torc.protocol.acl.User;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import dev.torc.script.host.ScriptHost;
import java.util.List;
import java.util.Optional;

/**
 * The commands that a script may call.
 *
 * @param user empty if the commands need no check
 */
record RunningScript(ProgramRun run, ProgramRun.Setting setting, Optional<User> user, boolean isReadOnly)
    implements
      ScriptHost {
  @Override
  public RespValue call(List<Bytes> words, RespVersion version) {
    return call(words, version, true);
  }

  @Override
  public RespValue callForEffect(List<Bytes> words, RespVersion version) {
    return call(words, version, false);
  }

  private RespValue call(List<Bytes> words, RespVersion version, boolean usesReply) {
    var spec = CommandTable.find(words);
    var refusal = refusal(spec, words);
    if (refusal != null) {
      return RespValue.error(refusal);
    }
    run.onCall(spec, words, version);
    var command = setting.parser().parse(words);
    if (command instanceof PubSubCommand.Publish publish) {
      if (isReadOnly) {
        return RespValue.error(Errors.SCRIPT_READ_ONLY);
      }
      run.publish(publish);
    }
    if (command instanceof PubSubCommand counting) {
      return usesReply ? listeners(counting) : RespValue.ZERO;
    }
    return run.run(command, true);
  }

  private RespValue listeners(PubSubCommand command) {
    var quick = setting.host().listenersIfQuick(command);
    setting.keyspace().checkpoint(quick.isEmpty());
    return quick.orElseGet(() -> setting.host().listeners(command));
  }

  /** Null if the script may run the command. */
  private String refusal(CommandSpec spec, List<Bytes> words) {
    if (spec == null) {
      return Errors.SCRIPT_UNKNOWN_COMMAND;
    }
    if (!spec.accepts(words.size())) {
      return Errors.SCRIPT_ARITY;
    }
    if (spec.flags().contains("noscript")) {
      return Errors.SCRIPT_NOT_ALLOWED;
    }
    var denial = user.isEmpty() ? Optional.<Denial>empty() : user.get().denial(spec, words);
    if (denial.isPresent()) {
      run.onDenied(denial.get().subject(), denial.get().object(spec, words));
      return Errors.scriptDenied(denial.get().error(spec));
    }
    if (isReadOnly && spec.flags().contains("write")) {
      return Errors.SCRIPT_READ_ONLY;
    }
    int maxBytes = setting.limits().command().maxValueBytes();
    for (int i = 1; i < words.size(); i++) {
      if (words.get(i).size() > maxBytes) {
        run.onLongArgument();
        return "ERR an argument has more than " + maxBytes + " bytes (client.max-bulk)";
      }
    }
    return null;
  }

  @Override
  public Optional<Boolean> mayCall(List<Bytes> words) {
    return Optional.ofNullable(CommandTable.find(words))
        .map(spec -> user.flatMap(it -> it.denial(spec, words)).isEmpty());
  }

  @Override
  public void log(int level, Bytes message) {
    setting.host().log(level, message);
  }

  @Override
  public RedisVersion version() {
    return RedisVersion.of(setting.host().hasFormatSeven());
  }

  @Override
  public long nanos() {
    return setting.host().nanos();
  }

  @Override
  public boolean isOver() { return run.isOver(); }
}
