package dev.torc.engine;

import static dev.torc.engine.Scratch.read;
import static dev.torc.engine.Scratch.write;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.engine.config.Boot;
import dev.torc.engine.database.Database;
import dev.torc.protocol.collection.ValueType;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@Tag("system")
class KillTest {
  private static final int ENOUGH = 5_000;

  @TempDir
  private Path directory;
  @TempDir
  private Path temporary;
  @TempDir
  private Path output;

  @Test
  void aKilledProcessLosesNoAcknowledgedWriteAndItsActorsGoOn() throws Exception {
    // In the second round the system's directory for temporary files cannot be used.
    for (var forLibrary : List.of(temporary, temporary.resolve("none"))) {
      var acknowledged = writeAndKill(forLibrary);
      assertThat(acknowledged).hasSizeGreaterThanOrEqualTo(ENOUGH);
      var host = Scratch.host(Boot.ofThisMachine(), 1);
      try (var database = Database.open(Scratch.config(directory), host)) {
        var store = Scratch.store(database, 1);
        for (var key : acknowledged.keySet()) {
          assertThat(read(store, key)).isEqualTo("v" + key.substring(1));
        }
        var set = new Batches(store).look(WritingProcess.SET, new Selected.Page(ValueType.SET, 0, Integer.MAX_VALUE));
        assertThat(set.summary().count()).isPositive().isEqualTo(set.record().elements().size());
        var last = acknowledged.entrySet().stream().reduce((one, other) -> other).orElseThrow();
        assertThat(write(store, last.getKey(), "after").dot().actor()).isEqualTo(last.getValue());
        database.close(new long[] {store.clock().last()});
      }
      assertThat(temporary).as("what a killed process leaves").isEmptyDirectory();
      assertThat(directory).isDirectoryNotContaining("glob:**/torc-*");
    }
  }

  /** The acknowledged keys, with the actors that stamped them. */
  private Map<String, Long> writeAndKill(Path forLibrary) throws Exception {
    var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var process = new ProcessBuilder(java, "--enable-native-access=ALL-UNNAMED", "-Xmx128m",
        "-Djava.io.tmpdir=" + forLibrary, "-cp",
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
        WritingProcess.class.getName(), directory.toString())
        .redirectError(output.resolve("stderr").toFile()).start();
    var acknowledged = new LinkedHashMap<String, Long>();
    try (var lines = new BufferedReader(
        new InputStreamReader(process.getInputStream(), StandardCharsets.US_ASCII))) {
      for (var line = lines.readLine(); line != null; line = lines.readLine()) {
        var words = line.split(" ");
        if (words.length == 2 && words[1].length() > 15) {
          acknowledged.put(words[0], Long.parseLong(words[1]));
        }
        if (acknowledged.size() == ENOUGH) {
          process.toHandle().destroyForcibly();
        }
      }
    }
    process.waitFor();
    return acknowledged;
  }
}
