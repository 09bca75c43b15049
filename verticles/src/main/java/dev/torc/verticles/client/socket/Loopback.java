package dev.torc.verticles.client.socket;

import io.netty.util.NetUtil;
import io.vertx.core.net.SocketAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;

/** Whether a client is on this machine. */
public final class Loopback {
  private Loopback() {}

  public static boolean has(SocketAddress client) {
    var address = NetUtil.createByteArrayFromIpAddressString(String.valueOf(client.hostAddress()));
    try {
      return address != null && InetAddress.getByAddress(address).isLoopbackAddress();
    } catch (UnknownHostException impossible) {
      return false;
    }
  }
}
