package dev.torc.losing.cluster.quorum.operation;

import dev.torc.losing.cluster.path.OnThePath;

final class KnowsACommand {
  OnThePath command;
}
