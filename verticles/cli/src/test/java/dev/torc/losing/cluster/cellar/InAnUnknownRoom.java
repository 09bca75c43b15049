package dev.torc.losing.cluster.cellar;

import dev.torc.losing.cluster.quorum.operation.KnowsItsUser;

public final class InAnUnknownRoom {
  KnowsItsUser user;
}
