package dev.torc.verticles.client.connection;

import dev.torc.protocol.Bytes;
import java.util.ArrayDeque;
import java.util.List;

/**
 * What this node has refused to users lately, for ACL LOG. Entries that differ only in their time are one entry, as in
 * Redis. All event loops share one object.
 */
public final class AclLog {
  public static final int MOST_ENTRIES = 128;
  private static final long SAME_MILLIS = 60_000;
  private static final int MOST_BYTES = 256;

  /** Why a client was refused. */
  public enum Reason {
    AUTH,
    COMMAND,
    KEY,
    CHANNEL
  }

  /** When a client was refused. */
  public enum Moment {
    /** At a command of its own. */
    TOPLEVEL,
    /** At a command of a transaction. */
    MULTI,
    /** At a command of a script. */
    LUA
  }

  /**
   * @param object the command or the key
   * @param client the client's line in CLIENT LIST
   */
  public record Entry(long id, Reason reason, Moment moment, Bytes object, Bytes user, String client, int count,
      long firstMillis,
      long lastMillis) {
    private boolean isLike(Reason otherReason, Moment otherMoment, Bytes otherObject, Bytes otherUser, long now) {
      return reason == otherReason && moment == otherMoment && object.equals(otherObject) && user.equals(otherUser)
          && now - lastMillis < SAME_MILLIS;
    }
  }

  private final ArrayDeque<Entry> entries = new ArrayDeque<>();
  private final long[] counts = new long[Reason.values().length];
  private long nextId;

  public synchronized void add(Reason reason, Moment moment, Bytes object, Bytes user, String client, long nowMillis) {
    counts[reason.ordinal()]++;
    var shortObject = cut(object);
    var shortUser = cut(user);
    var same = entries.stream().filter(entry -> entry.isLike(reason, moment, shortObject, shortUser, nowMillis))
        .findFirst();
    same.ifPresent(entries::remove);
    entries.addFirst(same.map(
        entry -> new Entry(entry.id, reason, moment, shortObject, shortUser, client, entry.count + 1, entry.firstMillis,
            nowMillis))
        .orElseGet(() -> new Entry(nextId++, reason, moment, shortObject, shortUser, client, 1, nowMillis, nowMillis)));
    if (entries.size() > MOST_ENTRIES) {
      entries.removeLast();
    }
  }

  private static Bytes cut(Bytes text) {
    return text.size() <= MOST_BYTES ? text : text.slice(0, MOST_BYTES);
  }

  /** The latest first. */
  public synchronized List<Entry> latest(int count) {
    return entries.stream().limit(count).toList();
  }

  /** How often a client was refused for this reason, since the start of the node. */
  public synchronized long count(Reason reason) {
    return counts[reason.ordinal()];
  }

  public synchronized void clear() {
    entries.clear();
  }
}
