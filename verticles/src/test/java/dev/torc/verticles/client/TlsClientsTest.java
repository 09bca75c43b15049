package dev.torc.verticles.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.verticles.OneNode;
import dev.torc.verticles.RespClient;
import dev.torc.verticles.security.Authority;
import dev.torc.verticles.security.Authority.Use;
import dev.torc.verticles.security.ClientTls;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.net.ClientSSLOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One node that serves only clients with TLS, and logs them in by their certificates. */
class TlsClientsTest {
  private static final Duration DAY = Duration.ofDays(1);

  @TempDir
  private static Path directory;
  private static Authority authority;
  private static OneNode node;

  @BeforeAll
  static void start() throws GeneralSecurityException, IOException {
    authority = Authority.create("tests", DAY, Instant.ofEpochMilli(SystemClock.now().wallMillis()),
        new SecureRandom());
    Files.writeString(directory.resolve("ca.pem"), authority.self().certificate());
    write("node", "localhost", Use.NODE);
    write("shop", "shop@clients", Use.CLIENT);
    write("unknown", "unknown@clients", Use.CLIENT);
    var ports = OneNode.freePorts(2);
    int port = ports[0];
    node = OneNode.start(directory.resolve("data"),
        Map.of("client.port", "" + port, "tls.port", "" + port, "sentinel.port", "" + ports[1],
            "tls.cert-file", directory.resolve("node.pem").toString(),
            "tls.ca-cert-file", directory.resolve("ca.pem").toString(),
            "tls.auth-clients", "optional", "tls.auth-clients-user", "(.+)@clients", "tls.http", "yes",
            "users", "shop on nopass ~shop:* +@all\ndefault on >secret +@all ~*"));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static void write(String file, String name, Use use) throws GeneralSecurityException, IOException {
    var issued = authority.issue(name, List.of("localhost"), use, DAY);
    Files.writeString(directory.resolve(file + ".pem"), issued.certificate() + issued.key());
  }

  private static SSLSocketFactory tls(Optional<String> certificate) {
    return sockets(ClientTls.of(Optional.of(directory.resolve("ca.pem")),
        certificate.map(name -> directory.resolve(name + ".pem")), Optional.empty(), false));
  }

  private static RespClient connect(Optional<String> certificate) {
    return RespClient.to(node.config().client().port(), tls(certificate));
  }

  @Test
  void aCertificateLogsItsClientIn() {
    try (var shop = connect(Optional.of("shop"));
        var unknown = connect(Optional.of("unknown"));
        var none = connect(Optional.empty())) {
      assertThat(shop.ask("ACL WHOAMI")).isEqualTo("'shop'");
      assertThat(shop.ask("SET other 1")).startsWith("-NOPERM");
      assertThat(unknown.ask("GET shop:1")).startsWith("-NOAUTH");
      assertThat(none.ask("GET shop:1")).startsWith("-NOAUTH");
      assertThat(none.ask("AUTH secret")).isEqualTo("+OK");
      assertThat(none.ask("GET shop:1")).isEqualTo("nil");
    }
  }

  @Test
  void aClientWithoutTlsIsDisconnected() {
    try (var plain = RespClient.to(node.config().client().port())) {
      assertThatThrownBy(() -> plain.ask("PING")).isInstanceOf(UncheckedIOException.class);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void aClientMayUseBothVersionsOfTls(String version) throws IOException {
    try (var socket = (SSLSocket) tls(Optional.empty()).createSocket("127.0.0.1", node.config().client().port())) {
      socket.setEnabledProtocols(new String[] {version});
      assertThat(socket.getSession().getProtocol()).isEqualTo(version);
    }
  }

  @Test
  void thePortForHttpUsesTls() throws IOException {
    try (var socket = tls(Optional.empty()).createSocket("127.0.0.1", node.config().httpPort())) {
      socket.getOutputStream().write("GET /health HTTP/1.1\r\nHost: n\r\nConnection: close\r\n\r\n".getBytes(US_ASCII));
      assertThat(new String(socket.getInputStream().readAllBytes(), US_ASCII)).startsWith("HTTP/1.1 200 OK");
    }
  }

  @Test
  void aBlockedClientThatEndsOnlyItsTlsTakesNoElement() throws IOException {
    int port = node.config().client().port();
    try (var tcp = new Socket("127.0.0.1", port); var other = connect(Optional.of("shop"))) {
      tcp.setSoTimeout(30_000);
      var secure = tls(Optional.of("shop")).createSocket(tcp, "127.0.0.1", port, false);
      secure.getOutputStream().write("PING\r\nBLPOP shop:jobs 0\r\n".getBytes(US_ASCII));
      assertThat(new String(secure.getInputStream().readNBytes(7), US_ASCII)).isEqualTo("+PONG\r\n");
      secure.shutdownOutput();
      try {
        tcp.getInputStream().readAllBytes();
      } catch (SocketException reset) {
        // The node has ended the connection in either case.
      }
      assertThat(other.ask("RPUSH shop:jobs job")).isEqualTo(":1");
      assertThat(other.ask("LPOP shop:jobs")).isEqualTo("'job'");
    }
  }

  @Test
  void aLargeValueComesBackWhole() {
    try (var shop = connect(Optional.of("shop"))) {
      var value = "0123456789".repeat(300_000);
      assertThat(shop.ask("SET shop:large " + value)).isEqualTo("+OK");
      assertThat(shop.ask("GET shop:large")).isEqualTo("'" + value + "'");
    }
  }

  @Test
  void aNewCertificateServesNewConnectionsAndLeavesOpenOnesAlone() throws Exception {
    try (var open = connect(Optional.of("shop"))) {
      var before = serverCertificate();
      write("node", "localhost", Use.NODE);
      node.config().tls().refresh();
      assertThat(serverCertificate()).isNotEqualTo(before);
      assertThat(open.ask("PING")).isEqualTo("+PONG");
    }
  }

  private static X509Certificate serverCertificate() throws IOException {
    try (var socket = (SSLSocket) tls(Optional.empty()).createSocket("127.0.0.1", node.config().client().port())) {
      return (X509Certificate) socket.getSession().getPeerCertificates()[0];
    }
  }

  @Test
  void theSlotMapNamesThePortForTls() {
    try (var shop = connect(Optional.of("shop"))) {
      assertThat(shop.ask("CLUSTER SLOTS")).contains(":" + node.config().clusterPort().number());
    }
  }

  private static SSLSocketFactory sockets(ClientSSLOptions tls) {
    try {
      var context = SSLContext.getInstance("TLS");
      var key = tls.getKeyCertOptions();
      context.init(key == null ? null : key.getKeyManagerFactory(null).getKeyManagers(),
          tls.getTrustOptions().getTrustManagerFactory(null).getTrustManagers(), null);
      return context.getSocketFactory();
    } catch (Exception failed) {
      throw new AssertionError(failed);
    }
  }

  @Test
  void theSentinelPortHasTheSameTlsAndUsers() {
    try (var shop = RespClient.to(node.config().sentinel().secure().number(), tls(Optional.of("shop")))) {
      assertThat(shop.ask("SENTINEL GET-MASTER-ADDR-BY-NAME any"))
          .isEqualTo("['127.0.0.1', '" + node.config().tls().port() + "']");
    }
  }

  @Test
  void aResumedSessionDoesNotOutlastItsAuthority() throws IOException {
    var resuming = tls(Optional.of("shop"));
    assertThat(isShop(resuming)).isTrue();
    assertThat(isShop(resuming)).isTrue();
    var file = directory.resolve("ca.pem");
    var before = Files.readString(file);
    try {
      Files.writeString(file, Files.readString(Path.of("src/test/resources/pem/rsa-certificate.pem")));
      node.config().tls().refresh();
      assertThat(isShop(resuming)).isFalse();
    } finally {
      Files.writeString(file, before);
      node.config().tls().refresh();
    }
  }

  private static boolean isShop(SSLSocketFactory sockets) {
    try (var client = RespClient.to(node.config().client().port(), sockets)) {
      return client.ask("ACL WHOAMI").equals("'shop'");
    } catch (UncheckedIOException refused) {
      return false;
    }
  }
}
