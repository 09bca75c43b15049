package dev.torc.cli.remote;

import dev.torc.cli.local.ProgramName;
import dev.torc.cli.local.Subcommand;
import dev.torc.cli.ring.NodeQuery;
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
    // Each step begins when all nodes have completed the one before.
    // A node stays prepared only for the time of a hold. So a slow round is repeated.
    long roundMillis = Long.MAX_VALUE;
    for (int round = 0; round < MAX_PREPARES && roundMillis > BackupSteps.HOLD_MILLIS / 2; round++) {
      long startMillis = SystemClock.now().steadyMillis();
      askAll(nodes, PREPARE_MILLIS, List.of("KV.BACKUP", "PREPARE", name), failures);
      roundMillis = SystemClock.now().steadyMillis() - startMillis;
    }
    long began = SystemClock.now().steadyMillis();
    askAll(nodes, BackupSteps.HOLD_MILLIS, List.of("KV.BACKUP", "HOLD"), failures);
    askAll(nodes, BackupSteps.HOLD_MILLIS, List.of("KV.BACKUP", "TAKE"), failures);
    long tookMillis = SystemClock.now().steadyMillis() - began;
    if (tookMillis >= BackupSteps.HOLD_MILLIS) {
      throw new StartException("there is no backup: it took " + tookMillis + " ms to copy the nodes, allowed are "
          + BackupSteps.HOLD_MILLIS + " ms. Try again when the disks have less work");
    }
    var id = UUID.randomUUID().toString();
    var copies = askAll(nodes, node -> finish(node.within(PREPARE_MILLIS), id), failures);
    copies.forEach((node, directory) -> out().println(node + "  " + nodes.get(node).host() + ":" + directory));
    report(failures, copies.isEmpty());
    out().println("Copy these directories to another machine, and then delete them. From the copies, "
        + ProgramName.with("restore") + " founds a new cluster.");
    return failures.isEmpty() ? 0 : 1;
  }

  /** A node of a release before format 3 takes no id. */
  private String finish(NodeQuery node, String id) throws IOException {
    try {
      return node.text(List.of("KV.BACKUP", "FINISH", name, id));
    } catch (StartException refused) {
      if (!refused.getMessage().startsWith("wrong number of arguments")) {
        throw refused;
      }
      return node.text(List.of("KV.BACKUP", "FINISH", name));
    }
  }

  private static void askAll(Map<String, NodeQuery> nodes, int millis, List<String> words,
      Map<String, String> failures) {
    askAll(nodes, node -> node.within(millis).text(words), failures);
  }

  /** Asks all nodes at once, and removes those that fail. Returns the answers. */
  private static Map<String, String> askAll(Map<String, NodeQuery> nodes, AskedNode.Question<String> step,
      Map<String, String> failures) {
    var answers = new TreeMap<String, String>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var asked = new TreeMap<String, Future<String>>();
      nodes.forEach((node, query) -> asked.put(node, threads.submit(() -> step.ask(query))));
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
