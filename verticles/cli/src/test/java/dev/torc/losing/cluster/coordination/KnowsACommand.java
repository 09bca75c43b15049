package dev.torc.losing.cluster.coordination;

import dev.torc.losing.cluster.path.OnThePath;

final class KnowsACommand {
  OnThePath command;
}
