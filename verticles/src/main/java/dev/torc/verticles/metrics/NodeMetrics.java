package dev.torc.verticles.metrics;

import dev.torc.cluster.membership.topology.Advice;
import dev.torc.cluster.membership.topology.Tolerance;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.repair.antientropy.PairRound;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.engine.EngineFigures;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.client.connection.AclLog;
import dev.torc.verticles.loop.EventCounts;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** The metrics of {@code /metrics} that are not about commands: clients, peers, queues, and the engine. */
public final class NodeMetrics {
  private final MeterRegistry registry;
  private final MultiGauge phi;
  private final MultiGauge roundTrip;
  private final MultiGauge suspected;
  private final MultiGauge divergent;
  private final MultiGauge lastRound;

  public NodeMetrics(MeterRegistry registry) {
    this.registry = registry;
    this.phi = rows("torc.peer.phi", "how unlikely a peer's silence is, as a power of ten");
    this.roundTrip = rows("torc.peer.round.trip.seconds", "the round trip to a peer");
    this.suspected = rows("torc.peer.suspected",
        "1 for each node that votes a peer dead or, if it is this node, does not reach it");
    this.divergent = rows("torc.divergent.keys", "keys that differed in the last completed comparison");
    this.lastRound = rows("torc.antientropy.last.round.seconds", "seconds since the last completed comparison");
  }

  /** Registers the rows of the peers again, because peers join and leave. */
  public void refresh(NodeState node) {
    var view = node.view();
    var rounds = node.rounds();
    var phis = new ArrayList<MultiGauge.Row<?>>();
    var votes = new ArrayList<MultiGauge.Row<?>>();
    for (var health : view.health().peers()) {
      var peer = Tag.of("peer", view.name(health.peer()));
      phis.add(MultiGauge.Row.of(Tags.of(peer), health.phi()));
      for (var observer : health.suspectedBy()) {
        votes.add(MultiGauge.Row.of(Tags.of(peer, Tag.of("by", view.name(observer))), 1));
      }
    }
    phi.register(phis, true);
    roundTrip.register(node.shared().links().roundTripsMicros().stream()
        .map(peer -> MultiGauge.Row.of(Tags.of("peer", view.name(peer.getKey())), peer.getValue() / 1e6)).toList(),
        true);
    suspected.register(votes, true);
    divergent.register(rounds.peers().stream().map(
        peer -> MultiGauge.Row.of(Tags.of("peer", view.name(peer)),
            rounds.last(peer).map(PairRound::divergent).orElse(0L)))
        .toList(), true);
    lastRound.register(rounds.peers().stream()
        .map(peer -> MultiGauge.Row.of(Tags.of("peer", view.name(peer)), rounds.secondsSince(peer))).toList(), true);
  }

  public void watch(NodeState node) {
    for (var event : Effect.Event.values()) {
      counter("torc.coordination.events", "events other than plain reads and writes", () -> node.events().of(event),
          "event", EventCounts.name(event));
    }
    watchRounds(node);
    watchBatches(node);
    watchHints(node);
    watchBackups(node);
    gauge("torc.clients.open", "connections of clients", () -> node.clients().open());
    counter("torc.clients.accepted", "accepted connections", () -> node.clients().accepted());
    counter("torc.clients.rejected", "connections over the limit", () -> node.clients().rejected());
    for (var reason : AclLog.Reason.values()) {
      counter("torc.clients.denied", "logins, commands and keys that users were refused",
          () -> node.clients().denials().count(reason), "reason", reason.name().toLowerCase(Locale.ROOT));
    }
    gauge("torc.clients.sessions", "connections with an open session", () -> node.clients().sessions());
    gauge("torc.ring.nodes", "nodes in the ring", () -> node.view().ring().members().size());
    gauge("torc.ring.alive", "nodes of the ring that are up and reachable", () -> node.view().alive().size());
    gauge("torc.topology.epoch", "number of the topology that this node follows", () -> node.view().epoch());
    gauge("torc.council.lost", "1 while no majority of the council can vote, so that users and nodes cannot change",
        () -> node.shared().councilTrouble().isPresent() ? 1 : 0);
    gauge("torc.topology.slots.left", "slots whose owners are not the wanted ones yet",
        () -> node.view().balance().slotsLeft());
    gauge("torc.nodes.wanted", "how many nodes the cluster should have, for its disks, its load and its replicas",
        () -> node.view().wantedNodes());
    for (var reason : Advice.Reason.values()) {
      gauge("torc.advice", "1 while an operator should change the cluster for this reason; INFO torc says how",
          () -> node.view().advice().stream().anyMatch(advice -> advice.reason() == reason) ? 1 : 0,
          "reason", reason.name().toLowerCase(Locale.ROOT));
    }
    gauge("torc.ready", "1 when this node serves", () -> node.view().isFormed() ? 1 : 0);
    gauge("torc.keys", "keys with a value held here, replicas included; -1 while they are counted",
        () -> node.engine().liveKeys().orElse(-1));
    watchRecovery(node);
    watchBackground(node);
    watchLosses(node, "zone", Tolerance::zones);
    watchLosses(node, "data_center", Tolerance::dataCenters);
    watchAccess(node);
    gauge("torc.disk.writable", "1 while the disk accepts writes", () -> node.engine().refusal().isEmpty() ? 1 : 0);
    figure("torc.disk.used.bytes", "files of the database", node, EngineFigures::diskBytes);
    figure("torc.disk.usable.bytes", "free space on the disk", node, EngineFigures::usableDiskBytes);
    figure("torc.storage.queued.steps", "steps that wait for storage", node, EngineFigures::queuedSteps);
    figure("torc.storage.tombstones", "approximate number of deleted keys that are not reaped yet", node,
        EngineFigures::estimatedLeftovers);
    figure("torc.rocksdb.memtable.bytes", "RocksDB's memtables", node, EngineFigures::memtableBytes);
    figure("torc.rocksdb.block.cache.bytes", "RocksDB's block cache in use", node, EngineFigures::blockCacheBytes);
    figure("torc.rocksdb.pending.compaction.bytes", "estimated bytes to compact", node,
        EngineFigures::pendingCompactionBytes);
    figure("torc.rocksdb.running.compactions", "running compactions", node, EngineFigures::runningCompactions);
    figure("torc.rocksdb.running.flushes", "running flushes", node, EngineFigures::runningFlushes);
    figure("torc.rocksdb.records", "records, estimated, tombstones included", node, EngineFigures::estimatedRecords);
    engineCounter("torc.storage.batches", "batches committed", node, EngineFigures::batches);
    engineCounter("torc.storage.steps", "steps performed", node, EngineFigures::steps);
    engineCounter("torc.storage.hot.hits", "records found in memory", node, EngineFigures::hotHits);
    engineCounter("torc.storage.hot.misses", "records that were looked up in RocksDB", node, EngineFigures::hotMisses);
    engineCounter("torc.storage.expired", "values reclaimed after they expired", node, EngineFigures::expiredValues);
    engineCounter("torc.storage.failed.reads", "records that could not be read", node, EngineFigures::failedReads);
  }

  private void watchBatches(NodeState node) {
    var ledger = node.engine().ledger();
    gauge("torc.ledger.entries", "batches that this replica still keeps", () -> ledger.figures().entries());
    gauge("torc.ledger.bytes", "their estimated memory", () -> ledger.figures().bytes());
    counter("torc.batches", "batches that have locked keys at this replica", () -> ledger.figures().batches());
    counter("torc.batch.requests", "their requests", () -> ledger.figures().requests());
    counter("torc.batch.bytes", "their keys, values and replies", () -> ledger.figures().batchBytes());
    counter("torc.batch.lock.seconds", "how long they have held their locks",
        () -> ledger.figures().lockMillis() / 1e3);
    counter("torc.disk.syncs", "syncs of the log", () -> node.engine().syncs().count());
    counter("torc.disk.sync.seconds", "how long they have taken", () -> node.engine().syncs().seconds());
  }

  private void watchAccess(NodeState node) {
    gauge("torc.certificate.expiry.seconds", "end of this node's certificate, in seconds since 1970; 0 without one",
        () -> node.config().tls().certificates().map(it -> it.expiry().getEpochSecond()).orElse(0L));
    gauge("torc.peers.unconnected", "members that gossip hears, but whose connections fail; this node may be one",
        () -> node.view().health().unconnected().size());
    gauge("torc.peers.other.policies", "members whose configured policies differ from those of this node",
        () -> node.view().withOtherPolicies().size());
    gauge("torc.cluster.key.awaited", "1 while the cluster has a password, and this node admits nodes without the key",
        () -> node.shared().key().isWanted() && !node.shared().key().isDemanded() ? 1 : 0);
  }

  private void watchLosses(NodeState node, String kind, Function<Tolerance, Tolerance.Losses> losses) {
    for (boolean isOrdered : List.of(false, true)) {
      gauge("torc.can.lose", "1 if these commands survive the loss of any one zone, or data centre", () -> {
        var it = losses.apply(node.tolerance());
        return !it.all().isEmpty() && it.all().equals(isOrdered ? it.ordered() : it.plain()) ? 1 : 0;
      }, "any", kind, "commands", isOrdered ? "ordered" : "plain");
    }
  }

  private void watchBackground(NodeState node) {
    for (var queue : BackgroundQueue.values()) {
      gauge("torc.background.overdue.seconds", "for how long the oldest entry of this queue has been due",
          () -> queue.overdueSeconds(node), "queue", queue.name().toLowerCase(Locale.ROOT));
    }
  }

  private void watchRecovery(NodeState node) {
    for (var trouble : Fitness.Trouble.values()) {
      gauge("torc.unfit", "1 while this node is unfit for this reason",
          () -> node.view().fitness(node.view().self()).has(trouble) ? 1 : 0, "reason", trouble.word());
    }
    gauge("torc.catchup.slots.pending", "slots of this node that do not count in read quorums yet",
        () -> node.upkeep().catchUp().pending());
    gauge("torc.catchup.slots", "slots of this node, while some do not count; 0 when all do",
        () -> node.upkeep().catchUp().slots());
    gauge("torc.catchup.started.seconds", "start of catching up, in seconds since 1970; 0 when all slots count",
        () -> node.upkeep().catchUp().sinceMillis() / 1_000);
    gauge("torc.catchup.waiting", "1 while catching up waits for replicas that cannot be reached",
        () -> node.upkeep().catchUp().isWaiting() ? 1 : 0);
    gauge("torc.slots.unproven", "slots that refuse requests until lost data is back or torc topology accept-loss runs",
        () -> node.upkeep().proof().unproven().size());
    counter("torc.catchup.records", "records checked while catching up", () -> node.upkeep().catchUp().records());
    engineCounter("torc.damage.found", "reads that found a damaged block or value", node,
        EngineFigures::damageFound);
    figure("torc.salvage.slots.pending", "slots that are still to be salvaged from a damaged database", node,
        EngineFigures::slotsToSalvage);
  }

  private void watchRounds(NodeState node) {
    counter("torc.antientropy.repaired", "keys whose records were merged after a comparison, on either side",
        () -> node.rounds().repaired());
    counter("torc.antientropy.bytes", "approximate traffic of comparisons and repairs, in both directions",
        () -> node.rounds().bytes());
    gauge("torc.trees.complete", "0 while the hashes of all records are built again, otherwise 1",
        () -> node.engine().trees().isComplete() ? 1 : 0);
  }

  private void watchBackups(NodeState node) {
    gauge("torc.backup.age.seconds", "age of the newest complete backup at a target; -1 if none is known",
        () -> node.backups().ageSeconds().orElse(-1));
    gauge("torc.backup.overdue", "1 while a scheduled backup is half an interval late",
        () -> node.backups().isOverdue() ? 1 : 0);
    gauge("torc.changes.lag.seconds", "how far this node's changes at the target are behind; -1 if it uploads none",
        () -> node.backups().changes().lagSeconds().orElse(-1));
    gauge("torc.changes.backlog.bytes", "changes that wait on the disk for their upload",
        () -> node.engine().changes().backlogBytes());
    counter("torc.changes.uploaded.bytes", "compressed changes that this node has uploaded",
        () -> node.backups().changes().uploadedBytes());
    gauge("torc.changes.late", "1 while the upload of changes is late, or a gap follows the last backup",
        () -> node.backups().changesWarning().isPresent() ? 1 : 0);
  }

  private void watchHints(NodeState node) {
    counter("torc.hints.replayed", "hints that their replica has received",
        () -> node.events().of(Effect.Event.HINT_REPLAYED));
    counter("torc.hints.handed.over", "hints that were too old or over the limit, and moved to another replica",
        () -> node.events().of(Effect.Event.HINT_HANDED_OVER));
    engineCounter("torc.hints.refused", "hints that found no room within hint.max-bytes", node,
        EngineFigures::refusedHints);
    gauge("torc.hints.bytes", "disk space of the hints", () -> node.hints().tally().bytes());
    var pending = rows("torc.hints.pending", "records held for a replica");
    node.hints().follow(tally -> pending.register(tally.owners().stream()
        .map(owed -> MultiGauge.Row.of(Tags.of("owner", node.view().name(owed.owner())), owed.hints())).toList(),
        true));
  }

  public void watch(LoopFigures loops) {
    gauge("torc.operations.open", "requests that are not answered yet",
        () -> loops.sum(LoopFigures.Figures::openOperations));
    gauge("torc.peers.links", "open connections to peers, over all event loops",
        () -> loops.sum(LoopFigures.Figures::readyLinks));
    gauge("torc.peers.queued.bytes", "bytes that wait to be sent to peers",
        () -> loops.sum(LoopFigures.Figures::peerQueueBytes));
  }

  private void figure(String name, String description, NodeState node, ToDoubleFunction<EngineFigures> figure) {
    gauge(name, description, () -> figure.applyAsDouble(node.engine().figures()));
  }

  private void engineCounter(String name, String description, NodeState node, ToDoubleFunction<EngineFigures> figure) {
    counter(name, description, () -> figure.applyAsDouble(node.engine().figures()));
  }

  private void gauge(String name, String description, DoubleSupplier value, String... tags) {
    Gauge.builder(name, value::getAsDouble).tags(tags).description(description).strongReference(true)
        .register(registry);
  }

  private void counter(String name, String description, DoubleSupplier value, String... tags) {
    // A counter holds its object only weakly, and its function strongly.
    FunctionCounter.builder(name, registry, unused -> value.getAsDouble()).tags(tags).description(description)
        .register(registry);
  }

  private MultiGauge rows(String name, String description) {
    return MultiGauge.builder(name).description(description).register(registry);
  }
}
