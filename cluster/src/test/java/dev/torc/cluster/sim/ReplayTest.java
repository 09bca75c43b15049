package dev.torc.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.TestSize;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplayTest {
  private static final String TIME_AND_NODE = "^ *\\d+ (\\d+ )?";

  @Test
  @Tag("system")
  void theLegendNamesEachFormThatALineOfATraceHas() {
    var signs = new TreeSet<String>();
    for (long seed = 1; seed <= TestSize.of(2, 5); seed++) {
      Simulation.run(seed, true).trace()
          .forEach(line -> signs.add(line.replaceFirst(TIME_AND_NODE, "").split("[ \\[]", 2)[0]));
    }
    assertThat(signs).contains("client", "<-", "FAULT", "HEAL")
        .allSatisfy(sign -> assertThat(Replay.LEGEND).contains(" " + sign));
  }

  @Test
  void theScriptHasEachLibraryOfTheSimulatedModules() throws IOException {
    var dependency = Pattern.compile("(?s)<dependency>.*?<artifactId>(.*?)<.*?</dependency>");
    var libraries = new ArrayList<String>();
    for (var module : List.of("protocol", "protocol/script", "protocol/commands", "cluster")) {
      dependency.matcher(Files.readString(Path.of("..", module, "pom.xml"))).results()
          .filter(it -> !it.group(1).startsWith("torc-") && !it.group().contains("<scope>test"))
          .forEach(it -> libraries.add(it.group(1)));
    }
    assertThat(Files.readString(Path.of("../deploy/torc"))).contains("lib/{" + String.join(",", libraries) + "}-*.jar");
  }

  @ParameterizedTest
  @ValueSource(strings = {"abc", "-1", "1.5", "", "1 2", "9999999999999999999"})
  void aWrongSeedIsOneLineWithTheValueAndWhatIsAllowed(String seed) throws IOException, InterruptedException {
    var torc = new ProcessBuilder("bash", "../deploy/torc", "sim", seed).redirectErrorStream(true).start();
    var printed = new String(torc.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(torc.waitFor()).isEqualTo(1);
    assertThat(printed).startsWith("torc: SEED = " + seed).contains("allowed: a whole number from 0 to ")
        .hasLineCount(1);
  }
}
