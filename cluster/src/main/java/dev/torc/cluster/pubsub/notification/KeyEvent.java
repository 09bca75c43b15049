package dev.torc.cluster.pubsub.notification;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.pubsub.broadcast.Message;
import dev.torc.commands.run.KeyspaceEvent;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Something that has happened to a key. The interpreter names the events of its commands, and this class those of plain
 * writes.
 */
public record KeyEvent(Kind kind, Key key) {
  /** In the place of a number: the letter and the word follow. */
  private static final int NAMED = 255;
  /** The kinds that nodes send as their places in this list: the letter, then the word. */
  private static final List<Kind> NUMBERED = Stream.of("$set", "$setrange", "$setbit", "$incrby", "$incrbyfloat",
      "$append", "gdel", "gexpire", "gpersist", "grename_from", "grename_to", "gcopy_to", "xexpired", "hhset", "hhdel",
      "hhincrby", "hhincrbyfloat", "ssadd", "ssrem", "sspop", "llpush", "lrpush", "llinsert", "llset", "llrem", "zzadd",
      "zzincr", "zzrem", "llpop", "lrpop", "zzpopmin", "zzpopmax")
      .map(text -> new Kind(text.charAt(0), text.substring(1))).toList();

  /**
   * @param letter of its class in {@code notify-keyspace-events}
   * @param word its name in Redis
   */
  public record Kind(char letter, String word) {
    public static final Kind SET = new Kind('$', "set");
    public static final Kind INCRBY = new Kind('$', "incrby");
    public static final Kind DEL = new Kind('g', "del");
    public static final Kind EXPIRE = new Kind('g', "expire");
    public static final Kind EXPIRED = new Kind('x', "expired");
    public static final Kind HSET = new Kind('h', "hset");
  }

  /** An event of the interpreter. */
  public static KeyEvent of(KeyspaceEvent event) {
    return new KeyEvent(new Kind(event.letter(), event.name()), Key.of(event.key().database(), event.key().name()));
  }

  /** The events of a write of a whole key, in the order in which Redis sends them. Empty unless it was applied. */
  public static List<KeyEvent> of(Request request, Outcome outcome) {
    return switch (request) {
      case Request.Write write when outcome instanceof Outcome.Written written && write.content().isTombstone() ->
        written.existed() ? List.of(new KeyEvent(Kind.DEL, write.key())) : List.of();
      case Request.Write write when outcome instanceof Outcome.Written ->
        set(write.key(), write.content(), write.keepsExpiry());
      case Request.Write write when outcome instanceof Outcome.Incremented ->
        List.of(new KeyEvent(Kind.INCRBY, write.key()));
      case Request.Swap swap when outcome instanceof Outcome.Swapped swapped && swapped.isDone() ->
        set(swap.key(), swap.content(), swap.keepsExpiry());
      default -> List.of();
    };
  }

  private static List<KeyEvent> set(Key key, Content content, boolean keepsExpiry) {
    return keepsExpiry || content.expiresAtMillis() == Content.NEVER
        ? List.of(new KeyEvent(Kind.SET, key))
        : List.of(new KeyEvent(Kind.SET, key), new KeyEvent(Kind.EXPIRE, key));
  }

  /** For a key that has expired, the name of the message is the present time. */
  public Message asMessage(long wallMillis) {
    return new Message(Message.Kind.EVENT, kind.equals(Kind.EXPIRED) ? BigEndian.of(wallMillis) : Bytes.EMPTY,
        encoded());
  }

  /** The form that nodes exchange. */
  public Bytes encoded() {
    var out = new ByteWriter(key.bytes().size() + 8);
    if (NUMBERED.contains(kind)) {
      out.u8(NUMBERED.indexOf(kind));
    } else {
      out.u8(NAMED).u8(kind.letter).text(kind.word);
    }
    return Bytes.of(out.put(key).toArray());
  }

  /** @throws MalformedException if {@link #encoded} has not written these bytes */
  public static KeyEvent decode(Bytes encoded) {
    var in = new ByteReader(encoded.array());
    int number = in.u8();
    if (number != NAMED && number >= NUMBERED.size()) {
      throw new MalformedException("an event of number " + number);
    }
    var event = new KeyEvent(number == NAMED ? new Kind((char) in.u8(), in.text()) : NUMBERED.get(number),
        Key.read(in));
    in.end();
    return event;
  }
}
