package dev.torc.compat.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Manifests;
import dev.torc.compat.process.Packages;
import dev.torc.compat.process.Program;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.config.file.ConfigSources;
import dev.torc.verticles.security.Authority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The chart, as Helm prints it. No Kubernetes runs it here. */
@Tag("system")
class HelmChartTest {
  @Test
  void theFileIsWhatTheChartPrints() {
    assertThat(Packages.CHECKOUT.resolve("deploy/kubernetes.yaml")).hasContent(Manifests.of().text());
    var lint = Program.run(Program.fetched("tools", "helm"), "lint", "--strict",
        Packages.CHECKOUT.resolve("deploy/helm").toString());
    assertThat(lint.exit()).as(lint.text()).isZero();
  }

  @Test
  void whatKubernetesCannotChangeIsAsInTheReleasedFile() throws IOException {
    var released = new Manifests(Files.readString(Path.of("src/test/resources/kubernetes-at-72395826.yaml")));
    var present = Manifests.of();
    for (var path : List.of("StatefulSet torc/spec/selector", "StatefulSet torc/spec/serviceName",
        "StatefulSet torc/spec/podManagementPolicy",
        "StatefulSet torc/spec/volumeClaimTemplates", "Service torc/spec/clusterIP",
        "Service torc-clients/spec/selector", "PodDisruptionBudget torc/spec", "NetworkPolicy torc/spec/podSelector")) {
      assertThat(present.at(path)).as(path).isNotNull().isEqualTo(released.at(path));
    }
    assertThat(present.variables()).containsAllEntriesOf(released.variables());
  }

  @Test
  void aNodeTakesTheSettingsOfAllOptions(@TempDir Path tls) throws Exception {
    var all = Manifests.of("zones=true", "antiAffinity=required", "tls.secret=certificate", "tls.clients=optional",
        "backup.claim=shared", "backup.keep=3",
        "backup.restore=latest", "monitoring.enabled=true", "sentinel.names={shop}",
        "settings.client\\.max-clients=1000000");
    var authority = Authority.create("tests", Duration.ofDays(1), Instant.now(), new SecureRandom());
    var issued = authority.issue("torc", List.of("localhost"), Authority.Use.NODE, Duration.ofDays(1));
    Files.writeString(tls.resolve("ca.crt"), authority.self().certificate());
    Files.writeString(tls.resolve("tls.crt"), issued.certificate());
    Files.writeString(tls.resolve("tls.key"), issued.key());
    var variables = new HashMap<>(Map.of("TORC_CLUSTER_SECRET", "a-value-of-the-secret"));
    all.variables().forEach((name, value) -> variables.put(name, value.replace("/tls/", tls + "/")));
    var warnings = new ArrayList<String>();
    var node = NodeConfig.from(new ConfigSources(Map.of(), variables, Optional.empty(), warnings::add));

    assertThat(warnings).isEmpty();
    assertThat(List.<Object>of(node.backup().keep(), node.backup().restore(), node.sentinel().names(),
        node.client().maxClients())).containsExactly(3, "latest", List.of("shop"), 1_000_000);
    assertThat(all.ofContainer("volumeMounts").toString()).contains("=/tls,", "=" + node.backup().target());
    assertThat(all.ofContainer("ports").toString()).contains("=" + node.tls().port(),
        "=" + node.tls().clusterPort().number(), "=" + node.sentinel().secure().number());
    assertThat(all.at("PrometheusRule torc/spec/groups").toString()).contains("TorcBackupOverdue");
    assertThat(all.at("StatefulSet torc/spec/template/spec/affinity").toString()).contains("requiredDuringScheduling");
  }

  /** Otherwise a rolling update stops the next pod while the others still connect to the former address. */
  @Test
  void aPodIsNotReadyBeforeTheOthersKnowItsAddress() {
    assertThat(Manifests.of().ofContainer("readinessProbe").toString()).contains("initialDelaySeconds=45");
    assertThat(Manifests.of("dnsCacheSeconds=5").ofContainer("readinessProbe").toString())
        .contains("initialDelaySeconds=20");
  }

  @Test
  void aWrongValueIsRefusedByItsName() {
    assertThat(Manifests.generate("antiAffinity=hard").err()).contains("antiAffinity", "required");
    assertThat(Manifests.generate("settings.engine.fsync=always").err()).contains("settings.engine is not allowed");
  }
}
