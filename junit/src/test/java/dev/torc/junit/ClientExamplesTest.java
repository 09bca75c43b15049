package dev.torc.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Java in the README and in the client's page compiles. The examples of a page continue each other. */
class ClientExamplesTest {
  private static final Path HOME = Path.of("").toAbsolutePath().getParent();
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
      class Examples {
        void run(MeterRegistry registry) {
      EXAMPLES
        }
      }
      """;

  @ParameterizedTest
  @ValueSource(strings = {"README.md", "docs/programs/java-client.md"})
  void theExamplesCompile(String page, @TempDir Path directory) throws IOException {
    var examples = EXAMPLE.matcher(Files.readString(HOME.resolve(page))).results().map(it -> it.group(1)).toList();
    var source = Files.writeString(directory.resolve("Examples.java"),
        FRAME.replace("EXAMPLES", String.join("\n", examples)));
    var errors = new ByteArrayOutputStream();

    int code = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, "-proc:none", "-d", directory.toString(),
        source.toString(), HOME.resolve("client/example/src/main/java/example/shop/Cart.java").toString());

    assertThat(examples).isNotEmpty();
    assertThat(code).as(errors.toString(StandardCharsets.UTF_8)).isZero();
  }
}
