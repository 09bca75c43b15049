package dev.torc.junit;

import static org.assertj.core.api.Assertions.assertThat;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.model.JApiChangeStatus;
import japicmp.model.JApiClass;
import japicmp.output.OutputFilter;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** japicmp compares each library with its api.txt. So each change of the public API is a line in a review. */
class PublicApiTest {
  private static final Path HOME = Path.of("../..").toAbsolutePath().normalize();
  private static final Pattern METHOD = Pattern.compile("(?m)^( +(?:public|static) .*\\));$");

  @TempDir
  Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"client", "client/junit"})
  void aLibraryHasTheApiThatItPromises(String module) throws IOException {
    var changes = changes(module, promised(module));

    assertThat(changes).as("these changes break programs:%n%s", report(changes)).allMatch(PublicApiTest::isCompatible);
    assertThat(changes).as("add these to %s/api.txt:%n%s", module, report(changes)).isEmpty();
  }

  @Test
  void aRemovedMethodIsABreakAndANewOneIsNot() throws IOException {
    var former = promised("client").replace("long fencingToken()", "long token()")
        .replace("public TorcCommand atMostOnce();", "");

    var changes = changes("client", former);

    assertThat(changes).map(it -> it.getFullyQualifiedName() + " " + isCompatible(it))
        .containsExactlyInAnyOrder("dev.torc.client.TorcLock false", "dev.torc.client.Torc$Lock false",
            "dev.torc.client.TorcCommand true");
  }

  private static boolean isCompatible(JApiClass changed) {
    return changed.isBinaryCompatible() && changed.isSourceCompatible();
  }

  private static String promised(String module) throws IOException {
    return Files.readString(HOME.resolve(module).resolve("api.txt"));
  }

  private List<JApiClass> changes(String module, String promised) throws IOException {
    var settings = JarArchiveComparatorOptions.of(options());
    settings.getClassPathEntries().addAll(List.of(System.getProperty("java.class.path").split(File.pathSeparator)));
    var changes = new JarArchiveComparator(settings).compare(archive("promised", compiled(promised)),
        archive("present", HOME.resolve(module).resolve("target/classes")));
    new OutputFilter(options()).filter(changes);
    // The serialized form is no promise.
    changes.removeIf(it -> it.getChangeStatus() == JApiChangeStatus.UNCHANGED && isCompatible(it));
    return changes;
  }

  private static String report(List<JApiClass> changes) {
    return new StdoutOutputGenerator(options(), changes).generate();
  }

  private static Options options() {
    var options = Options.newDefault();
    options.setOutputOnlyModifications(true);
    options.setNoAnnotations(true);
    return options;
  }

  private Path compiled(String source) throws IOException {
    var classes = Files.createDirectory(directory.resolve("classes"));
    var file = new SimpleJavaFileObject(URI.create("text:///api.txt"), JavaFileObject.Kind.SOURCE) {
      @Override
      public CharSequence getCharContent(boolean ignoresErrors) {
        return METHOD.matcher(source).replaceAll("$1 { throw null; }");
      }

      /** One file has all public types. */
      @Override
      public boolean isNameCompatible(String name, Kind wanted) {
        return !name.endsWith("-info");
      }
    };
    var errors = new StringWriter();
    var arguments = List.of("-proc:none", "--release", "25", "-d", classes.toString());
    boolean hasCompiled = ToolProvider.getSystemJavaCompiler()
        .getTask(errors, null, null, arguments, null, List.of(file)).call();
    assertThat(hasCompiled).as("%s", errors).isTrue();
    return classes;
  }

  private JApiCmpArchive archive(String name, Path classes) {
    var jar = directory.resolve(name + ".jar");
    int code = java.util.spi.ToolProvider.findFirst("jar").orElseThrow().run(System.out, System.err, "cf",
        jar.toString(), "-C", classes.toString(), ".");
    assertThat(code).isZero();
    return new JApiCmpArchive(jar.toFile(), name);
  }
}
