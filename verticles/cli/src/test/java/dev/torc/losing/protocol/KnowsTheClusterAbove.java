package dev.torc.losing.protocol;

import dev.torc.losing.cluster.data.ring.KnowsAFeature;

final class KnowsTheClusterAbove {
  KnowsAFeature above;
}
