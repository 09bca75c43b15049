package dev.torc.losing.cluster.data.ring;

import dev.torc.losing.cluster.membership.gossip.KnowsAnotherFeature;

public final class KnowsAFeature {
  KnowsAnotherFeature feature;
}
