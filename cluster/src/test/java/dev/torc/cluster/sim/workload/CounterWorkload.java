package dev.torc.cluster.sim.workload;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimConnection;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Clients that count, set and delete numbers under {@code CONFLICT COUNTER}. Each increment adds another power of four,
 * so the number says which of them are in it, and how often. {@link CounterJudge} compares the numbers with the writes.
 *
 * <p>
 * In some runs nothing is set or deleted, and the clients use levels that work on both sides of a partition. Then the
 * numbers at the end must contain each increment that was acknowledged.
 */
public final class CounterWorkload implements JudgedWorkload {
  static final int MOST_INCREMENTS = 24;
  private static final int KEYS = 6;
  private static final List<Level> LEVELS = List.of(Level.ONE, Level.SLOPPY, Level.ANY, Level.QUORUM);

  private final SimCluster cluster;
  private final List<List<CounterOp>> histories = Stream.generate(ArrayList<CounterOp>::new).limit(KEYS)
      .<List<CounterOp>>map(list -> list).toList();
  private final boolean onlyCounts;

  public CounterWorkload(SimCluster cluster) {
    this.cluster = cluster;
    this.onlyCounts = cluster.kernel().stream("counter", 0).happens(0.4);
  }

  @Override
  public List<Key> keys() {
    return Stream.iterate(0, i -> i + 1).limit(KEYS).map(CounterWorkload::key).toList();
  }

  private static Key key(int number) {
    return Key.of(Bytes.of(SimConnection.COUNTED + "{n}" + number));
  }

  @Override
  public void go() {
    new SimClient(cluster, "counter", 2, this::next).next();
  }

  private void next(SimClient client, int node) {
    int key = client.random.nextInt(KEYS);
    long dice = client.random.between(0, 99);
    boolean mayCount = count(key, CounterOp.Kind.ADD) < MOST_INCREMENTS;
    if (onlyCounts || dice < 50) {
      if (mayCount) {
        add(client, node, key, client.random.happens(0.1));
      } else {
        read(node, key, client::next);
      }
    } else if (dice < 80) {
      read(node, key, client::next);
    } else {
      replace(client, node, key, dice < 90);
    }
  }

  private int count(int key, CounterOp.Kind kind) {
    return (int) histories.get(key).stream().filter(op -> op.kind() == kind).count();
  }

  private void add(SimClient client, int node, int key, boolean isStrong) {
    long by = 1L << 2 * count(key, CounterOp.Kind.ADD);
    var level = onlyCounts ? client.random.oneOf(LEVELS) : Level.QUORUM;
    ask(begin(key, CounterOp.Kind.ADD, by), node, isStrong ? Level.STRONG : level,
        "INCRBY " + key(key).bytes() + " " + by, client::next);
  }

  private void replace(SimClient client, int node, int key, boolean deletes) {
    long start = deletes ? 0 : 1L + count(key, CounterOp.Kind.REPLACE) << 2 * MOST_INCREMENTS;
    var line = deletes ? "DEL " + key(key).bytes() : "SET " + key(key).bytes() + " " + start;
    ask(begin(key, CounterOp.Kind.REPLACE, start), node, Level.QUORUM, line, client::next);
  }

  private void read(int node, int key, Runnable then) {
    ask(begin(key, CounterOp.Kind.READ, 0), node, Level.QUORUM, "GET " + key(key).bytes(), then);
  }

  private CounterOp begin(int key, CounterOp.Kind kind, long number) {
    var op = new CounterOp(kind, number, cluster.kernel().now());
    histories.get(key).add(op);
    return op;
  }

  private void ask(CounterOp op, int node, Level level, String line, Runnable then) {
    cluster.clients().connect(node).at(Level.QUORUM, level).send(line, reply -> {
      if (reply.isRefused()) {
        op.refuse();
      } else if (reply.isResult()) {
        op.end(cluster.kernel().now(), op.kind() == CounterOp.Kind.REPLACE ? 0 : reply.number());
      }
      then.run();
    });
  }

  @Override
  public void check() {
    long quiet = cluster.kernel().now();
    for (int node = 0; node < cluster.nodes().size(); node++) {
      for (int key = 0; key < KEYS; key++) {
        read(node, key, () -> {});
      }
      cluster.clients().awaitAnswers(1_500);
    }
    histories.forEach(history -> new CounterJudge(history, cluster.violations()).judge(onlyCounts ? quiet : 0));
  }
}
