package dev.torc.protocol.acl;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.AclCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.protocol.resp.RespMap;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.List;

/** The replies of the ACL commands that only read, in the form of Redis 7. */
public final class AclReplies {
  private AclReplies() {}

  /** ACL CAT. */
  public static RespValue categories(AclCommand.Cat command) {
    if (command.category().isEmpty()) {
      return RespValue.array(
          CommandTable.categories().stream().map(category -> RespValue.bulk(category.substring(1))).toList());
    }
    var category = "@" + Words.lower(command.category().get());
    return CommandTable.categories().contains(category)
        ? RespValue.array(CommandTable.withSubcommands().stream()
            .filter(spec -> spec.categories().contains(category)).map(spec -> RespValue.bulk(spec.name())).toList())
        : RespValue.error(Errors.unknownCategory(command.category().get()));
  }

  /** ACL LIST. */
  public static RespValue lines(UserTable table) {
    return RespValue.array(table.users().values().stream().map(user -> {
      var words = new ArrayList<>(List.of(Bytes.of("user"), user.name()));
      words.addAll(user.rules());
      return RespValue.bulk(Texts.joined(words, " "));
    }).toList());
  }

  /** ACL USERS. */
  public static RespValue names(UserTable table) {
    return RespValue.bulks(List.copyOf(table.users().keySet()));
  }

  /** ACL GETUSER. */
  public static RespValue user(AclCommand.GetUser command, UserTable table) {
    return table.find(command.name()).map(AclReplies::describe).orElse(RespValue.NIL);
  }

  private static RespValue describe(User user) {
    var fields = new RespMap()
        .put("flags", new RespValue.SetReply(user.flags().stream().map(RespValue::bulk).toList()))
        .put("passwords", RespValue.bulks(user.passwords()));
    var selectors = user.selectors().stream().map(selector -> describe(selector, new RespMap()).build()).toList();
    return describe(user.permissions(), fields).put("selectors", RespValue.array(selectors)).build();
  }

  private static RespMap describe(Permissions permissions, RespMap fields) {
    return fields.put("commands", permissions.commands().toString())
        .put("keys", RespValue.bulk(Texts.joined(permissions.keyRules(), " ")))
        .put("channels", RespValue.bulk(Texts.joined(permissions.channelRules(), " ")));
  }

  /** ACL DRYRUN. */
  public static RespValue dryRun(AclCommand.DryRun command, UserTable table) {
    var user = table.find(command.user());
    if (user.isEmpty()) {
      return RespValue.error(Errors.userNotFound(command.user()));
    }
    var spec = CommandTable.find(command.words());
    if (spec == null) {
      return RespValue.error(Errors.commandNotFound(command.words().getFirst()));
    }
    if (!spec.accepts(command.words().size())) {
      return RespValue.error(Errors.wrongArity(spec.name()));
    }
    return user.get().denial(spec, command.words()).map(denial -> explain(denial, spec, command.words()))
        .orElse(RespValue.OK);
  }

  private static RespValue explain(Denial denial, CommandSpec spec, List<Bytes> words) {
    return RespValue.bulk(Texts.joined(denial.subject() != Denial.Subject.COMMAND
        ? List.of(Bytes.of("This user has no permissions to access the '"), denial.object(spec, words),
            Bytes.of(denial.subject() == Denial.Subject.KEY ? "' key" : "' channel"))
        : List.of(Bytes.of("This user has no permissions to run the '" + spec.name() + "' command")), ""));
  }
}
