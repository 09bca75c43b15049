package dev.torc.cluster.sim.restore;

import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimConnection;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.cluster.sim.cluster.SimReply;
import dev.torc.commands.program.Program;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A client with one connection at a time, to any node. It notes in the history what each of its writes follows. */
final class Customer {
  private static final int MAX_THINK_MILLIS = 400;
  private static final int MAX_PIPELINE = 4;
  private static final int RECONNECT_EVERY = 6;
  private static final int PLAIN_EVERY = 10;

  private final SimCluster cluster;
  private final History history;
  private final LongSupplier clock;
  private final RandomGenerator random;
  /** Null without one. */
  private SimConnection connection;
  /** The last write of the connection, and those that it has read since. */
  private final List<History.Write> seen = new ArrayList<>();

  Customer(SimCluster cluster, History history, LongSupplier clock) {
    this.cluster = cluster;
    this.history = history;
    this.clock = clock;
    this.random = cluster.kernel().nextStream("customer");
  }

  /** Sends commands and pipelines until the faults end. Half of them follow the last reply at once. */
  void go(Business business) {
    if (cluster.kernel().now() >= cluster.config().activeMillis()) {
      return;
    }
    Runnable next = () -> cluster.kernel().after(random.nextBoolean() ? 1 : random.nextInt(MAX_THINK_MILLIS),
        () -> go(business));
    if ((connection == null || connection.isClosed() || random.nextInt(RECONNECT_EVERY) == 0) && !connect()) {
      next.run();
    } else if (random.nextInt(PLAIN_EVERY) == 0) {
      connect();
      sendPlain(business.plain(), next);
    } else {
      send(Stream.generate(business::any).limit(random.nextInt(3) > 0 ? 1 : random.nextInt(2, MAX_PIPELINE + 1))
          .toList(), next);
    }
  }

  /** Returns whether any node is up. */
  boolean connect() {
    var up = cluster.nodes().stream().filter(it -> it.isUp()).toList();
    connection = up.isEmpty() ? null : cluster.clients().connect(up.get(random.nextInt(up.size())).index());
    seen.clear();
    return connection != null;
  }

  /** It has no order beside other writes, so its connection ends with it. */
  private void sendPlain(Business.Action action, Runnable then) {
    connection.at(Level.QUORUM);
    send(List.of(action), then);
    connection = null;
  }

  void send(List<Business.Action> pipeline, Runnable then) {
    var replies = new TreeMap<Integer, SimReply>();
    IntStream.range(0, pipeline.size()).forEach(place -> send(pipeline.get(place), reply -> {
      pipeline.get(place).write().ifPresent(it -> it.onReply(reply, clock.getAsLong()));
      replies.put(place, reply);
      if (replies.size() == pipeline.size()) {
        replies.forEach((each, got) -> note(pipeline.get(each), got));
        then.run();
      }
    }));
  }

  private void send(Business.Action action, Consumer<SimReply> reply) {
    if (action.lines().size() == 1) {
      connection.send(action.lines().getFirst(), reply);
    } else {
      connection.send(new Program.Transaction(List.of(), action.lines().stream().map(SimPrograms::step).toList()),
          result -> {}, reply);
    }
  }

  /** A write without a result may be applied after later ones. */
  private void note(Business.Action action, SimReply reply) {
    if (!reply.isResult()) {
      return;
    }
    var read = reply.strings().stream().map(history::writeOf).toList();
    action.write().ifPresent(write -> {
      write.read.addAll(read);
      write.earlier.addAll(seen);
      seen.clear();
      seen.add(write);
    });
    seen.addAll(read);
  }
}
