package dev.torc.cluster.sim.workload;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimConnection;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Clients that use one key as a hash and as a string, in the mode MERGE at the level {@code QUORUM}.
 * {@link CollectionJudge} compares the answers with what was written, in real time.
 */
public final class CollectionWorkload implements JudgedWorkload {
  public static final Key KEY = Key.of(Bytes.of(SimConnection.MERGED + "cart"));
  static final int FIELDS = 3;

  private static final ValueType HASH = ValueType.HASH;

  private final SimCluster cluster;
  private final List<CollectionOp> history = new ArrayList<>();

  /** Some runs have no operations on the whole key, so that nothing excuses a lost field. */
  private final int kinds;

  public CollectionWorkload(SimCluster cluster) {
    this.cluster = cluster;
    var random = cluster.kernel().stream("hash", 0);
    this.kinds = random.happens(0.3) ? 70 : random.happens(0.5) ? 90 : 100;
  }

  /** The key and its elements. */
  @Override
  public List<Key> keys() {
    var keys = new ArrayList<>(List.of(KEY));
    for (int field = 0; field < FIELDS; field++) {
      keys.add(KEY.element(id(field)));
    }
    return keys;
  }

  @Override
  public void go() {
    new SimClient(cluster, "hash", 2, this::next).next();
  }

  private void next(SimClient client, int node) {

    long dice = client.random.between(0, kinds - 1);
    int field = client.random.nextInt(FIELDS);
    if (dice < 30) {
      write(client, node, CollectionOp.Kind.PUT, client.random.happens(0.2) ? List.of(2, 0, 1) : List.of(field));
    } else if (dice < 45) {
      write(client, node, CollectionOp.Kind.REMOVE, client.random.happens(0.1) ? List.of(2, 0, 1) : List.of(field));
    } else if (dice < 60) {
      get(node, field, client::next);
    } else if (dice < 70) {
      list(node, client::next);
    } else if (dice < 80) {
      replace(client, node, CollectionOp.Kind.DELETE);
    } else if (dice < 90) {
      look(node, client::next);
    } else {
      replace(client, node, CollectionOp.Kind.SET);
    }
  }

  private CollectionOp begin(CollectionOp.Kind kind, List<Integer> fields) {
    var op = new CollectionOp(history.size(), kind, fields, cluster.kernel().now());
    history.add(op);
    return op;
  }

  private void write(SimClient client, int node, CollectionOp.Kind kind, List<Integer> fields) {
    var op = begin(kind, fields);
    boolean puts = kind == CollectionOp.Kind.PUT;
    var words = fields.stream().map(field -> " f" + field + (puts ? " " + op.number : ""))
        .collect(Collectors.joining());
    op.send(cluster, node, (puts ? "HSET " : "HDEL ") + KEY.bytes() + words,
        reply -> op.isRefused = reply.isWrongType(), client::next);
  }

  private void replace(SimClient client, int node, CollectionOp.Kind kind) {
    var op = begin(kind, List.of());
    var line = kind == CollectionOp.Kind.SET ? "SET " + KEY.bytes() + " " + op.number : "DEL " + KEY.bytes();
    op.send(cluster, node, line, reply -> {}, client::next);
  }

  private void get(int node, int field, Runnable then) {
    var op = begin(CollectionOp.Kind.GET, List.of(field));
    op.send(cluster, node, "HGET " + KEY.bytes() + " f" + field,
        reply -> reply.strings().forEach(value -> op.found.put(field, Integer.valueOf(value))), then);
  }

  private void list(int node, Runnable then) {
    var op = begin(CollectionOp.Kind.LIST, List.of(0, 1, 2));
    op.send(cluster, node, "HGETALL " + KEY.bytes(), reply -> {
      var pairs = reply.strings();
      for (int i = 0; i < pairs.size(); i += 2) {
        op.found.put(Integer.valueOf(pairs.get(i).substring(1)), Integer.valueOf(pairs.get(i + 1)));
      }
    }, then);
  }

  private void look(int node, Runnable then) {
    var op = begin(CollectionOp.Kind.LOOK, List.of());
    op.send(cluster, node, "GET " + KEY.bytes(),
        reply -> op.string = reply.strings().stream().findFirst().map(Integer::valueOf), then);
  }

  @Override
  public void check() {
    for (int node = 0; node < cluster.nodes().size(); node++) {
      for (int field = 0; field < FIELDS; field++) {
        get(node, field, () -> {});
      }
      list(node, () -> {});
      look(node, () -> {});
      cluster.clients().awaitAnswers(1_500);
    }
    new CollectionJudge(history, cluster.violations()).judge();
  }

  static Bytes id(int field) {
    return Element.id(HASH, Bytes.of("f" + field));
  }
}
