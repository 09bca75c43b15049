package dev.torc.verticles.client.connection;

import dev.torc.cluster.path.request.Identity;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.protocol.resp.QuotedWord;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.meter.ShownCommand;
import dev.torc.verticles.time.SystemClock;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The clients of this node that have sent MONITOR. Their lines wait as messages of channels do, so a slow reader is
 * closed at the same limits. Any thread may use it.
 */
final class Monitors {
  private static final int MOST_WORDS = 128;
  private static final int MOST_WORD_BYTES = 1_024;
  private static final List<Bytes> MONITOR = List.of(Bytes.of("MONITOR"));

  private final Channels channels;
  private final CopyOnWriteArrayList<ClientConnection> clients = new CopyOnWriteArrayList<>();

  Monitors(Channels channels) {
    this.channels = channels;
  }

  void add(ClientConnection client) {
    clients.addIfAbsent(client);
  }

  void remove(ClientConnection client) {
    clients.remove(client);
  }

  boolean isEmpty() { return clients.isEmpty(); }

  /** As in Redis, the commands of administrators are not shown. */
  void onCommand(ClientSession from, CommandSpec spec, List<Bytes> words) {
    if (spec.flags().contains("admin")) {
      return;
    }
    var shown = ShownCommand.of(spec.name(), words, MOST_WORDS, MOST_WORD_BYTES);
    long micros = SystemClock.wallMicros();
    var line = new StringBuilder().append(micros / 1_000_000).append('.')
        .append(Long.toString(1_000_000 + micros % 1_000_000).substring(1)).append(" [")
        .append(from.terms().database()).append(' ').append(from.address).append(']');
    shown.words().forEach(word -> line.append(' ').append(QuotedWord.of(word)));
    var message = channels.share(RespValue.simple(line.toString()));
    for (var client : clients) {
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
