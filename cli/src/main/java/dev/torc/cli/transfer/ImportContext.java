package dev.torc.cli.transfer;

/** What all steps of an import share. */
record ImportContext(ClusterAccess cluster, ImportState state, KeySelection selection, TransferReport report) {
  /** The name of a key that this import has in the cluster until it is complete. */
  String ownKey(String name) {
    return ImportIdentity.PREFIX + state.get(ImportIdentity.ID) + ":" + name;
  }
}
