package dev.torc.cluster.network.wire.record;

import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.Dot;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;

/**
 * The binary form of dots, of contexts (the vector, then the single dot if there is one), and of the causality of a
 * write.
 */
public final class CausalityCodec {
  private static final int LATEST_ONLY = 1;
  private static final int HAS_TIME = 2;

  private CausalityCodec() {}

  public static void write(Causality causality, ByteWriter out) {
    out.optional(causality.context(), CausalityCodec::writeContext);
    writeContext(causality.seen(), out);
    boolean hasTime = causality.untilMillis() != Causality.ANY_TIME;
    out.u8((causality.latestOnly() ? LATEST_ONLY : 0) | (hasTime ? HAS_TIME : 0));
    if (hasTime) {
      out.varint(causality.untilMillis());
    }
  }

  public static Causality read(ByteReader in) {
    var context = in.optional(CausalityCodec::readContext);
    var seen = readContext(in);
    int flags = in.below(2 * HAS_TIME);
    return new Causality(context, seen, (flags & LATEST_ONLY) != 0,
        (flags & HAS_TIME) == 0 ? Causality.ANY_TIME : in.varint());
  }

  public static void writeContext(Context context, ByteWriter out) {
    RecordCodec.writeVersion(context.version(), out);
    out.optional(context.dot(), CausalityCodec::writeDot);
  }

  public static Context readContext(ByteReader in) {
    var version = RecordCodec.readVersion(in);
    var dot = in.optional(CausalityCodec::readDot);
    try {
      return dot.isEmpty() ? Context.of(version) : new Context(version, dot);
    } catch (IllegalArgumentException covered) {
      throw new MalformedException(covered.getMessage());
    }
  }

  public static ByteWriter writeDot(Dot dot, ByteWriter out) {
    return out.i64(dot.actor()).i64(dot.hlc());
  }

  public static Dot readDot(ByteReader in) {
    return new Dot(in.i64(), in.i64());
  }
}
