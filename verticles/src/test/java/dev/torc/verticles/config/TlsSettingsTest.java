package dev.torc.verticles.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.security.PeerTls;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsSettingsTest {
  private static final Path FILES = Path.of("src", "test", "resources", "pem");
  private static final Map<String, String> CERTIFICATE = Map.of(
      "torc.tls.cert-file", FILES.resolve("ec-certificate.pem").toString(),
      "torc.tls.key-file", FILES.resolve("ec-traditional.pem").toString());

  private static TlsSettings tls(String... keysAndValues) {
    var flags = new HashMap<>(CERTIFICATE);
    for (int i = 0; i < keysAndValues.length; i += 2) {
      flags.put("torc." + keysAndValues[i], keysAndValues[i + 1]);
    }
    return NodeConfig.of(flags).tls();
  }

  @Test
  void withoutSettingsNothingIsEncrypted() {
    var none = NodeConfig.of(Map.of()).tls();
    assertThat(none.port()).isZero();
    assertThat(none.clusterPort().isOn()).isFalse();
    assertThat(none.certificates()).isEmpty();
    assertThat(none.peers().mode()).isEqualTo(PeerTls.Mode.NO);
  }

  @Test
  void thePortForTlsIsBesideThatOfOtherClientsOrReplacesIt() {
    var beside = tls("tls.port", "auto");
    assertThat(beside.port()).isEqualTo(11_001);
    assertThat(beside.clusterPort().number()).isEqualTo(13_001);
    assertThat(beside.isOnlyFor(7_001)).isFalse();
    var only = tls("tls.port", "7001");
    assertThat(only.isOnlyFor(7_001)).isTrue();
    assertThat(only.clusterPort().number()).isEqualTo(9_001);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "tls.port=17001 | allowed: off, auto (torc.client.port + 4000)",
      "tls.port=x | torc.tls.port = x",
      "tls.port=auto,tls.cert-file= | torc.tls.cert-file: it is empty",
      "tls.port=auto,tls.cert-file=nowhere.pem | torc.tls: nowhere.pem cannot be read: it does not exist",
      "tls.port=auto,tls.key-file=src/test/resources/pem/rsa.pem | does not belong to the first certificate",
      "tls.port=auto,tls.auth-clients=required | torc.tls.ca-cert-file: it is empty",
      "tls.port=auto,tls.auth-clients=yes | no, optional or required",
      "tls.port=auto,tls.auth-clients-user=cn | with torc.tls.auth-clients only",
      "tls.peers=required,tls.ca-cert-file=src/test/resources/pem/ec-certificate.pem | needs a secret for gossip",
      "cluster.secret-file=x | x cannot be read: it does not exist",
      "tls.peers=required,cluster.secret=sixteen-characters,tls.ca-cert-file=src/test/resources/pem/rsa-certificate.pem"
          + " | would be refused by other nodes",
      "tls.peers=yes | allowed: no, optional, required"})
  void whatCannotWorkIsRefusedWithTheReason(String settings, String reason) {
    var keysAndValues = settings.split("[,=]", -1);
    assertThatThrownBy(() -> tls(keysAndValues)).isInstanceOf(ConfigException.class).hasMessageContaining(reason);
  }

  @Test
  void noMessageShowsTheSecret() {
    assertThatThrownBy(() -> tls("tls.peers", "optional", "tls.ca-cert-file",
        FILES.resolve("ec-certificate.pem").toString(), "cluster.secret", "too-short"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("at least 16 characters").hasMessageNotContaining("too-short");
  }
}
