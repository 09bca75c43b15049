package dev.torc.verticles.client.connection;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.User;
import dev.torc.protocol.acl.UserTable;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.config.TlsSettings;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.TrustOptions;
import java.security.Principal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * A port at which clients connect.
 *
 * @param scope which keys KEYS, SCAN, DBSIZE and RANDOMKEY concern there
 * @param tls empty for a port without TLS
 */
record ClientDoor(int port, KeyspaceScope scope, Optional<TlsSettings> tls, boolean isSentinel) {
  private static final Pattern COMMON_NAME = Pattern.compile("(?:^|,)CN=((?:\\\\.|[^,\\\\])+)");
  private static final int BACKLOG = 1024;

  /** All such ports of a node. */
  static List<ClientDoor> of(NodeConfig config) {
    var tls = config.tls();
    var doors = new ArrayList<ClientDoor>();
    if (!tls.isOnlyFor(config.client().port())) {
      add(config.client().port(), config.clusterPort().number(), config.sentinel().plain().number(), Optional.empty(),
          doors);
    }
    if (tls.port() != 0) {
      add(tls.port(), tls.clusterPort().number(), config.sentinel().secure().number(), Optional.of(tls), doors);
    }
    return doors;
  }

  private static void add(int port, int clusterPort, int sentinelPort, Optional<TlsSettings> tls,
      List<ClientDoor> doors) {
    doors.add(new ClientDoor(port, KeyspaceScope.CLUSTER, tls, false));
    if (clusterPort != 0) {
      doors.add(new ClientDoor(clusterPort, KeyspaceScope.NODE, tls, false));
    }
    if (sentinelPort != 0) {
      doors.add(new ClientDoor(sentinelPort, KeyspaceScope.CLUSTER, tls, true));
    }
  }

  NetServerOptions options() {
    var options = new NetServerOptions().setTcpNoDelay(true).setTcpKeepAlive(true).setAcceptBacklog(BACKLOG);
    tls.ifPresent(it -> {
      var certificates = it.certificates().orElseThrow();
      options.setSsl(true).setKeyCertOptions(KeyCertOptions.wrap(certificates.key()));
      certificates.engine().applyTo(options);
      if (it.clientCertificates() != TlsSettings.Demand.NO) {
        options.setTrustOptions(TrustOptions.wrap(certificates.clients()))
            .setClientAuth(it.clientCertificates() == TlsSettings.Demand.REQUIRED
                ? ClientAuth.REQUIRED
                : ClientAuth.REQUEST);
      }
    });
    return options;
  }

  /** The handshake of a resumed session checks no certificate. It may have expired, or lost its authority. */
  boolean refusesCertificate(NetSocket socket) {
    if (tls.isEmpty() || tls.get().clientCertificates() == TlsSettings.Demand.NO) {
      return false;
    }
    try {
      return !tls.get().certificates().orElseThrow().acceptsClient(socket.sslSession().getPeerCertificates());
    } catch (SSLPeerUnverifiedException none) {
      return false;
    }
  }

  /** The user that the client's certificate names, if there is one who may log in. */
  Optional<User> user(NetSocket socket, UserTable users) {
    return tls.flatMap(TlsSettings::user).flatMap(rule -> name(socket).map(rule::matcher))
        .filter(found -> found.matches() && found.group(1) != null)
        .flatMap(found -> users.find(Bytes.of(found.group(1)))).filter(User::isOn);
  }

  private static Optional<String> name(NetSocket socket) {
    try {
      return commonName(socket.sslSession().getPeerPrincipal());
    } catch (SSLPeerUnverifiedException none) {
      return Optional.empty();
    }
  }

  static Optional<String> commonName(Principal holder) {
    var name = COMMON_NAME.matcher(holder.getName());
    return name.find() ? Optional.of(name.group(1).replaceAll("\\\\(.)", "$1")) : Optional.empty();
  }
}
