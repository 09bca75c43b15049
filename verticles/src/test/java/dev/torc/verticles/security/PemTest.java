package dev.torc.verticles.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.interfaces.ECPrivateKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.nist.NISTNamedCurves;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The files are as openssl 3 writes them. */
class PemTest {
  @TempDir
  Path directory;

  @Test
  void aByteOrderMarkIsNoPartOfASecret() throws IOException {
    var file = Files.writeString(directory.resolve("secret"), "\ufeff0123456789abcdef\r\n");
    assertThat(new Secrets(List.of(), Optional.of(file)).current()).containsExactly("0123456789abcdef");
  }

  @Test
  void aSecretKeepsItsBytesAndOneInUtf16IsRefused() throws IOException {
    var file = Files.writeString(directory.resolve("secret"), "0123456789abcde\u00f6", StandardCharsets.ISO_8859_1);
    assertThat(new Secrets(List.of(), Optional.of(file)).current()).containsExactly("0123456789abcde\u00f6");
    Files.writeString(file, "\ufeff0123456789abcdef", StandardCharsets.UTF_16LE);
    assertThatThrownBy(() -> new Secrets(List.of(), Optional.of(file))).hasMessageContaining("is not in UTF-8");
  }

  private static Path file(String name) {
    return Path.of("src", "test", "resources", "pem", name);
  }

  @ParameterizedTest
  @CsvSource({"rsa,rsa-certificate", "rsa-traditional,rsa-certificate", "ec-traditional,ec-certificate",
      "ed25519,ed25519-certificate"})
  void eachKindOfKeyBelongsToItsCertificate(String key, String certificate) {
    var read = new Certificates(file(certificate + ".pem"), file(key + ".pem"), Optional.empty());
    assertThat(read.key().getCertificateChain("")).hasSize(1);
    assertThatThrownBy(() -> new Certificates(file(certificate + ".pem"),
        file(key.startsWith("rsa") ? "ec-traditional.pem" : "rsa.pem"), Optional.empty()))
        .hasMessageContaining("does not belong to");
  }

  @ParameterizedTest
  @CsvSource({"P-256,256", "P-384,384", "P-521,521"})
  void aTraditionalKeyMayHaveEachCurveAndItsHighestBitSet(String curve, int bits) throws IOException {
    var secret = BigInteger.TEN.setBit(bits - 1);
    var encoded = new org.bouncycastle.asn1.sec.ECPrivateKey(bits, secret, NISTNamedCurves.getOID(curve)).getEncoded();
    var key = (ECPrivateKey) Pem.key(Files.writeString(directory.resolve("key.pem"), "-----BEGIN EC PRIVATE KEY-----\n"
        + Base64.getMimeEncoder().encodeToString(encoded) + "\n-----END EC PRIVATE KEY-----\n"));
    assertThat(key.getS()).isEqualTo(secret);
    assertThat(key.getParams().getOrder()).isEqualTo(NISTNamedCurves.getByName(curve).getN());
  }

  @ParameterizedTest
  @ValueSource(strings = {"EC", "RSA"})
  void aKeyThatClaimsTwoGigabytesIsDamaged(String kind) throws IOException {
    var file = Files.writeString(directory.resolve("key.pem"),
        "-----BEGIN " + kind + " PRIVATE KEY-----\nMIR////wAgEB\n-----END " + kind + " PRIVATE KEY-----\n");
    assertThatThrownBy(() -> Pem.key(file)).hasMessageContaining("key.pem holds a damaged private key");
  }

  /** The first authority has openssl's identifier of its key, and the second one has none. */
  @ParameterizedTest
  @ValueSource(strings = {"ec-authority.pem", "ec-certificate.pem"})
  void anAuthorityOfAnotherProgramSignsCertificatesThatPeersAccept(String name) throws Exception {
    var authority = file(name);
    var issued = Authority.read(authority, file("ec-traditional.pem"), Instant.now(), new SecureRandom())
        .issue("n1", List.of("localhost"), Authority.Use.NODE, Duration.ofDays(1));
    var both = Files.writeString(directory.resolve("n1.pem"), issued.certificate() + issued.key());
    assertThat(new Certificates(both, both, Optional.of(authority), CertificateUse.PEER).expiry()).isInTheFuture();
  }

  @ParameterizedTest
  @ValueSource(strings = {"encrypted.pem", "encrypted-traditional.pem"})
  void aKeyWithAPassphraseIsRefusedWithTheWayToRemoveIt(String name) {
    assertThatThrownBy(() -> Pem.key(file(name))).hasMessageContaining(name)
        .hasMessageContaining("openssl pkey -in");
  }

  @Test
  void aFileMayHoldTheKeyBesideTheCertificateWithOtherLineEnds() throws IOException {
    var both = Files.writeString(directory.resolve("both.pem"), "﻿some text\r\n"
        + (Files.readString(file("rsa.pem")) + Files.readString(file("rsa-certificate.pem"))).replace("\n", "\r\n"));
    assertThat(new Certificates(both, both, Optional.of(both)).key().getCertificateChain("")).hasSize(1);
  }

  @Test
  void aFileWithoutWhatIsNeededIsNamed() throws IOException {
    var empty = Files.writeString(directory.resolve("empty.pem"), "");
    assertThatThrownBy(() -> Pem.key(empty)).hasMessageContaining("empty.pem holds no private key");
    assertThatThrownBy(() -> Pem.certificates(empty)).hasMessageContaining("empty.pem holds no certificate");
    assertThatThrownBy(() -> Pem.key(directory)).hasMessageContaining("cannot be read");
    var damaged = Files.writeString(directory.resolve("cut.pem"),
        "-----BEGIN PRIVATE KEY-----\nMIIE\n-----END PRIVATE KEY-----\n-----BEGIN CERTIFICATE-----\n!\n"
            + "-----END CERTIFICATE-----\n");
    assertThatThrownBy(() -> Pem.key(damaged)).hasMessageContaining("cut.pem holds a damaged private key");
    assertThatThrownBy(() -> Pem.certificates(damaged)).hasMessageContaining("cut.pem holds a damaged certificate");
  }
}
