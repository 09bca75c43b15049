package dev.torc.protocol;

import com.dynatrace.hash4j.hashing.Hashing;
import java.util.HexFormat;

/**
 * XXH3 with 64 bits, seed 0 and the default secret. DIGEST returns it, and IFDEQ and IFDNE compare it. It is not a
 * cryptographic hash.
 */
public final class Xxh3 {
  private Xxh3() {}

  public static long hash(Bytes value) {
    return hash(value.array());
  }

  public static long hash(byte[] input) {
    return Hashing.xxh3_64().hashBytesToLong(input);
  }

  /** 16 hexadecimal digits in lower case. */
  public static String hex(Bytes value) {
    return HexFormat.of().toHexDigits(hash(value));
  }
}
