package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.sim.history.KeyHistory;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.Violations;
import dev.torc.protocol.command.option.Level;
import java.util.BitSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;

/**
 * Checks what the outcomes of requests promise. A loss is allowed if the settings permit it. For example, a power cut
 * may take writes that were not synced.
 */
public final class ClientOracle {
  /**
   * Writes that replicas hold for certain. Index n has the writes that n replicas held at one time. {@code byQuorumAt}
   * has the time at which a quorum held a write. {@code local} has the writes of each data centre at a local level.
   */
  private record Confirmed(BitSet[] acknowledged, BitSet[] read, TreeMap<Integer, Long> byQuorumAt,
      BitSet[] held, TreeMap<String, BitSet> local) {}

  /** Enough for all messages and quick batches of a plain request, also while its slot moves. */
  private static final long UNSTALLED_MILLIS = 200;

  private final SimCluster cluster;
  private final int replicas;
  private final TreeMap<Key, Confirmed> confirmed = new TreeMap<>();
  private final TreeSet<Long> refused = new TreeSet<>();
  private final ShownValues shown;

  ClientOracle(SimCluster cluster) {
    this.cluster = cluster;
    this.replicas = cluster.config().replicas();
    this.shown = new ShownValues(cluster);
  }

  void onStart(Operation operation) {
    operation.begun = shown.next();
    if (operation.request instanceof Request.Write write && operation.write >= 0) {
      cluster.oracle().onRequested(operation.write, write.causality());
    }
    operation.sloppyQuorum = sloppyQuorum(operation);
    if (Clients.isStrong(operation.request) && operation.request instanceof Request.Write write) {
      for (int n = replicas - Level.STRONG.required(replicas) + 1; n <= replicas; n++) {
        operation.acknowledged.or(of(write.key()).acknowledged[n]);
      }
    } else if (operation.request instanceof Request.Read read) {
      // A read of a moving slot may end among the next owners.
      int others = replicas - Math.min(cluster.required(operation.node, read.key(), read.level()),
          cluster.requiredOfNext(operation.node, read.key(), read.level()));
      operation.mayAskFormerOwner = !read.level().isLocal() && replicas - others < Level.QUORUM.required(replicas)
          && hasMissedAMove(cluster.node(operation.node), read.key());
      for (int n = others + 1; n <= replicas; n++) {
        operation.acknowledged.or(of(read.key()).acknowledged[n]);
        operation.read.or(of(read.key()).read[n]);
      }
      if (read.level() == Level.LOCAL_QUORUM) {
        operation.acknowledged.or(local(operation, read.key()));
      } else if (read.level() == Level.EACH_QUORUM) {
        of(read.key()).local.values().forEach(operation.acknowledged::or);
      }
    }
  }

  void onOutcome(Operation operation, Outcome outcome) {
    switch (outcome) {
      case Outcome.Found found when operation.request instanceof Request.Read read -> onFound(operation, read, found);
      case Outcome.Written written when operation.request instanceof Request.Write write
          && written.dot().actor() == Dot.BATCHES ->
        onCommitted(operation, write.key(), written.context().version());
      case Outcome.Swapped swapped when operation.request instanceof Request.Swap swap -> {
        if (swapped.isDone()) {
          onCommitted(operation, swap.key(), swapped.context().version());
        } else {
          refused.add(operation.write);
        }
      }
      case Outcome.Written written when operation.request instanceof Request.Write write ->
        onWritten(operation, write, written);
      case Outcome.Refused no -> onRefused(operation, no);
      case Outcome.Uncertain maybe -> violations().check(operation.write >= 0, Invariant.ANSWERS_BELONG,
          () -> operation.request + " was answered with " + outcome);
      case Outcome.Listed listed when operation.request instanceof Request.Scan -> {
      }
      case Outcome.Counted counted when operation.request instanceof Request.CountAll -> {
      }
      case Outcome.Explained explained when operation.request instanceof Request.Explain explain ->
        onExplained(explain, explained);
      case Outcome.Confirmed holders when operation.request instanceof Request.Confirm confirm ->
        onConfirmed(operation, confirm, holders);
      default ->
        violations().report(Invariant.ANSWERS_BELONG, operation.request + " was answered with " + outcome);
    }
  }

  public void atTheEnd() {
    for (long write : refused) {
      violations().check(!cluster.oracle().isApplied(write), Invariant.REFUSED_IS_NOT_APPLIED, () -> "write " + write);
    }
    confirmed.forEach((key, word) -> {
      var losses = cluster.oracle().of(key).losses();
      for (int n = 1; n <= replicas; n++) {
        int holders = n;
        checkKept(key, word.acknowledged[n], n, losses.together(n)::get);
        checkKept(key, word.held[n], n, number -> losses.count(number) >= holders);
      }
    });
  }

  private void onFound(Operation operation, Request.Read read, Outcome.Found found) {
    var history = cluster.oracle().of(read.key());
    var seen = history.covered(found.record().version());
    boolean strong = read.level() == Level.STRONG;
    // The read may be in a batch between two writes, of which only the later one is stored.
    var between = found.record().latest().map(Sibling::dot)
        .filter(dot -> strong && dot.actor() == Dot.BATCHES && history.number(dot) < 0).flatMap(history::committedAs);
    if (between.isPresent()) {
      seen.set(history.number(between.get()));
    } else {
      history.check("a read of " + read.key().bytes(), found.record(), seen, violations());
    }
    int required = cluster.required(operation.node, read.key(), read.level());
    var excused = lost(read.key());
    if (required < Level.QUORUM.required(replicas) && !read.level().isLocal()) {
      // If no other replica answers, one that is catching up may answer alone.
      excused.or(history.losses().since(operation.startedAt));
    }
    excused.or(seen);
    checkSloppyQuorum(operation, read.level(), found.replicas());
    boolean counts = !operation.mayAskFormerOwner
        && (!read.level().countsHints() || (found.replicas() >= required && found.staleMillis() == 0));
    violations().check(!counts || KeyHistory.isWithin(operation.acknowledged, excused),
        strong ? Invariant.STRONG_SEES_WRITES : Invariant.READS_SEE_WRITES,
        () -> read + " misses " + history.names(operation.acknowledged, excused) + ", has " + found.record());
    violations().check(!counts || KeyHistory.isWithin(operation.read, excused), Invariant.READS_ARE_MONOTONIC,
        () -> read + " misses " + history.names(operation.read, excused) + ", has " + found.record());
    if (counts) {
      shown.onRead(read.key(), found.record(), operation.begun, required, lostByAny(read.key()));
    }
    var orReaped = lost(read.key());
    orReaped.or(seen);
    violations().check(read.bound().after().isCoveredBy(found.record().version())
        || read.bound().provesReaped() > 0 && KeyHistory.isWithin(history.covered(read.bound().after()), orReaped),
        Invariant.AFTER_IS_SEEN, () -> read + " has " + found.record());
    checkAge(operation, read.key(), found.staleMillis(), excused);
    if (required > 1 && (!read.level().countsHints() || found.replicas() >= required)) {
      of(read.key()).read[required].or(seen);
    }
  }

  /** By the topology that gives the key the fewest replicas. A coordinator may follow any of the latest ones. */
  private int sloppyQuorum(Operation operation) {
    return switch (operation.request) {
      case Request.Read read -> cluster.fewestRequired(read.key(), Level.SLOPPY);
      case Request.ToReplica write -> cluster.fewestRequired(write.key(), Level.SLOPPY);
      default -> 0;
    };
  }

  /** While there are no faults, a sloppy quorum consists of replicas, however long they take. */
  private void checkSloppyQuorum(Operation operation, Level level, int replicas) {
    violations().check(
        !operation.startedWell || !level.equals(Level.SLOPPY)
            || replicas >= Math.min(operation.sloppyQuorum, sloppyQuorum(operation)),
        Invariant.SLOPPY_IS_QUORUM, () -> operation.request + " counted only replicas: " + replicas);
  }

  /**
   * Writes that a read need not find. They were reaped, or as many nodes lost them at one time as held them for
   * certain.
   */
  public BitSet lost(Key key) {
    var losses = cluster.oracle().of(key).losses();
    var lost = losses.any();
    for (int n = 2; n <= replicas; n++) {
      var firm = (BitSet) of(key).acknowledged[n].clone();
      firm.or(of(key).read[n]);
      firm.andNot(losses.together(n));
      lost.andNot(firm);
    }
    lost.or(cluster.oracle().of(key).reaped());
    return lost;
  }

  /**
   * Writes that one replica may lack after an allowed loss. So two quorums may have no common replica that holds them.
   */
  private BitSet lostByAny(Key key) {
    var lost = cluster.oracle().of(key).losses().any();
    lost.or(cluster.oracle().of(key).reaped());
    return lost;
  }

  private void onQuorum(Key key, int number) {
    of(key).byQuorumAt.putIfAbsent(number, cluster.kernel().now());
  }

  private void checkAge(Operation operation, Key key, long staleMillis, BitSet seen) {
    if (staleMillis != Outcome.Found.UNKNOWN_AGE) {
      of(key).byQuorumAt.forEach((number, at) -> violations().check(
          at >= operation.startedAt - staleMillis || seen.get(number), Invariant.STALENESS_IS_TRUE,
          () -> operation.request + " is " + staleMillis + " ms old and misses " + number + " of " + at + " ms"));
    }
  }

  /** The answer must name each replica, and each record must match the history of the key. */
  private void onExplained(Request.Explain explain, Outcome.Explained explained) {
    var named = explained.replicas().stream().map(Outcome.Explained.Copy::node).toList();
    violations().check(cluster.moves() || named.equals(cluster.ring().preferenceList(explain.key().slot()).nodes()),
        Invariant.ANSWERS_BELONG, () -> explain + " was answered with " + explained);
    var history = cluster.oracle().of(explain.key());
    for (var copy : explained.replicas()) {
      copy.record().ifPresent(record -> history.check("an explanation of " + explain.key().bytes(), record,
          history.covered(record.version()), violations()));
    }
  }

  private void onConfirmed(Operation operation, Request.Confirm confirm, Outcome.Confirmed told) {
    for (var write : confirm.writes()) {
      var history = cluster.oracle().of(write.key());
      var made = history.covered(write.version());
      var nodes = cluster.holders(write.key().slot());
      int holders = 0;
      boolean own = false;
      for (var replica : nodes) {
        int node = cluster.indexOf(replica);
        var holds = (BitSet) (confirm.synced() ? history.onDisk(node) : history.seen(node)).clone();
        holds.or(history.losses().of(node));
        holders += KeyHistory.isWithin(made, holds) ? 1 : 0;
        own |= node == operation.node && KeyHistory.isWithin(made, holds);
      }
      boolean isReplica = !cluster.moves() && nodes.contains(cluster.node(operation.node).id());
      violations().check(holders >= told.others() + (told.self() ? 1 : 0) && (own || !isReplica || !told.self()),
          Invariant.CONFIRMED_IS_HELD, () -> write + " is held by fewer than " + told);
    }
  }

  /** Each later read at a quorum sees what the batch saw, because a majority holds that and has voted for the batch. */
  private void onCommitted(Operation operation, Key key, VersionVector version) {
    var history = cluster.oracle().of(key);
    var stored = history.committedAs(version.greatest())
        .filter(dot -> cluster.oracle().isAppliedSince(dot, operation.startedAt));
    violations().check(stored.isPresent(), Invariant.ANSWERS_BELONG,
        () -> "no batch has written " + version + " since " + operation.request);
    var seen = history.covered(stored.map(version::with).orElse(version));
    var excused = lost(key);
    excused.or(seen);
    violations().check(KeyHistory.isWithin(operation.acknowledged, excused), Invariant.STRONG_SEES_WRITES,
        () -> operation.request + " misses " + history.names(operation.acknowledged, excused) + ", has seen "
            + version);
    int required = cluster.required(operation.node, key, Level.STRONG);
    of(key).acknowledged[required].or(seen);
    seen.stream().forEach(number -> onQuorum(key, number));
    stored.ifPresent(dot -> shown.onAcknowledged(key, history.number(dot), operation.begun, required, true));
  }

  private void onWritten(Operation operation, Request.Write write, Outcome.Written written) {
    var own = cluster.oracle().dotOf(operation.write);
    boolean mayBeReplaced = write.isPlain() && (own == null || own.compareTo(written.dot()) < 0);
    var dot = mayBeReplaced ? written.dot() : own;
    if (!written.dot().equals(dot)) {
      violations().report(Invariant.ANSWERS_BELONG, "write " + operation.write + " is " + dot + ", not " + written);
      return;
    }
    violations().check(!mayBeReplaced || cluster.oracle().isAppliedSince(dot, operation.startedAt),
        Invariant.REPLACED_BY_A_LATER_WRITE, () -> "write " + operation.write + " is answered with an earlier " + dot);
    var history = cluster.oracle().of(write.key());
    int number = history.number(dot);
    if (number < 0) {
      violations().report(Invariant.ACKNOWLEDGED_IS_KEPT, dot + " was acknowledged, but lost in a power cut");
      return;
    }
    checkSloppyQuorum(operation, write.level(), written.replicas());
    int wanted = cluster.required(operation.node, write.key(), write.level());
    of(write.key()).held[wanted].set(number);
    int required = write.level().countsHints() ? Math.min(replicas, written.replicas()) : wanted;
    int holders = holders(write.key(), history, number);
    violations().check(holders >= required, Invariant.ACKNOWLEDGED_BY_ENOUGH,
        () -> "write " + operation.write + " at " + write.level() + " is on " + holders);
    int lasting = Math.min(required, cluster.requiredOfNext(operation.node, write.key(), write.level()));
    if (lasting >= Level.QUORUM.required(replicas) || lasting > 0 && !isAtFormerOwner(write.key(), history, number)) {
      shown.onAcknowledged(write.key(), number, operation.begun, lasting, write.dependsOnRank());
      of(write.key()).acknowledged[lasting].set(number);
    }
    if (lasting >= Level.QUORUM.required(replicas)) {
      onQuorum(write.key(), number);
    }
    if (write.level().isLocal()) {
      local(operation, write.key()).set(number);
    }
  }

  /**
   * Whether the node may ask a former owner that could not learn of the move. Each other former owner refuses the read.
   */
  private boolean hasMissedAMove(SimNode node, Key key) {
    return cluster.moves() && cluster.nodes().stream().anyMatch(
        other -> node.ring().preferenceList(key.slot()).isOwner(other.id())
            && cluster.isUnawareFormerOwner(other, key));
  }

  /**
   * Whether a node has the write that has lost the slot, and could not learn that yet. It passes the write on later.
   */
  private boolean isAtFormerOwner(Key key, KeyHistory history, int number) {
    return cluster.moves() && cluster.nodes().stream().anyMatch(
        node -> node.isUp() && history.seen(node.index()).get(number) && cluster.isUnawareFormerOwner(node, key));
  }

  /** The writes that were acknowledged at a local level in the data centre of the node that got the request. */
  private BitSet local(Operation operation, Key key) {
    return of(key).local.computeIfAbsent(cluster.ring().dataCenter(cluster.node(operation.node).id()),
        unknown -> new BitSet());
  }

  /**
   * How many replicas hold the write, or lost it in an allowed way. If disks sync always, only writes on disk count.
   */
  private int holders(Key key, KeyHistory history, int number) {
    int holders = 0;
    for (var replica : cluster.holders(key.slot())) {
      int node = cluster.indexOf(replica);
      boolean always = cluster.config().sync() == SimConfig.Sync.ALWAYS;
      boolean holds = (always ? history.onDisk(node) : history.seen(node)).get(number);
      holders += holds || history.losses().of(node).get(number) ? 1 : 0;
    }
    return holders;
  }

  private void onRefused(Operation operation, Outcome.Refused no) {
    // Slots that move are no reason to refuse a request. A strong operation may meet a storm of reads.
    boolean isUnreached = (no.reason() == Outcome.Reason.READ_LEVEL || no.reason() == Outcome.Reason.WRITE_LEVEL)
        && !Clients.isStrong(operation.request);
    violations().check(!cluster.moves() || !operation.startedWell || !isUnreached || wasStalled(operation.startedAt),
        Invariant.RECOVERS,
        () -> "without faults, " + operation.request + " is refused: " + no);
    if (operation.write >= 0) {
      refused.add(operation.write);
      violations().check(!cluster.oracle().isApplied(operation.write), Invariant.REFUSED_IS_NOT_APPLIED,
          () -> "write " + operation.write + ": " + no);
      boolean honest = operation.isForged || cluster.config().clockJumps() || no.reason() != Outcome.Reason.BAD_CONTEXT;
      violations().check(honest, Invariant.HONEST_CONTEXTS_ARE_TAKEN, () -> operation.request + ": " + no);
    }
  }

  /**
   * A request waits for disks several times in a row, and again at new owners. So it may use up its time without any
   * fault. This holds only if it has timed out, and had at most {@link #UNSTALLED_MILLIS} in which no disk was stalled.
   */
  private boolean wasStalled(long startedAt) {
    return wasStalled(startedAt, SimConfig.COORDINATOR.timeoutMillis());
  }

  /** @param timeoutMillis after which the request has ended */
  public boolean wasStalled(long startedAt, long timeoutMillis) {
    long millis = cluster.kernel().now() - startedAt;
    return millis >= timeoutMillis && millis - stalledMillis(startedAt) <= UNSTALLED_MILLIS;
  }

  /** For how long some disk has stalled since then. */
  long stalledMillis(long startedAt) {
    var stalls = new BitSet();
    cluster.nodes().forEach(node -> stalls.or(node.disk().stalls()));
    return stalls.get((int) startedAt, (int) cluster.kernel().now()).cardinality();
  }

  /** @param isGone whether all nodes that held the write for certain may have lost it */
  private void checkKept(Key key, BitSet acknowledged, int holders, IntPredicate isGone) {
    var history = cluster.oracle().of(key);
    acknowledged.stream().forEach(number -> {
      boolean kept = history.reaped().get(number);
      for (int node = 0; node < cluster.nodes().size(); node++) {
        kept |= history.seen(node).get(number);
      }
      violations().check(kept || isGone.test(number), Invariant.ACKNOWLEDGED_IS_KEPT, () -> key.bytes() + " "
          + history.dot(number) + ", acknowledged by " + holders + ", lost by " + history.losses().count(number));
    });
  }

  private Confirmed of(Key key) {
    return confirmed.computeIfAbsent(key,
        unknown -> new Confirmed(KeyHistory.sets(replicas + 1), KeyHistory.sets(replicas + 1), new TreeMap<>(),
            KeyHistory.sets(replicas + 1), new TreeMap<>()));
  }

  private Violations violations() {
    return cluster.violations();
  }
}
