package dev.torc.cluster.sim.operator;

import dev.torc.cluster.data.disk.Disks;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.AcceptorState;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.membership.copies.DirectoryLabel;
import dev.torc.cluster.membership.copies.DiskVerdict;
import dev.torc.cluster.membership.start.Directory;
import dev.torc.cluster.network.message.GossipMessage.State;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.wire.gossip.MembershipNotice;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** All that a data directory holds. Each write is synced. */
final class Volume {
  /** For so many slots a disk has room that is 70 % full. */
  private static final int FREE_SLOTS = Site.TAGS * 30 / 70;

  private final Site site;
  Optional<Identity> identity = Optional.empty();
  /** That of a founder which waits. */
  Optional<Identity> candidate = Optional.empty();
  List<Member> members = List.of();
  Optional<Topology> topology = Optional.empty();
  Optional<AcceptorState> votes = Optional.empty();
  Directory.Origin origin = Directory.Origin.UNKNOWN;
  Optional<MembershipNotice> notice = Optional.empty();
  PolicyTable policies = PolicyTable.EMPTY;
  boolean hasLeft;
  /** Whether the disk is 70 % full, and an outdated database holds that space. */
  private boolean holdsOutdated;
  /** The slots whose records were written beside that database. */
  private final TreeSet<Integer> copied = new TreeSet<>();
  MemoryReplicaStore store;
  final TreeMap<Bytes, Bytes> rows = new TreeMap<>();

  record Identity(NodeId id, long generation) {}

  Volume(Site site) {
    this.site = site;
    this.store = emptyStore();
  }

  Volume copy() {
    var copy = new Volume(site);
    copy.identity = identity;
    copy.candidate = candidate;
    copy.members = members;
    copy.topology = topology;
    copy.votes = votes;
    copy.origin = origin;
    copy.notice = notice;
    copy.policies = policies;
    copy.hasLeft = hasLeft;
    copy.store.continueFrom(store);
    copy.rows.putAll(rows);
    return copy;
  }

  Directory read() {
    return new Directory(identity.map(it -> new DirectoryLabel(it.id, it.generation, store.disks().known())),
        candidate.map(Identity::id), members, topology, origin, notice, hasLeft);
  }

  long cluster() {
    return members.stream().mapToLong(Member::founders).filter(it -> it != 0).findFirst().orElse(0);
  }

  /** The identity of the next run. */
  Identity next(boolean isFounder) {
    boolean isCandidate = isFounder && identity.isEmpty();
    var last = (isCandidate ? candidate : identity).orElseGet(() -> new Identity(site.newId(), 0));
    var next = Optional.of(new Identity(last.id, 1 + members.stream().filter(it -> it.id().equals(last.id))
        .mapToLong(Member::generation).reduce(last.generation, Math::max)));
    candidate = isCandidate ? next : candidate;
    identity = isCandidate ? identity : next;
    return next.get();
  }

  /** A new process opens the store. */
  void open(HybridClock clock) {
    var opened = new MemoryReplicaStore(clock, site.kernel.nextStream("volume"));
    opened.continueFrom(store);
    store = opened;
  }

  /** The steps by which the directory becomes a new disk of a member. The process may end after each. */
  List<Runnable> takeOver(Member former, State state) {
    var known = state.disks().map(it -> it.known()).orElse(store.disks().known());
    return List.of(this::setDatabaseAside,
        () -> store.disks()
            .write(known.with(former.id(), Disks.of(known.of(former.id()).next(site.now().wallMillis())))),
        () -> candidate = Optional.empty(), () -> topology = state.topology(),
        () -> members = state.entries().stream().map(it -> it.id().equals(former.id()) ? former : it).toList(),
        () -> identity = Optional.of(new Identity(former.id(), former.generation())), () -> notice = Optional.empty());
  }

  List<Runnable> abandon() {
    return List.of(this::setDatabaseAside, () -> identity = Optional.empty(), () -> {
      store.disks().write(emptyStore().disks().known());
      topology = Optional.empty();
      votes = Optional.empty();
    }, () -> members = List.of());
  }

  private void setDatabaseAside() {
    var known = store.disks().known();
    store = emptyStore();
    store.disks().write(known);
    rows.clear();
    if (site.mutant != StartMutant.TAKES_OVER_WITHOUT_A_MARK) {
      store.forget(true);
    }
  }

  /** As the engine does. */
  void supersede(DiskVerdict verdict) {
    var id = identity.orElseThrow().id;
    holdsOutdated = site.hasFullDisks;
    copied.clear();
    var kept = SlotSet.where(slot -> verdict.salvaged().contains(slot)
        && (site.mutant != StartMutant.COPIES_A_FORMER_DISK || takesRoom(slot)));
    store.hints().all().clear();
    store.records().keySet().removeIf(key -> !kept.contains(key.slot()));
    rows.clear();
    store.forgetActors();
    votes = verdict.kind() == DiskVerdict.Kind.FORMER_DISK ? votes : Optional.empty();
    Site.SLOTS.stream().filter(slot -> !kept.contains(slot)).forEach(store::losePromises);
    identity = Optional.of(new Identity(id, verdict.generation()));
    store.disks().write(store.disks().known().with(id, Disks.of(verdict.known().next(site.now().wallMillis()))));
  }

  /** Returns whether the records of the slot fit. */
  boolean takesRoom(int slot) {
    return !holdsOutdated || !Site.hasKeys(slot) || copied.contains(slot)
        || copied.size() < FREE_SLOTS && copied.add(slot);
  }

  boolean isNearlyFull() { return holdsOutdated && copied.size() == FREE_SLOTS; }

  void deleteOutdated() {
    holdsOutdated = site.mutant == StartMutant.KEEPS_AN_OUTDATED_DATABASE;
  }

  private MemoryReplicaStore emptyStore() {
    var empty = new MemoryReplicaStore(new HybridClock(0, Site.SKEW_MILLIS), site.kernel.nextStream("volume"));
    empty.concern(Site.SLOTS);
    return empty;
  }
}
