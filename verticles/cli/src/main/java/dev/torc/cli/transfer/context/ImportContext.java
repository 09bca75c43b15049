package dev.torc.cli.transfer.context;

import dev.torc.verticles.transfer.UnfinishedImports;

/**
 * What all steps of an import share.
 *
 * @param replaces whether the user allows changes of what the cluster had before
 */
public record ImportContext(ClusterAccess cluster, ImportState state, KeySelection selection, TransferReport report,
    boolean replaces) {
  /** The name of a key that this import has in the cluster until it is complete. */
  public String ownKey(String name) {
    return UnfinishedImports.PREFIX + state.get(ImportState.ID) + ":" + name;
  }
}
