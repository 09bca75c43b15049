package dev.torc.cli.remote;

import dev.torc.cli.local.Patience;
import dev.torc.cli.local.ProgramName;
import dev.torc.cli.local.Subcommand;
import dev.torc.cli.ring.NodeQuery;
import dev.torc.cluster.restore.BackupHolds;
import dev.torc.engine.BackupSteps;
import dev.torc.protocol.command.parse.server.BackupParsing;
import dev.torc.verticles.config.BackupSettings;
import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.start.StartException;
import dev.torc.verticles.time.SystemClock;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Has each node copy its database, while the nodes serve. */
@Command(name = "backup", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Has each node copy its database, to a target or on its own disk.", footer = {
        "",
        "With --to, or without DIR, the nodes upload what the target lacks. Otherwise the copies stay on the nodes.",
        "These copies are hard links: they are made at once, and take space only when the data changes.",
        "Copy them to another machine, and delete them. ${ROOT-COMMAND-NAME} restore founds a cluster from them."})
public final class BackupCommand extends Subcommand {
  /** A node may have much to write to a slow disk before it is copied. */
  private static final int PREPARE_MILLIS = 600_000;
  private static final int MAX_PREPARES = 3;
  private static final List<String> FORMER_HOLD = List.of("KV.BACKUP", "HOLD");

  /** @param hasFormerNode whether a node takes only {@link #FORMER_HOLD} */
  private record Attempt(boolean isTaken, boolean hasFormerNode, long holdMillis) {}

  private interface Step<N, A> {
    A at(N node) throws IOException;
  }

  @Parameters(arity = "0..1", paramLabel = "DIR",
      description = "The name of the new directories: backups/DIR, where each node has its"
          + " data. At a target, the name of a backup that no retention deletes.")
  private String name;

  @Option(names = "--to", paramLabel = "TARGET", description = BackupSettings.TARGETS + " (default: backup.target).")
  private String target;

  @Mixin
  private AskedNode asked;

  @Override
  public Integer call() {
    if (name != null && !BackupParsing.isName(name)) {
      throw new ConfigException("DIR", name,
          BackupParsing.ALLOWED + ". Each node makes this directory where it has its data");
    }
    return name == null || target != null ? upload() : copyOnTheNodes();
  }

  /** The node continues if this process ends. */
  private int upload() {
    var words = List.of("KV.BACKUP", "UPLOAD", name == null ? "" : name,
        target == null ? "" : TargetOptions.checked("--to", target));
    out().println(asked.<String>answer(Integer.MAX_VALUE, node -> node.text(words)));
    return 0;
  }

  private int copyOnTheNodes() {
    var nodes = asked.answer(NodeQuery.ANSWER_MILLIS, NodeQuery::ask).queries(NodeQuery.ANSWER_MILLIS, asked.login());
    var failures = new TreeMap<String, String>();
    var id = UUID.randomUUID().toString();
    takeCopies(nodes, id, failures);
    var copies = askAll(nodes, node -> node.within(PREPARE_MILLIS).text(List.of("KV.BACKUP", "FINISH", name, id)),
        failures);
    copies.forEach((node, directory) -> out().println(node + "  " + nodes.get(node).host() + ":" + directory));
    report(failures, copies.isEmpty());
    out().println("Copy these directories to another machine, and then delete them. From the copies, "
        + ProgramName.with("restore") + " founds a new cluster.");
    return failures.isEmpty() ? 0 : 1;
  }

  /** Each step begins when all nodes have completed the one before. */
  private void takeCopies(Map<String, NodeQuery> nodes, String id, Map<String, String> failures) {
    var holds = new BackupHolds();
    boolean hasFormerNode = false;
    while (true) {
      prepare(nodes, failures);
      int failuresBefore = failures.size();
      var attempt = attempt(nodes, holds, hasFormerNode ? "" : id, failures);
      if (attempt.isTaken && !attempt.hasFormerNode) {
        return;
      }
      if (!attempt.hasFormerNode && failures.size() == failuresBefore && !holds.onTooShort(attempt.holdMillis)) {
        throw new StartException("there is no backup: in " + BackupHolds.MAX_ATTEMPTS + " attempts, the nodes were not"
            + " held within " + holds.millis() + " ms. Try again when the disks have less work");
      }
      hasFormerNode |= attempt.hasFormerNode;
      if (new Patience().rest(holds.pauseMillis())) {
        throw new StartException("there is no backup: the command was interrupted");
      }
    }
  }

  /** A node stays prepared for a short time. So a slow round is repeated. */
  private void prepare(Map<String, NodeQuery> nodes, Map<String, String> failures) {
    for (int round = 0; round < MAX_PREPARES; round++) {
      long startMillis = SystemClock.now().steadyMillis();
      askAll(nodes, node -> node.within(PREPARE_MILLIS).text(List.of("KV.BACKUP", "PREPARE", name)), failures);
      if (SystemClock.now().steadyMillis() - startMillis <= BackupSteps.PREPARED_MILLIS / 2) {
        return;
      }
    }
  }

  /**
   * Clients wait during the hold. So all connections are opened before it.
   *
   * @param id empty beside a node of format 6
   */
  private static Attempt attempt(Map<String, NodeQuery> nodes, BackupHolds holds, String id,
      Map<String, String> failures) {
    var hold = id.isEmpty() ? FORMER_HOLD : List.of("KV.BACKUP", "HOLD", Integer.toString(holds.millis()), id);
    var take = id.isEmpty() ? List.of("KV.BACKUP", "TAKE") : List.of("KV.BACKUP", "TAKE", id);
    var opened = askAll(nodes, node -> node.within(BackupHolds.MAX_MILLIS).open(), failures);
    try {
      var left = new TreeMap<>(opened);
      askAll(left, BackupCommand::roundTripMillis, failures).forEach(holds::onRoundTrip);
      long startMillis = SystemClock.now().steadyMillis();
      var held = askAll(left, node -> succeeds(node, hold, "wrong number of arguments"), failures);
      long holdMillis = SystemClock.now().steadyMillis() - startMillis;
      left.keySet().removeIf(node -> !held.get(node));
      var taken = askAll(left, node -> succeeds(node, take, "TRYAGAIN"), failures);
      nodes.keySet().removeAll(failures.keySet());
      // A node of format 6 does not notice if its hold ends before another node is copied.
      boolean isInTime = !hold.equals(FORMER_HOLD)
          || SystemClock.now().steadyMillis() - startMillis < BackupHolds.MAX_MILLIS;
      return new Attempt(isInTime && !taken.containsValue(false), held.containsValue(false), holdMillis);
    } finally {
      opened.values().forEach(NodeQuery.Conversation::close);
    }
  }

  /** An unknown section costs the node no work, and the user may lack the right to PING. */
  private static long roundTripMillis(NodeQuery.Conversation node) throws IOException {
    long startMillis = SystemClock.now().steadyMillis();
    node.text(List.of("INFO", "none"));
    return SystemClock.now().steadyMillis() - startMillis;
  }

  /** @param refusal the beginning of an error that is no failure of the node */
  private static boolean succeeds(NodeQuery.Conversation node, List<String> words, String refusal) throws IOException {
    try {
      node.text(words);
      return true;
    } catch (StartException refused) {
      if (!refused.getMessage().startsWith(refusal)) {
        throw refused;
      }
      return false;
    }
  }

  /** Asks all nodes at once, and removes those that fail. Returns the answers. */
  private static <N, A> Map<String, A> askAll(Map<String, N> nodes, Step<N, A> step,
      Map<String, String> failures) {
    var answers = new TreeMap<String, A>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var asked = new TreeMap<String, Future<A>>();
      nodes.forEach((node, query) -> asked.put(node, threads.submit(() -> step.at(query))));
      asked.forEach((node, answer) -> {
        try {
          answers.put(node, answer.get());
        } catch (ExecutionException failed) {
          failures.put(node, String.valueOf(failed.getCause().getMessage()));
        } catch (InterruptedException interrupted) {
          Thread.currentThread().interrupt();
          failures.put(node, "interrupted");
        }
      });
    }
    nodes.keySet().retainAll(answers.keySet());
    return answers;
  }

  private void report(Map<String, String> failures, boolean isEmpty) {
    failures.forEach((node, why) -> err().println("torc: there is no copy of " + node + ": " + why));
    if (isEmpty) {
      throw new StartException("no node was copied");
    }
    if (!failures.isEmpty()) {
      err().println("torc: a restore needs copies of at least half of the replicas of each key");
    }
  }
}
