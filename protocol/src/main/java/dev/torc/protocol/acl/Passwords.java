package dev.torc.protocol.acl;

import dev.torc.protocol.Bytes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;

/**
 * Passwords are kept as Redis keeps them: the SHA-256 in hexadecimal digits. So users can move between the two. A hash
 * without salt protects a password only if it is long, and {@code ACL GENPASS} makes such ones.
 */
public final class Passwords {
  private static final int DIGITS = 64;

  private Passwords() {}

  public static Bytes hash(Bytes password) {
    try {
      var digest = MessageDigest.getInstance("SHA-256").digest(password.array());
      return Bytes.of(HexFormat.of().formatHex(digest));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("each Java has SHA-256", impossible);
    }
  }

  static boolean isHash(Bytes text) {
    if (text.size() != DIGITS) {
      return false;
    }
    for (byte b : text.array()) {
      if ((b < '0' || b > '9') && (b < 'a' || b > 'f')) {
        return false;
      }
    }
    return true;
  }

  /** The time does not depend on how much of a hash is right, nor on which one fits. */
  static boolean isAmong(Bytes hash, List<Bytes> known) {
    boolean found = false;
    for (var one : known) {
      found |= MessageDigest.isEqual(one.array(), hash.array());
    }
    return found;
  }

  /** The rules of a user that has this password alone. With an empty one, any password is accepted. */
  public static List<Bytes> only(Bytes password) {
    return List.of(Bytes.of("resetpass"),
        password.size() == 0 ? Bytes.of("nopass") : Texts.prefixed(">", password));
  }

  /** The same rules with hashes in place of passwords. No other form leaves the node that a client sent it to. */
  static List<Bytes> hidden(List<Bytes> rules) {
    return rules.stream().map(rule -> {
      boolean isAdded = rule.size() > 0 && rule.at(0) == '>';
      return isAdded || rule.size() > 0 && rule.at(0) == '<'
          ? Bytes.of((isAdded ? "#" : "!") + hash(rule.slice(1, rule.size())).text())
          : rule;
    }).toList();
  }
}
