package dev.torc.cluster.path.order;

import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.path.port.MemoryShare;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Access;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.FunctionCommand;
import dev.torc.protocol.command.ScriptCommand;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The memory that the large replies of a connection hold, from before the value is read until the client has received
 * it.
 */
public final class ReplyHold {
  /** The approximate sizes of values, which all connections of a node share. */
  public interface Sizes {
    /** 0 for a value that is not large. */
    long expected(Bytes key);

    /** The same, but 0 for a value that this node has not seen since its start. */
    long known(Bytes key);

    /** The greatest offset at which a command of this node has changed the string in place; 0 if none is known. */
    long reached(Bytes key);

    void onReached(Bytes key, long offset);
  }

  /** @param refuse answers the command without running it */
  private record Waiting(long bytes, long sinceNanos, int timeouts, Action start, Action refuse) {}

  /** After a start, reads of small values queue too, because their sizes are assumed. That must cause no error. */
  private static final int TIMEOUTS_IF_ASSUMED = 20;

  /** A value that is read may be here twice, because a peer sends it or gets it as a repair. */
  private static final long COPIES = 2;
  /** A full pipeline of commands that make smaller values stays within a few MB. */
  private static final long LEAST_MADE_BYTES = 4 << 10;
  /** An item of an array: its object, and the reference to it. */
  public static final long ITEM_BYTES = 24;

  private final LongSupplier nanos;
  private final MemoryShare share;
  private final Sizes sizes;
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private long expectedBytes;
  private long unsentBytes;
  /** The turns of the budget at the last check, and when the queue has last moved. */
  private long turns;
  private long movedNanos;
  private boolean leaving;
  private boolean closed;

  public ReplyHold(MemoryShare share, Sizes sizes, LongSupplier nanos) {
    this.nanos = nanos;
    this.sizes = sizes;
    this.share = share;
  }

  /** The approximate memory that a read of these keys needs; 0 if it is not large. */
  public long expected(List<Bytes> keys) {
    long bytes = 0;
    for (int i = 0; i < keys.size(); i++) {
      bytes += sizes.expected(keys.get(i));
    }
    return toRead(bytes);
  }

  /** The approximate memory that a read of values of this size needs. */
  public long toRead(long valueBytes) {
    return Math.min(COPIES * valueBytes, share.limitBytes());
  }

  /**
   * The approximate memory for the values that a command reads or makes; 0 if they are not large. An ordered command
   * holds the old and the new value of its keys, however short its reply is. A plain write holds only its arguments.
   */
  public long expected(Command command) {
    if (command.access() != Access.WRITE) {
      return expected(command.keys());
    }
    if (!(command instanceof StrongCommand || command instanceof ScriptCommand || command instanceof FunctionCommand
        || command instanceof DataCommand.BitOp)) {
      return 0;
    }
    return withKnown(madeBytes(offsetOf(command)), command);
  }

  private long withKnown(long madeBytes, Command command) {
    return Math.min(COPIES * (madeBytes + knownBytes(command)), share.limitBytes());
  }

  /** The size of the large values that this node has seen at the keys of the command. */
  public long knownBytes(Command command) {
    var keys = command.keys();
    long bytes = 0;
    for (int i = 0; i < keys.size(); i++) {
      bytes += sizes.known(keys.get(i));
    }
    return bytes;
  }

  /**
   * The same for an ordered command. If it uses a part of a string, only its executor holds the rest, within its own
   * limits. So just the growth counts.
   */
  public long expectedOfOrdered(Command command) {
    if (!usesPart(command)) {
      // Only a read that returns strings replaces an assumed size, so no other one may follow it.
      return command.access() == Access.WRITE || OrderedSizes.returnsStrings(command)
          ? expected(command)
          : withKnown(0, command);
    }
    long offset = offsetOf(command);
    return offset == 0
        ? 0
        : Math.min(COPIES * madeBytes(offset - sizes.reached(command.keys().getFirst())), share.limitBytes());
  }

  /** Called with each reply of a command for which memory was reserved. */
  public void onReply(Command command, RespValue reply) {
    long offset = offsetOf(command);
    if (offset > 0 && !(reply instanceof RespValue.Error)) {
      sizes.onReached(command.keys().getFirst(), offset);
    }
  }

  static boolean usesPart(Command command) {
    return command instanceof StrongCommand.SetBitFields || command instanceof StrongCommand.SetRange
        || command instanceof StrongCommand.Append || command instanceof StrongCommand.Expire
        || command instanceof DataCommand.GetBit || command instanceof DataCommand.GetBitFields
        || command instanceof DataCommand.StrLen || command instanceof DataCommand.Ttl
        || (command instanceof DataCommand.GetRange range && (range.start() < 0) == (range.end() < 0)
            && range.end() - range.start() < LEAST_MADE_BYTES);
  }

  /** Up to where the command lets its string grow, apart from its arguments. */
  private static long offsetOf(Command command) {
    long offset = command instanceof StrongCommand.SetRange range ? range.offset() : 0;
    if (command instanceof StrongCommand.SetBitFields bits) {
      for (var step : bits.steps()) {
        offset = Math.max(offset, step.field().offset() >>> 3);
      }
    }
    return offset;
  }

  private long madeBytes(long growth) {
    return growth < LEAST_MADE_BYTES ? 0 : Math.min(growth, share.limitBytes());
  }

  public static long bytesOf(RespValue reply) {
    if (reply instanceof RespValue.Bulk bulk) {
      return bulk.bytes().size();
    }
    return reply == RespValue.OK || reply == RespValue.NIL ? 0 : bytesOfOther(reply);
  }

  private static long bytesOfOther(RespValue reply) {
    return switch (reply) {
      case RespValue.Encoded encoded -> encoded.bytes().size();
      case RespValue.Verbatim text -> text.bytes().size();
      case RespValue.Simple simple -> simple.text().length();
      case RespValue.Error error -> error.text().length();
      case RespValue.BigNumber number -> number.digits().length();
      default -> {
        var items = items(reply);
        long bytes = 0;
        for (int i = 0; i < items.size(); i++) {
          bytes += bytesOf(items.get(i));
        }
        yield bytes;
      }
    };
  }

  /** The memory of the objects of a reply, without its texts. */
  public static long overheadOf(RespValue reply) {
    if (reply instanceof RespValue.Bulk || reply == RespValue.OK || reply == RespValue.NIL) {
      return 0;
    }
    var items = items(reply);
    long bytes = ITEM_BYTES * items.size();
    for (int i = 0; i < items.size(); i++) {
      bytes += overheadOf(items.get(i));
    }
    return bytes;
  }

  private static List<RespValue> items(RespValue reply) {
    return switch (reply) {
      case RespValue.Array array -> array.items();
      case RespValue.Push push -> push.items();
      case RespValue.Several several -> several.replies();
      case RespValue.SetReply set -> set.items();
      case RespValue.Pairs pairs -> pairs.firstsAndSeconds();
      case RespValue.MapReply map -> map.keysAndValues();
      case RespValue.Keyed keyed -> keyed.keysAndValues();
      default -> List.of();
    };
  }

  /**
   * Whether there is room for a large reply whose size was not known before. Such replies may exceed the limit, because
   * they exist already. Once the other connections hold a multiple of the limit, there is no room.
   *
   * @param times that multiple
   * @param overheadBytes that of the connection's earlier replies. Its limit for unread replies counts only their texts
   */
  public boolean admits(int times, long overheadBytes) {
    return share.othersHeld() + overheadBytes <= times * share.limitBytes();
  }

  /**
   * Runs the read now, or when there is room for its values. If the client disconnects first, the read is refused.
   */
  public void start(Command command, long bytes, Action start, Action refuse) {
    if (bytes == 0 && waiting.isEmpty()) {
      start.run();
      return;
    }
    int timeouts = bytes > 0 && command.onlyReads() && knownBytes(command) == 0 ? TIMEOUTS_IF_ASSUMED : 1;
    await(new Waiting(bytes, nanos.getAsLong(), timeouts, start, refuse));
  }

  /**
   * The same for a read that has started without memory, and has found large values. A whole pipeline of such reads may
   * have started, so each waits as long as one of an assumed size.
   */
  public void resume(long bytes, Action resume, Action refuse) {
    await(new Waiting(bytes, nanos.getAsLong(), TIMEOUTS_IF_ASSUMED, resume, refuse));
  }

  private void await(Waiting read) {
    if (closed) {
      read.refuse.run();
    } else {
      if (waiting.isEmpty()) {
        movedNanos = read.sinceNanos;
        turns = share.turns();
      }
      waiting.add(read);
      startWaiting();
    }
  }

  /**
   * Refuses reads whose queue has stood still for this long, or for longer if no value of theirs is known to be large.
   * A queue that moves is only slow, and each read in it gets its turn.
   */
  public void refuseAfter(long millis) {
    long now = nanos.getAsLong();
    if (share.turns() != turns) {
      turns = share.turns();
      movedNanos = now;
    }
    while (!waiting.isEmpty() && Math.min(now - waiting.peek().sinceNanos, now - movedNanos) >= millis * 1_000_000
        * waiting.peek().timeouts) {
      waiting.poll().refuse.run();
    }
    if (waiting.isEmpty()) {
      share.raise(0, false);
    }
  }

  /**
   * The client has not read its earlier replies, which only the system holds. So it may never read the next one. It
   * gives up its turn until {@link #startWaiting} is called.
   */
  public void letOthersPass() {
    share.raise(0, false);
  }

  /** The memory that the next read waits for; 0 if none waits. */
  public long wantedBytes() {
    return waiting.isEmpty() ? 0 : waiting.peek().bytes;
  }

  /** Called when room was granted or has become free. */
  public void startWaiting() {
    while (!waiting.isEmpty()) {
      long bytes = waiting.peek().bytes;
      // One read of a medium size never waits for other clients. Only a pipeline of them does.
      boolean isFree = expectedBytes == 0 && bytes > 0 && bytes <= COPIES * MemoryShare.LARGE_BYTES;
      if (!(isFree ? share.raise(0, false) : mayHold(heldBytes() + bytes))) {
        return;
      }
      expectedBytes += bytes;
      movedNanos = nanos.getAsLong();
      waiting.poll().start.run();
    }
  }

  /** A client with large unread replies may never read them. So it gets only memory for which no other client waits. */
  private boolean mayHold(long bytes) {
    return leaving && unsentBytes > 0
        ? !share.isAnyWaiting() && share.raiseNow(bytes)
        : share.raise(bytes, expectedBytes == 0 && share.held() > 0);
  }

  /** The memory of reads that run, or are about to run. */
  public long expectedBytes() {
    return expectedBytes;
  }

  public boolean waits() {
    return !waiting.isEmpty();
  }

  /** @param bytes the estimate with which the read started */
  public void onRead(long bytes) {
    expectedBytes -= bytes;
  }

  /**
   * @param unsent the bytes of replies that are known and not sent
   * @param isLeaving whether some of them are being sent
   */
  public void onUnsent(long unsent, boolean isLeaving) {
    leaving = isLeaving;
    long large = unsent > MemoryShare.LARGE_BYTES ? unsent : 0;
    if (large == unsentBytes && large == 0 && expectedBytes == 0 && share.held() == 0 && waiting.isEmpty()) {
      return;
    }
    unsentBytes = large;
    share.become(heldBytes());
    startWaiting();
  }

  /** Whether the unsent replies of this connection alone reach the limit. */
  public boolean isFull() {
    return unsentBytes >= share.limitBytes();
  }

  public boolean holds() {
    return unsentBytes > 0;
  }

  /**
   * Whether all clients together hold more than the limit. Small replies are not reserved in advance, so this can
   * happen.
   */
  public boolean isOverLimit() { return share.isOverLimit(); }

  public long sharedBytes() {
    return share.held();
  }

  public void close() {
    closed = true;
    share.close();
    refuseAfter(0);
  }

  private long heldBytes() {
    return expectedBytes + unsentBytes;
  }
}
