package dev.torc.verticles.client.command;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.RedisVersion;
import dev.torc.protocol.acl.UserTable;
import dev.torc.protocol.command.ConnectionCommand;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.Level;
import dev.torc.protocol.command.option.LevelChange;
import dev.torc.protocol.resp.RespMap;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.connection.AclLog;
import dev.torc.verticles.client.connection.ClientConnection;
import dev.torc.verticles.client.connection.ClientRegistry;
import dev.torc.verticles.client.connection.ClientSession;
import dev.torc.verticles.client.connection.KeyspaceScope;
import dev.torc.verticles.client.reply.ModuleReplies;
import dev.torc.verticles.time.SystemClock;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Commands that need only the state of the connection. */
public final class ConnectionCommands {
  private static final Bytes AUTH = Bytes.of("AUTH");
  private static final Bytes HELLO = Bytes.of("HELLO");
  /** CLIENT LIST shows the names of all clients in one reply. */
  private static final int MOST_NAME_BYTES = 1 << 10;
  private static final RespValue NAME_TOO_LONG = ErrorCode.ERR
      .error("the name of a client or of its library may have " + MOST_NAME_BYTES + " bytes");

  private final ClientRegistry clients;
  private final Supplier<UserTable> users;
  private final Supplier<RedisVersion> version;
  private final boolean announcesReplicas;

  public ConnectionCommands(ClientRegistry clients, Supplier<UserTable> users, Supplier<RedisVersion> version,
      boolean announcesReplicas) {
    this.announcesReplicas = announcesReplicas;
    this.clients = clients;
    this.users = users;
    this.version = version;
  }

  public RespValue reply(ConnectionCommand command, ClientConnection connection) {
    var session = connection.session();
    return switch (command) {
      case ConnectionCommand.Ping ping when connection.mayOnlyListen() ->
        RespValue.array(RespValue.bulk("pong"), RespValue.bulk(ping.message().orElse(Bytes.EMPTY)));
      case ConnectionCommand.Ping ping -> ping.message().map(RespValue::bulk).orElse(RespValue.PONG);
      case ConnectionCommand.Echo echo -> RespValue.bulk(echo.message());
      case ConnectionCommand.Quit quit -> RespValue.OK;
      case ConnectionCommand.Reset reset -> {
        session.reset();
        connection.messages().ignoreAll();
        connection.tracker().end();
        connection.messages().monitor(false);
        connection.logout();
        yield RespValue.RESET;
      }
      case ConnectionCommand.Hello hello when hello.name().filter(ConnectionCommands::isTooLong).isPresent() ->
        NAME_TOO_LONG;
      case ConnectionCommand.Hello hello -> hello(hello, connection);
      case ConnectionCommand.Auth auth -> auth(auth, AUTH, connection);
      case ConnectionCommand.Select select -> select(select.database(), session);
      case ConnectionCommand.ReadOnly readOnly -> readOnly(session, true);
      case ConnectionCommand.ReadWrite readWrite -> readOnly(session, false);
      case ConnectionCommand.Asking asking -> RespValue.OK;
      case ConnectionCommand.Monitor monitor -> ok(() -> connection.messages().monitor(true));
      case ConnectionCommand.ClientId id -> RespValue.integer(session.id);
      case ConnectionCommand.ClientSetName name when isTooLong(name.name()) -> NAME_TOO_LONG;
      case ConnectionCommand.ClientSetName name -> ok(() -> session.name(name.name()));
      case ConnectionCommand.ClientGetName name ->
        session.name().size() == 0 ? RespValue.NIL : RespValue.bulk(session.name());
      case ConnectionCommand.ClientSetInfo info when isTooLong(info.value()) -> NAME_TOO_LONG;
      case ConnectionCommand.ClientSetInfo info -> setInfo(info, session);
      case ConnectionCommand.ClientInfo info -> new RespValue.Verbatim(connection.line() + "\n");
      case ConnectionCommand.ClientList list -> list(list);
      case ConnectionCommand.ClientKill kill -> kill(kill, connection);
      case ConnectionCommand.ClientPause pause ->
        ok(() -> clients.pause(SystemClock.steadyWallMillis(), pause.millis(), pause.all()));
      case ConnectionCommand.ClientUnblock unblock -> clients.blocked().ask(all -> all.end(unblock.id(),
          unblock.withError() ? Optional.of(RespValue.error(Errors.UNBLOCKED)) : Optional.empty()))
              ? RespValue.ONE
              : RespValue.ZERO;
      case ConnectionCommand.ClientUnpause unpause -> ok(clients::unpause);
      case ConnectionCommand.ClientNoEvict noEvict -> ok(() -> session.noEvict(noEvict.on()));
      case ConnectionCommand.ClientNoTouch noTouch -> ok(() -> session.noTouch(noTouch.on()));
      case ConnectionCommand.ClientReply mode -> RespValue.OK;
      case ConnectionCommand.OnlySnapshot only -> ok(session::wantOnlySnapshot);
      case ConnectionCommand.Sync sync -> throw new IllegalArgumentException("it has a thread of its own");
      case ConnectionCommand.ClientTracking on -> throw new IllegalArgumentException("it waits for the other nodes");
      case ConnectionCommand.ClientTrackingOff off -> ok(connection.tracker()::end);
      case ConnectionCommand.ClientCaching caching -> connection.tracker().caching(caching.answer());
      case ConnectionCommand.ClientGetRedir redirect -> RespValue.integer(connection.tracker().redirect());
      case ConnectionCommand.ClientTrackingInfo info -> connection.tracker().info();
    };
  }

  private static RespValue ok(Runnable change) {
    change.run();
    return RespValue.OK;
  }

  private static boolean isTooLong(Bytes name) {
    return name.size() > MOST_NAME_BYTES;
  }

  private RespValue hello(ConnectionCommand.Hello hello, ClientConnection connection) {
    var session = connection.session();
    var refused = hello.auth().map(auth -> auth(auth, HELLO, connection)).filter(reply -> reply != RespValue.OK);
    if (refused.isPresent()) {
      return refused.get();
    }
    if (!session.identity().isKnown()) {
      return RespValue.error(Errors.HELLO_NO_AUTH);
    }
    hello.version().ifPresent(session::version);
    hello.name().ifPresent(session::name);
    var named = version.get();
    return new RespMap().put("server", "redis").put("version", named.text())
        .put("proto", session.version().number()).put("id", session.id)
        .put("mode", connection.isSentinel() ? "sentinel" : connection.isStandalone() ? "standalone" : "cluster")
        .put("role", "master").put("modules", ModuleReplies.list(named)).build();
  }

  /** @param by the command, for ACL LOG */
  private RespValue auth(ConnectionCommand.Auth auth, Bytes by, ClientConnection connection) {
    if (!auth.named() && users.get().defaultUser().isFree()) {
      return RespValue.error(Errors.NO_PASSWORD_SET);
    }
    var user = users.get().login(auth.user(), auth.password());
    if (user.isEmpty()) {
      connection.log(AclLog.Reason.AUTH, AclLog.Moment.TOPLEVEL, by, auth.user());
      return RespValue.error(Errors.WRONG_PASS);
    }
    connection.login(user.get());
    return RespValue.OK;
  }

  private static RespValue select(int database, ClientSession session) {
    if (database != 0 && session.scope() == KeyspaceScope.NODE) {
      return RespValue.error(Errors.SELECT_IN_CLUSTER);
    }
    if (!KeyspaceCommand.isDatabase(database)) {
      return RespValue.error(Errors.DB_INDEX);
    }
    session.terms(session.terms().withDatabase(database));
    return RespValue.OK;
  }

  /** Some clients send it on each connection. It asks for stale reads only if the slot map names replicas. */
  private RespValue readOnly(ClientSession session, boolean on) {
    session.readOnly(on);
    session.terms(session.terms().withReadOnly(on && announcesReplicas));
    return RespValue.OK;
  }

  /** KV.LEVEL. Without arguments it returns the present levels. */
  public RespValue levels(KvCommand.Levels change, ClientSession session) {
    var terms = session.terms();
    if (change.read() instanceof LevelChange.Keep && change.write() instanceof LevelChange.Keep) {
      return new RespMap().put("read", level(terms.read())).put("write", level(terms.write())).build();
    }
    session.terms(terms.withLevels(changed(terms.read(), change.read()), changed(terms.write(), change.write())));
    return RespValue.OK;
  }

  private static RespValue level(Optional<Level> level) {
    return RespValue.bulk(level.map(Level::toString).orElse("default"));
  }

  private static Optional<Level> changed(Optional<Level> level, LevelChange change) {
    return switch (change) {
      case LevelChange.Keep keep -> level;
      case LevelChange.Default none -> Optional.empty();
      case LevelChange.To to -> Optional.of(to.level());
    };
  }

  private static RespValue setInfo(ConnectionCommand.ClientSetInfo info, ClientSession session) {
    if (info.attribute().equals("lib-name")) {
      session.libraryName(info.value());
    } else {
      session.libraryVersion(info.value());
    }
    return RespValue.OK;
  }

  private RespValue list(ConnectionCommand.ClientList list) {
    var lines = new StringBuilder();
    var ids = Set.copyOf(list.ids());
    clients.all().stream()
        .filter(client -> list.type().map(type -> type.equals(client.session().type())).orElse(true)
            && (ids.isEmpty() || ids.contains(client.session().id)))
        .forEach(client -> lines.append(client.line()).append('\n'));
    return new RespValue.Verbatim(lines.toString());
  }

  private RespValue kill(ConnectionCommand.ClientKill kill, ClientConnection asking) {
    var unknown = kill.user().filter(user -> users.get().find(user).isEmpty());
    if (unknown.isPresent()) {
      return RespValue.error(Errors.unknownUser(unknown.get()));
    }
    long now = SystemClock.steadyWallMillis();
    Predicate<ClientConnection> spared = client -> kill.skipMe() && client == asking;
    List<ClientConnection> killed = clients.all().stream().filter(spared.negate())
        .filter(client -> isMeant(kill, client.session(), now)).toList();
    killed.stream().filter(client -> client != asking).forEach(ClientConnection::kill);
    if (killed.contains(asking)) {
      asking.end();
    }
    if (kill.oldForm()) {
      return killed.isEmpty() ? RespValue.error(Errors.NO_SUCH_CLIENT) : RespValue.OK;
    }
    return RespValue.integer(killed.size());
  }

  private static boolean isMeant(ConnectionCommand.ClientKill kill, ClientSession session, long now) {
    return (kill.id().isEmpty() || kill.id().getAsLong() == session.id)
        && kill.type().map(type -> type.equals(session.type())).orElse(true)
        && kill.address().map(address -> address.equals(session.address)).orElse(true)
        && kill.localAddress().map(address -> address.equals(session.localAddress)).orElse(true)
        && kill.user().map(user -> user.equals(session.identity().user().name())).orElse(true)
        && (kill.maxAgeSeconds().isEmpty() || now - session.openedAtMillis >= kill.maxAgeSeconds().getAsLong() * 1000);
  }
}
