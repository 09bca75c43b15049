package dev.torc.script.value;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** The hash by which clients name a script. */
public final class Sha1 {
  private Sha1() {}

  /** 40 hexadecimal digits. */
  public static String of(byte[] text) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(text));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("each Java has SHA-1", impossible);
    }
  }
}
