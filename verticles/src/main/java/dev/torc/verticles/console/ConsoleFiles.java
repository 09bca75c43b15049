package dev.torc.verticles.console;

import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;

/** The files of the page. Only these are served, so no path of a request reaches the class path. */
final class ConsoleFiles {
  /** The version is that of the dependency in pom.xml. */
  private static final String CHARTS = "/META-INF/resources/webjars/uplot/1.6.30/dist/";
  private static final Map<String, String> RESOURCES = Map.ofEntries(
      Map.entry("/", "/console/index.html"),
      own("style.css"), own("icon.svg"), own("main.js"), own("page.js"), own("notices.js"), own("ring.js"),
      own("charts.js"), own("key.js"), own("slow.js"),
      Map.entry("/console/uplot.js", CHARTS + "uPlot.esm.js"),
      Map.entry("/console/uplot.css", CHARTS + "uPlot.min.css"));
  private static final Map<String, String> TYPES = Map.of("html", "text/html", "css", "text/css", "js",
      "text/javascript", "svg", "image/svg+xml");

  private ConsoleFiles() {}

  private static Map.Entry<String, String> own(String name) {
    return Map.entry("/console/" + name, "/console/" + name);
  }

  static boolean has(String path) {
    return RESOURCES.containsKey(path);
  }

  static String type(String path) {
    var resource = RESOURCES.get(path);
    return TYPES.get(resource.substring(resource.lastIndexOf('.') + 1));
  }

  static Buffer read(String path) {
    var resource = RESOURCES.get(path);
    try (var in = Objects.requireNonNull(ConsoleFiles.class.getResourceAsStream(resource), resource)) {
      return Buffer.buffer(in.readAllBytes());
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
