package dev.torc.verticles.client.command;

import dev.torc.cluster.path.request.KeyRequests;
import dev.torc.cluster.path.request.Levels;
import dev.torc.commands.run.CommandLimits;
import dev.torc.engine.RocksEngine;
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

/**
 * The state that all event loops of a node share, and the sources of its figures.
 *
 * @param runId 40 hex digits, new at each start of the process
 */
public record NodeState(NodeConfig config, SharedView shared, RocksEngine engine, NodeMemory memory,
    ClientRegistry clients,
    NodeSentinel sentinel, RuntimeSettings settings, Notifications notifications,
    CommandMeters meters, EventCounts events, ReplicaRounds rounds, PendingHints hints, UpkeepFigures upkeep,
    String runId,
    long startedAtMillis) {

  public ClusterView view() {
    return shared.current();
  }

  public KeyRequests requests(CoordinatorShell shell) {
    return new KeyRequests(shell.turn(), shell, memory, levels(), () -> view().ring(), config.reaping().graceMillis(),
        notifications);
  }

  public CommandLimits commandLimits() {
    return new CommandLimits(config.client().maxBulkBytes(), memory.elements().limitBytes());
  }

  public Levels levels() {
    return new Levels(config.cluster().readLevel(), config.cluster().writeLevel(),
        config.request().maxTimeoutMillis(), () -> view().policies());
  }
}
