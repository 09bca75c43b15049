package dev.torc.cluster.sim.workload;

import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimConnection;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.cluster.sim.cluster.SimReply;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.RandomStream;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.program.Program;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** One client of a {@link CommandWorkload}. */
final class CommandClient {
  private final SimCluster cluster;
  private final int number;
  private final RandomStream random;
  private final RandomCommands commands;
  private final CommandJudge judge;
  private final boolean setsPlainly;

  CommandClient(SimCluster cluster, int number, RandomCommands commands, CommandJudge judge, boolean setsPlainly) {
    this.cluster = cluster;
    this.number = number;
    this.random = cluster.kernel().nextStream("commands");
    this.commands = commands.drawnBy(random);
    this.judge = judge;
    this.setsPlainly = setsPlainly;
  }

  void next() {
    if (cluster.kernel().now() < cluster.config().activeMillis()) {
      cluster.kernel().after(random.nextLong(1 + 3L * cluster.config().thinkMillis()), () -> {
        int node = random.nextInt(cluster.nodes().size());
        if (cluster.node(node).isUp()) {
          act(node, () -> next());
        } else {
          next();
        }
      });
    }
  }

  private void act(int node, Runnable then) {
    int dice = random.nextInt(100);
    if (dice < 25) {
      pipeline(node, lines(1), then);
    } else if (dice < 50) {
      var line = commands.next();
      pipeline(node, List.of(line), () -> lookAtOnce(line, then));
    } else if (dice < 58) {
      pipeline(node, lines(random.nextInt(2, 5)), then);
    } else if (dice < 66) {
      connect(node).send(transaction(List.of(), lines(random.nextInt(2, 5))), result -> {},
          reply -> then.run());
    } else if (dice < 72) {
      watch(node, commands.filled("$k"), then);
    } else if (dice < 74) {
      connect(node).send(new Program.Find(Bytes.of(commands.filled("$k"))), result -> {}, reply -> then.run());
    } else if (dice < 88 || !setsPlainly) {
      get(node, commands.filled("$s"), then);
    } else {
      set(node, commands.filled(random.nextInt(3) == 0 ? "$n" : "$s"), then);
    }
  }

  /**
   * The reply may overtake the outcome on its way to the replicas. So the client reads a key of the command at once.
   */
  private void lookAtOnce(String line, Runnable then) {
    var named = Stream.of(line.split(" ")).filter(commands.keys()::contains).toList();
    var key = named.get(random.nextInt(named.size()));
    int node = random.nextInt(cluster.nodes().size());
    if (!cluster.node(node).isUp()) {
      then.run();
    } else if ((key.startsWith("s") || key.startsWith("n")) && random.nextInt(3) > 0) {
      get(node, key, then);
    } else {
      pipeline(node, List.of("EVAL show 1 " + key), then);
    }
  }

  private List<String> lines(int count) {
    return Stream.generate(commands::next).limit(count).toList();
  }

  private SimConnection connect(int node) {
    return cluster.clients().connect(node).at(level(true), level(setsPlainly))
        .observedBy(judge.connection(number, false));
  }

  /** Without faults, the default level promises as much as QUORUM. */
  private Level level(boolean mayBePlain) {
    return !mayBePlain || random.nextInt(3) == 0 ? Level.STRONG : cluster.isHealthy() ? Level.SLOPPY : Level.QUORUM;
  }

  void pipeline(int node, List<String> lines, Runnable then) {
    send(node, level(true), level(setsPlainly), lines.stream().distinct().toList(), then);
  }

  private void send(int node, Level read, Level write, List<String> lines, Runnable then) {
    var judged = judge.connection(number, read == Level.SLOPPY);
    cluster.clients().connect(node).at(read, write).observedBy(judged).send(lines, replies -> {
      judged.onReplies(lines, replies);
      then.run();
    });
  }

  private static Program.Work transaction(List<Program.Watched> watched, List<String> lines) {
    return new Program.Transaction(watched, lines.stream().map(SimPrograms::step).toList());
  }

  /** The transaction reads the key again. If it runs, it must find the same. */
  private void watch(int node, String key, Runnable then) {
    var show = "EVAL show 1 " + key;
    var connection = connect(node);
    var watched = new ArrayList<Program.Watched>();
    connection.send(new Program.Watch(List.of(Bytes.of(key))),
        result -> watched.add(new Program.Watched(new KeyName(0, Bytes.of(key)), result.fingerprints().getFirst())),
        reply -> {});
    connection.send(show, seen -> {
      if (watched.isEmpty() || !seen.isResult()) {
        then.run();
        return;
      }
      connection.send(transaction(watched, List.of(show, commands.next())), result -> {}, reply -> {
        cluster.violations().check(
            !reply.isResult() || reply.text().equals(CommandWorkload.DISCARDED)
                || reply.text().startsWith("*2 " + seen + " "),
            Invariant.COMMANDS_ARE_SERIALIZABLE, () -> "WATCH " + key + " saw " + seen + " and EXEC answers " + reply);
        then.run();
      });
    });
  }

  private void get(int node, String key, Runnable then) {
    send(node, random.nextInt(3) == 0 ? Level.SLOPPY : Level.QUORUM, Level.QUORUM, List.of("GET " + key), then);
  }

  private void set(int node, String key, Runnable then) {
    send(node, Level.QUORUM, Level.QUORUM, List.of(commands.filled("SET " + key + " $v")), then);
  }

  /** Sends commands through this node, and none of them may fail. */
  void succeedUntil(long endMillis, int node) {
    var lines = lines(random.nextInt(1, 4)).stream().distinct().toList();
    var judged = judge.connection(number, false);
    cluster.clients().connect(node).at(level(true), level(setsPlainly)).observedBy(judged).send(lines, replies -> {
      judged.onReplies(lines, replies);
      cluster.violations().check(replies.stream().allMatch(SimReply::isResult), Invariant.RECOVERS,
          () -> lines + " get " + replies);
      if (cluster.kernel().now() < endMillis) {
        cluster.kernel().after(random.nextLong(cluster.config().thinkMillis()), () -> succeedUntil(endMillis, node));
      }
    });
  }

  void storm(int node, String key) {
    if (cluster.kernel().now() < cluster.config().activeMillis()) {
      cluster.kernel().after(1 + random.nextLong(1 + cluster.config().thinkMillis()), () -> {
        if (cluster.node(node).isUp()) {
          set(node, key, () -> storm(node, key));
        } else {
          storm(node, key);
        }
      });
    }
  }
}
