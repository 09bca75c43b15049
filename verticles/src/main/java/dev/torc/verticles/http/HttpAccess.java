package dev.torc.verticles.http;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.User;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.client.connection.AclLog;
import dev.torc.verticles.client.connection.ClientSession;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.http.HttpServerRequest;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * Who may see the figures of a node: a user that may send INFO. The name and the password are those of a Redis client,
 * by HTTP's basic authentication. If the default user needs no password, a request without one is this user.
 */
record HttpAccess(NodeState node) {
  private static final String BASIC = "basic ";
  private static final List<Bytes> INFO = List.of(Bytes.of("INFO"));

  sealed interface Decision {}

  record Admission(User user) implements Decision {}

  /** The answer to a request that is refused. */
  record Refusal(int status, String text) implements Decision {}

  private record Credentials(Bytes user, Bytes password) {}

  Decision decide(HttpServerRequest request) {
    var users = node.view().users();
    var sent = credentials(request.getHeader("authorization"));
    var user = sent.isPresent()
        ? users.login(sent.get().user, sent.get().password)
        : Optional.of(users.defaultUser()).filter(it -> users.isOpen());
    // A user without a password accepts any password.
    if (user.filter(User::isFree).isPresent() && users.isOpen() && node.clients().isProtected()
        && !node.config().machine().has(request.remoteAddress(), request.localAddress())) {
      return new Refusal(403, "protected-mode: no password is set, so only this machine is served. Send CONFIG SET"
          + " requirepass PASSWORD from it, or set torc.requirepass (TORC_REQUIREPASS) and restart the node");
    }
    if (user.isEmpty()) {
      sent.ifPresent(
          it -> node.clients().denials().add(AclLog.Reason.AUTH, AclLog.Moment.TOPLEVEL, Bytes.of("HTTP"), it.user,
              "addr=" + ClientSession.text(request.remoteAddress()), SystemClock.steadyWallMillis()));
      return new Refusal(401, sent.isPresent()
          ? "the name or the password is wrong, or the user is switched off"
          : "the name and the password of a user are needed");
    }
    return user.get().denial(CommandTable.find(INFO), INFO).isPresent()
        ? new Refusal(403, "this user may not send INFO, and so not see these figures")
        : new Admission(user.get());
  }

  /** Without a name it is the default user. */
  private static Optional<Credentials> credentials(String header) {
    if (header == null || !header.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
      return Optional.empty();
    }
    try {
      var text = Bytes.of(Base64.getDecoder().decode(header.substring(BASIC.length()).strip()));
      int colon = 0;
      while (colon < text.size() && text.at(colon) != ':') {
        colon++;
      }
      return Optional.of(new Credentials(colon == 0 ? User.DEFAULT : text.slice(0, colon),
          text.slice(Math.min(colon + 1, text.size()), text.size())));
    } catch (IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }
}
