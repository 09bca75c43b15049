package dev.torc.verticles.client.command;

import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.membership.topology.TopologyRequest;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.AclReplies;
import dev.torc.protocol.acl.Passwords;
import dev.torc.protocol.acl.RuleException;
import dev.torc.protocol.acl.User;
import dev.torc.protocol.acl.UserChange;
import dev.torc.protocol.acl.UserTable;
import dev.torc.protocol.command.AclCommand;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.resp.RespMap;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.connection.AclLog;
import dev.torc.verticles.gossip.SharedView;
import dev.torc.verticles.loop.Scopes;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.Context;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** ACL. A change of the users is answered when a majority of the council has it on disk. */
public final class AclCommands {
  private final SharedView shared;
  private final Context context;
  private final AclLog denials;
  private final SecureRandom random = new SecureRandom();

  public AclCommands(SharedView shared, Context context, AclLog denials) {
    this.shared = shared;
    this.context = context;
    this.denials = denials;
  }

  private UserTable users() {
    return shared.current().users();
  }

  public void run(AclCommand command, ConnectionTerms by, Consumer<RespValue> reply) {
    switch (command) {
      case AclCommand.Cat cat -> reply.accept(AclReplies.categories(cat));
      case AclCommand.DelUser deletion -> delete(deletion.names(), reply);
      case AclCommand.DryRun dryRun -> reply.accept(AclReplies.dryRun(dryRun, users()));
      case AclCommand.GenPass password -> reply.accept(RespValue.bulk(password(password.bits())));
      case AclCommand.GetUser user -> reply.accept(AclReplies.user(user, users()));
      case AclCommand.ListUsers list -> reply.accept(AclReplies.lines(users()));
      case AclCommand.Log log -> reply.accept(log(log.count()));
      case AclCommand.LogReset reset -> {
        denials.clear();
        reply.accept(RespValue.OK);
      }
      case AclCommand.SetUser user -> set(user.name(), user.rules(), reply);
      case AclCommand.Users names -> reply.accept(AclReplies.names(users()));
      case AclCommand.WhoAmI who -> reply.accept(RespValue.bulk(by.identity().user().name()));
    }
  }

  private void set(Bytes name, List<Bytes> rules, Consumer<RespValue> reply) {
    try {
      if (!users().with(name, rules).fits()) {
        reply.accept(ErrorCode.ERR.error("the cluster has room for " + UserTable.MOST_USERS + " users and "
            + UserTable.MOST_BYTES + " bytes of rules; delete users or shorten their rules"));
        return;
      }
    } catch (RuleException wrong) {
      reply.accept(RespValue.error(wrong.reply()));
      return;
    }
    change(UserChange.Set.of(name, rules, false), RespValue.OK, reply);
  }

  /** CONFIG SET requirepass: the password of the default user; empty for none. */
  public void setPassword(Bytes password, Consumer<RespValue> reply) {
    set(User.DEFAULT, Passwords.only(password), reply);
  }

  private void delete(List<Bytes> names, Consumer<RespValue> reply) {
    if (names.contains(User.DEFAULT)) {
      reply.accept(RespValue.error(Errors.DEFAULT_USER_STAYS));
      return;
    }
    long known = names.stream().distinct().filter(name -> users().find(name).isPresent()).count();
    change(new UserChange.Delete(names), RespValue.integer(known), reply);
  }

  private void change(UserChange change, RespValue success, Consumer<RespValue> reply) {
    if (!shared.current().isFormed()) {
      reply.accept(ErrorCode.ERR.error("the users cannot change yet: " + shared.current().whyUnchangeable()));
      return;
    }
    shared.change(TopologyRequest.of(new OperatorChange.ChangeUsers(change), false), context,
        Scopes.nextStep(result -> reply.accept(switch (result) {
          case TopologyRequest.Result.Made made -> success;
          case TopologyRequest.Result.Refused refused -> ErrorCode.ERR.error(refused.why());
          case TopologyRequest.Result.Unanswered none ->
            ErrorCode.UNCERTAIN.error(shared.whyUnanswered("the change of the users"));
          case TopologyRequest.Result.Recovered other -> throw new IllegalStateException("not asked for: " + other);
        })));
  }

  /** Four bits make a digit, as in Redis. */
  private String password(int bits) {
    var bytes = new byte[(bits + 7) / 8];
    random.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes).substring(0, (bits + 3) / 4);
  }

  private RespValue log(int count) {
    long now = SystemClock.steadyWallMillis();
    return RespValue.array(denials.latest(count).stream().map(entry -> describe(entry, now)).toList());
  }

  private static RespValue describe(AclLog.Entry entry, long nowMillis) {
    var fields = new RespMap();
    fields.put("count", entry.count());
    fields.put("reason", entry.reason().name().toLowerCase(Locale.ROOT));
    fields.put("context", entry.moment().name().toLowerCase(Locale.ROOT));
    fields.put("object", RespValue.bulk(entry.object()));
    fields.put("username", RespValue.bulk(entry.user()));
    fields.put("age-seconds", new RespValue.DoubleReply((nowMillis - entry.firstMillis()) / 1000.0));
    fields.put("client-info", entry.client());
    fields.put("entry-id", entry.id());
    fields.put("timestamp-created", entry.firstMillis());
    fields.put("timestamp-last-updated", entry.lastMillis());
    return fields.build();
  }
}
