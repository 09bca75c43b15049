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
  private static final Map<String, String> RESOURCES = Map.of(
      "/", "/console/index.html",
      "/console/style.css", "/console/style.css",
      "/console/icon.svg", "/console/icon.svg",
      "/console/main.js", "/console/main.js",
      "/console/page.js", "/console/page.js",
      "/console/ring.js", "/console/ring.js",
      "/console/charts.js", "/console/charts.js",
      "/console/key.js", "/console/key.js",
      "/console/uplot.js", CHARTS + "uPlot.esm.js",
      "/console/uplot.css", CHARTS + "uPlot.min.css");
  private static final Map<String, String> TYPES = Map.of("html", "text/html", "css", "text/css", "js",
      "text/javascript", "svg", "image/svg+xml");

  private ConsoleFiles() {}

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
