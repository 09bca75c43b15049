package dev.torc.losing.verticles;

import io.vertx.core.Future;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;

/** Breaks the rule that only HostNames passes names to sockets. */
final class ConnectsByName {
  private ConnectsByName() {}

  static Future<NetSocket> connect(NetClient client) {
    return client.connect(7001, "n1.test");
  }
}
