package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.change.KeyLock;
import dev.torc.cluster.change.LockChange;
import dev.torc.cluster.change.OperationId;
import dev.torc.cluster.change.TransactionChange;
import dev.torc.cluster.effect.Effect;
import dev.torc.cluster.message.PeerMessage;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.message.Terms;
import dev.torc.cluster.ring.Key;
import dev.torc.cluster.sim.Nemesis;
import dev.torc.cluster.sim.QuietEnd;
import dev.torc.cluster.sim.Simulation;
import dev.torc.cluster.sim.cluster.Clients;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.history.CausalOracle;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.cluster.sim.workload.TransactionWorkload;
import dev.torc.cluster.storage.AcceptorAnswer;
import dev.torc.cluster.storage.AcceptorStep;
import dev.torc.cluster.storage.MemoryReplicaStore;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.time.Moment;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.Dot;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Level;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Operations on several keys run beside ordinary writes to the same keys, which do not wait for locks. An operation
 * supersedes only writes that it has seen. {@link CausalOracle} compares each of its writes with the values that stood
 * when the key was locked.
 *
 * <p>
 * Messages may arrive late, so locks are proposed again some time later.
 */
@Tag("system")
class TransactionBesideWritesTest {
  private static final List<Key> KEYS = List.of(Key.of(Bytes.of("{m}a")), Key.of(Bytes.of("{m}b")),
      Key.of(Bytes.of("{m}c")));
  private static final int CLIENTS = 3;
  private static final long READ_MILLIS = 4_000;
  private static final int SEEDS = 60;
  /**
   * Under this seed, a coordinator with a cached ballot once repeated a value that another node had written under its
   * lock.
   */
  private static final long ONCE_FAILED = 284;
  /** Tried first, because the schedule is rare. */
  private static final int FINDS_LATE_LOCKS = 121;

  /** The correct code with late copies of locks. */
  private static class LateLocks extends Mutant {
    @Override
    public List<Effect> effects(SimNode node, List<Effect> effects) {
      for (var effect : effects) {
        if (stepOf(effect) instanceof AcceptorStep.Accept accept && node.cluster().kernel().happens(0.1)) {
          accept.results().locks().lock().ifPresent(lock -> lockLater(node, accept.key(), lock));
        }
      }
      return effects;
    }

    private static StoreStep stepOf(Effect effect) {
      return effect instanceof Effect.Send send && send.message() instanceof PeerMessage.Perform perform
          ? perform.step()
          : null;
    }

    private static void lockLater(SimNode node, Key key, KeyLock lock) {
      var kernel = node.cluster().kernel();
      var transaction = lock.transaction();
      var again = new LockChange.Lock(transaction, lock.age(), lock.primary(), lock.deadlineMillis(), List.of());
      var copy = new Request.Propose(key, again, new OperationId(transaction.process(), transaction.number()), 0,
          Terms.of(Level.STRONG));
      kernel.after(kernel.between(1, kernel.happens(0.8) ? 60 : 3_000), () -> node.onRequest(Clients.NO_CLIENT, copy));
    }
  }

  /** An operation supersedes everything that the key holds when the operation ends. */
  private static final class SupersedesAll extends LateLocks {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      return withStamp(super.perform(store, step, now), (promised, lock) -> new KeyLock.Stamp(
          lock.stamp().orElseThrow().dot(), promised.held().version().merge(promised.value().version()), lock.age()));
    }
  }

  /** Takes a late copy of a lock for the lock under which the operation has read its keys. */
  private static final class TakesLateLocks extends LateLocks {
    private final TreeMap<String, Dot> first = new TreeMap<>();

    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      return withStamp(super.perform(store, step, now), (promised, lock) -> {
        var stamp = lock.stamp().orElseThrow();
        var taken = ((AcceptorStep) step).key().bytes().text() + lock.transaction();
        return new KeyLock.Stamp(first.computeIfAbsent(taken, unknown -> stamp.dot()), stamp.seen(), lock.age());
      });
    }
  }

  private interface Forged {
    KeyLock.Stamp of(AcceptorAnswer.Promised promised, KeyLock lock);
  }

  private static StoreAnswer withStamp(StoreAnswer answer, Forged forged) {
    if (!(answer instanceof AcceptorAnswer.Promised it)
        || it.results().locks().lock().flatMap(KeyLock::stamp).isEmpty()) {
      return answer;
    }
    var locks = it.results().locks();
    var lock = locks.lock().orElseThrow();
    var other = new KeyLock(lock.transaction(), lock.primary(), lock.deadlineMillis(),
        Optional.of(forged.of(it, lock)));
    return new AcceptorAnswer.Promised(it.accepted(), it.value(), it.results().with(locks.with(other)), it.held());
  }

  @Test
  void noOrdinaryWriteIsSupersededUnseen() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      assertThat(run(seed, new LateLocks())).as("seed %d", seed).isEmpty();
    }
    assertThat(run(ONCE_FAILED, new LateLocks())).isEmpty();
  }

  @Test
  void anOperationThatSupersedesAllThatItFindsAtItsEndIsFoundOut() {
    assertThat(loses(IntStream.rangeClosed(1, SEEDS), SupersedesAll::new)).isTrue();
  }

  @Test
  void anOperationThatTakesALateCopyForItsLockIsFoundOut() {
    var seeds = IntStream.concat(IntStream.of(FINDS_LATE_LOCKS), IntStream.rangeClosed(1, 5 * SEEDS));
    assertThat(loses(seeds, TakesLateLocks::new)).isTrue();
  }

  /** Whether a write is lost under one of the seeds. The first such seed is the last one that runs. */
  private static boolean loses(IntStream seeds, Supplier<Mutant> mutant) {
    var found = seeds.filter(seed -> run(seed, mutant.get()).containsKey(Invariant.NO_SIBLING_LOST)).findFirst();
    found.ifPresent(seed -> System.out.println("seed " + seed + " finds " + mutant.get().getClass().getSimpleName()));
    return found.isPresent();
  }

  /** The invariants that do not hold under the seed. */
  private static Map<Invariant, String> run(long seed, Mutant mutant) {
    var cluster = new SimCluster(new SimKernel(seed, false), SimConfig.of(seed), mutant);
    cluster.compare();
    cluster.nodes().forEach(SimNode::start);
    cluster.links().look(1);
    Simulation.keepTime(cluster);
    for (int i = 0; i < CLIENTS; i++) {
      next(cluster, true);
      next(cluster, false);
    }
    new Nemesis(cluster).go();
    cluster.kernel().runUntil(cluster.config().activeMillis());
    new QuietEnd(cluster, List.of(), KEYS, List.of()).run();
    for (var key : KEYS) {
      // This read completes operations whose coordinators went down.
      cluster.clients().ask(0, new Request.Read(key, Level.STRONG), -1, false, outcome -> {});
      cluster.kernel().runUntil(cluster.kernel().now() + READ_MILLIS);
      TransactionWorkload.checkFree(cluster, key);
    }
    return cluster.violations().found();
  }

  private static void next(SimCluster cluster, boolean isTransaction) {
    var kernel = cluster.kernel();
    if (kernel.now() >= cluster.config().activeMillis()) {
      return;
    }
    kernel.after(kernel.between(0, 2L * cluster.config().thinkMillis()), () -> {
      var node = cluster.node((int) kernel.between(0, cluster.nodes().size() - 1));
      if (isTransaction && node.isUp()) {
        cluster.clients().ask(node.index(), transaction(cluster), -1, false, outcome -> next(cluster, true));
      } else {
        var key = KEYS.get((int) kernel.between(0, KEYS.size() - 1));
        // An operation may copy the value to another key, so it has no write number.
        node.onRequest(Clients.NO_CLIENT,
            Request.Write.blind(key, Content.of(Bytes.of("s" + kernel.now())), Level.QUORUM));
        next(cluster, isTransaction);
      }
    });
  }

  private static Request transaction(SimCluster cluster) {
    var kernel = cluster.kernel();
    int key = (int) kernel.between(0, KEYS.size() - 1);
    int other = (key + (int) kernel.between(1, KEYS.size() - 1)) % KEYS.size();
    var transaction = switch ((int) kernel.between(0, 3)) {
      case 0, 1 -> new TransactionChange.Rename(false);
      case 2 -> new TransactionChange.Copy(true);
      default ->
        new TransactionChange.MSetNx(List.of(Bytes.of("m" + kernel.now()), Bytes.of("n" + kernel.now())));
    };
    return Request.StrongAll.of(List.of(KEYS.get(other), KEYS.get(key)), transaction, Terms.of(Level.STRONG));
  }
}
