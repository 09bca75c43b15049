package dev.torc.commands.keyspace;

import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;

/**
 * The place of a write with messages or events among such writes of its key. Subscribers get them in this order.
 *
 * @param key a hash of the key
 * @param previousHlc of the last such write before; 0 or an old time if there was none
 */
public record KeyLink(long key, long previousHlc, long hlc) {

  public static KeyLink read(ByteReader in) {
    return new KeyLink(in.i64(), in.i64(), in.i64());
  }

  public void write(ByteWriter out) {
    out.i64(key).i64(previousHlc).i64(hlc);
  }

  /** One link for this write and the next one of its key. */
  public KeyLink join(KeyLink next) {
    return new KeyLink(key, previousHlc, next.hlc);
  }
}
