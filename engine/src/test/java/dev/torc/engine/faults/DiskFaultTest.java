package dev.torc.engine.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.TestSize;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Stops the real engine at each file operation, tears its unsynced tails, and harms each of its files in each way.
 * Afterwards each acknowledged key has its value or an error, and no deleted key is back. With three replicas each key
 * has its value, without an operator. {@link DiskFaults} generates the cases, in a process with a preloaded library.
 *
 * <p>
 * The short size runs a sample of each group of cases. {@code -Ddisk.seed} chooses other places of damage, and
 * {@code -Ddisk.groups} is a pattern for the names of the groups.
 */
@Tag("system")
class DiskFaultTest extends DiskFaultsLauncher {
  private static final Pattern RAN = Pattern.compile("ran (\\d+) of (\\d+) cases: .*");

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void noFaultOfADiskLosesAnAcknowledgedKeyInSilence() throws Exception {
    var processes = new ArrayList<Process>();
    try {
      // One process keeps only one core busy.
      for (int replicas : List.of(1, 3)) {
        processes.add(start(CLASS_PATH, TestSize.of(1, Integer.MAX_VALUE), Long.getLong("disk.seed", 1),
            System.getProperty("disk.groups", "."), replicas));
      }
      var groups = new ArrayList<Matcher>();
      for (var process : processes) {
        var lines = process.inputReader(StandardCharsets.UTF_8).lines().toList();
        assertThat(lines).noneMatch(line -> line.startsWith(FAILED));
        assertThat(process.waitFor()).as(String.join("\n", lines)).isZero();
        lines.stream().map(RAN::matcher).filter(Matcher::matches).forEach(groups::add);
      }
      assertThat(groups).isNotEmpty();
      System.out.printf("disk faults: %d of %d cases in %d groups%n", sum(groups, 1), sum(groups, 2), groups.size());
    } finally {
      processes.forEach(process -> process.destroyForcibly().onExit().join());
    }
  }

  private static int sum(List<Matcher> groups, int figure) {
    return groups.stream().mapToInt(group -> Integer.parseInt(group.group(figure))).sum();
  }
}
