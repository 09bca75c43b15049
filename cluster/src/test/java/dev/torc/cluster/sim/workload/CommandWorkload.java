package dev.torc.cluster.sim.workload;

import dev.torc.cluster.check.Call;
import dev.torc.cluster.key.Key;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.message.Terms;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.version.Causality;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.Dot;
import dev.torc.cluster.version.Sibling;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.program.Program;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Clients that send ordered commands on all types: alone, in pipelines, in transactions with and without {@code WATCH},
 * and in scripts with undeclared keys. They also read and set the same keys plainly. {@link CommandJudge} checks the
 * answers under all faults.
 */
public final class CommandWorkload implements JudgedWorkload {
  /** The reply to a transaction whose watched key has changed. */
  static final String DISCARDED = "*-1";
  private static final List<String> KINDS = List.of("s", "sn", "l", "nl", "h", "ez", "lhz", RandomCommands.ALL_KINDS);
  private static final int NAMES = 4;
  private static final long READ_MILLIS = 1_500;

  private final SimCluster cluster;
  private final RandomGenerator random;
  private final RandomCommands commands;
  private final CommandJudge judge;
  /** A plain write is not synced on a majority, so some faults may take it. */
  private final boolean setsPlainly;
  private int clients;

  public CommandWorkload(SimCluster cluster) {
    this(cluster, KINDS.get(cluster.kernel().stream("kinds", 0).nextInt(KINDS.size())));
  }

  /** @param kinds as for {@link RandomCommands} */
  public CommandWorkload(SimCluster cluster, String kinds) {
    this.cluster = cluster;
    this.random = cluster.kernel().stream("commands", 0);
    this.commands = new RandomCommands(random, kinds, NAMES);
    this.judge = new CommandJudge(cluster);
    this.setsPlainly = !cluster.config().mayLoseWrites() && random.nextInt(4) > 0;
    cluster.oracle().leaveOut(keys());
    if (!cluster.config().isCalm() && random.nextBoolean()) {
      cluster.delayOutcomes();
    }
  }

  @Override
  public List<Key> keys() {
    return commands.keys().stream().map(name -> Key.of(Bytes.of(name))).toList();
  }

  @Override
  public void go() {
    next(clients++);
  }

  private void next(int client) {
    if (cluster.kernel().now() < cluster.config().activeMillis()) {
      cluster.kernel().after(random.nextLong(1 + 3L * cluster.config().thinkMillis()), () -> {
        int node = random.nextInt(cluster.nodes().size());
        if (cluster.node(node).isUp()) {
          act(client, node, () -> next(client));
        } else {
          next(client);
        }
      });
    }
  }

  private void act(int client, int node, Runnable then) {
    int dice = random.nextInt(100);
    if (dice < 25) {
      pipeline(client, node, lines(1), then);
    } else if (dice < 50) {
      var line = commands.next();
      pipeline(client, node, List.of(line), () -> lookAtOnce(client, line, then));
    } else if (dice < 58) {
      pipeline(client, node, lines(random.nextInt(2, 5)), then);
    } else if (dice < 66) {
      transaction(client, node, List.of(), lines(random.nextInt(2, 5)), run -> then.run());
    } else if (dice < 72) {
      watch(client, node, commands.filled("$k"), then);
    } else if (dice < 74) {
      var key = commands.filled("$k");
      ask(client, node, List.of(Program.of(0, new Program.Find(Bytes.of(key)))), "find " + key, run -> then.run());
    } else if (dice < 88 || !setsPlainly) {
      get(client, node, commands.filled("$s"), then);
    } else {
      set(client, node, commands.filled(random.nextInt(3) == 0 ? "$n" : "$s"), then);
    }
  }

  /**
   * The reply may overtake the outcome on its way to the replicas. So the client reads a key of the command at once.
   */
  private void lookAtOnce(int client, String line, Runnable then) {
    var named = Stream.of(line.split(" ")).filter(commands.keys()::contains).toList();
    var key = named.get(random.nextInt(named.size()));
    int node = random.nextInt(cluster.nodes().size());
    if (!cluster.node(node).isUp()) {
      then.run();
    } else if ((key.startsWith("s") || key.startsWith("n")) && random.nextInt(3) > 0) {
      get(client, node, key, then);
    } else {
      pipeline(client, node, List.of("EVAL show 1 " + key), then);
    }
  }

  private List<String> lines(int count) {
    return Stream.generate(commands::next).limit(count).toList();
  }

  private void pipeline(int client, int node, List<String> lines, Runnable then) {
    ask(client, node, lines.stream().map(SimPrograms::program).toList(), String.join("; ", lines), run -> then.run());
  }

  private void transaction(int client, int node, List<Program.Watched> watched, List<String> lines,
      Consumer<Optional<SimPrograms.Run>> then) {
    var program = Program.of(0, new Program.Transaction(watched, lines.stream().map(SimPrograms::step).toList()));
    ask(client, node, List.of(program), "MULTI " + String.join("; ", lines), then);
  }

  /** The transaction reads the key again. If it runs, it must find the same. */
  private void watch(int client, int node, String key, Runnable then) {
    var show = "EVAL show 1 " + key;
    var programs = List.of(Program.of(0, new Program.Watch(List.of(Bytes.of(key)))), SimPrograms.program(show));
    ask(client, node, programs, "WATCH " + key + "; " + show, watch -> {
      if (watch.isEmpty() || !cluster.node(node).isUp()) {
        then.run();
        return;
      }
      var results = watch.get().results();
      var watched = new Program.Watched(new KeyName(0, Bytes.of(key)), results.getFirst().fingerprints().getFirst());
      var same = "*2 " + SimPrograms.text(results.subList(1, 2)) + " ";
      transaction(client, node, List.of(watched), List.of(show, commands.next()), run -> {
        run.map(SimPrograms.Run::text).ifPresent(reply -> cluster.violations().check(
            reply.equals(DISCARDED) || reply.startsWith(same), Invariant.COMMANDS_ARE_SERIALIZABLE,
            () -> "WATCH " + key + " saw " + same + "and EXEC answers " + reply));
        then.run();
      });
    });
  }

  private void ask(int client, int node, List<Program> programs, String text,
      Consumer<Optional<SimPrograms.Run>> then) {
    var request = SimPrograms.request(judge.nextNumber(), programs);
    var asked = new CommandJudge.Asked(client, programs, text, request.onlyReads(), cluster.kernel().now());
    judge.add(asked);
    send(node, request, text, outcome -> {
      asked.outcome = outcome;
      asked.returned = cluster.kernel().now();
      then.accept(outcome instanceof Outcome.Executed it ? SimPrograms.Run.of(it.reply()) : Optional.empty());
    });
  }

  /** An answer that fallbacks have completed may be old, and says so. */
  private void get(int client, int node, String key, Runnable then) {
    long invoked = cluster.kernel().now();
    var read = new Request.Read(Key.of(Bytes.of(key)), random.nextInt(3) == 0 ? Level.SLOPPY : Level.QUORUM);
    send(node, read, "plain GET " + key, outcome -> {
      if (outcome instanceof Outcome.Found found && found.staleMillis() == 0) {
        var value = found.record().latestLive(0).map(Sibling::content).filter(it -> !it.isCollection());
        judge.add(
            Call.known(client, new RedisModel.Get(key), value.map(it -> it.value().text()).orElse(RedisModel.NO_STRING),
                invoked, cluster.kernel().now()));
      }
      then.run();
    });
  }

  private void set(int client, int node, String key, Runnable then) {
    long invoked = cluster.kernel().now();
    var put = new RedisModel.Put(key, Bytes.of(commands.filled("$v")));
    var write = new Request.Write(Key.of(Bytes.of(key)), Content.of(put.value()), false, Causality.BLIND,
        Terms.of(Level.QUORUM), Request.Write.NO_LINE, List.of(), true);
    send(node, write, "plain SET " + key + " " + put.value(), outcome -> {
      if (outcome instanceof Outcome.Written written) {
        judge.add(Call.known(client, put, "OK", invoked, cluster.kernel().now()));
        if (written.dot().actor() == Dot.BATCHES) {
          judge.onWrittenByBatch(put.value());
        }
      } else if (!(outcome instanceof Outcome.Refused)) {
        judge.add(Call.unknown(client, put, invoked));
      }
      then.run();
    });
  }

  /** Plain writes of one key through one node, one after the other. */
  public void storm(int node) {
    storm(clients++, node, commands.filled("$n"));
  }

  private void storm(int client, int node, String key) {
    if (cluster.kernel().now() < cluster.config().activeMillis()) {
      cluster.kernel().after(1 + random.nextLong(1 + cluster.config().thinkMillis()), () -> {
        if (cluster.node(node).isUp()) {
          set(client, node, key, () -> storm(client, node, key));
        } else {
          storm(client, node, key);
        }
      });
    }
  }

  private void send(int node, Request request, String text, Consumer<Outcome> then) {
    boolean mustSucceed = cluster.isHealthy() || cluster.kernel().now() > cluster.config().activeMillis() + READ_MILLIS
        && cluster.isWell();
    cluster.kernel().trace(() -> "client: " + text);
    cluster.clients().ask(node, request, -1, false, outcome -> {
      cluster.kernel().trace(() -> "client: " + text + " -> " + SimPrograms.text(outcome));
      cluster.violations().check(
          !mustSucceed || !(outcome instanceof Outcome.Refused || outcome instanceof Outcome.Uncertain),
          Invariant.RECOVERS, () -> "without faults, " + text + " gets " + outcome);
      then.accept(outcome);
    });
  }

  /** What the keys hold at the end belongs to the history. */
  @Override
  public void check() {
    keys().forEach(this::checkOwners);
    var show = "EVAL show " + commands.keys().size() + " " + String.join(" ", commands.keys());
    pipeline(clients, random.nextInt(cluster.nodes().size()), List.of(show), () -> {});
    cluster.kernel().runUntil(cluster.kernel().now() + READ_MILLIS);
    judge.judge();
  }

  /** All owners hold the same elements. A collection that no batch has deleted has an element. */
  private void checkOwners(Key key) {
    var fingerprints = new TreeSet<Long>();
    for (var owner : cluster.ring().preferenceList(key.slot()).owned().nodes()) {
      var store = cluster.node(cluster.indexOf(owner)).disk().store();
      var root = store.records().getOrDefault(key, StoredRecord.EMPTY);
      var summary = store.summary(key);
      boolean isCollection = root.shown().filter(it -> it.content().isCollection() && !it.content().isTombstone())
          .isPresent();
      fingerprints.add(summary.fingerprint(key, root));
      cluster.violations().check(fingerprints.size() == 1 && isCollection == summary.count() > 0,
          Invariant.REPLICAS_CONVERGE,
          () -> owner + " has " + summary + " of " + key.bytes() + " under " + root);
    }
  }
}
