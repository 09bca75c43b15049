package dev.torc.cluster.sim.mutant;

import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.cluster.network.message.ElementProof;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.option.Level;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Nodes that drop one part of a key's requirement each. */
final class RequirementMutants {
  private RequirementMutants() {}

  /** A connection at ALL waits for a majority. */
  static final class TakesAMajorityForAll extends Mutant {
    @Override
    public ConnectionTerms terms(ConnectionTerms of) {
      UnaryOperator<Level> lowered = level -> Level.ALL.equals(level) ? Level.QUORUM : level;
      return of.withLevels(of.read().map(lowered), of.write().map(lowered));
    }
  }

  /** An ordered command waits for a majority, whatever the levels of its keys are. */
  static final class OrdersAtAMajority extends Mutant {
    @Override
    public Request asked(SimNode node, long id, Request request) {
      return request instanceof Request.Ordered it ? it.with(ChosenLevels.MAJORITY) : request;
    }
  }

  /** Any replica counts as a holder of the elements that a session has seen. */
  static final class NeedsNoProofOfElements extends Mutant {
    @Override
    public Request asked(SimNode node, long id, Request request) {
      return request instanceof Request.Gather it
          ? new Request.Gather(it.key(), it.terms(), ElementProof.NOTHING_SEEN)
          : request;
    }
  }

  /** Each context matches a key without a value, as the empty one does. */
  static final class RevivesDeletedKeys extends Mutant {
    @Override
    public Request asked(SimNode node, long id, Request request) {
      return request instanceof Request.Swap it
          && node.cluster().nodes().stream().noneMatch(other -> other.disk().store().records().containsKey(it.key()))
              ? new Request.Swap(it.key(), Context.NOTHING, it.content(), it.keepsExpiry(), it.levels())
              : request;
    }
  }

  /** A scan asks the replicas by the cluster's N, as it does for a pattern that matches no policy. */
  static final class ScansAtOneN extends Mutant {
    @Override
    public Request asked(SimNode node, long id, Request request) {
      return request instanceof Request.Scan it
          ? new Request.Scan(it.database(), it.ranges(), it.from(), it.limit(), Optional.of(Glob.of("none")),
              it.level())
          : request;
    }
  }
}
