package dev.torc.compat.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.resp.RespSocket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Nodes on this machine that are started one by one, each with a line of its own. */
public final class SingleNodes implements AutoCloseable {
  /** While other tests use the machine, no request times out, and no slow node counts as one that is down. */
  public static final List<String> SETTINGS = List.of("request.timeout=20s", "hint.after=10s", "clock.max-skew=1m");
  private static final Duration LIMIT = Duration.ofSeconds(400);

  private final Path data;
  private final int basePort;
  private final int most;
  private final Map<String, Process> processes = new HashMap<>();
  private String password = "";

  /** Runs a line. Its output goes to a file. */
  public interface Launcher {
    Process start(Path output, String... words);
  }

  /** @param most the number of ports */
  public SingleNodes(String test, int most) {
    this.data = Cluster.fresh(test);
    this.basePort = Ports.base(most);
    this.most = most;
  }

  /** The client port of node 0, 1, … */
  public int port(int node) {
    return basePort + node;
  }

  public List<Integer> ports() {
    return IntStream.range(0, most).mapToObj(this::port).toList();
  }

  /** The data directory of a node. */
  public Path home(String name) {
    return data.resolve(name);
  }

  /** Starts a node. @param words the command, and the flags except for those of its data and settings */
  public void start(String name, String... words) {
    start(Torc::start, name, words);
  }

  public void start(Launcher launcher, String name, String... words) {
    var line = new ArrayList<>(Arrays.asList(words));
    line.addAll(List.of("--data", home(name).toString()));
    SETTINGS.forEach(setting -> line.addAll(List.of("--set", setting)));
    processes.put(name, launcher.start(data.resolve(name + ".log"), line.toArray(String[]::new)));
  }

  /** Kills it with SIGKILL, and returns when the process has ended. */
  public void kill(String name) {
    processes.get(name).destroyForcibly().onExit().join();
  }

  /** Asks it to stop, and returns when the process has ended. */
  public void stop(String name) {
    processes.get(name).destroy();
    assertEnds(name);
  }

  /** Returns the exit code. */
  public int assertEnds(String name) {
    try {
      assertThat(processes.get(name).waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).as(name + " ends").isTrue();
      return processes.get(name).exitValue();
    } catch (InterruptedException interrupted) {
      throw new IllegalStateException(interrupted);
    }
  }

  /** The output of a node. */
  public String log(String name) {
    try {
      return Files.readString(data.resolve(name + ".log"));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** From now on, each question logs in first. */
  public void logInWith(String newPassword) {
    password = newPassword;
  }

  /** The reply as a text. */
  public String ask(int node, String... words) {
    try (var socket = RespSocket.connect(port(node))) {
      if (!password.isEmpty()) {
        socket.call("AUTH", password);
      }
      return String.valueOf(socket.call(words));
    }
  }

  public void awaitService(int node) {
    Eventually.that("node " + node + " serves", LIMIT, () -> "OK".equals(ask(node, "SET", "a", "1")));
  }

  /** Waits until a node reports a member in this state: up or down. */
  public void awaitState(int asked, String name, String state) {
    Eventually.that(name + " is " + state, LIMIT, () -> ask(asked, "INFO", "torc").lines()
        .anyMatch(line -> line.contains("name=" + name + ",") && line.contains("state=" + state + ",")));
  }

  /** Waits until the cluster has these members, and each slot is where it belongs. Fails as soon as the load does. */
  public void awaitSettled(int asked, Load load, String... members) {
    Eventually.that("the slots of " + List.of(members) + " are where they belong", LIMIT, () -> {
      assertThat(load.failures()).isEmpty();
      var topology = ask(asked, "KV.TOPOLOGY");
      var info = ask(asked, "INFO", "torc");
      return topology.contains(", " + members.length + " members")
          && topology.contains("all slots are where they belong")
          && Arrays.stream(members).allMatch(name -> info.contains("name=" + name + ","));
    });
  }

  @Override
  public void close() {
    try {
      Budgets.assertZero(ports());
    } finally {
      processes.values().forEach(process -> process.destroyForcibly().onExit().join());
    }
  }
}
