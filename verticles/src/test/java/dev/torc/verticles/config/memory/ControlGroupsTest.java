package dev.torc.verticles.config.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ControlGroupsTest {

  @TempDir
  Path root;

  @Test
  void theLowestLimitOfAGroupAndItsParentsCounts() throws IOException {
    assertThat(ControlGroups.limitBytes(root)).as("another system").isEqualTo(Long.MAX_VALUE);
    write("proc/self/cgroup", "0::/system.slice/torc.service\n");
    write("sys/fs/cgroup/system.slice/torc.service/memory.max", "max\n");
    assertThat(ControlGroups.limitBytes(root)).isEqualTo(Long.MAX_VALUE);
    write("sys/fs/cgroup/system.slice/memory.max", "4294967296\n");
    assertThat(ControlGroups.limitBytes(root)).as("the limit of a parent").isEqualTo(4L << 30);
    write("proc/self/cgroup", "0::/\n");
    write("sys/fs/cgroup/memory.max", "2147483648\n");
    assertThat(ControlGroups.limitBytes(root)).as("a container").isEqualTo(2L << 30);
    write("proc/self/cgroup", "5:cpu,cpuacct:/docker/a\n4:memory:/docker/a\n");
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n");
    assertThat(ControlGroups.limitBytes(root)).as("version 1 without a limit").isEqualTo(Long.MAX_VALUE);
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", "1073741824\n");
    assertThat(ControlGroups.limitBytes(root)).as("a container of version 1").isEqualTo(1L << 30);
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    Files.writeString(root.resolve(name), text);
  }
}
