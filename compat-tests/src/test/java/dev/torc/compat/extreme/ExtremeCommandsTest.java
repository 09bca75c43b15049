package dev.torc.compat.extreme;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.TestSize;
import dev.torc.compat.process.Budgets;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Torc;
import dev.torc.protocol.command.table.CommandTable;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Every command with extreme sizes and counts, against nodes with the least memory that is allowed. Another client must
 * be answered within a second. No node may end or log an exception, and all budgets must return to zero.
 *
 * <p>
 * The short size is a share of the commands, and the directed cases. The full size is all commands on larger keys.
 * {@code -Dextreme.seeds=5} runs that five times, from {@code extreme.first}. {@code extreme.only} is a regular
 * expression for the commands, {@code extreme.nodes} the size of the cluster, and {@code extreme.megabytes} that of the
 * large keys.
 */
@Tag("long")
@Tag("alone")
class ExtremeCommandsTest {
  private static final int SEEDS = Integer.getInteger("extreme.seeds", TestSize.of(0, 1));
  private static final int FIRST = Integer.getInteger("extreme.first", 1);
  private static final int NODES = Integer.getInteger("extreme.nodes", 1);
  private static final String ONLY = System.getProperty("extreme.only", ".*");
  /** The short size has one of so many commands. The first seed chooses them. */
  private static final int SHARE = 8;
  private static final long MOST_WAIT_MILLIS = 1_000;

  private final Stock stock = SEEDS == 0
      ? new Stock(20, 10_000)
      : new Stock(Integer.getInteger("extreme.megabytes", 200), 100_000);
  private final List<String> findings = new ArrayList<>();
  private final int[] logged = new int[NODES];

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  void noCommandEndsANodeOrHoldsUpAnotherClient() throws InterruptedException {
    try (var cluster = Cluster.start("extreme", NODES, "memory=" + 512 * NODES + "MiB", "request.timeout=5s",
        "request.script-timeout=500ms")) {
      var commands = commands(cluster);
      for (int seed = FIRST; seed < FIRST + Math.max(1, SEEDS); seed++) {
        for (var command : commands) {
          var random = new SplittableRandom(((long) seed << 32) + command.name().hashCode());
          run(cluster, "seed " + seed + ", ", ExtremeCase.of(command, random));
        }
      }
      for (var extreme : ExtremeCase.directed()) {
        if (extreme.words().getFirst().matches(ONLY)) {
          run(cluster, "directed, ", extreme);
        }
      }
    }
    assertThat(findings).isEmpty();
  }

  private static List<Syntax> commands(Cluster cluster) {
    try (var node = cluster.connect(0)) {
      var all = Syntax.ofCommands(node);
      assertThat(all).hasSameSizeAs(CommandTable.withSubcommands());
      return all.stream().filter(command -> command.name().matches(ONLY))
          .filter(command -> SEEDS > 0
              || Math.floorMod(command.name().hashCode(), SHARE) == (FIRST - 1) % SHARE)
          .toList();
    }
  }

  private void run(Cluster cluster, String seed, ExtremeCase extreme) throws InterruptedException {
    var faults = new ArrayList<String>();
    try (var node = cluster.connect(0, 120_000)) {
      stock.fill(node, extreme.words());
    } catch (UncheckedIOException lost) {
      faults.add("while the keys were written: " + lost);
      faults.addAll(faultsOfNodes(cluster));
    }
    var answer = "";
    long startNanos = System.nanoTime();
    var bystander = new Bystander(cluster.port(0), cluster.pid(0));
    try (bystander) {
      answer = extreme.send(cluster.port(0));
      Budgets.assertZero(cluster.ports());
    } catch (ExecutionException | AssertionError failed) {
      faults.add(String.valueOf(failed.getCause()));
    }
    boolean mayClose = extreme.words().subList(0, Math.min(2, extreme.words().size()))
        .equals(List.of("client", "kill"));
    if (bystander.longestMillis() > MOST_WAIT_MILLIS || !bystander.failure().isEmpty() && !mayClose) {
      faults.add("the other client waited " + bystander.longestMillis() + " ms, in which the node used "
          + bystander.busyMillis() + " ms of CPU " + bystander.failure());
    }
    faults.addAll(faultsOfNodes(cluster));
    System.out.println(seed + extreme + " -> " + answer + " | " + (System.nanoTime() - startNanos) / 1_000_000
        + " ms, other client " + bystander.longestMillis() + " ms" + (faults.isEmpty() ? "" : " FAULT " + faults));
    faults.forEach(fault -> findings.add(seed + extreme + ": " + fault));
  }

  /** Starts a node again that has ended, so that the run finds further faults. */
  private List<String> faultsOfNodes(Cluster cluster) {
    var faults = new ArrayList<String>();
    for (int node = 0; node < NODES; node++) {
      var log = cluster.log(node);
      log.substring(logged[node]).lines().filter(line -> line.matches(".*(Exception|StackOverflow|OutOfMemory).*"))
          .findFirst().ifPresent(faults::add);
      logged[node] = log.length();
    }
    if (faults.stream().anyMatch(line -> line.contains("OutOfMemory"))
        || Torc.runningIn(cluster.data()).size() < NODES) {
      faults.add("a node has ended");
      IntStream.range(0, NODES).forEach(cluster::kill);
      cluster.up();
      Arrays.setAll(logged, node -> cluster.log(node).length());
    }
    return faults;
  }
}
