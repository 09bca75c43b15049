package dev.torc.losing.cluster.quorum.operation;

import dev.torc.losing.cluster.cellar.InAnUnknownRoom;

public final class KnowsItsUser {
  InAnUnknownRoom room;
}
