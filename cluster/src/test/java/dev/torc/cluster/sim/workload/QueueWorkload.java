package dev.torc.cluster.sim.workload;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimConnection;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Producers that push jobs onto two lists, and workers that wait for them with BLPOP. Some workers hang up while they
 * wait. No job is taken twice, and only an uncertain pop may lose one.
 */
public final class QueueWorkload implements JudgedWorkload {
  private static final List<String> LISTS = List.of("jobs0", "jobs1");

  private final SimCluster cluster;
  private final List<String> empty;
  private final Set<String> acknowledged = new TreeSet<>();
  private final Set<String> refused = new TreeSet<>();
  private final Set<String> taken = new TreeSet<>();
  private int jobs;
  private int uncertainPops;

  public QueueWorkload(SimCluster cluster) {
    this(cluster, 0);
  }

  /** @param emptyLists so many further keys each pop names */
  public QueueWorkload(SimCluster cluster, int emptyLists) {
    this.empty = IntStream.range(0, emptyLists).mapToObj(i -> "{jobs0}" + i).toList();
    this.cluster = cluster;
    cluster.oracle().leaveOut(keys());
  }

  @Override
  public List<Key> keys() {
    return Stream.concat(LISTS.stream(), empty.stream()).map(name -> Key.of(Bytes.of(name))).toList();
  }

  /** Workers are quicker than producers, so most of them wait. */
  @Override
  public void go() {
    new SimClient(cluster, "producer", 4, this::push).next();
    new SimClient(cluster, "worker", 1, this::pop).next();
  }

  private SimConnection connect(int node) {
    return cluster.clients().connect(node).at(Level.QUORUM);
  }

  private void push(SimClient client, int node) {
    var connection = connect(node);
    var job = "job" + jobs++;
    var list = client.random.oneOf(LISTS);
    connection.send(List.of("RPUSH " + list + " " + job, "LLEN " + list), replies -> {
      if (!replies.getFirst().isUncertain()) {
        (replies.getFirst().isResult() ? acknowledged : refused).add(job);
      }
      client.next();
    });
  }

  private void pop(SimClient client, int node) {
    var connection = connect(node);
    boolean hangsUp = client.random.nextInt(4) == 0;
    long millis = client.random.nextLong(1, 2_000);
    connection.send("BLPOP " + client.random.oneOf(LISTS) + " " + client.random.oneOf(LISTS) + " "
        + empty.stream().map(name -> name + " ").collect(Collectors.joining()) + (hangsUp ? 0 : millis / 1_000.0),
        reply -> {
          uncertainPops += reply.isUncertain() ? 1 : 0;
          reply.strings().stream().skip(1).forEach(this::onTaken);
          client.next();
        });
    if (hangsUp) {
      cluster.kernel().after(millis / 10, connection::hangUp);
    }
  }

  private void onTaken(String job) {
    cluster.violations().check(taken.add(job), Invariant.ITEMS_ARE_TAKEN_ONCE, () -> job + " is taken twice");
  }

  @Override
  public void check() {
    cluster.clients().connect(0).send("EVAL show 2 " + String.join(" ", LISTS),
        rest -> rest.strings().forEach(this::onTaken));
    cluster.clients().awaitAnswers(CommandJudge.READ_MILLIS);
    acknowledged.removeAll(taken);
    refused.retainAll(taken);
    var violations = cluster.violations();
    violations.check(acknowledged.size() <= uncertainPops, Invariant.ITEMS_ARE_TAKEN_ONCE,
        () -> uncertainPops + " uncertain pops have lost " + acknowledged);
    violations.check(refused.isEmpty(), Invariant.REFUSED_IS_NOT_APPLIED, refused::toString);
    cluster.nodes().forEach(node -> violations.check(!node.waiters().isAwaited(), Invariant.NOTHING_STAYS_OPEN,
        () -> "node " + node.index() + " has a blocked client"));
  }
}
