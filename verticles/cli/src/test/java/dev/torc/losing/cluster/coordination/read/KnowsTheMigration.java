package dev.torc.losing.cluster.coordination.read;

import dev.torc.cluster.storage.MigrationStep;
import dev.torc.losing.cluster.migration.OldState;

public final class KnowsTheMigration {
  OldState state;
  MigrationStep step;
}
