package dev.torc.verticles.client.command;

import dev.torc.cluster.membership.topology.Tolerance;
import dev.torc.cluster.network.message.DatabaseSizes;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.path.request.KeyRequests;
import dev.torc.cluster.pubsub.broadcast.Broadcast;
import dev.torc.cluster.quorum.requirement.Requirements;
import dev.torc.commands.run.CommandLimits;
import dev.torc.engine.RocksEngine;
import dev.torc.verticles.backup.BackupHost;
import dev.torc.verticles.backup.NodeBackups;
import dev.torc.verticles.client.connection.ClientRegistry;
import dev.torc.verticles.client.meter.CommandMeters;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.gossip.ClusterView;
import dev.torc.verticles.gossip.SharedView;
import dev.torc.verticles.loop.CoordinatorShell;
import dev.torc.verticles.loop.EventCounts;
import dev.torc.verticles.loop.NodeMemory;
import dev.torc.verticles.loop.PendingHints;
import dev.torc.verticles.loop.ReplicaRounds;
import dev.torc.verticles.loop.UpkeepFigures;
import dev.torc.verticles.time.SystemClock;

/**
 * The state that all event loops of a node share, and the sources of its figures.
 *
 * @param runId 40 hex digits, new at each start of the process
 */
public record NodeState(NodeConfig config, SharedView shared, RocksEngine engine, NodeMemory memory,
    ClientRegistry clients,
    NodeSentinel sentinel, NodeBackups backups, RuntimeSettings settings, Notifications notifications,
    CommandMeters meters, EventCounts events, ReplicaRounds rounds, PendingHints hints, UpkeepFigures upkeep,
    Outage.Cache outages, String runId,
    long startedAtMillis) {

  /** Of a node that starts now. */
  public static NodeState of(NodeConfig config, SharedView shared, RocksEngine engine, NodeMemory memory,
      ClientRegistry clients, CommandMeters meters, String runId) {
    var backups = new NodeBackups(
        new BackupHost(config.backup(), config.maxClockSkewMillis(), shared::current, engine.backup(),
            engine.changes(), engine::now, meters::processed,
            (peer, order) -> clients.polls().askOne(peer, PeerMessage.Subject.BACKUP, order, shared)));
    var notifications = new Notifications(shared, clients, new Arrivals(shared, clients.blocked()),
        new Invalidations(shared, clients.trackers(), config.request().timeoutMillis(), config.maxRequestMillis()),
        new BroadcastShell(shared, clients,
            new Broadcast.Limits(config.request().timeoutMillis(), 2 * memory.commands().limitBytes(),
                config.gossip().downAfterMillis())),
        meters, engine::now);
    return new NodeState(config, shared, engine, memory, clients,
        new NodeSentinel(shared, clients, config.sentinel().names()), backups,
        new RuntimeSettings(config, clients, meters.slowLog(), shared::current), notifications, meters,
        new EventCounts(), new ReplicaRounds(), new PendingHints(), new UpkeepFigures(), new Outage.Cache(), runId,
        SystemClock.wallMillis());
  }

  /** The confirmed time of day. */
  public long wallMillis() {
    return engine.now().wallMillis();
  }

  public ClusterView view() {
    return shared.current();
  }

  /** This node's part of the sizes of the databases. */
  public DatabaseSizes databaseSizes() {
    var view = view();
    var self = view.self().id();
    return engine.databaseSizes(view.ring().ranges(self), DatabaseSizes.countedBy(self, view.ring(), view.serving()));
  }

  /** At the configured levels. */
  public Tolerance tolerance() {
    return shared.tolerance(config.cluster().levels().read(), config.cluster().levels().write());
  }

  /** At the configured levels. */
  public Outage outage() {
    return outages.of(view(), config.cluster().levels());
  }

  public KeyRequests requests(CoordinatorShell shell) {
    return new KeyRequests(shell.turn(), shell, memory, requirements(), () -> view().ring(),
        config.reaping().graceMillis(),
        notifications);
  }

  public CommandLimits commandLimits() {
    return new CommandLimits(config.client().maxBulkBytes(), memory.elements().limitBytes());
  }

  public Requirements requirements() {
    return new Requirements(config.cluster().levels(), config.request().maxTimeoutMillis(), () -> view().policies());
  }
}
