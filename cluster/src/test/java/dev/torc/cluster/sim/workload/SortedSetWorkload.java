package dev.torc.cluster.sim.workload;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimConnection;
import dev.torc.cluster.sim.kernel.RandomStream;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StoredScore;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Clients that use one key as a sorted set, in the mode MERGE at the level {@code QUORUM}. They change scores, and read
 * members by their scores. No command on so few members needs a second page, so half of the reads are requests for
 * small pages. {@link CollectionJudge} compares the answers with what was written.
 */
public final class SortedSetWorkload implements JudgedWorkload {
  private static final Key KEY = Key.of(Bytes.of(SimConnection.MERGED + "board"));
  private static final ValueType TYPE = ValueType.SORTED_SET;
  private static final int MEMBERS = 4;
  private static final int PLACES = 6;
  /** A score is a place of the member, and the number of its write. */
  private static final int WRITES = 100_000;

  private final SimCluster cluster;
  private final List<CollectionOp> history = new ArrayList<>();
  private final int kinds;

  public SortedSetWorkload(SimCluster cluster) {
    this.cluster = cluster;
    this.kinds = cluster.kernel().stream("sorted set", 0).happens(0.5) ? 95 : 100;
  }

  @Override
  public List<Key> keys() {
    var keys = new ArrayList<>(List.of(KEY));
    for (int member = 0; member < MEMBERS; member++) {
      keys.add(KEY.element(id(member)));
    }
    return keys;
  }

  @Override
  public void go() {
    new SimClient(cluster, "sorted set", 2, this::next).next();
  }

  private void next(SimClient client, int node) {
    long dice = client.random.between(0, kinds - 1);
    int member = client.random.nextInt(MEMBERS);
    if (dice < 35) {
      write(client, node, member, true);
    } else if (dice < 45) {
      write(client, node, member, false);
    } else if (dice < 80) {
      double from = client.random.between(0, PLACES - 1);
      boolean isWhole = client.random.happens(0.3);
      range(client.random, node, isWhole ? 0 : from, isWhole ? PLACES : from + 1 + client.random.between(0, 2),
          client::next);
    } else if (dice < 95) {
      count(node, client::next);
    } else {
      var op = begin(CollectionOp.Kind.DELETE, List.of());
      op.send(cluster, node, "DEL " + KEY.bytes(), reply -> {}, client::next);
    }
  }

  private CollectionOp begin(CollectionOp.Kind kind, List<Integer> members) {
    var op = new CollectionOp(history.size(), kind, members, cluster.kernel().now());
    history.add(op);
    return op;
  }

  private void write(SimClient client, int node, int member, boolean adds) {
    var op = begin(adds ? CollectionOp.Kind.PUT : CollectionOp.Kind.REMOVE, List.of(member));
    op.score = (double) client.random.between(0, PLACES - 1) * WRITES + op.number;
    var line = adds ? "ZADD " + KEY.bytes() + " " + op.score : "ZREM " + KEY.bytes();
    op.send(cluster, node, line + " " + (char) ('a' + member), reply -> {}, client::next);
  }

  private void range(RandomStream random, int node, double fromPlace, double toPlace, Runnable then) {
    var op = begin(CollectionOp.Kind.RANGE, List.of(0, 1, 2, 3));
    op.from = fromPlace * WRITES;
    op.to = toPlace * WRITES;
    if (random.happens(0.5)) {
      op.send(cluster, node, "ZRANGEBYSCORE " + KEY.bytes() + " " + op.from + " (" + op.to + " WITHSCORES", reply -> {
        var pairs = reply.strings();
        for (int i = 0; i < pairs.size(); i += 2) {
          op.found.put(pairs.get(i).charAt(0) - 'a', Integer.parseInt(pairs.get(i + 1)) % WRITES);
        }
      }, then);
      return;
    }
    boolean isReversed = random.happens(0.5);
    int limit = (int) random.between(1, MEMBERS);
    page(op, node, new Selected.Range(TYPE, Optional.of(StoredScore.of(op.from)), Optional.of(StoredScore.of(op.to)),
        isReversed, 0, limit, List.of()), then);
  }

  private void page(CollectionOp op, int node, Selected.Range range, Runnable then) {
    var read = new Request.Read(KEY, Asked.terms(Level.QUORUM), Asked.ANY_ANSWER, range);
    cluster.clients().ask(node, read, -1, false, outcome -> {
      if (!(outcome instanceof Outcome.Found found)) {
        op.isRefused = true;
        then.run();
        return;
      }
      var survey = found.surveys().getFirst();
      var deleted = found.record().deleted(0);
      for (var element : survey.listed()) {
        double score = StoredScore.read(element.live(deleted, 0).orElseThrow().content().value());
        op.found.put(element.name().text().charAt(0) - 'a', (int) (score % WRITES));
      }
      if (survey.next().isPresent()) {
        page(op, node, range.behind(survey), then);
      } else {
        op.end = cluster.kernel().now();
        then.run();
      }
    });
  }

  private void count(int node, Runnable then) {
    var op = begin(CollectionOp.Kind.COUNT, List.of(0, 1, 2, 3));
    op.send(cluster, node, "ZCARD " + KEY.bytes(), reply -> op.count = reply.number(), then);
  }

  @Override
  public void check() {
    for (int node = 0; node < cluster.nodes().size(); node++) {
      range(cluster.kernel().stream("last range", node), node, 0, PLACES, () -> {});
      count(node, () -> {});
      cluster.clients().awaitAnswers(1_500);
    }
    new CollectionJudge(history, cluster.violations()).judge();
  }

  private static Bytes id(int member) {
    return Element.id(TYPE, Bytes.of("" + (char) ('a' + member)));
  }
}
