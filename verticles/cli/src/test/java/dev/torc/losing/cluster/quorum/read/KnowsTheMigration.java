package dev.torc.losing.cluster.quorum.read;

import dev.torc.cluster.data.storage.MigrationStep;
import dev.torc.losing.cluster.repair.migration.OldState;

public final class KnowsTheMigration {
  OldState state;
  MigrationStep step;
}
