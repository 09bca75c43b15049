package dev.torc.compat.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.Manifests;
import dev.torc.compat.process.Packages;
import dev.torc.compat.process.Program;
import dev.torc.compat.process.Torc;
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
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final int MAX_PAUSES = 3;
  private static final String READY = " torc-ready ";
  private static final String API = " kubernetes.default.svc ";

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

  /** The controller of a parallel StatefulSet deletes a pod for an update, whatever the state of lower pods. */
  @Test
  @Tag("long")
  void aDeletedPodKeepsServingWhileItsStopWouldTakeTheMajority() {
    var chart = Manifests.of();
    assertThat(chart.at("Service torc-ready/spec").toString()).contains("clusterIP=None").doesNotContain("publish");
    try (var cluster = Cluster.start("pre-stop", 3, Cluster.HASTE); var socket = cluster.connect(2)) {
      Eventually.that("all are fit", PATIENCE, () -> "OK".equals(socket.call("KV.TOPOLOGY", "CANSTOP", "n3")));
      var hook = ((List<?>) chart.ofContainer("lifecycle/preStop/exec/command")).stream()
          .map(it -> it.toString().replace("/8001", "/" + (cluster.port(2) + 1_000))).toList();
      var torc = Torc.script() + " \"$@\" --port " + cluster.port(2);
      assertThat(pausesOfHook(hook, torc, READY + API)).as("all nodes are up").isZero();

      socket.call("KV.POLICY", "SET", "cache:", "N", "1");
      assertThat(pausesOfHook(hook, refusal(cluster), READY + API)).as("waiting cannot help").isLessThan(MAX_PAUSES);
      socket.call("KV.POLICY", "DEL", "cache:");

      cluster.kill(0);
      Eventually.that("n1 is missed", PATIENCE, () -> !"OK".equals(socket.call("KV.TOPOLOGY", "CANSTOP", "n3")));
      var refusal = refusal(cluster);
      assertThat(pausesOfHook(hook, refusal, READY + API)).as("n1 is down").isEqualTo(MAX_PAUSES);
      assertThat(pausesOfHook(hook, refusal, "")).as("the DNS is down too").isEqualTo(MAX_PAUSES);
      assertThat(pausesOfHook(hook, refusal, API)).as("all pods are deleted").isLessThan(MAX_PAUSES);
      assertThat(pausesOfHook(hook, "false", READY + API)).as("its own node is silent").isLessThan(MAX_PAUSES);

      cluster.kill(1);
      Eventually.that("a node that reaches no other one stops", PATIENCE,
          () -> pausesOfHook(hook, refusal, READY + API) < MAX_PAUSES);
    }
  }

  /** A command that repeats the present answer of the real one, without a start of Java. */
  private static String refusal(Cluster cluster) {
    var asked = Torc.run("ok-to-stop", "n3", "--port=" + cluster.port(2));
    assertThat(asked.out()).contains("n3 cannot stop");
    return "echo '" + asked.out() + "'; return " + asked.exit();
  }

  /**
   * Runs the hook of n3, and ends it at the last pause. Shell functions stand for the programs that it calls.
   *
   * @param names those that the DNS has
   */
  private static int pausesOfHook(List<String> hook, String torc, String names) {
    var line = new ArrayList<>(hook);
    line.add("torc() { " + torc + "; }\ngetent() { [[ $NAMES == *\" $2 \"* ]]; }\n"
        + "sleep() { echo pause; ((++pauses < " + MAX_PAUSES + ")) || exit 0; }\n" + line.removeLast());
    var environment = new HashMap<>(Torc.environment());
    environment.putAll(Map.of("TORC_NAME", "n3", "NAMES", names));
    var ended = Program.run(line, environment, new byte[0]);
    assertThat(ended.text()).matches("(pause\n)*");
    assertThat(ended.exit()).isZero();
    return ended.lines().size();
  }

  /** Karpenter ignores the budget once a machine has only the pod's grace period left. A day is a common period. */
  @Test
  void theGracePeriodOutlastsANightButLeavesHoursOfADayToTheDisruptionBudget() {
    assertThat((int) Manifests.of().at("StatefulSet torc/spec/template/spec/terminationGracePeriodSeconds"))
        .isBetween(12 * 3_600, 13 * 3_600);
  }

  @Test
  void eachReleaseHasAnAlertForTheAbsenceOfItsOwnPods() {
    assertThat(Manifests.of("monitoring.enabled=true").at("PrometheusRule torc/spec/groups").toString())
        .containsPattern("absent\\(up\\{job=\"torc/[\\w-]+/torc\"}\\)");
  }

  /** The values of an older chart lack the key, as null does. */
  @Test
  void theWaitHasADefaultAndCanBeSwitchedOff() {
    assertThat(Manifests.of("stopWaitSeconds=null")).isEqualTo(Manifests.of());
    var off = Manifests.of("stopWaitSeconds=0");
    assertThat(off.at("StatefulSet torc/spec/template/spec/terminationGracePeriodSeconds")).isEqualTo(90);
    assertThat(off.ofContainer("lifecycle/preStop/exec/command/2").toString()).contains("until ((SECONDS >= 0))");
  }

  @Test
  void theHookUsesTlsIfItsPortHasIt() {
    var hook = "lifecycle/preStop/exec/command/2";
    assertThat(Manifests.of("tls.secret=certificate").ofContainer(hook).toString()).contains("--tls --cacert /tls/");
    assertThat(Manifests.of("tls.secret=certificate", "tls.clients=optional").ofContainer(hook).toString())
        .doesNotContain("--tls");
  }

  @Test
  void theProbesWaitForALoadedNodeAndFollowTlsForHttp() {
    var plain = Manifests.of("tls.secret=certificate", "monitoring.enabled=true", "settings.tls\\.http=no");
    var secure = Manifests.of("tls.secret=certificate", "monitoring.enabled=true", "settings.tls\\.http=true");
    for (var probe : List.of("startupProbe", "readinessProbe", "livenessProbe")) {
      assertThat(plain.ofContainer(probe + "/timeoutSeconds")).isEqualTo(10);
      assertThat(secure.ofContainer(probe + "/httpGet/scheme")).isEqualTo("HTTPS");
    }
    assertThat(plain.text()).doesNotContain("scheme:", "s_client");
    assertThat(secure.at("PodMonitor torc/spec/podMetricsEndpoints/0").toString()).contains("scheme=https", "ca.crt");
    assertThat(secure.ofContainer("lifecycle/preStop/exec/command/2").toString()).contains("s_client")
        .doesNotContain("/dev/tcp");
  }

  @Test
  void aWrongValueIsRefusedByItsName() {
    assertThat(Manifests.generate("antiAffinity=hard").err()).contains("antiAffinity", "required");
    assertThat(Manifests.generate("settings.engine.fsync=always").err()).contains("settings.engine is not allowed");
  }
}
