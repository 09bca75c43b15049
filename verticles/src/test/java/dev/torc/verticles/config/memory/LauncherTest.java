package dev.torc.verticles.config.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.config.file.ConfigSources;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** deploy/launch.sh sizes Java before the node reads its configuration. Both must come to the same result. */
class LauncherTest {

  @TempDir
  Path directory;

  @ParameterizedTest
  @ValueSource(ints = {512, 777, 1024, 24_102, 1 << 20})
  void theScriptAndThePlanGiveJavaTheSameSizes(int mebibytes) throws Exception {
    assertThat(shell("size_java " + mebibytes + "; echo \"${sizes[*]}\""))
        .isEqualTo(String.join(" ", new MemoryPlan((long) mebibytes << 20).javaOptions()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"torc.memory = 3g", "torc {\n  memory = 1.5 GiB # no more\n}\n", "torc { memory: \"700M\" }",
      "\ufefftorc.memory=2gb\r\n", "torc { name = a, memory = 2 GB, zone = b }", "torc.memory = 1073741824",
      "{\"torc\": {\"memory\": \"4 gibibytes\"}}", "torc.memory = 1g\ntorc.memory = 2g\n# torc.memory = 3g\n"})
  void theScriptReadsAFileAsTheNodeDoes(String text) throws Exception {
    Path file = Files.writeString(directory.resolve("my torc.conf"), text);
    var config = NodeConfig.from(new ConfigSources(Map.of(), Map.of(), Optional.of(file)));
    assertThat(shell("node_memory \"$@\"; echo $memory", "server", "--config", file.toString()))
        .isEqualTo(Long.toString(config.memory().plan().bytes() >> 20));
  }

  @Test
  void aFlagWinsOverTheEnvironmentAndThatOverTheFile() throws Exception {
    String file = "--config=" + Files.writeString(directory.resolve("torc.conf"), "torc.memory = 1g");
    String script = "TORC_MEMORY=2g node_memory \"$@\"; echo $memory";
    assertThat(shell(script, "server", file)).isEqualTo("2048");
    assertThat(shell(script, "server", "--set", "memory=3g", file)).isEqualTo("3072");
  }

  @Test
  void theLowestLimitOfMachineAndControlGroupsCounts() throws Exception {
    write("proc/meminfo", "MemTotal:        8388608 kB\nMemFree: 1 kB\n");
    assertThat(machine()).isEqualTo("8192");
    write("proc/self/cgroup", "0::/system.slice/torc.service\n");
    write("sys/fs/cgroup/system.slice/torc.service/memory.max", "max\n");
    assertThat(machine()).isEqualTo("8192");
    write("sys/fs/cgroup/system.slice/memory.max", "4294967296\n");
    assertThat(machine()).as("the limit of a parent").isEqualTo("4096");
    write("proc/self/cgroup", "0::/\n");
    write("sys/fs/cgroup/memory.max", "2147483648\n");
    assertThat(machine()).as("a container").isEqualTo("2048");
    write("proc/self/cgroup", "5:cpu,cpuacct:/docker/a\n4:memory:/docker/a\n");
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n");
    assertThat(machine()).as("version 1 without a limit").isEqualTo("8192");
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", "1073741824\n");
    assertThat(machine()).as("a container of version 1").isEqualTo("1024");
  }

  private String machine() throws Exception {
    return shell("machine_memory \"$1\"; echo $memory", directory.toString());
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(directory.resolve(name).getParent());
    Files.writeString(directory.resolve(name), text);
  }

  private static String shell(String script, String... arguments) throws Exception {
    var line = new ArrayList<>(List.of("bash", "-c",
        "set -euo pipefail; jar=torc.jar options=../deploy/jvm.options; source ../deploy/launch.sh; " + script,
        "torc"));
    line.addAll(List.of(arguments));
    var builder = new ProcessBuilder(line).redirectErrorStream(true);
    builder.environment().remove("TORC_MEMORY");
    builder.environment().put("TORC_JAVA", Path.of(System.getProperty("java.home"), "bin", "java").toString());
    var process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }
}
