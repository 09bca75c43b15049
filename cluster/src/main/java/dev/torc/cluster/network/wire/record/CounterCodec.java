package dev.torc.cluster.network.wire.record;

import dev.torc.cluster.data.version.Counter;
import dev.torc.cluster.data.version.Tally;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import java.util.OptionalLong;

/**
 * The binary form of a counter.
 *
 * <pre>
 * counter = flags (1) [actor (8) hlc (8) of the start] [start] [ms when the expiry was set] count(tallies) tally…
 *           flags: 1 is a count, 2 has a start value. What is in brackets is only in a count
 *
 * tally   = actor (8) first (8) last total deleted [deleted total]
 *           last: after the first hlc. deleted: 0, or 1 more than the hlc after the first one
 * </pre>
 *
 * Numbers have a variable length. Totals and the start have their sign in the lowest bit.
 */
final class CounterCodec {
  private static final int IS_COUNT = 1;
  private static final int HAS_START = 2;
  private static final int MIN_TALLY_BYTES = 19;

  private CounterCodec() {}

  static void write(Counter counter, ByteWriter out) {
    out.u8((counter.isCount() ? IS_COUNT : 0) | (counter.start().isPresent() ? HAS_START : 0));
    if (counter.isCount()) {
      CausalityCodec.writeDot(counter.started(), out);
      counter.start().ifPresent(start -> writeSigned(start, out));
      out.varint(counter.expirySetMillis());
    }
    out.varint(counter.tallies().size());
    for (var tally : counter.tallies()) {
      writeSigned(tally.total(), out.i64(tally.actor()).i64(tally.first()).varint(tally.last() - tally.first()));
      out.varint(tally.deleted() == 0 ? 0 : tally.deleted() - tally.first() + 1);
      if (tally.deleted() != 0) {
        writeSigned(tally.deletedTotal(), out);
      }
    }
  }

  static Counter read(ByteReader in) {
    int flags = in.u8();
    boolean isCount = (flags & IS_COUNT) != 0;
    if ((flags & ~(IS_COUNT | HAS_START)) != 0 || !isCount && flags != 0) {
      throw new MalformedException("a counter with flags of " + flags);
    }
    var started = isCount ? CausalityCodec.readDot(in) : Counter.NONE.started();
    var start = (flags & HAS_START) != 0 ? OptionalLong.of(readSigned(in)) : OptionalLong.empty();
    long expirySetMillis = isCount ? in.varint() : 0;
    try {
      var tallies = in.all(MIN_TALLY_BYTES, CounterCodec::readTally);
      return new Counter(isCount, started, start, expirySetMillis, tallies);
    } catch (IllegalArgumentException broken) {
      throw new MalformedException(broken.getMessage());
    }
  }

  private static Tally readTally(ByteReader in) {
    long actor = in.i64();
    long first = in.i64();
    long last = first + in.varint();
    long total = readSigned(in);
    long deleted = in.varint();
    return deleted == 0
        ? new Tally(actor, first, last, total, 0, 0)
        : new Tally(actor, first, last, total, first + deleted - 1, readSigned(in));
  }

  private static void writeSigned(long number, ByteWriter out) {
    out.varint(number << 1 ^ number >> Long.SIZE - 1);
  }

  private static long readSigned(ByteReader in) {
    long number = in.varint();
    return number >>> 1 ^ -(number & 1);
  }
}
