package dev.torc.verticles.client.connection;

import dev.torc.cluster.path.request.Identity;
import dev.torc.cluster.pubsub.broadcast.Message;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.ShownCommand;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.protocol.resp.QuotedWord;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.time.SystemClock;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * The clients of this node that have sent MONITOR. Their lines wait as messages of channels do, so a slow reader is
 * closed at the same limits. At the client port, they get the commands of all nodes. Any thread may use it.
 */
public final class Monitors {
  private static final List<Bytes> MONITOR = List.of(Bytes.of("MONITOR"));

  private final Channels channels;
  private final CopyOnWriteArrayList<ClientConnection> clients = new CopyOnWriteArrayList<>();
  /** Null while no other node has a monitor. */
  private volatile Consumer<Message> others;
  /** What the present monitors have been told. */
  private volatile List<String> unreachable = List.of();

  Monitors(Channels channels) {
    this.channels = channels;
  }

  void add(ClientConnection client) {
    clients.addIfAbsent(client);
    unreachable = List.of();
  }

  void remove(ClientConnection client) {
    clients.remove(client);
  }

  /** Whether no node has a monitor for the commands of this one. */
  public boolean isEmpty() {
    return clients.isEmpty() && others == null;
  }

  /** @param outlet null if no other node has a monitor */
  public void forwardTo(Consumer<Message> outlet) {
    others = outlet;
  }

  /** Those that get the commands of all nodes. */
  public List<ClientConnection> ofCluster() {
    return clients.stream().filter(client -> !client.isClusterClient()).toList();
  }

  void onCommand(ClientSession from, CommandSpec spec, List<Bytes> words) {
    ShownCommand.forMonitor(spec, words).ifPresent(shown -> show(from.terms().database(), from.address, shown));
  }

  /** @param source the address of a client, or {@code lua} */
  public void show(int database, String source, ShownCommand shown) {
    var head = head(database, source);
    if (others instanceof Consumer<Message> outlet) {
      outlet.accept(new Message(Message.Kind.COMMAND, Bytes.of(head),
          new ByteWriter(64).all(shown.words(), (word, out) -> out.bytes(word)).bool(shown.isCut()).finish()));
    }
    show(head, shown, clients);
  }

  private static String head(int database, String source) {
    long micros = SystemClock.wallMicros();
    return micros / 1_000_000 + "." + Long.toString(1_000_000 + micros % 1_000_000).substring(1) + " [" + database + " "
        + source + "]";
  }

  /** Each of these nodes is named once, in a line that clients can parse. */
  public void onUnreachable(List<String> nodes) {
    var known = unreachable;
    unreachable = nodes;
    nodes.stream().filter(node -> !known.contains(node)).forEach(node -> show(head(0, "0.0.0.0:0"),
        new ShownCommand(List.of(Bytes.of("ECHO"), Bytes.of("unreachable:" + node)), false), ofCluster()));
  }

  /** A command of another node. */
  public void show(Message message) {
    var in = new ByteReader(message.text().array());
    show(message.name().text(), new ShownCommand(in.all(ByteReader::bytes), in.bool()), ofCluster());
  }

  private void show(String head, ShownCommand shown, List<ClientConnection> to) {
    if (to.isEmpty()) {
      return;
    }
    var line = new StringBuilder(head);
    shown.words().forEach(word -> line.append(' ').append(QuotedWord.of(word)));
    var message = channels.share(RespValue.simple(line.toString()));
    for (var client : to) {
      message.retain();
      client.loop().run(() -> {
        if (client.messages().isMonitor() && maySee(client.session().identity(), shown)) {
          client.messages().push(message);
        } else {
          message.release();
        }
      });
    }
  }

  /** The user of a connection, or its rights, may have changed since MONITOR. */
  private static boolean maySee(Identity identity, ShownCommand shown) {
    return identity.isUnrestricted() || identity.isKnown()
        && identity.user().denial(CommandTable.find(MONITOR), MONITOR).isEmpty() && shown.isVisibleTo(identity.user());
  }
}
