package dev.torc.cluster.sim.workload;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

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
    newClient().next();
  }

  /** One more client. It sends commands through this node, and none of them may fail. */
  public void succeedUntil(long endMillis, int node) {
    newClient().succeedUntil(endMillis, node);
  }

  /** One more client, with one command. */
  public void send(int node, String line) {
    newClient().pipeline(node, List.of(line), () -> {});
  }

  private CommandClient newClient() {
    return new CommandClient(cluster, clients++, commands, judge, setsPlainly);
  }

  /** Checks the history so far. */
  public void judge() {
    judge.judge();
  }

  /** Plain writes of one key through one node, one after the other. */
  public void storm(int node) {
    newClient().storm(node, commands.filled("$n"));
  }

  /** What the keys hold at the end belongs to the history. */
  @Override
  public void check() {
    keys().forEach(this::checkOwners);
    var show = "EVAL show " + commands.keys().size() + " " + String.join(" ", commands.keys());
    newClient().pipeline(random.nextInt(cluster.nodes().size()), List.of(show), () -> {});
    cluster.clients().awaitAnswers(CommandJudge.READ_MILLIS);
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
