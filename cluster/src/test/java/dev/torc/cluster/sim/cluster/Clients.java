package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.path.port.CommandScope;
import dev.torc.cluster.quorum.session.SessionRules;
import dev.torc.cluster.sim.kernel.Invariant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** Open commands and requests, each with the node that received it, and their outcomes. */
public final class Clients {
  /** The id of a request without a client. */
  public static final long NO_CLIENT = -1;

  private record OpenCommand(int node, String text, Consumer<SimReply> then) {}

  private final SimCluster cluster;
  private final ClientOracle oracle;
  private final TreeMap<Long, Operation> open = new TreeMap<>();
  private final TreeMap<Long, OpenCommand> commands = new TreeMap<>();
  /** The commands of open requests. */
  private final TreeMap<Long, CommandScope> scopes = new TreeMap<>();
  private long lastCommand;
  private long connections;
  private long requests;
  private long writes;
  private long succeeded;
  private boolean expectsNoError;
  private long strong;
  private long strongSucceeded;

  Clients(SimCluster cluster) {
    this.cluster = cluster;
    this.oracle = new ClientOracle(cluster);
  }

  public ClientOracle oracle() {
    return oracle;
  }

  public long nextWrite() {
    return writes++;
  }

  public int open() {
    return open.size();
  }

  public long requests() {
    return requests;
  }

  public long succeeded() {
    return succeeded;
  }

  /** How many strong operations were answered, including linearizable reads. */
  public long strong() {
    return strong;
  }

  public long strongSucceeded() {
    return strongSucceeded;
  }

  public SimConnection connect(int node) {
    return new SimConnection(cluster.node(node), ++connections);
  }

  /** The result takes the reply. */
  Consumer<SimReply> onCommand(int node, String text, Consumer<SimReply> then) {
    long number = ++lastCommand;
    commands.put(number, new OpenCommand(node, text, then));
    cluster.kernel().trace(() -> "client: " + text + " at " + node);
    return reply -> answer(number, reply, 0);
  }

  private void answer(long number, SimReply reply, long afterMillis) {
    var command = commands.remove(number);
    cluster.violations().check(command != null, Invariant.ANSWERED_ONCE, () -> "command " + number + ": " + reply);
    if (command != null) {
      cluster.kernel().trace(() -> "client: " + command.text + " -> " + reply);
      cluster.kernel().after(afterMillis, () -> command.then.accept(reply));
    }
  }

  /** @param then receives the outcome, or null if the node goes down first */
  public void ask(int node, Request request, long write, boolean isForged, Consumer<Outcome> then) {
    var operation = start(node, request, write, isForged, then);
    cluster.node(node).onRequest(operation.id, request);
  }

  /**
   * Sends the requests of one command at once.
   *
   * @param writes the numbers of the writes; -1 for a read
   * @param then receives each outcome, or null if the node goes down first
   */
  public void askAll(int node, List<Request> asked, long[] writes, BiConsumer<Request, Outcome> then) {
    var ids = new long[writes.length];
    for (int i = 0; i < writes.length; i++) {
      var request = asked.get(i);
      ids[i] = start(node, request, writes[i], false, outcome -> then.accept(request, outcome)).id;
    }
    cluster.node(node).onRequests(ids, asked);
  }

  private Operation start(int node, Request request, long write, boolean isForged, Consumer<Outcome> then) {
    var operation = new Operation(requests++, node, request, write, isForged, cluster.kernel().now(),
        cluster.isWell() && cluster.node(node).knowsItsPeers(), then);
    open.put(operation.id, operation);
    if (isFollowed(request)) {
      oracle.onStart(operation);
    }
    cluster.kernel().trace(() -> "client -> " + node + " #" + operation.id + " " + request);
    return operation;
  }

  /** The next requests belong to this command. */
  void beginIn(CommandScope scope, int count) {
    LongStream.range(requests, requests + count).forEach(request -> scopes.put(request, scope));
  }

  void onWait(long request) {
    Optional.ofNullable(scopes.get(request)).ifPresent(CommandScope::onWait);
  }

  void onReply(long request, Outcome outcome) {
    scopes.remove(request);
    if (request == NO_CLIENT) {
      return;
    }
    var operation = open.remove(request);
    cluster.violations().check(operation != null, Invariant.ANSWERED_ONCE, () -> "request " + request + ": " + outcome);
    if (operation != null) {
      long success = outcome instanceof Outcome.Refused || outcome instanceof Outcome.Uncertain ? 0 : 1;
      succeeded += success;
      checkError(operation, outcome);
      if (isStrong(operation.request)) {
        strong++;
        strongSucceeded += success;
      }
      if (isFollowed(operation.request)) {
        oracle.onOutcome(operation, outcome);
      }
      cluster.kernel().after(0, () -> operation.then.accept(outcome));
    }
  }

  /** If the run has no faults, each error is a failure from now on, unless the request itself is wrong. */
  public void expectNoErrorWithoutFaults() {
    expectsNoError = cluster.config().isCalm();
  }

  /** Disks that stall for half of a timeout are a fault. */
  private void checkError(Operation operation, Outcome outcome) {
    boolean isError = outcome instanceof Outcome.Uncertain || (outcome instanceof Outcome.Refused it
        && (it.reason().isOfOneNode() || it.reason() == Outcome.Reason.CONTENTION));
    if (isError && expectsNoError && operation.startedWell && !operation.isForged) {
      cluster.violations().check(
          oracle.stalledMillis(operation.startedAt) >= cluster.coordinatorConfig().timeoutMillis() / 2,
          Invariant.RECOVERS, () -> "without faults, " + operation.request + " gets " + outcome);
    }
  }

  /** Ordered commands, requests on collections and on counters that merge have judges of their own. */
  private boolean isFollowed(Request request) {
    var causal = cluster.oracle();
    return switch (request) {
      case Request.Read read -> causal.follows(read.key());
      case Request.Swap swap -> causal.follows(swap.key());
      case Request.Ordered ordered -> false;
      case Request.Once once -> false;
      case Request.ToReplica it -> causal.follows(it.key());
      case Request.WriteElements write -> false;
      default -> causal.followsAny();
    };
  }

  static boolean isStrong(Request request) {
    return !SessionRules.orderedKeys(request).isEmpty();
  }

  void onNodeDown(int node) {
    for (var operation : open.values().stream().filter(o -> o.node == node).toList()) {
      open.remove(operation.id);
      cluster.kernel().after(5, () -> operation.then.accept(null));
    }
    commands.keySet().stream().filter(number -> commands.get(number).node == node).toList()
        .forEach(number -> answer(number, SimReply.LOST, 5));
  }

  /** Lets time pass until all commands and requests have their answers, but no longer than the limit. */
  public void awaitAnswers(long maxMillis) {
    cluster.kernel().await(maxMillis, 1, this::areAnswered);
    // A client gets an immediate answer in an event of its own.
    cluster.kernel().runUntil(cluster.kernel().now());
  }

  public boolean areAnswered() {
    return open.isEmpty() && commands.isEmpty();
  }

  public void checkAllAnswered() {
    commands.values().forEach(
        it -> cluster.violations().report(Invariant.ANSWERED_ONCE, it.text + " at node " + it.node + " has no reply"));
    open.values().forEach(o -> cluster.violations().report(Invariant.ANSWERED_ONCE,
        o.request + " of " + o.startedAt + " ms at node " + o.node + " has no answer"));
  }
}
