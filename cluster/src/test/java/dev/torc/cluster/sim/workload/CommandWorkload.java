package dev.torc.cluster.sim.workload;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimConnection;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.cluster.sim.cluster.SimReply;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.program.Program;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Clients that send commands on all types: alone, in pipelines, in transactions with and without {@code WATCH}, and in
 * scripts with undeclared keys. The levels of their connections make some of them plain. {@link CommandJudge} checks
 * the answers under all faults.
 */
public final class CommandWorkload implements JudgedWorkload {
  /** The reply to a transaction whose watched key has changed. */
  static final String DISCARDED = "*-1";
  private static final List<String> KINDS = List.of("s", "sn", "l", "nl", "h", "ez", "lhz", RandomCommands.ALL_KINDS);
  private static final int NAMES = 4;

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
    if (!cluster.config().isCalm() && cluster.kernel().stream("shards", 0).nextBoolean()) {
      cluster.delayShards();
    }
    if (kinds.contains(RandomCommands.IN_PLACE) || cluster.kernel().stream("segments", 0).nextBoolean()) {
      cluster.useSegments();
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
      connect(client, node).send(transaction(List.of(), lines(random.nextInt(2, 5))), result -> {},
          reply -> then.run());
    } else if (dice < 72) {
      watch(client, node, commands.filled("$k"), then);
    } else if (dice < 74) {
      connect(client, node).send(new Program.Find(Bytes.of(commands.filled("$k"))), result -> {}, reply -> then.run());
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

  private SimConnection connect(int client, int node) {
    return cluster.clients().connect(node).at(level(true), level(setsPlainly))
        .observedBy(judge.connection(client, false));
  }

  /** Without faults, the default level promises as much as QUORUM. */
  private Level level(boolean mayBePlain) {
    return !mayBePlain || random.nextInt(3) == 0 ? Level.STRONG : cluster.isHealthy() ? Level.SLOPPY : Level.QUORUM;
  }

  private void pipeline(int client, int node, List<String> lines, Runnable then) {
    send(client, node, level(true), level(setsPlainly), lines.stream().distinct().toList(), then);
  }

  private void send(int client, int node, Level read, Level write, List<String> lines, Runnable then) {
    var judged = judge.connection(client, read == Level.SLOPPY);
    cluster.clients().connect(node).at(read, write).observedBy(judged).send(lines, replies -> {
      judged.onReplies(lines, replies);
      then.run();
    });
  }

  private static Program.Work transaction(List<Program.Watched> watched, List<String> lines) {
    return new Program.Transaction(watched, lines.stream().map(SimPrograms::step).toList());
  }

  /** The transaction reads the key again. If it runs, it must find the same. */
  private void watch(int client, int node, String key, Runnable then) {
    var show = "EVAL show 1 " + key;
    var connection = connect(client, node);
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
            !reply.isResult() || reply.text().equals(DISCARDED) || reply.text().startsWith("*2 " + seen + " "),
            Invariant.COMMANDS_ARE_SERIALIZABLE, () -> "WATCH " + key + " saw " + seen + " and EXEC answers " + reply);
        then.run();
      });
    });
  }

  private void get(int client, int node, String key, Runnable then) {
    send(client, node, random.nextInt(3) == 0 ? Level.SLOPPY : Level.QUORUM, Level.QUORUM, List.of("GET " + key), then);
  }

  private void set(int client, int node, String key, Runnable then) {
    send(client, node, Level.QUORUM, Level.QUORUM, List.of(commands.filled("SET " + key + " $v")), then);
  }

  /** One more client. It sends commands through this node, and none of them may fail. */
  public void succeedUntil(long endMillis, int node) {
    var lines = lines(random.nextInt(1, 4)).stream().distinct().toList();
    var judged = judge.connection(node, false);
    cluster.clients().connect(node).at(level(true), level(setsPlainly)).observedBy(judged).send(lines, replies -> {
      judged.onReplies(lines, replies);
      cluster.violations().check(replies.stream().allMatch(SimReply::isResult), Invariant.RECOVERS,
          () -> lines + " get " + replies);
      if (cluster.kernel().now() < endMillis) {
        cluster.kernel().after(random.nextLong(cluster.config().thinkMillis()), () -> succeedUntil(endMillis, node));
      }
    });
  }

  /** Checks the history so far. */
  public void judge() {
    judge.judge();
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

  /** What the keys hold at the end belongs to the history. */
  @Override
  public void check() {
    keys().forEach(this::checkOwners);
    var show = "EVAL show " + commands.keys().size() + " " + String.join(" ", commands.keys());
    pipeline(clients, random.nextInt(cluster.nodes().size()), List.of(show), () -> {});
    cluster.kernel().runUntil(cluster.kernel().now() + CommandJudge.READ_MILLIS);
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
