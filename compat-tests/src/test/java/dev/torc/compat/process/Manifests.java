package dev.torc.compat.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.yaml.snakeyaml.Yaml;

/** Objects of Kubernetes, as the chart prints them. */
public record Manifests(String text) {
  /** @param values each as KEY=VALUE */
  public static Program generate(String... values) {
    var line = new ArrayList<>(List.of(Packages.CHECKOUT.resolve("deploy/helm/generate").toString()));
    Stream.of(values).forEach(value -> line.add("--set=" + value));
    return Program.run(line, Map.of("HELM", Program.fetched("tools", "helm")), new byte[0]);
  }

  public static Manifests of(String... values) {
    var printed = generate(values);
    assertThat(printed.exit()).as(printed.err()).isZero();
    return new Manifests(printed.out());
  }

  /** The value at a path such as {@code StatefulSet torc/spec/replicas}. A number selects an item of a list. */
  public Object at(String path) {
    var all = new HashMap<String, Object>();
    new Yaml().loadAll(text).forEach(it -> all.put(below(it, "kind") + " " + below(it, "metadata/name"), it));
    return below(all, path);
  }

  private static Object below(Object value, String path) {
    var found = value;
    for (var key : path.split("/", -1)) {
      found = found instanceof List<?> items ? items.get(Integer.parseInt(key)) : ((Map<?, ?>) found).get(key);
    }
    return found;
  }

  public Object ofContainer(String path) {
    return at("StatefulSet torc/spec/template/spec/containers/0/" + path);
  }

  /** Those with a fixed value. */
  public Map<String, String> variables() {
    return ((List<?>) ofContainer("env")).stream()
        .filter(it -> below(it, "value") instanceof String value && !value.contains("$("))
        .collect(Collectors.toMap(it -> (String) below(it, "name"), it -> (String) below(it, "value")));
  }
}
