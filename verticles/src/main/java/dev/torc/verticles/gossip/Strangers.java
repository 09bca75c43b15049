package dev.torc.verticles.gossip;

import dev.torc.cluster.network.message.MemberState;
import dev.torc.verticles.security.OwnMachine;
import io.netty.util.NetUtil;
import io.vertx.core.Vertx;
import io.vertx.core.net.SocketAddress;
import java.util.Arrays;
import java.util.function.BooleanSupplier;

/**
 * The senders that the protected mode refuses at the peer port before the node demands the cluster key. That demand
 * waits until each member has the key. Meanwhile, only this machine and the addresses of members need no proof.
 *
 * @param isProtected whether the protected mode is on at the moment
 */
public record Strangers(SharedView shared, BooleanSupplier isProtected) {

  /** For a sender that has proved nothing, while the key is not demanded. */
  public boolean has(Vertx vertx, SocketAddress sender) {
    var view = shared.current();
    if (!isProtected.getAsBoolean() || OwnMachine.isLoopback(sender.hostAddress()) || !view.users().isOpen()
        || shared.key().hasSecret()) {
      return false;
    }
    byte[] address = bytes(sender.hostAddress());
    var names = HostNames.of(vertx);
    return view.members().stream().filter(member -> member.state() != MemberState.LEFT)
        .map(member -> names.address(member.host()))
        .noneMatch(known -> known.succeeded() && Arrays.equals(bytes(known.result()), address));
  }

  private static byte[] bytes(String address) {
    return NetUtil.createByteArrayFromIpAddressString(String.valueOf(address));
  }
}
