package dev.torc.client;

import io.vertx.core.Promise;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** One request of a user, through all its attempts. Its creator fills it, and then only the event loop uses it. */
final class ClientCall {
  static final int NO_SLOT = -1;

  /** What the client may do if an attempt has no known outcome. */
  enum Safety {
    /** It changes nothing, so it may be sent to several nodes at once. */
    READ,
    /** It stores given values, so it may be applied again, once no earlier attempt can be applied any more. */
    IDEMPOTENT,
    /** It has an id, by which the replicas find a repetition. */
    EXACTLY_ONCE,
    /** It is not repeated. */
    AT_MOST_ONCE
  }

  /** A node answers the commands of a connection in their order. So commands that wait longer have their own. */
  enum Lane {
    PLAIN,
    ORDERED,
    /** Reads whose changes the node reports. */
    TRACKED,
    /** Questions about the ring, and whether a node answers. */
    CONTROL,
    /** One request at a time on each connection: for those that block, and those of sessions. */
    EXCLUSIVE
  }

  byte[][] words;
  Safety safety;
  /** The words of a write that names no level, and stores given values; null for other calls. */
  Function<DefaultLevel, byte[][]> wordsAtDefault;
  final int slot;
  final long timeoutNanos;
  final Promise<TorcReply> result = NodeSocket.promise();
  Lane lane;
  /** The commands that each attempt sends before and after the words. */
  List<byte[][]> before = List.of();
  List<byte[][]> after = List.of();
  /** If one of so many first commands fails, the others run without its effect. */
  int guards;
  /** Gets the replies to the commands after the words, for each attempt. */
  Consumer<List<TorcReply>> onAfter;
  /** The text of its EVALSHA, until the client has stored it in the cluster; else null. */
  byte[] script;
  /** Whether a node may hold it back for long. */
  boolean blocks;
  /** Whether it ends a lock or serves an open call, so that it is sent while the client closes. */
  boolean isCleanup;
  /** Whether its user waits no longer. An attempt that may have taken an element still needs its reply. */
  boolean isCancelled;

  long bytes;
  long startNanos;
  /** When the dispatcher looks at it again. */
  long wakeNanos;
  /** Its place among the open calls; -1 before and after. */
  int place = -1;
  int attempts;
  /** The attempts that have no outcome yet. */
  int underWay;
  /** The attempts that may have been applied. */
  int doubts;
  /** Of the last attempt; null before the first one. */
  KnownNode node;
  NodeSocket socket;
  /** The id and the deadline of KV.ONCE; null before the first attempt. */
  byte[] id;
  long deadlineMillis;
  /** Of a plain write: when the time in UNTIL of the last attempt has passed. */
  long untilNanos;
  /** Why the last attempt has failed; null if none has. */
  Throwable trouble;

  /** @param key null if it has none */
  ClientCall(byte[][] words, byte[] key, Safety safety, Duration timeout) {
    this.words = words;
    this.safety = safety;
    this.slot = key == null ? NO_SLOT : ClientRing.slotOf(key);
    this.timeoutNanos = timeout.toNanos();
    this.lane = safety == Safety.READ || safety == Safety.IDEMPOTENT ? Lane.PLAIN : Lane.ORDERED;
  }

  /**
   * A write that is certainly ordered needs no UNTIL, so its repetition does not wait. An id without UNTIL orders the
   * write also if the level has changed meanwhile. Once an attempt may have been applied, the words stay the same.
   */
  void follow(DefaultLevel level) {
    if (wordsAtDefault != null && doubts == 0) {
      words = wordsAtDefault.apply(level);
      safety = level == DefaultLevel.STRONG ? Safety.EXACTLY_ONCE : Safety.IDEMPOTENT;
    }
  }

  long argumentBytes() {
    long sum = bytesOf(words);
    for (int i = 0; i < before.size(); i++) {
      sum += bytesOf(before.get(i));
    }
    return sum;
  }

  private static long bytesOf(byte[][] command) {
    long sum = 0;
    for (var word : command) {
      sum += word.length;
    }
    return sum;
  }

  boolean isOpen() { return place >= 0; }

  long leftNanos(long nowNanos) {
    return timeoutNanos - (nowNanos - startNanos);
  }

  /** The error if the call ends now, without a reply. */
  TorcException failure(String why, Throwable cause) {
    var message = cause == null ? why : why + "; the last error: " + cause.getMessage();
    if (message.contains("level sloppy")) {
      message += ". A replica that reaches no other node serves only the level ONE: use at(Consistency.ONE)";
    }
    return safety != Safety.READ && doubts + underWay > 0
        ? new TorcException.Uncertain("the write may be applied: " + message, cause)
        : new TorcException.Unavailable(message, cause);
  }
}
