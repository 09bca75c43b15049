package dev.torc.cluster.membership.start;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.membership.gossip.Address;
import dev.torc.cluster.membership.start.Answers.Answer;
import dev.torc.cluster.network.message.Member;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Decides when an empty founder restores a backup. A backup, the addresses of the founders and a nonce determine the id
 * of the new cluster. So each founder can write its own part.
 *
 * <p>
 * The difficulty is that an empty directory may be one lost disk of a cluster that is down. So all founders must
 * answer, and each must be empty or a member of this same new cluster:
 * <ol>
 * <li>When all are empty, a founder chooses the backup. It then waits under a {@link RestoreId} as its own id.
 * <li>When all answer with this id, it downloads the backup and writes its part beside its database.
 * <li>When all still do, that part becomes its data directory.
 * </ol>
 *
 * <p>
 * All founders may only lack their volumes, so no restore may repeat the cluster of an earlier one. Each process
 * proposes a nonce above those that it sees, and the greatest one wins. A late founder takes that of its cluster.
 *
 * <p>
 * Only nodes with the same cluster key get answers. So the founders have agreed on a random key by then.
 */
final class Restoring {
  /** It leaves room for the greater nonces of later founders. */
  private static final int MAX_DRAWN_NONCE = 1 << 30;

  private final Address self;
  private final List<Address> others;
  private final RandomGenerator random;
  private Optional<RestoreId> chosen = Optional.empty();
  private boolean isPrepared;
  /** The ids under which the others answered when the backup was chosen. */
  private List<Long> chosenBeside = List.of();
  /** A cluster that awaits this node, but that no backup at the target gives; else 0. */
  private long foreign;
  /** The cluster that answered when the backup was chosen; else 0. */
  private long wanted;

  /** @param others the founders without this node */
  Restoring(Address self, List<Address> others, RandomGenerator random) {
    this.random = random;
    this.self = self;
    this.others = others;
  }

  boolean isAlone() { return others.isEmpty(); }

  /** The id under which this node waits; empty for a random one. */
  Optional<NodeId> identity() {
    return chosen.map(it -> new NodeId(it.value()));
  }

  /**
   * Whether no cluster answers, or only one in which this node has never run. The entry of a founder has the host of
   * its seed until that founder runs, and then the host that it announces.
   *
   * @param members the answers of all nodes that have a cluster
   */
  boolean isPossible(Answers members) {
    var clusters = members.clusters();
    return clusters.isEmpty() || clusters.size() == 1 && clusters.getFirst() != foreign && ownEntries(members)
        .mapToLong(Member::generation).max().orElse(-1) == 0;
  }

  private Stream<Member> ownEntries(Answers members) {
    return members.entries().filter(it -> Address.of(it).isShortFor(self))
        .flatMap(it -> members.entry(it.id()).stream());
  }

  /** A {@link StartEffect.Wait}, or the next step of the restore. */
  StartEffect next(Answers all) {
    var answers = all.where(it -> others.contains(it.from()) && (it.cluster() != 0 || it.isNew())).all();
    var silent = others.stream().filter(node -> answers.stream().noneMatch(it -> it.from().equals(node))).toList();
    if (!silent.isEmpty()) {
      return new StartEffect.Wait("torc.backup.restore needs all founders, and none answers as an empty node at "
          + silent + " (the port for other nodes). Start them. If they have their data, this node returns to them");
    }
    var ids = answers.stream().map(Restoring::idOf).toList();
    var differing = answers.stream().filter(it -> !agrees(it)).map(Answer::from).toList();
    if (chosen.isEmpty() || !differing.isEmpty() && !ids.equals(chosenBeside)) {
      // Another founder may have found a later backup, or proposed a greater nonce.
      chosenBeside = ids;
      wanted = all.clusters().stream().findFirst().orElse(0L);
      return new StartEffect.ChooseBackup(wanted,
          ownEntries(all.where(it -> it.cluster() != 0)).map(Member::id).findFirst());
    }
    if (!differing.isEmpty()) {
      return new StartEffect.Wait("the founders at " + differing + " have not chosen the same backup yet. All need the"
          + " same torc.backup.restore, torc.backup.target and torc.cluster.seeds");
    }
    boolean wasPrepared = isPrepared;
    isPrepared = true;
    return wasPrepared ? new StartEffect.InstallRestored() : new StartEffect.PrepareRestored(chosen.get().nonce());
  }

  /** Returns whether the {@link #identity} has changed. */
  boolean onChosen(Optional<RestoreId> found) {
    var next = wanted == 0 ? found.map(it -> proposal(it.backup())) : found;
    boolean hasChanged = !next.equals(chosen);
    foreign = next.isEmpty() ? wanted : 0;
    isPrepared &= !hasChanged;
    chosen = next;
    return hasChanged;
  }

  private RestoreId proposal(int backup) {
    var seen = chosenBeside.stream().map(RestoreId::of).filter(it -> it.backup() == backup).map(RestoreId::nonce)
        .max(Integer::compare);
    int own = chosen.filter(it -> it.backup() == backup).map(RestoreId::nonce).or(() -> seen.map(it -> it + 1))
        .orElseGet(() -> random.nextInt(1, MAX_DRAWN_NONCE));
    return new RestoreId(backup, Math.max(own, seen.orElse(own)));
  }

  private boolean agrees(Answer answer) {
    return chosen.isPresent() && idOf(answer) == (answer.cluster() != 0 ? wanted : chosen.get().value());
  }

  private static long idOf(Answer answer) {
    return answer.cluster() != 0 ? answer.cluster() : answer.state().entries().getFirst().id().value();
  }
}
