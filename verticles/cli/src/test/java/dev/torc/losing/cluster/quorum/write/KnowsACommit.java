package dev.torc.losing.cluster.quorum.write;

import dev.torc.losing.cluster.commit.level.OfACommit;

public final class KnowsACommit {
  OfACommit commit;
}
