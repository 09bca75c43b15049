package dev.torc.verticles.client.command;

import dev.torc.protocol.acl.UserTable;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.security.Certificates;
import dev.torc.verticles.security.PeerTls;
import dev.torc.verticles.time.SystemClock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** What an operator should know about the safety of a node. The log at the start, INFO and torc status show it. */
public final class Warnings {
  private static final Duration LAST_DAYS = Duration.ofDays(30);

  private Warnings() {}

  public static List<String> of(NodeConfig config, UserTable users, boolean isProtected) {
    var warnings = new ArrayList<String>();
    if (!isLocal(config.bind()) && users.defaultUser().isFree()) {
      warnings.add(isProtected
          ? "clients of other machines are refused until a password is set: CONFIG SET requirepass, or torc.requirepass"
          : "clients of other machines need no password (torc.bind is " + config.bind()
              + "). Set one: CONFIG SET requirepass, or torc.requirepass");
    }
    boolean isReached = !isLocal(config.bind());
    if (isReached && config.tls().port() == 0) {
      warnings.add("clients of other machines send passwords and values without encryption; torc.tls.port adds a port"
          + " with TLS");
    }
    if (isReached && config.peer().tls().mode() != PeerTls.Mode.REQUIRED) {
      warnings.add("other nodes need no certificate, and what nodes send is not encrypted; set torc.tls.peers");
    }
    var soon = Instant.ofEpochMilli(SystemClock.wallMillis()).plus(LAST_DAYS);
    config.tls().certificates().map(Certificates::expiry).filter(end -> end.isBefore(soon))
        .ifPresent(end -> warnings.add("the certificate in torc.tls.cert-file is valid until " + end));
    return warnings;
  }

  private static boolean isLocal(String bind) {
    return bind.startsWith("127.") || bind.equals("::1") || bind.equals("localhost");
  }
}
