package dev.torc.cli.transfer;

import dev.torc.cli.transfer.context.ImportContext;
import dev.torc.cli.transfer.context.ImportState;
import dev.torc.cli.transfer.replay.HeldExpiries;
import dev.torc.cli.transfer.replay.Replay;
import dev.torc.cli.transfer.source.FileSource;
import dev.torc.cli.transfer.source.RedisSource;
import dev.torc.cli.transfer.source.ReplicaLink;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.TransferException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides whether the progress in a state directory holds for this source and this cluster. An address proves nothing.
 * A cluster must have the same id, and a key that the import has written before all others. A server must have the same
 * replication history, and a file the same checksum.
 */
record ImportIdentity(ImportContext context) {
  private static final String OF = "import";
  private static final String CLUSTER = "cluster";
  private static final String BACKUP = "backup";
  private static final String CHECKSUM = "checksum";
  private static final String SELECTION = "selection";
  private static final String EMPTY = "was-empty";
  private static final String MARKED = "marked";
  private static final String INTO = " into ";
  private static final String FOLLOWS = " with --follow";

  private String saved(String name) {
    return context.state().get(name);
  }

  boolean isNew() { return saved(OF).isEmpty(); }

  /** A cluster that was empty at the start has only keys of this import, so they may be replaced. */
  boolean wasEmpty() {
    return Boolean.parseBoolean(saved(EMPTY));
  }

  void ofFile(FileSource file) {
    var checksum = Long.toHexString(file.checksum());
    var source = file.files().identity();
    begin(source, false,
        former -> saved(CHECKSUM).isEmpty() ? former.equals(source) : saved(CHECKSUM).equals(checksum));
    context.state().put(CHECKSUM, checksum);
  }

  /** Precedes {@link #ofFile}. The state keeps the files of a backup, so their checksum proves nothing. */
  void ofBackup(String name, Runnable unpack) {
    if (isNew()) {
      context.state().keepProblemsOf(context.report());
      unpack.run();
      context.state().put(BACKUP, name);
    } else if (!saved(BACKUP).equals(name)) {
      throw ofAnotherImport();
    }
  }

  private TransferException ofAnotherImport() {
    return new TransferException(context.state().directory() + " belongs to the unfinished import of " + saved(OF)
        + saved(SELECTION) + ". Continue that, remove the directory, or give this import its own --state");
  }

  /** After a failover, the shards have other addresses. Until a snapshot has come, the address must be the same. */
  void ofServer(RedisSource server, List<ReplicaLink> links, boolean follows) {
    var slots = links.stream().map(link -> " " + link.shard().slots()).collect(Collectors.joining()).stripTrailing();
    var fetched = links.stream().filter(link -> !link.history().isEmpty()).toList();
    begin(server + slots, follows,
        former -> fetched.isEmpty() ? former.equals(server + slots) : former.replaceFirst("\\S+", "").equals(slots));
    fetched.forEach(ReplicaLink::checkHistory);
  }

  private void begin(String source, boolean follows, Predicate<String> isSameSource) {
    var cluster = context.cluster();
    var selection = context.selection().toString();
    var former = saved(OF);
    if (isNew()) {
      context.state().put(Map.of(
          OF, source + INTO + cluster.seed().host() + ":" + cluster.seed().port() + (follows ? FOLLOWS : ""),
          ImportState.ID, UUID.randomUUID().toString(), CLUSTER, cluster.id(), SELECTION, selection,
          EMPTY, Boolean.toString(cluster.keys() == 0)));
    } else if (!isSameSource.test(former.substring(0, former.lastIndexOf(INTO))) || former.endsWith(FOLLOWS) != follows
        || !saved(SELECTION).equals(selection)) {
      throw ofAnotherImport();
    }
    context.state().keepProblemsOf(context.report());
    if (!former.isEmpty()) {
      checkCluster();
      context.report().say("Continuing the import of %s%s.", former, selection);
    }
  }

  /** For the last steps of an import that has followed a server. They do not need the server. */
  void withoutSource() {
    begin("", true, former -> true);
  }

  // ---- the cluster

  /** Precedes the first key. A user that may not write the mark has only the cluster's id as evidence. */
  void mark() {
    if (saved(MARKED).isEmpty()) {
      var reply = context.cluster().connect().askOne(0, "SETNX", context.ownKey(MARKED), saved(OF));
      context.state().put(MARKED, !Answers.isError(reply, "NOPERM") && Answers.number(reply) >= 0);
    }
  }

  /** Fails unless the cluster has all that the import has written. */
  void checkCluster() {
    var id = context.cluster().id();
    if (saved(CLUSTER).isEmpty() && !id.isEmpty()) {
      throw new TransferException(context.state().directory() + " names no cluster, because a release before format 4"
          + " has begun the import. Remove the directory to begin again");
    } else if (!saved(CLUSTER).equals(id)) {
      throw new TransferException("the import has written into the cluster " + saved(CLUSTER) + ", but this is " + id
          + ". Name a node of that cluster, or remove " + context.state().directory() + " to begin again");
    } else if (saved(MARKED).equals("true")
        && Answers.number(context.cluster().connect().askOne(0, "EXISTS", context.ownKey(MARKED))) == 0) {
      throw context.state().lost("the cluster was emptied during the import: it lacks " + context.ownKey(MARKED));
    }
  }

  /** Removes the keys that the import has in the cluster for itself. */
  void removeKeys() {
    var server = context.cluster().connect();
    for (int shard = 0; !saved(ImportState.ofShard(shard, "begun")).isEmpty(); shard++) {
      Replay.ownKeys(context, shard).forEach(key -> Answers.number(server.askOne(0, "DEL", key)));
    }
    HeldExpiries.leaveBand(context.state(), server);
    if (!saved(MARKED).equals("false")) {
      context.state().put(MARKED, "removed");
      Answers.number(server.askOne(0, "DEL", context.ownKey(MARKED)));
    }
  }
}
