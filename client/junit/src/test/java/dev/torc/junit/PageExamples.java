package dev.torc.junit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.client.TorcClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;

/** The Java of a page of the manual, as a program. The examples of a page continue each other. */
final class PageExamples {
  static final String CLIENT_PAGE = "docs/programs/java-client.md";
  private static final Path HOME = Path.of("../..").toAbsolutePath().normalize();
  private static final Pattern EXAMPLE = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
  private static final String FRAME = """
      import static org.junit.jupiter.api.Assertions.*;
      import dev.torc.client.*;
      import dev.torc.junit.*;
      import example.shop.Cart;
      import io.micrometer.core.instrument.MeterRegistry;
      import io.vertx.core.*;
      import io.vertx.core.net.*;
      import java.time.Duration;
      import java.util.*;
      import org.junit.jupiter.api.Test;
      import org.junit.jupiter.api.extension.RegisterExtension;
      public class Examples {
      METHODS
      }
      """;

  private final Path directory;

  /** @param methods of the program; it has the {@code Cart} of the example shop */
  PageExamples(String methods, Path directory) throws IOException {
    this.directory = directory;
    var source = Files.writeString(directory.resolve("Examples.java"), FRAME.replace("METHODS", methods));
    var errors = new ByteArrayOutputStream();
    int code = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, "-proc:none", "-d", directory.toString(),
        source.toString(), HOME.resolve("client/example/src/main/java/example/shop/Cart.java").toString());
    assertThat(code).as(errors.toString(StandardCharsets.UTF_8)).isZero();
  }

  static List<String> of(String page) throws IOException {
    var examples = EXAMPLE.matcher(Files.readString(HOME.resolve(page))).results().map(it -> it.group(1)).toList();
    assertThat(examples).isNotEmpty();
    return examples;
  }

  /** Calls a public static method that takes a client. */
  Object run(String method, TorcClient torc) throws IOException, ReflectiveOperationException {
    try (var loader = new URLClassLoader(new URL[] {directory.toUri().toURL()}, getClass().getClassLoader())) {
      return loader.loadClass("Examples").getMethod(method, TorcClient.class).invoke(null, torc);
    }
  }
}
