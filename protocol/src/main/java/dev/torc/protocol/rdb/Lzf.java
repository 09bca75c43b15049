package dev.torc.protocol.rdb;

import java.util.Optional;

/** The compression that Redis uses in dumps for strings of more than 20 bytes. Torc can only decompress it. */
final class Lzf {
  /**
   * A reference of 3 bytes can expand to at most 264 bytes. If the declared size is more than 88 times the input, it is
   * wrong, and no memory is allocated.
   */
  static final long MOST_TIMES = 88;

  private Lzf() {}

  /**
   * Empty if the input is damaged, or if its expanded size is not exactly {@code size}.
   *
   * @param size within the caller's limit, because the input can declare any size
   */
  static Optional<byte[]> expand(byte[] in, int from, int to, int size) {
    var out = new byte[size];
    int written = 0;
    int at = from;
    while (at < to) {
      int control = in[at++] & 0xff;
      if (control < 32) {
        int literals = control + 1;
        if (at + literals > to || written + literals > size) {
          return Optional.empty();
        }
        System.arraycopy(in, at, out, written, literals);
        at += literals;
        written += literals;
        continue;
      }
      int length = control >> 5;
      int more = length == 7 ? 2 : 1;
      if (at + more > to) {
        return Optional.empty();
      }
      if (length == 7) {
        length += in[at++] & 0xff;
      }
      int source = written - ((control & 31) << 8) - (in[at++] & 0xff) - 1;
      length += 2;
      if (source < 0 || written + length > size) {
        return Optional.empty();
      }
      for (int i = 0; i < length; i++) {
        out[written++] = out[source++];
      }
    }
    return written == size ? Optional.of(out) : Optional.empty();
  }
}
