package dev.torc.verticles.security;

import io.netty.util.NetUtil;
import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/**
 * A certificate authority for one cluster, with elliptic keys (P-256). Its certificates are those of RFC 5280 with the
 * fields that TLS needs.
 */
public final class Authority {
  private static final byte[] ECDSA_SHA256 = Der.sequence(Der.oid("1.2.840.10045.4.3.2"));
  private static final String SERVER = "1.3.6.1.5.5.7.3.1";
  private static final String CLIENT = "1.3.6.1.5.5.7.3.2";
  private static final int SERIAL_BITS = 127;
  /** The clock of another machine may be behind. */
  private static final Duration EARLIER = Duration.ofDays(1);

  private final SecureRandom random;
  private final Instant now;
  private final PrivateKey key;
  private final X509Certificate certificate;

  /** What a certificate is for. */
  public enum Use {
    /** A node is a server for clients, and both server and client for its peers. */
    NODE,
    CLIENT,
    /** For a node whose peers use no TLS. */
    SERVER
  }

  /** A certificate with its private key, both in PEM. */
  public record Issued(String certificate, String key) {}

  private Authority(X509Certificate certificate, PrivateKey key, Instant now, SecureRandom random) {
    this.certificate = certificate;
    this.key = key;
    this.now = now;
    this.random = random;
  }

  /** A new authority. */
  public static Authority create(String name, Duration validity, Instant now, SecureRandom random)
      throws GeneralSecurityException {
    var keys = keys(random);
    var mayOnlySign = Der.bits(1, new byte[] {0x06});
    var body = body(name(name), name(name), now, validity, keys.getPublic(), List.of(
        extension("2.5.29.19", true, Der.sequence(Der.TRUE)),
        extension("2.5.29.15", true, mayOnlySign),
        extension("2.5.29.14", false, Der.octets(digest(keys.getPublic())))), random);
    return new Authority(signed(body, keys.getPrivate(), random), keys.getPrivate(), now, random);
  }

  /** @throws IllegalArgumentException with a reason that names the file */
  public static Authority read(Path certificate, Path key, Instant now, SecureRandom random) {
    return new Authority(Pem.certificates(certificate).getFirst(), Pem.key(key), now, random);
  }

  public Issued self() throws GeneralSecurityException {
    return new Issued(Pem.text(certificate), pem(key));
  }

  /** @param hosts names and IP addresses by which others reach the holder */
  public Issued issue(String name, Collection<String> hosts, Use use, Duration validity)
      throws GeneralSecurityException {
    var keys = keys(random);
    var uses = switch (use) {
      case NODE -> Der.sequence(Der.oid(SERVER), Der.oid(CLIENT));
      case CLIENT -> Der.sequence(Der.oid(CLIENT));
      case SERVER -> Der.sequence(Der.oid(SERVER));
    };
    var extensions = new ArrayList<>(List.of(
        extension("2.5.29.15", true, Der.bits(7, new byte[] {(byte) 0x80})),
        extension("2.5.29.37", false, uses),
        extension("2.5.29.35", false, Der.sequence(Der.value(0x80, digest(certificate.getPublicKey()))))));
    if (!hosts.isEmpty()) {
      extensions.add(extension("2.5.29.17", false,
          Der.sequence(hosts.stream().map(Authority::host).toArray(byte[][]::new))));
    }
    var body = body(name(name), certificate.getSubjectX500Principal().getEncoded(), now, validity, keys.getPublic(),
        extensions, random);
    return new Issued(Pem.text(signed(body, key, random)), pem(keys.getPrivate()));
  }

  private static KeyPair keys(SecureRandom random) throws GeneralSecurityException {
    var generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"), random);
    return generator.generateKeyPair();
  }

  private static byte[] body(byte[] subject, byte[] issuer, Instant now, Duration validity, PublicKey holder,
      List<byte[]> extensions, SecureRandom random) {
    return Der.sequence(
        Der.value(0xa0, Der.integer(BigInteger.TWO)),
        Der.integer(new BigInteger(SERIAL_BITS, random).add(BigInteger.ONE)),
        ECDSA_SHA256,
        issuer,
        Der.sequence(Der.time(now.minus(EARLIER)), Der.time(now.plus(validity))),
        subject,
        holder.getEncoded(),
        Der.value(0xa3, Der.sequence(extensions.toArray(byte[][]::new))));
  }

  private static X509Certificate signed(byte[] body, PrivateKey signer, SecureRandom random)
      throws GeneralSecurityException {
    var signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(signer, random);
    signature.update(body);
    return parsed(Der.sequence(body, ECDSA_SHA256, Der.bits(0, signature.sign())));
  }

  private static X509Certificate parsed(byte[] certificate) throws CertificateException {
    return (X509Certificate) CertificateFactory.getInstance("X.509")
        .generateCertificate(new ByteArrayInputStream(certificate));
  }

  private static byte[] name(String commonName) {
    return Der.sequence(Der.set(Der.sequence(Der.oid("2.5.4.3"), Der.text(commonName))));
  }

  private static byte[] host(String host) {
    return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host)
        ? Der.value(0x87, NetUtil.createByteArrayFromIpAddressString(host))
        : Der.value(0x82, host.getBytes(StandardCharsets.US_ASCII));
  }

  private static byte[] extension(String oid, boolean isCritical, byte[] value) {
    return isCritical
        ? Der.sequence(Der.oid(oid), Der.TRUE, Der.octets(value))
        : Der.sequence(Der.oid(oid), Der.octets(value));
  }

  /** Names a key within certificates. */
  private static byte[] digest(PublicKey key) throws GeneralSecurityException {
    var whole = MessageDigest.getInstance("SHA-256").digest(key.getEncoded());
    return Arrays.copyOf(whole, 20);
  }

  private static String pem(PrivateKey key) {
    return Pem.text("PRIVATE KEY", key.getEncoded());
  }
}
