package dev.torc.cli.profile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.verticles.start.StartException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProfilerTest {

  @Test
  void eachSystemHasALibraryOfItsOwn() {
    assertThat(Profiler.platform("Linux", "amd64")).isEqualTo("linux-x64");
    assertThat(Profiler.platform("Linux", "aarch64")).isEqualTo("linux-arm64");
    assertThat(Profiler.platform("Mac OS X", "aarch64")).isEqualTo("macos");
    assertThat(Profiler.platform("Linux", "riscv64")).isEqualTo("linux-riscv64");
  }

  /** The filter of a service would end the process. */
  @Test
  void aProcessWithAFilterOfSystemCallsIsNotMadeToAskForPerformanceEvents() {
    assertThat(Profiler.mayReadEvents("Name:\tjava\nSeccomp:\t0\nSeccomp_filters:\t0\n")).isTrue();
    assertThat(Profiler.mayReadEvents("Name:\tjava\nSeccomp:\t2\nSeccomp_filters:\t1\n")).isFalse();
    assertThat(Profiler.mayReadEvents("")).as("a system without /proc").isTrue();
  }

  @Test
  void aMissingLibraryIsNamed(@TempDir Path empty) {
    try (var profiler = new Profiler("n1", ProcessHandle.current(), empty)) {
      assertThatThrownBy(() -> profiler.start(1, true)).isInstanceOf(StartException.class)
          .hasMessageStartingWith("the profiler's library " + empty).hasMessageContaining("mvn");
    }
  }
}
