package dev.torc.cluster.path.port;

import dev.torc.cluster.data.key.Key;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import java.util.List;

/**
 * A waiting client that others keep overtaking. It takes a place in the lines of all nodes.
 *
 * @param sinceMicros when it has begun to wait, in wall time
 * @param group of the clients with which it competes
 * @param keys empty if it waits no more
 */
public record Precedence(long client, long sinceMicros, Bytes group, List<Key> keys) {
  public static Precedence read(ByteReader in) {
    return new Precedence(in.varint(), in.varint(), in.bytes(), in.all(Key::read));
  }

  public ByteWriter write(ByteWriter out) {
    return out.varint(client).varint(sinceMicros).bytes(group).all(keys, (key, to) -> to.put(key));
  }
}
