package dev.torc.cluster.network.wire.bytes;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import java.util.Arrays;
import java.util.Base64;
import java.util.zip.CRC32C;

/**
 * A text form for data that clients store and return unchanged. It only contains letters, digits, {@code -} and {@code
 * _}, so it needs no quoting in shells, URLs and JSON. It is Base64url without padding of:
 *
 * <pre>
 * kind (1 byte) body CRC32C (4 bytes, over the subject, the kind and the body)
 * </pre>
 *
 * The checksum finds a text that is cut off, mistyped or of another subject. It is not a signature: a client can forge
 * it.
 */
public final class SealedText {
  /** A longer text is refused without decoding. */
  public static final int MAX_CHARS = 64 * 1024;
  private static final int CHECK_BYTES = 4;

  /** The kind of the body. */
  public enum Kind {
    CONTEXT("context"),
    SESSION("session token");

    private final String text;

    Kind(String text) {
      this.text = text;
    }

    /** For error texts. */
    public String text() {
      return text;
    }
  }

  private SealedText() {}

  /** @param subject what the text is about: the key, or empty */
  public static Bytes write(Kind kind, ByteWriter body, Bytes subject) {
    var out = new ByteWriter(1 + body.size() + CHECK_BYTES);
    out.u8(kind.ordinal() + 1).raw(body.buffer(), 0, body.size());
    out.i32(check(subject, out.buffer(), out.size()));
    return Bytes.of(Base64.getUrlEncoder().withoutPadding().encode(out.toArray()));
  }

  /**
   * Returns the body.
   *
   * @throws MalformedException with the reason, if the text is not of this kind and subject
   */
  public static ByteReader read(Kind kind, Bytes text, Bytes subject) {
    if (text.size() > MAX_CHARS) {
      throw new MalformedException("a " + kind.text() + " of " + text.size() + " bytes, allowed is " + MAX_CHARS);
    }
    var bytes = decoded(text);
    if (bytes.length < 1 + CHECK_BYTES) {
      throw new MalformedException("the " + kind.text() + " is cut off");
    }
    for (var other : Kind.values()) {
      if (other != kind && bytes[0] == other.ordinal() + 1) {
        throw new MalformedException("this is a " + other.text() + ", not a " + kind.text());
      }
    }
    int end = bytes.length - CHECK_BYTES;
    if (bytes[0] != kind.ordinal() + 1
        || new ByteReader(bytes, end, bytes.length).i32() != check(subject, bytes, end)) {
      throw new MalformedException("the " + kind.text() + " is damaged" + (subject.size() == 0
          ? ""
          : ", or it is one of another key"));
    }
    return new ByteReader(bytes, 1, end);
  }

  /**
   * The last letter has unused bits, so several texts would decode to the same bytes. Only the text that was written is
   * accepted.
   */
  private static byte[] decoded(Bytes text) {
    try {
      byte[] bytes = Base64.getUrlDecoder().decode(text.array());
      if (Arrays.equals(Base64.getUrlEncoder().withoutPadding().encode(bytes), text.array())) {
        return bytes;
      }
    } catch (IllegalArgumentException other) {
      throw new MalformedException("not base64url");
    }
    throw new MalformedException("the text is damaged");
  }

  private static int check(Bytes subject, byte[] bytes, int end) {
    var crc = new CRC32C();
    crc.update(Arrays.copyOf(subject.array(), subject.size() + 1));
    crc.update(bytes, 0, end);
    return (int) crc.getValue();
  }
}
