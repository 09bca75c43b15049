package dev.torc.verticles.security;

import dev.torc.cluster.membership.gossip.Address;
import io.netty.util.NetUtil;
import io.vertx.core.net.SocketAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;

/**
 * Tells this machine from the others, for the protected mode. The loopback addresses belong to it, and so does the one
 * address to which a node is bound, because such a node has no other. If the node is bound to all addresses, its own
 * ones do not count: the port forwarding of a container may use them for the clients of any machine.
 *
 * @param bind the address on which the node listens
 */
public record OwnMachine(String bind) {

  /** Whether other machines may reach the node. */
  public boolean isExposed() {
    return !bind.equals("localhost") && !isLoopback(bind);
  }

  /** Whether a connection comes from this machine. */
  public boolean has(SocketAddress remote, SocketAddress local) {
    return isLoopback(remote.hostAddress())
        || !Address.isWildcard(bind) && remote.hostAddress() != null
            && remote.hostAddress().equals(local.hostAddress());
  }

  /** Whether a host is this machine. Blocks while it resolves names. */
  public boolean has(String host) throws UnknownHostException {
    var address = InetAddress.getByName(host);
    return address.isLoopbackAddress() || address.equals(InetAddress.getByName(bind));
  }

  /** False for a host name. */
  public static boolean isLoopback(String address) {
    return NetUtil.createInetAddressFromIpAddressString(String.valueOf(address)) instanceof InetAddress it
        && it.isLoopbackAddress();
  }
}
