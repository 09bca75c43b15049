package dev.torc.verticles.client.connection;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.path.request.Identity;
import dev.torc.cluster.pubsub.broadcast.Message;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Passes invalidations to the connection that CLIENT TRACKING REDIRECT has named, on this node or another one. Any
 * thread may use it.
 */
public final class Redirects {
  private static final RespValue CHANNEL = RespValue.bulk("__redis__:invalidate");

  /** Sends a message to all nodes. */
  public interface Outlet {
    /** @param isReceived gets false on any thread if no node has the connection */
    void send(Message message, Consumer<Boolean> isReceived);
  }

  /** A connection of this node that a client of another one has named. */
  private record Named(long id, NodeId by) {}

  private final ClientRegistry clients;
  private final Set<Named> named = ConcurrentHashMap.newKeySet();
  private volatile Outlet outlet = (message, isReceived) -> isReceived.accept(false);

  Redirects(ClientRegistry clients) {
    this.clients = clients;
  }

  public void connect(Outlet others) {
    outlet = others;
  }

  /** A user with restricted rights cannot send messages to the connections of other users. Empty for any user. */
  public static Optional<Bytes> owner(Identity of) {
    return of.isUnrestricted() ? Optional.empty() : Optional.of(of.user().name());
  }

  Optional<ClientConnection> find(long id, Optional<Bytes> owner) {
    return clients.find(id).filter(it -> owner.map(it.session().identity().user().name()::equals).orElse(true));
  }

  /** A client of another node names a connection. Returns whether this node has it. */
  public boolean onNamed(long id, Optional<Bytes> owner, NodeId by) {
    boolean isHere = find(id, owner).isPresent();
    if (isHere) {
      named.add(new Named(id, by));
    }
    return isHere;
  }

  /** The open connections that clients of other nodes have named. */
  public List<ClientConnection> named() {
    named.removeIf(it -> clients.find(it.id).isEmpty());
    return named.stream().flatMap(it -> clients.find(it.id).stream()).toList();
  }

  /** Invalidates everything for the connections that clients of this node have named. */
  public void onSilent(NodeId node) {
    named.stream().filter(it -> it.by.equals(node)).flatMap(it -> clients.find(it.id).stream())
        .forEach(to -> to.loop().run(() -> deliver(to, Optional.empty(), () -> {})));
  }

  /**
   * @param names empty for everything
   * @param isElsewhere whether another node has the connection
   * @param onBroken follows on any thread if the connection has ended
   */
  void send(long id, boolean isElsewhere, Optional<Bytes> owner, Optional<List<Bytes>> names, Runnable onBroken) {
    if (isElsewhere) {
      var text = new ByteWriter(64).optional(owner, (name, out) -> out.bytes(name))
          .optional(names, (all, out) -> out.all(all, (name, to) -> to.bytes(name)));
      outlet.send(new Message(Message.Kind.INVALIDATION, BigEndian.of(id), text.finish()), isReceived -> {
        if (!isReceived) {
          onBroken.run();
        }
      });
    } else {
      find(id, owner).ifPresentOrElse(to -> to.loop().run(() -> deliver(to, names, onBroken)), onBroken);
    }
  }

  /** Takes the message of another node at once, because an early invalidation does no harm. */
  public boolean onSent(Message message) {
    var in = new ByteReader(message.text().array());
    var target = find(BigEndian.read(message.name()), in.optional(ByteReader::bytes));
    var names = in.optional(all -> all.all(ByteReader::bytes));
    target.ifPresent(to -> to.loop().run(() -> deliver(to, names, () -> {})));
    return target.isPresent();
  }

  /** With RESP2, a connection gets invalidations only while it listens to a channel. */
  private static void deliver(ClientConnection to, Optional<List<Bytes>> names, Runnable onBroken) {
    if (to.isLeaving()) {
      onBroken.run();
    } else if (to.session().version() == RespVersion.RESP3) {
      to.messages().push(invalidation(names));
    } else if (to.mayOnlyListen()) {
      to.messages().push(Channels.push(PubSubCommand.Kind.CHANNEL, "message", CHANNEL, keys(names)));
    }
  }

  /** In RESP3. */
  static RespValue invalidation(Optional<List<Bytes>> names) {
    return new RespValue.Push(List.of(RespValue.bulk("invalidate"), keys(names)));
  }

  private static RespValue keys(Optional<List<Bytes>> names) {
    return names.<RespValue>map(RespValue::bulks).orElse(RespValue.NIL);
  }
}
