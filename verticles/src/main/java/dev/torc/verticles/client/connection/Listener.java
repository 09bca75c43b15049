package dev.torc.verticles.client.connection;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.User;
import dev.torc.protocol.command.PubSubCommand.Kind;
import dev.torc.protocol.resp.ReplyPipeline;
import dev.torc.protocol.resp.RespBuffer;
import dev.torc.protocol.resp.RespEncoder;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import dev.torc.verticles.client.memory.Reservation;
import dev.torc.verticles.client.memory.SharedMessage;
import dev.torc.verticles.loop.ByteBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;

/**
 * The channels to which one client listens, and the messages that wait to be sent to it. A message follows the reply to
 * the last command that has changed what the client listens to, or that may have sent it. No further reply passes it.
 * So it lies between the confirmations of SUBSCRIBE and UNSUBSCRIBE.
 */
final class Listener {
  /** The entries of a name in the sets of the connection and of the node. */
  private static final int NAME_BYTES = 320;

  /** The version and the confirmation are those of the connection when the message came. */
  private record Waiting(SharedMessage message, RespVersion version, long confirmation) {}

  private final Channels channels;
  private final ClientConnection client;
  private final Map<Kind, SequencedSet<Bytes>> names = new EnumMap<>(Kind.class);
  private final Reservation memory;
  private final Deque<Waiting> messages = new ArrayDeque<>();
  /** A large message that the socket sends without a copy; null if there is none. */
  private SharedMessage sending;
  private int allNames;
  private long bytes;
  private long confirmation = -1;

  /** @param memory takes the names */
  Listener(Channels channels, ClientConnection client, Reservation memory) {
    this.memory = memory;
    this.channels = channels;
    this.client = client;
    for (var kind : Kind.values()) {
      names.put(kind, new LinkedHashSet<>());
    }
  }

  /** @throws NoRoomException if the connection may not keep all these names. It then listens to none of the new ones */
  RespValue listen(Kind kind, List<Bytes> wanted) {
    memory.charge(
        wanted.stream().filter(name -> !names.get(kind).contains(name)).distinct().mapToLong(Listener::bytesOf).sum());
    var replies = new ArrayList<RespValue>();
    for (var name : wanted) {
      if (names.get(kind).add(name)) {
        allNames++;
        channels.add(kind, name, client);
      }
      replies.add(Channels.push(kind, "subscribe", RespValue.bulk(name), RespValue.integer(count(kind))));
    }
    return new RespValue.Several(replies);
  }

  /** @param unwanted empty for all */
  RespValue ignore(Kind kind, List<Bytes> unwanted) {
    var replies = new ArrayList<RespValue>();
    for (var name : unwanted.isEmpty() ? List.copyOf(names.get(kind)) : unwanted) {
      if (names.get(kind).remove(name)) {
        allNames--;
        channels.remove(kind, name, client);
        memory.resize(memory.bytes() - bytesOf(name));
      }
      replies.add(Channels.push(kind, "unsubscribe", RespValue.bulk(name), RespValue.integer(count(kind))));
    }
    if (replies.isEmpty()) {
      replies.add(Channels.push(kind, "unsubscribe", RespValue.NIL, RespValue.integer(count(kind))));
    }
    return new RespValue.Several(replies);
  }

  void ignoreAll() {
    for (var kind : Kind.values()) {
      ignore(kind, List.of());
    }
  }

  /** The connection has ended. */
  void close() {
    ignoreAll();
    memory.close();
    messages.forEach(waiting -> waiting.message.release());
    messages.clear();
    bytes = 0;
    onSent();
  }

  /** As Redis counts: channels and patterns together, and shard channels apart. */
  private int count(Kind kind) {
    return kind == Kind.SHARD ? size(Kind.SHARD) : size(Kind.CHANNEL) + size(Kind.PATTERN);
  }

  int size(Kind kind) {
    return names.get(kind).size();
  }

  boolean has(Kind kind, Bytes name) {
    return names.get(kind).contains(name);
  }

  boolean isActive() { return allNames > 0; }

  /** Whether the user may listen to all of them. */
  boolean isAllowed(User user) {
    return names.entrySet().stream().allMatch(some -> some.getValue().stream()
        .allMatch(name -> user.mayListen(name, some.getKey() == Kind.PATTERN)));
  }

  /** The next messages follow the reply with this ticket. */
  void confirmBy(long ticket) {
    confirmation = ticket;
  }

  void add(SharedMessage message, RespVersion version) {
    messages.add(new Waiting(message, version, confirmation));
    bytes += message.bytes();
  }

  /** The size of the large message that the socket is sending; 0 if there is none. */
  long sendingBytes() {
    return sending == null ? 0 : sending.bytes();
  }

  /** The socket has taken all that was written. */
  void onSent() {
    if (sending != null) {
      sending.release();
      sending = null;
    }
  }

  /** The memory of the messages that wait. */
  long bytes() {
    return bytes;
  }

  /** The last reply that may be written before the next message. */
  long lastTicketBeforeMessages() {
    return messages.isEmpty() ? Long.MAX_VALUE : messages.peek().confirmation;
  }

  /** Writes messages until the buffer has enough. True if there was one. */
  boolean drainTo(RespBuffer out, int enoughBytes, ReplyPipeline replies) {
    if (!replies.isWritten(lastTicketBeforeMessages())) {
      return false;
    }
    while (replies.isWritten(lastTicketBeforeMessages()) && out.wholeSize() < enoughBytes) {
      var next = messages.poll();
      bytes -= next.message.bytes();
      if (next.message.bytes() > ByteBudget.LARGE_BYTES) {
        onSent();
        sending = next.message;
      } else {
        next.message.release();
      }
      RespEncoder.encode(next.message.value(), next.version, out);
    }
    return true;
  }

  private static long bytesOf(Bytes name) {
    return NAME_BYTES + name.size();
  }
}
