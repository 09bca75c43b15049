package dev.torc.cluster.sim.workload;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimConnection;
import dev.torc.cluster.sim.cluster.SimReply;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.RandomStream;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Clients at each level up to QUORUM, none of whose commands may fail. Merged writes meet batches in one set and one
 * counter, and strings have half an hour to live. At the end, all that was acknowledged must be there, once.
 */
public final class LevelWorkload {

  private static final List<Level> LEVELS = List.of(Level.ONE, Level.SLOPPY, Level.QUORUM, Level.STRONG);
  private static final String SET = "{level}set";
  private static final String SIBLINGS = "{level}siblings";
  private static final String COUNTER = SimConnection.COUNTED + "{level}";

  private final SimCluster cluster;
  private final List<String> written = new ArrayList<>();
  private Context context = Context.NOTHING;
  private int numbers;

  public LevelWorkload(SimCluster cluster) {
    this.cluster = cluster;
  }

  /** One more client, at this node. */
  public void succeedUntil(long endMillis, int node) {
    succeedUntil(endMillis, node, cluster.kernel().nextStream("levels"));
  }

  private void succeedUntil(long endMillis, int node, RandomStream random) {
    var name = "{level}" + numbers++;
    cluster.oracle().leaveOut(Stream.of(name, SET, COUNTER, SIBLINGS).map(it -> Key.of(Bytes.of(it))).toList());
    var level = LEVELS.get(random.nextInt(LEVELS.size()));
    var lines = List.of("SET " + name + " v EX 1800", "GET " + name, "SADD " + SET + " " + name,
        "SISMEMBER " + SET + " " + name, "INCR " + COUNTER);
    writeWithContext(node, level, random.nextBoolean() ? Content.of(Bytes.of(name)) : Content.TOMBSTONE);
    cluster.clients().connect(node).at(level).send(lines, replies -> {
      boolean hasSucceeded = replies.stream().allMatch(SimReply::isResult);
      cluster.violations().check(hasSucceeded, Invariant.RECOVERS, () -> lines + " at " + level + " get " + replies);
      written.addAll(hasSucceeded && !Level.ONE.equals(level) ? List.of(name) : List.of());
      if (cluster.kernel().now() < endMillis) {
        cluster.kernel().after(random.nextLong(300), () -> succeedUntil(endMillis, node, random));
      }
    });
  }

  /** As KV.SET and KV.DEL. */
  private void writeWithContext(int node, Level level, Content content) {
    var write = new Request.Write(Key.of(Bytes.of(SIBLINGS)), content, false, Causality.after(context),
        Asked.terms(Level.STRONG.equals(level) ? Level.QUORUM : level));
    cluster.clients().ask(node, write, -1, false, outcome -> {
      cluster.violations().check(outcome instanceof Outcome.Written, Invariant.RECOVERS, () -> write + ": " + outcome);
      if (outcome instanceof Outcome.Written it) {
        context = Context.of(context.version().merge(it.context().version()).with(it.dot()));
      }
    });
  }

  /** Reads through this node, and looks at all stores. */
  public void check(int node) {
    for (var name : written) {
      var key = Key.of(Bytes.of(name));
      cluster.violations().check(cluster.nodes().stream()
          .noneMatch(it -> ReapStep.isLeftover(it.disk().store().records().getOrDefault(key, StoredRecord.EMPTY))),
          Invariant.NOTHING_ENDS_EARLY, () -> "a replica has a tombstone of " + name);
    }
    var lines = written.stream().flatMap(name -> Stream.of("STRLEN " + name, "SISMEMBER " + SET + " " + name)).toList();
    cluster.clients().connect(node).at(Level.QUORUM).send("GET " + COUNTER,
        reply -> cluster.violations().check(reply.isResult() && reply.number() == numbers,
            Invariant.COUNTERS_ARE_RIGHT, () -> numbers + " increments count " + reply));
    cluster.clients().connect(node).at(Level.STRONG).send(lines,
        replies -> cluster.violations().check(replies.stream().allMatch(it -> it.text().equals(":1")),
            Invariant.NOTHING_ENDS_EARLY, () -> lines + " get " + replies));
  }
}
