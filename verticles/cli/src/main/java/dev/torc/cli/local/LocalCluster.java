package dev.torc.cli.local;

import dev.torc.cli.ring.Login;
import dev.torc.cli.ring.NodeQuery;
import dev.torc.cli.ring.RingView;
import dev.torc.verticles.start.StartException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/** The nodes of one data directory, as processes on this machine. */
public final class LocalCluster {
  /**
   * A process that this object started. Its state comes from the process object, not from the command line as in
   * {@link NodeHome}. While a new process starts Java, its command line is missing for short moments.
   *
   * @param logBytes the size of the log before the process wrote to it
   */
  private record Started(Process process, long logBytes) {}

  /** The ports of a killed process may remain in use for this long. */
  private static final Duration DYING = Duration.ofSeconds(3);

  static final Duration START_LIMIT = Duration.ofSeconds(60);
  public static final Duration STOP_LIMIT = Duration.ofSeconds(30);

  private final ClusterLayout layout;
  private final List<NodeHome> homes;
  private final PrintWriter out;
  private final Map<NodeHome, Started> started = new LinkedHashMap<>();

  public LocalCluster(ClusterLayout layout, PrintWriter out) {
    this.layout = layout;
    this.homes = layout.homes();
    this.out = out;
  }

  public List<NodeHome> homes() {
    return homes;
  }

  /** The nodes that this object started. */
  public synchronized List<NodeHome> started() {
    return List.copyOf(started.keySet());
  }

  /** Whether this object started all of the nodes. */
  public synchronized boolean isAllStarted() {
    return started.size() == homes.size();
  }

  private synchronized Optional<ProcessHandle> process(NodeHome home) {
    return Optional.ofNullable(started.get(home)).map(start -> start.process().toHandle())
        .filter(ProcessHandle::isAlive).or(home::process);
  }

  private boolean isRunning(NodeHome home) {
    return process(home).isPresent();
  }

  /**
   * Starts the nodes that do not run. If a port is in use, it starts none of them.
   *
   * @param recovering the nodes that set their databases aside
   */
  public void start(NodeLauncher launcher, List<NodeHome> recovering) {
    var missing = homes.stream().filter(home -> !home.isRunning()).toList();
    if (missing.size() < homes.size()) {
      say("Already running: " + names(homes.stream().filter(home -> !missing.contains(home)).toList()));
    }
    missing.forEach(LocalCluster::awaitPorts);
    if (!missing.isEmpty()) {
      say("Starting " + names(missing) + " in " + layout.data());
    }
    if (!recovering.isEmpty()) {
      say("Recovering " + names(recovering) + ": the old database is set aside, not deleted");
    }
    missing.forEach(home -> launch(recovering.contains(home) ? launcher.and("--recover") : launcher, home));
  }

  /** The ports of a killed process may become free only after the process has ended. */
  private static void awaitPorts(NodeHome home) {
    int port = home.port();
    var ports = new PortCheck("127.0.0.1", port, port + 10_000, port + 1_000, port + 2_000);
    if (!new Patience().until(() -> ports.inUse().isEmpty(), DYING)) {
      // The port for cluster clients is not checked here. The node chooses another one, or reports that the configured
      // one is in use.
      new PortCheck(ports.host(), ports.client(), ports.peer(), ports.http(), 0).inUse().ifPresent(line -> {
        throw new StartException(home.name() + " cannot start: " + line);
      });
    }
  }

  private synchronized void launch(NodeLauncher launcher, NodeHome home) {
    try {
      long logBytes = Files.exists(home.log()) ? Files.size(home.log()) : 0;
      started.put(home, new Started(launcher.launch(home, layout), logBytes));
    } catch (IOException failed) {
      throw new StartException(home.name() + " cannot start: " + failed.getMessage(), failed);
    }
  }

  /**
   * Waits until all nodes agree on the ring and see each other up. Returns the view of the first node. A node may learn
   * at its start that it was removed from the cluster. Then the others go on without it.
   */
  public RingView awaitAgreement(Patience patience, Login login) {
    var agreed = new AtomicReference<RingView>();
    patience.until(() -> {
      agreed(login).ifPresent(agreed::set);
      return agreed.get() != null || dead().isPresent();
    }, START_LIMIT);
    dead().ifPresent(home -> {
      var reason = home.reason(started.get(home).logBytes()).replaceFirst("^torc: ", "");
      throw new StartException(home.name() + " ended at its start: " + reason + (reason.contains("--recover")
          ? "; that is: " + ProgramName.with("up --recover " + home.name() + " --data " + layout.data())
          : "") + " (log: " + home.log() + ")");
    });
    if (agreed.get() == null) {
      throw new StartException("the nodes did not agree on a ring within " + START_LIMIT.toSeconds() + " s; logs: "
          + layout.data() + "/n*/torc.log");
    }
    homes.stream().filter(NodeHome::hasLeft).forEach(home -> say(home.name() + " has left the cluster"));
    return agreed.get();
  }

  private List<NodeHome> members() {
    return homes.stream().filter(home -> !home.hasLeft()).toList();
  }

  private synchronized Optional<NodeHome> dead() {
    return homes.stream().filter(home -> started.containsKey(home) && !started.get(home).process().isAlive())
        .filter(home -> !home.hasLeft()).findFirst();
  }

  private Optional<RingView> agreed(Login login) {
    var views = new ArrayList<RingView>();
    var members = members();
    for (NodeHome home : members) {
      try {
        views.add(new NodeQuery("127.0.0.1", home.port(), NodeQuery.SURVEY_MILLIS, login).ask());
      } catch (IOException notYet) {
        return Optional.empty();
      }
    }
    boolean agree = views.stream().map(RingView::digest).distinct().count() == 1 && views.stream()
        .allMatch(view -> view.ready() && members.stream().allMatch(home -> view.isUp(home.port())));
    return agree ? Optional.of(views.getFirst()) : Optional.empty();
  }

  /** Reports each node that ends or runs again, until no node runs or the wait is ended. */
  public void follow(Patience patience) {
    var running = new LinkedHashMap<NodeHome, Boolean>();
    members().forEach(home -> running.put(home, true));
    do {
      for (NodeHome home : List.copyOf(running.keySet())) {
        boolean now = home.isRunning();
        if (running.put(home, now) != now) {
          say(now
              ? home.name() + " is back"
              : home.hasLeft()
                  ? home.name() + " has left the cluster"
                  : home.name() + " died (log: " + home.log() + "); "
                      + ProgramName.with("up --data " + layout.data()) + " starts it again");
        }
      }
      if (!running.containsValue(true)) {
        say("No node runs any more. Their data is in " + layout.data());
        return;
      }
    } while (!patience.rest(500));
  }

  /** Asks nodes to stop, waits, and kills those that still run. Returns the number of nodes that ran. */
  public int stop(List<NodeHome> nodes, Duration limit) {
    var asked = nodes.stream().filter(this::isRunning).toList();
    asked.forEach(home -> process(home).ifPresent(ProcessHandle::destroy));
    new Patience().until(() -> asked.stream().noneMatch(this::isRunning), limit);
    var stuck = asked.stream().filter(this::isRunning).toList();
    if (!stuck.isEmpty()) {
      say(names(stuck) + " did not stop within " + limit.toSeconds() + " s: killed (what was acknowledged is on disk)");
      stuck.forEach(home -> process(home).ifPresent(ProcessHandle::destroyForcibly));
      new Patience().until(() -> stuck.stream().noneMatch(this::isRunning), limit);
    }
    asked.stream().filter(home -> !isRunning(home)).forEach(home -> home.pidFile().toFile().delete());
    return asked.size();
  }

  public static String names(List<NodeHome> nodes) {
    return nodes.stream().map(NodeHome::name).collect(Collectors.joining(", "));
  }

  private void say(String line) {
    out.println(line);
    out.flush();
  }
}
