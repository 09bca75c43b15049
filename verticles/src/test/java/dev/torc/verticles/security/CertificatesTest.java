package dev.torc.verticles.security;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.torc.verticles.security.Authority.Use;
import dev.torc.verticles.time.SystemClock;
import io.netty.handler.ssl.OpenSsl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificatesTest {
  private static final Instant NOW = Instant.ofEpochMilli(SystemClock.now().wallMillis());

  @TempDir
  Path directory;

  private static X509Certificate[] chain(Certificates of) {
    return of.key().getCertificateChain("");
  }

  private static void check(Certificates by, boolean isNode, Certificates other) throws CertificateException {
    ((X509TrustManager) (isNode ? by.peers() : by.clients())).checkClientTrusted(chain(other), "UNKNOWN");
  }

  @Test
  void onlyTheCertificateOfANodeMakesANode() throws Exception {
    var ours = new TestAuthority(directory.resolve("ours"), NOW);
    var node = ours.issue("n1", Use.NODE);
    var client = ours.issue("shop", Use.CLIENT);
    assertThatCode(() -> check(node, true, ours.issue("n2", Use.NODE))).doesNotThrowAnyException();
    assertThatCode(() -> check(node, false, client)).doesNotThrowAnyException();
    assertThatThrownBy(() -> check(node, true, client)).isInstanceOf(CertificateException.class);
  }

  @Test
  void aCertificateOfAnotherAuthorityIsRefusedAlsoIfBothHaveOneName() throws Exception {
    var node = new TestAuthority(directory.resolve("ours"), NOW).issue("n1", Use.NODE);
    var stranger = new TestAuthority(directory.resolve("theirs"), NOW).issue("n1", Use.NODE);
    assertThatThrownBy(() -> check(node, true, stranger)).isInstanceOf(CertificateException.class);
    assertThatThrownBy(() -> check(node, false, stranger)).isInstanceOf(CertificateException.class);
  }

  @Test
  void anExpiredCertificateIsRefused() throws Exception {
    var authority = new TestAuthority(directory, NOW.minus(Duration.ofDays(3)));
    var old = authority.issue("n1", Use.NODE);
    assertThatThrownBy(() -> check(old, true, old)).isInstanceOf(CertificateException.class);
  }

  private Certificates checked(String authority, String name, Path authorities, CertificateUse use) {
    var files = directory.resolve(authority);
    return new Certificates(files.resolve(name + ".pem"), files.resolve(name + "-key.pem"), Optional.of(authorities),
        use);
  }

  @Test
  void aNodeRefusesAnOwnCertificateThatOthersWouldRefuse() throws Exception {
    var ours = new TestAuthority(directory.resolve("ours"), NOW);
    ours.replace("client", Use.CLIENT);
    ours.replace("server", Use.SERVER);
    new TestAuthority(directory.resolve("theirs"), NOW).replace("n1", Use.NODE);
    new TestAuthority(directory.resolve("old"), NOW.minus(Duration.ofDays(3))).replace("n1", Use.NODE);
    new TestAuthority(directory.resolve("early"), NOW.plus(Duration.ofDays(3))).replace("n1", Use.NODE);

    assertThatThrownBy(() -> checked("ours", "server", ours.file(), CertificateUse.PEER))
        .hasMessageContaining("server.pem is for servers only");
    assertThatThrownBy(() -> checked("theirs", "n1", ours.file(), CertificateUse.PEER))
        .hasMessageContaining("no known authority has signed").hasMessageContaining(ours.file().toString());
    assertThatThrownBy(() -> checked("ours", "client", ours.file(), CertificateUse.SERVER))
        .hasMessageContaining("is not for servers");
    assertThatThrownBy(() -> checked("old", "n1", ours.file(), CertificateUse.SERVER))
        .hasMessageContaining("has expired");
    assertThatThrownBy(() -> checked("early", "n1", ours.file(), CertificateUse.SERVER))
        .hasMessageContaining("is not valid before");
    assertThatCode(() -> checked("ours", "server", ours.file(), CertificateUse.SERVER)).doesNotThrowAnyException();
    assertThatCode(() -> checked("theirs", "n1", ours.file(), CertificateUse.SERVER)).doesNotThrowAnyException();
  }

  @Test
  void aNewCertificateThatPeersWouldRefuseDoesNotReplaceTheLastOne() throws Exception {
    var ours = new TestAuthority(directory.resolve("ours"), NOW);
    ours.replace("n1", Use.NODE);
    var node = checked("ours", "n1", ours.file(), CertificateUse.PEER);
    var first = chain(node)[0];
    ours.replace("n1", Use.SERVER);
    node.refresh();
    assertThat(chain(node)[0]).isEqualTo(first);
    ours.replace("n1", Use.NODE);
    node.refresh();
    assertThat(chain(node)[0]).isNotEqualTo(first);
  }

  @Test
  void aNewCertificateTakesEffectOnceItsFilesAreWhole() throws Exception {
    var authority = new TestAuthority(directory, NOW);
    var node = authority.issue("n1", Use.NODE);
    var first = chain(node)[0];
    var key = directory.resolve("n1-key.pem");
    var oldKey = Files.readString(key);
    authority.replace("n1", Use.NODE);
    var newKey = Files.readString(key);
    Files.writeString(key, oldKey);
    node.refresh();
    assertThat(chain(node)[0]).isEqualTo(first);
    Files.writeString(key, newKey);
    node.refresh();
    assertThat(chain(node)[0]).isNotEqualTo(first);
    Files.delete(key);
    node.refresh();
    assertThat(node.key().getPrivateKey("")).isNotNull();
  }

  @Test
  void aNodeThatUsesBoringSslKeepsItsCertificateUntilTheRestartIfTheNextKeyNeedsJava() throws Exception {
    assumeTrue(OpenSsl.isAvailable(), "BoringSSL cannot be loaded here");
    var node = new TestAuthority(directory, NOW).issue("n1", Use.NODE);
    var first = chain(node)[0];
    assertThat(node.engine()).isEqualTo(TlsEngine.BORINGSSL);
    var files = Path.of("src", "test", "resources", "pem");
    Files.copy(files.resolve("ed25519.pem"), directory.resolve("n1-key.pem"), REPLACE_EXISTING);
    Files.copy(files.resolve("ed25519-certificate.pem"), directory.resolve("n1.pem"), REPLACE_EXISTING);
    node.refresh();
    assertThat(chain(node)[0]).isEqualTo(first);
    var restarted = new Certificates(directory.resolve("n1.pem"), directory.resolve("n1-key.pem"), Optional.empty());
    assertThat(restarted.engine()).isEqualTo(TlsEngine.JAVA);
  }

  @Test
  void anAuthorityThatWasWrittenSignsAgain() throws GeneralSecurityException, IOException {
    var first = Authority.create("tests", Duration.ofDays(1), NOW, new SecureRandom());
    var files = new Path[] {Files.writeString(directory.resolve("ca.pem"), first.self().certificate()),
        Files.writeString(directory.resolve("ca-key.pem"), first.self().key())};
    var issued = Authority.read(files[0], files[1], NOW, new SecureRandom()).issue("n2", List.of(), Use.NODE,
        Duration.ofDays(1));
    var node = Files.writeString(directory.resolve("n2.pem"), issued.certificate() + issued.key());
    var certificates = new Certificates(node, node, Optional.of(files[0]));
    assertThatCode(() -> check(certificates, true, certificates)).doesNotThrowAnyException();
  }
}
