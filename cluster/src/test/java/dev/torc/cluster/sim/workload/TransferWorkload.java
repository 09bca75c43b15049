package dev.torc.cluster.sim.workload;

import dev.torc.cluster.change.Change;
import dev.torc.cluster.change.ChangeResult;
import dev.torc.cluster.change.TransactionChange;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.message.Terms;
import dev.torc.cluster.ring.Key;
import dev.torc.cluster.sim.cluster.ElementPrograms;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.Condition;
import dev.torc.protocol.command.Level;
import java.util.ArrayList;
import java.util.List;

/**
 * Clients that move amounts between the fields of two hashes, by transactions. Others take whole fields by single
 * strong operations. What is left and what was taken is always the same sum.
 */
public final class TransferWorkload {
  private static final int CLIENTS = 3;
  private static final long SETTLE_MILLIS = 4_000;
  /** A transaction on elements has more steps than others, so it has more time. */
  private static final Terms TERMS = new Terms(Level.STRONG, 0, 3_000);

  /** @param end {@link Long#MAX_VALUE} while the answer is open */
  private static final class Take {
    private final long start;
    private long end = Long.MAX_VALUE;
    private long amount;

    Take(long start) {
      this.start = start;
    }
  }

  private final SimCluster cluster;
  private final boolean takes;
  private final List<Take> taken = new ArrayList<>();
  private long mintedAt = Long.MAX_VALUE;

  public TransferWorkload(SimCluster cluster) {
    this.cluster = cluster;
    cluster.allowRequestsOf(2 * TERMS.timeoutMillis());
    this.takes = cluster.kernel().happens(0.5);
  }

  /** The hashes and their fields. */
  public static List<Key> keys() {
    var keys = new ArrayList<>(ElementPrograms.KEYS);
    for (var key : ElementPrograms.KEYS) {
      for (int field = 0; field < ElementPrograms.FIELDS; field++) {
        keys.add(key.element(ElementPrograms.id(field)));
      }
    }
    return keys;
  }

  public void go() {
    for (int i = 0; i < CLIENTS; i++) {
      next();
    }
  }

  private void next() {
    var kernel = cluster.kernel();
    if (kernel.now() >= cluster.config().activeMillis()) {
      return;
    }
    kernel.after(kernel.between(0, 4L * cluster.config().thinkMillis()), () -> {
      int node = (int) kernel.between(0, cluster.nodes().size() - 1);
      if (!cluster.node(node).isUp()) {
        next();
      } else if (mintedAt == Long.MAX_VALUE) {
        run(node, ElementPrograms.mint(), sum -> mintedAt = Math.min(mintedAt, kernel.now()));
      } else {
        act(node);
      }
    });
  }

  private void act(int node) {
    var kernel = cluster.kernel();
    int hash = (int) kernel.between(0, 1);
    int field = (int) kernel.between(0, ElementPrograms.FIELDS - 1);
    int other = (int) kernel.between(0, ElementPrograms.FIELDS - 1);
    long dice = kernel.between(0, 9);
    if (dice < 5) {
      run(node, ElementPrograms.move(hash, field, other, (int) kernel.between(1, 400)), moved -> {});
    } else if (dice < 7) {
      run(node, ElementPrograms.gather(hash, field), all -> {});
    } else if (dice < 9 || !takes) {
      long start = kernel.now();
      run(node, ElementPrograms.sum(), sum -> check(sum, start));
    } else {
      take(node, hash, field);
    }
  }

  private interface OnNumber {
    void accept(long number);
  }

  private void run(int node, TransactionChange.Run program, OnNumber result) {
    ask(node, program, result, this::next);
  }

  private void ask(int node, TransactionChange.Run program, OnNumber result, Runnable then) {
    var request = Request.StrongAll.of(ElementPrograms.KEYS, program, TERMS);
    cluster.clients().ask(node, request, -1, false, outcome -> {
      cluster.kernel().trace(() -> "client: " + program.program().text() + " -> " + outcome);
      if (outcome instanceof Outcome.Changed changed && changed.result() instanceof ChangeResult.Number number) {
        result.accept(number.number());
      }
      then.run();
    });
  }

  private void take(int node, int hash, int field) {
    var take = new Take(cluster.kernel().now());
    taken.add(take);
    var request = new Request.ChangeElement(ElementPrograms.KEYS.get(hash), ValueType.HASH, ElementPrograms.id(field),
        new Change.Remove(Condition.ALWAYS, true), TERMS);
    cluster.clients().ask(node, request, -1, false, outcome -> {
      if (outcome instanceof Outcome.Changed changed && changed.result() instanceof ChangeResult.Done done) {
        take.end = cluster.kernel().now();
        take.amount = done.value().map(value -> Long.parseLong(value.text())).orElse(0L);
      } else if (outcome instanceof Outcome.Refused) {
        take.end = cluster.kernel().now();
      }
      next();
    });
  }

  /** What was taken before the read began is missing in the sum, and what is being taken may be. */
  private void check(long sum, long start) {
    long most = ElementPrograms.ALL - taken.stream().filter(it -> it.end < start).mapToLong(it -> it.amount).sum();
    boolean isExact = taken.stream().allMatch(it -> it.end < start);
    cluster.violations().check(isExact ? sum == most : sum >= 0 && sum <= most, Invariant.ELEMENTS_ARE_AS_WRITTEN,
        () -> "the sum is " + sum + " of " + most + (isExact ? "" : " or less"));
  }

  /** Runs after all faults end. */
  public void check() {
    long start = cluster.kernel().now();
    if (mintedAt < start) {
      ask(0, ElementPrograms.sum(), sum -> check(sum, start), () -> {});
      cluster.kernel().runUntil(start + SETTLE_MILLIS);
    }
    // After a restart a node does not know the locks. The next operation on a key finishes its transaction.
    keys().forEach(key -> cluster.clients().ask(0, new Request.Read(key, Level.STRONG), -1, false, found -> {}));
    cluster.kernel().runUntil(cluster.kernel().now() + SETTLE_MILLIS);
    keys().forEach(key -> TransactionWorkload.checkFree(cluster, key));
  }
}
