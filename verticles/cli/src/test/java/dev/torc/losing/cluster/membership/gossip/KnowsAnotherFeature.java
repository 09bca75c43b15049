package dev.torc.losing.cluster.membership.gossip;

import dev.torc.losing.cluster.quorum.operation.KnowsItsUser;

public final class KnowsAnotherFeature {
  KnowsItsUser other;
}
