package dev.torc.verticles.client.command;

import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.quorum.session.Session;
import dev.torc.cluster.quorum.session.SessionToken;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.connection.ClientSession;
import java.util.Optional;
import java.util.function.LongSupplier;

/** KV.SESSION. */
public final class SessionCommands {
  private static final RespValue NONE_OPEN = RespValue.error("ERR no session is open, KV.SESSION BEGIN opens one");

  private final long maxAgeMillis;
  private final long maxSkewMillis;
  private final LongSupplier wallMillis;

  public SessionCommands(long maxAgeMillis, long maxSkewMillis, LongSupplier wallMillis) {
    this.wallMillis = wallMillis;
    this.maxAgeMillis = maxAgeMillis;
    this.maxSkewMillis = maxSkewMillis;
  }

  /** A session that is already open stays open. */
  public RespValue begin(ClientSession client) {
    opened(client);
    return RespValue.OK;
  }

  /** @param by the terms of the command; earlier commands have been answered, so the token covers them */
  public RespValue token(ConnectionTerms by) {
    return by.session().map(session -> RespValue.bulk(SessionToken.write(session, wallMillis.getAsLong())))
        .orElse(NONE_OPEN);
  }

  /** If a session is open, it then covers what both have seen. */
  public RespValue resume(KvCommand.SessionResume resume, ClientSession client) {
    long now = wallMillis.getAsLong();
    return switch (SessionToken.read(resume.token(), now, maxAgeMillis, maxSkewMillis)) {
      case SessionToken.Bad bad -> ErrorCode.BADCONTEXT.error(bad.error());
      case SessionToken.Good good -> {
        opened(client).join(good.session());
        yield RespValue.OK;
      }
    };
  }

  /** Earlier commands that still wait for their turn remain in the session. */
  public RespValue end(ClientSession client) {
    if (client.terms().session().isEmpty()) {
      return NONE_OPEN;
    }
    client.terms(client.terms().withSession(Optional.empty()));
    return RespValue.OK;
  }

  private static Session opened(ClientSession client) {
    var session = client.terms().session().orElseGet(Session::new);
    client.terms(client.terms().withSession(Optional.of(session)));
    return session;
  }
}
