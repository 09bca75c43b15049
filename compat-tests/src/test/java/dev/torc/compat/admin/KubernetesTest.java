package dev.torc.compat.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Packages;
import dev.torc.compat.process.Program;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.config.file.ConfigSources;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Element;
import org.yaml.snakeyaml.Yaml;

/** {@code deploy/kubernetes.yaml} fits the image and the keys of the configuration. */
class KubernetesTest {
  private static Map<?, ?> statefulSet;
  private static List<Map<?, ?>> services;
  private static Map<?, ?> policy;
  private static Map<?, ?> pod;
  private static Map<?, ?> container;
  /** The settings of the container in deploy/packages/pom.xml. */
  private static Element image;

  @BeforeAll
  static void read() throws Exception {
    var parts = new ArrayList<Map<?, ?>>();
    try (var file = Files.newBufferedReader(Packages.CHECKOUT.resolve("deploy/kubernetes.yaml"))) {
      new Yaml().loadAll(file).forEach(part -> parts.add((Map<?, ?>) part));
    }
    services = parts.stream().filter(part -> part.get("kind").equals("Service")).toList();
    statefulSet = parts.stream().filter(part -> part.get("kind").equals("StatefulSet")).findFirst().orElseThrow();
    policy = parts.stream().filter(part -> part.get("kind").equals("NetworkPolicy")).findFirst().orElseThrow();
    pod = at(statefulSet, "spec", "template", "spec");
    container = (Map<?, ?>) list(pod, "containers").getFirst();
    var pom = DocumentBuilderFactory.newInstance().newDocumentBuilder()
        .parse(Packages.CHECKOUT.resolve("deploy/packages/pom.xml").toFile());
    image = (Element) pom.getElementsByTagName("container").item(0);
  }

  private static Map<?, ?> at(Map<?, ?> map, String... path) {
    Map<?, ?> found = map;
    for (var key : path) {
      found = (Map<?, ?>) found.get(key);
    }
    return found;
  }

  private static List<?> list(Map<?, ?> map, String key) {
    return (List<?>) map.get(key);
  }

  private static List<String> ofImage(String tag) {
    var found = image.getElementsByTagName(tag);
    return IntStream.range(0, found.getLength()).mapToObj(i -> found.item(i).getTextContent()).toList();
  }

  /** The variables of the first pod. Kubernetes replaces $(NAME) by an earlier variable. */
  private static Map<String, String> environment() {
    var variables = new TreeMap<String, String>();
    var ofImage = ((Element) image.getElementsByTagName("environment").item(0)).getElementsByTagName("*");
    for (int i = 0; i < ofImage.getLength(); i++) {
      variables.put(ofImage.item(i).getNodeName(), ofImage.item(i).getTextContent());
    }
    for (var entry : list(container, "env")) {
      var variable = (Map<?, ?>) entry;
      var value = variable.containsKey("value") ? variable.get("value").toString() : "torc-0";
      for (var known : variables.entrySet()) {
        value = value.replace("$(" + known.getKey() + ")", known.getValue());
      }
      variables.put(variable.get("name").toString(), value);
    }
    return variables;
  }

  private static NodeConfig node(List<String> warnings) {
    return NodeConfig.from(new ConfigSources(Map.of(), environment(), Optional.empty(), warnings::add));
  }

  /** Number and protocol of each port, sorted. */
  private static List<String> ports(List<?> ports, String number) {
    return ports.stream().map(port -> (Map<?, ?>) port)
        .map(port -> port.get(number) + (port.containsKey("protocol") ? "/udp" : "")).sorted().toList();
  }

  @Test
  void theChartTheExamplesAndTheManualHaveTheVersionOfTheBuild() throws Exception {
    assertThat(container.get("image")).isEqualTo("torc:" + Packages.version());
    var checked = Program.run(Packages.CHECKOUT.resolve("deploy/copy-version").toString(), "--check");
    assertThat(checked.exit()).as(checked.text()).isZero();
  }

  @Test
  void eachVariableIsAKeyAndThePodsHaveThePortsOfTheNode() {
    var warnings = new ArrayList<String>();
    var node = node(warnings);
    assertThat(warnings).isEmpty();
    assertThat(node.name()).isEqualTo("torc-0");
    var ports = ports(list(container, "ports"), "containerPort");
    assertThat(ports).containsExactlyElementsOf(Stream
        .of(node.client().port(), node.httpPort(), node.clusterPort().number(), node.sentinel().plain().number(),
            node.peer().port(),
            node.peer().port() + "/udp")
        .map(Object::toString).sorted().toList());
    assertThat(ofImage("port")).containsExactlyInAnyOrderElementsOf(ports);
    assertThat(ports(list(at(services.getFirst(), "spec"), "ports"), "port")).isEqualTo(ports);
    assertThat(services).allSatisfy(service -> {
      assertThat(ports).containsAll(ports(list(at(service, "spec"), "ports"), "port"));
      assertThat(at(service, "spec", "selector"))
          .isEqualTo(at(statefulSet, "spec", "template", "metadata", "labels"));
    });
  }

  @Test
  void theFirstPodsFindEachOther() {
    var node = node(new ArrayList<>());
    var spec = at(statefulSet, "spec");
    var set = at(statefulSet, "metadata").get("name") + "-";
    assertThat(spec.get("serviceName")).isEqualTo(at(services.getFirst(), "metadata").get("name"));
    assertThat(spec.get("replicas")).isEqualTo(node.cluster().expect());
    assertThat(environment().get("TORC_CLUSTER_SEEDS").split(",")).containsExactlyElementsOf(
        IntStream.range(0, node.cluster().expect())
            .mapToObj(pod -> set + pod + "." + spec.get("serviceName") + ":" + node.client().port()).toList());
  }

  @Test
  void onlyTheNodesReachThePortForPeersAndAllOtherPortsAreOpen() {
    var labels = at(statefulSet, "spec", "template", "metadata", "labels");
    var rules = list(at(policy, "spec"), "ingress").stream().<Map<?, ?>>map(rule -> (Map<?, ?>) rule).toList();
    var node = node(new ArrayList<>());
    assertThat(at(policy, "spec", "podSelector", "matchLabels")).isEqualTo(labels);
    assertThat(rules.getFirst().get("from")).isEqualTo(List.of(Map.of("podSelector", Map.of("matchLabels", labels))));
    assertThat(rules.stream().map(rule -> ports(list(rule, "ports"), "port"))).containsExactly(
        List.of("" + node.peer().port(), node.peer().port() + "/udp"),
        List.of("" + node.sentinel().plain().number(), "" + node.client().port(), "" + node.httpPort(),
            "" + node.clusterPort().number()));
  }

  @Test
  void theSecretThatTheFileAsksForGivesAPasswordAndAClusterKey() throws Exception {
    var text = Files.readString(Packages.CHECKOUT.resolve("deploy/kubernetes.yaml"));
    var name = at((Map<?, ?>) list(container, "envFrom").getFirst(), "secretRef").get("name");
    assertThat(text).contains("kubectl create secret generic " + name + " ");
    var variables = environment();
    Pattern.compile("--from-literal=(\\w+)=").matcher(text).results()
        .forEach(key -> variables.put(key.group(1), "a-value-of-the-secret"));
    var node = NodeConfig.from(new ConfigSources(Map.of(), variables, Optional.empty()));
    assertThat(node.tls().secrets()).isPresent();
    assertThat(node.access().table().isOpen()).isFalse();
  }

  /** A probe sends no password. */
  @Test
  void theProbesAskWhatANodeWithAPasswordAnswers() throws Exception {
    try (var cluster = Cluster.start("probes", 1, Map.of("TORC_REQUIREPASS", "secret"));
        var client = HttpClient.newHttpClient()) {
      for (var name : List.of("startupProbe", "readinessProbe", "livenessProbe")) {
        var probe = at(container, name, "httpGet");
        assertThat(probe.get("port")).isEqualTo("http");
        var request = HttpRequest
            .newBuilder(URI.create("http://127.0.0.1:" + (cluster.port(0) + 1000) + probe.get("path"))).build();
        assertThat(client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode()).as(name).isEqualTo(200);
      }
    }
  }

  @Test
  void theUserAndTheWritablePathsAreThoseOfTheImage() {
    var security = at(pod, "securityContext");
    assertThat(security.get("runAsUser") + ":" + security.get("runAsGroup")).isEqualTo(ofImage("user").getFirst());
    assertThat(security.get("fsGroup")).isEqualTo(security.get("runAsGroup"));
    var mounted = list(container, "volumeMounts").stream().map(mount -> ((Map<?, ?>) mount).get("mountPath").toString())
        .toList();
    assertThat(mounted).containsAll(ofImage("volume"))
        .contains(node(new ArrayList<>()).data().toString(), environment().get("RUNTIME_DIRECTORY"), "/tmp");
  }

  /** Another program stands for torc, and shows how it is called. */
  @Test
  void theCommandIsThatOfTheImageAndFurtherPodsJoin() throws IOException {
    var programs = Cluster.fresh("kubernetes");
    var torc = Files.writeString(programs.resolve(Path.of(ofImage("entrypoint").getFirst()).getFileName()),
        "#!/bin/sh\necho \"$* ${TORC_TOPOLOGY_JOIN:-no}\"\n");
    assertThat(torc.toFile().setExecutable(true)).isTrue();
    var command = list(container, "command").stream().map(Object::toString).toList();
    for (var pod : Map.of("torc-2", "no", "torc-3", "yes", "torc-10", "yes").entrySet()) {
      var ended = Program.run(command, Map.of("PATH", programs + ":/usr/bin:/bin", "TORC_NAME", pod.getKey()),
          new byte[0]);
      assertThat(ended.text()).isEqualTo(String.join(" ", ofImage("args")) + " " + pod.getValue() + "\n");
    }
    assertThat(ConfigSources.variable("torc.topology.join")).isEqualTo("TORC_TOPOLOGY_JOIN");
  }
}
