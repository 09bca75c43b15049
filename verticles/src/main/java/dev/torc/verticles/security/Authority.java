package dev.torc.verticles.security;

import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;

/**
 * A certificate authority for one cluster, with elliptic keys (P-256). Its certificates are those of RFC 5280 with the
 * fields that TLS needs. Bouncy Castle encodes them, and the JDK makes the keys and the signatures.
 */
public final class Authority {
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
    var body = body(name(name), name(name), now, validity, keys.getPublic(), random);
    extend(body, Extension.basicConstraints, true, new BasicConstraints(true));
    extend(body, Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
    extend(body, Extension.subjectKeyIdentifier, false, new SubjectKeyIdentifier(digest(keys.getPublic())));
    return new Authority(signed(body, keys.getPrivate(), random), keys.getPrivate(), now, random);
  }

  /** @throws IllegalArgumentException with a reason that names the file */
  public static Authority read(Path certificate, Path key, Instant now, SecureRandom random) {
    return new Authority(Pem.certificates(certificate).getFirst(), Pem.key(key), now, random);
  }

  public Issued self() throws GeneralSecurityException {
    return issued(certificate, key);
  }

  /** @param hosts names and IP addresses by which others reach the holder */
  public Issued issue(String name, Collection<String> hosts, Use use, Duration validity)
      throws GeneralSecurityException {
    var keys = keys(random);
    var issuer = new JcaX509CertificateHolder(certificate);
    var body = body(name(name), issuer.getSubject(), now, validity, keys.getPublic(), random);
    extend(body, Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
    extend(body, Extension.extendedKeyUsage, false, new ExtendedKeyUsage(switch (use) {
      case NODE -> new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
      case CLIENT -> new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth};
      case SERVER -> new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth};
    }));
    if (SubjectKeyIdentifier.fromExtensions(issuer.getExtensions()) instanceof SubjectKeyIdentifier signer) {
      extend(body, Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(signer.getKeyIdentifier()));
    }
    if (!hosts.isEmpty()) {
      extend(body, Extension.subjectAlternativeName, false,
          new GeneralNames(hosts.stream().map(Authority::host).toArray(GeneralName[]::new)));
    }
    return issued(signed(body, key, random), keys.getPrivate());
  }

  private static KeyPair keys(SecureRandom random) throws GeneralSecurityException {
    var generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"), random);
    return generator.generateKeyPair();
  }

  private static X509v3CertificateBuilder body(X500Name subject, X500Name issuer, Instant now, Duration validity,
      PublicKey holder, SecureRandom random) {
    return new JcaX509v3CertificateBuilder(issuer, new BigInteger(SERIAL_BITS, random).add(BigInteger.ONE),
        Date.from(now.minus(EARLIER)), Date.from(now.plus(validity)), subject, holder);
  }

  private static void extend(X509v3CertificateBuilder body, ASN1ObjectIdentifier extension, boolean isCritical,
      ASN1Encodable value) {
    try {
      body.addExtension(extension, isCritical, value);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  private static X509Certificate signed(X509v3CertificateBuilder body, PrivateKey key, SecureRandom random)
      throws GeneralSecurityException {
    try {
      var signer = new JcaContentSignerBuilder("SHA256withECDSA").setSecureRandom(random).build(key);
      return new JcaX509CertificateConverter().getCertificate(body.build(signer));
    } catch (OperatorCreationException unfit) {
      throw new IllegalArgumentException(
          "the authority has a key of the kind " + key.getAlgorithm() + "; allowed: EC", unfit);
    }
  }

  private static X500Name name(String commonName) {
    return new X500NameBuilder().addRDN(BCStyle.CN, new DERUTF8String(commonName)).build();
  }

  private static GeneralName host(String host) {
    return new GeneralName(IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host);
  }

  /** Names a key within certificates. */
  private static byte[] digest(PublicKey key) throws GeneralSecurityException {
    var whole = MessageDigest.getInstance("SHA-256").digest(key.getEncoded());
    return Arrays.copyOf(whole, 20);
  }

  private static Issued issued(X509Certificate certificate, PrivateKey key) throws GeneralSecurityException {
    return new Issued(pem("CERTIFICATE", certificate.getEncoded()), pem("PRIVATE KEY", key.getEncoded()));
  }

  private static String pem(String kind, byte[] content) {
    var text = new StringWriter();
    try (var writer = new PemWriter(text)) {
      writer.writeObject(new PemObject(kind, content));
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return text.toString();
  }
}
