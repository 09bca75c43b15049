package dev.torc.verticles.security;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteWriter;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.spec.NamedParameterSpec;
import java.security.spec.XECPrivateKeySpec;
import java.security.spec.XECPublicKeySpec;
import java.util.Optional;
import javax.crypto.KeyAgreement;

/**
 * One side of a key exchange that succeeds only if both sides have the same secret: CPace with X25519 and SHA-512
 * (draft-irtf-cfrg-cpace). It is Diffie-Hellman whose generator follows from the secret. A share is a random point for
 * any secret. So a listener cannot test guesses of the secret, and an impostor tests one guess for each share.
 *
 * <p>
 * The time to compute a generator depends on its input. So the input contains nothing that the other side chooses.
 */
final class Cpace {
  static final int SHARE_BYTES = 32;
  private static final byte[] DOMAIN = "CPace255".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] CHANNEL = "torc peers".getBytes(StandardCharsets.US_ASCII);
  private static final int HASH_BLOCK_BYTES = 128;
  private static final BigInteger P = BigInteger.TWO.pow(255).subtract(BigInteger.valueOf(19));
  private static final BigInteger A = BigInteger.valueOf(486_662);

  private final byte[] scalar = new byte[SHARE_BYTES];
  private final byte[] share;

  Cpace(String secret, SecureRandom random) {
    random.nextBytes(scalar);
    share = multiplied(generator(secret.getBytes(StandardCharsets.UTF_8), CHANNEL, new byte[0])).orElseThrow();
  }

  /** What the other side gets. */
  byte[] share() {
    return share.clone();
  }

  /** The point that both sides compute if they have the same secret. Empty for a share of low order. */
  Optional<byte[]> agree(byte[] otherShare) {
    return multiplied(number(otherShare));
  }

  private Optional<byte[]> multiplied(BigInteger point) {
    try {
      var keys = KeyFactory.getInstance("X25519");
      var agreement = KeyAgreement.getInstance("X25519");
      agreement.init(keys.generatePrivate(new XECPrivateKeySpec(NamedParameterSpec.X25519, scalar)));
      agreement.doPhase(keys.generatePublic(new XECPublicKeySpec(NamedParameterSpec.X25519, point)), true);
      return Optional.of(agreement.generateSecret());
    } catch (InvalidKeyException lowOrder) {
      return Optional.empty();
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("this Java has no X25519", missing);
    }
  }

  static BigInteger generator(byte[] secret, byte[] channel, byte[] session) {
    var padding = new byte[Math.max(0, HASH_BLOCK_BYTES - 1 - withLengths(DOMAIN, secret).length)];
    return elligator(number(sha512(withLengths(DOMAIN, secret, padding, channel, session))));
  }

  /** Elligator 2 for Curve25519 (RFC 9380): the first coordinate of the point for a number. */
  private static BigInteger elligator(BigInteger number) {
    var x = A.negate().multiply(number.pow(2).shiftLeft(1).add(BigInteger.ONE).modInverse(P)).mod(P);
    var ySquared = x.add(A).multiply(x).add(BigInteger.ONE).multiply(x).mod(P);
    var other = x.add(A).negate().mod(P);
    return ySquared.modPow(P.shiftRight(1), P).compareTo(BigInteger.ONE) <= 0 ? x : other;
  }

  /** The first 255 bits, the lowest byte first. */
  private static BigInteger number(byte[] bytes) {
    var reversed = new byte[SHARE_BYTES];
    for (int i = 0; i < SHARE_BYTES; i++) {
      reversed[i] = bytes[SHARE_BYTES - 1 - i];
    }
    return new BigInteger(1, reversed).clearBit(255).mod(P);
  }

  /** Each part behind its length in LEB128. */
  static byte[] withLengths(byte[]... parts) {
    var out = new ByteWriter(HASH_BLOCK_BYTES);
    for (var part : parts) {
      out.bytes(Bytes.of(part));
    }
    return out.toArray();
  }

  static byte[] sha512(byte[] bytes) {
    try {
      return MessageDigest.getInstance("SHA-512").digest(bytes);
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("this Java has no SHA-512", missing);
    }
  }
}
