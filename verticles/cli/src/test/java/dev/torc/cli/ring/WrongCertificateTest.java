package dev.torc.cli.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.verticles.admission.Nodes;
import dev.torc.verticles.security.Authority.Use;
import dev.torc.verticles.security.ClientTls;
import dev.torc.verticles.security.TestAuthority;
import dev.torc.verticles.time.SystemClock;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose certificate fits its own authorities, but not those of the other nodes. */
class WrongCertificateTest {
  @TempDir
  Path directory;

  private String[] settings(Nodes nodes, String name, String authority) throws Exception {
    var files = directory.resolve(authority);
    return new String[] {"cluster.expect=3", nodes.seeds("a"), "cluster.secret=the-secret-of-the-cluster",
        "tls.peers=required", "tls.ca-cert-file=" + files.resolve("ca.pem"), "tls.cert-file=" + files.resolve("n.pem"),
        "tls.key-file=" + files.resolve("n-key.pem"),
        "tls.port=" + (name.equals("b") ? nodes.clientPort(name) : "off")};
  }

  @Test
  void aNodeThatGossipsButCannotConnectIsNeitherUpNorReadyAndTheLogSaysWhy() throws Exception {
    var now = Instant.ofEpochMilli(SystemClock.wallMillis());
    new TestAuthority(directory.resolve("ours"), now).replace("n", Use.NODE);
    new TestAuthority(directory.resolve("theirs"), now).replace("n", Use.NODE);
    try (var nodes = new Nodes(directory)) {
      nodes.start("a", settings(nodes, "a", "ours"));
      nodes.start("b", settings(nodes, "b", "ours"));
      nodes.start("c", settings(nodes, "c", "theirs"));

      nodes.await("c is not ready", () -> nodes.http("c", "/health").startsWith("503 this node cannot connect"));
      nodes.awaitUp("a", "", 2);
      assertThat(nodes.ask("a", "", "INFO torc")).containsPattern("name=c,[^\\\\\n]*state=suspect")
          .contains("c gossips, but its connections", "the certificate of b is valid until", ",certificate_end=");
      assertThat(nodes.ask("a", "", "CLUSTER SLOTS")).doesNotContain("" + nodes.config("c").clusterPort().number());
      assertThat(nodes.http("a", "/metrics")).contains("torc_peers_unconnected 1")
          .containsPattern("torc_certificate_expiry_seconds [1-9]");
      assertThat(nodes.log()).contains("WARN the TLS handshake with 127.0.0.1 failed: no known authority has signed");

      var withoutAuthority = ClientTls.of(Optional.empty(), Optional.empty(), Optional.empty(), false);
      var query = new NodeQuery("127.0.0.1", nodes.clientPort("b"), 60_000,
          new Login("", "", Optional.of(withoutAuthority)));
      assertThatThrownBy(query::ask).hasMessageContaining("--cacert").hasMessageNotContaining("Exception");
      nodes.await("the client's handshake is logged", () -> nodes.log().contains("handshake with a client failed"));
    }
  }
}
