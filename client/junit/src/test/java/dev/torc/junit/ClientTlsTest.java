package dev.torc.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.client.TorcClient;
import dev.torc.client.TorcConnection;
import dev.torc.client.TorcException;
import dev.torc.verticles.security.Authority;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.PemTrustOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ClientTlsTest {
  @Test
  void aClientUsesTlsAndAPasswordAndRefusesAnUnknownAuthority(@TempDir Path directory) throws Exception {
    var day = Duration.ofDays(1);
    var authority = Authority.create("tests", day, Instant.now(), new SecureRandom());
    var issued = authority.issue("n", List.of("127.0.0.1"), Authority.Use.NODE, day);
    var trust = new PemTrustOptions().addCertValue(Buffer.buffer(authority.self().certificate()));
    var options = Waiting.PATIENT.withUser("default", "secret");
    try (var cluster = TorcCluster.of(1).withSetting("requirepass", "secret").withSetting("tls.port", "{port}")
        .withSetting("tls.cert-file", Files.writeString(directory.resolve("n.pem"), issued.certificate()).toString())
        .withSetting("tls.key-file", Files.writeString(directory.resolve("key.pem"), issued.key()).toString())
        .withClientOptions(options.withTls(new ClientSSLOptions().setTrustOptions(trust))).start()) {
      var address = cluster.address() + "/2";
      var torc = TorcClient.create(cluster.vertx(), address,
          options.withTls(new ClientSSLOptions().setTrustOptions(trust)));
      assertThat(torc.send("INCR", "n").await().asLong()).isEqualTo(1);
      assertThat(torc.send("INCR", "n").await().asLong()).isEqualTo(2);

      assertThatThrownBy(TorcConnection.open(cluster.vertx(), address.replace("redis:", "rediss:"), options)::await)
          .isInstanceOf(TorcException.Unavailable.class).hasMessageContaining("SSL");
    }
  }
}
