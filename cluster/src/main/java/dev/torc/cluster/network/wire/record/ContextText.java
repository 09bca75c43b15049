package dev.torc.cluster.network.wire.record;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.network.wire.bytes.SealedText;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;

/** A context as text for clients: a {@link SealedText} for its key. The empty text is {@link Context#NOTHING}. */
public final class ContextText {
  private ContextText() {}

  public static Bytes write(Context context, Key key) {
    if (context.isNothing()) {
      return Bytes.EMPTY;
    }
    var body = new ByteWriter(18 + 16 * context.version().size());
    CausalityCodec.writeContext(context, body);
    return SealedText.write(SealedText.Kind.CONTEXT, body, subject(key));
  }

  /** In database 0 only the key's bytes. Programs may hold contexts of that form for any time. */
  private static Bytes subject(Key key) {
    return key.database() == 0 ? key.bytes() : Bytes.of(new ByteWriter(8 + key.bytes().size()).put(key).toArray());
  }

  /** The result of reading a client's text. */
  public sealed interface Reading {}

  public record Good(Context context) implements Reading {}

  /** @param error what is wrong with the text */
  public record Bad(String error) implements Reading {}

  /** Never throws, whatever the text is. */
  public static Reading read(Bytes text, Key key) {
    if (text.size() == 0) {
      return new Good(Context.NOTHING);
    }
    try {
      var in = SealedText.read(SealedText.Kind.CONTEXT, text, subject(key));
      var context = CausalityCodec.readContext(in);
      in.end();
      return new Good(context);
    } catch (MalformedException malformed) {
      return new Bad(malformed.getMessage());
    }
  }
}
