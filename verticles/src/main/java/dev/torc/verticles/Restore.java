package dev.torc.verticles;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.policy.PolicyLayers;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.policy.ReplicaCounts;
import dev.torc.cluster.data.ring.AcceptorState;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.Seat;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.membership.gossip.Founding;
import dev.torc.cluster.membership.start.Directory;
import dev.torc.cluster.membership.topology.FormerLayout;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.wire.gossip.PolicyCodec;
import dev.torc.cluster.network.wire.gossip.TopologyCodec;
import dev.torc.cluster.repair.migration.Decisions;
import dev.torc.cluster.restore.FormerCluster;
import dev.torc.cluster.restore.RestoredRecords;
import dev.torc.engine.Backup;
import dev.torc.engine.BackupReader;
import dev.torc.engine.BackupSet;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.files.DirectoryLock;
import dev.torc.engine.files.DirectoryTree;
import dev.torc.engine.files.NodeIdentity;
import dev.torc.protocol.acl.UserTable;
import dev.torc.verticles.backup.NewNode;
import dev.torc.verticles.backup.archive.BackupArchive;
import dev.torc.verticles.backup.changes.ChangeDownload;
import dev.torc.verticles.config.Seed;
import dev.torc.verticles.security.ClusterKey;
import dev.torc.verticles.security.ClusterKey.Stage;
import dev.torc.verticles.security.Credential;
import dev.torc.verticles.start.MembersFile;
import dev.torc.verticles.start.StartException;
import dev.torc.verticles.start.StartFiles;
import dev.torc.verticles.time.SystemClock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Founds a new cluster from the copies of a backup. All nodes are new: their ids, their actors, and the digest of the
 * founders. So they cannot mix with the nodes of the old cluster, and no deletion of the old cluster concerns them.
 *
 * <p>
 * The new nodes are written as if they had formed a cluster and were then stopped. Each gets the keys of which it is a
 * replica. What is left of the strong operations of format 2 is completed here, so the new nodes need no migration.
 *
 * @param copies directories that {@code torc backup} made, of different nodes
 * @param nodes the addresses of the new nodes
 * @param target gets a directory for each new node
 * @param isForced whether to restore although acknowledged writes may be missing
 * @param secret the ids follow from it
 * @param nonce each id is combined with it by XOR, so one id and the secret give it
 * @param isWritten which of the nodes get a directory
 */
public record Restore(List<Path> copies, List<Seed> nodes, Path target, boolean isForced, String secret, int nonce,
    Predicate<Seed> isWritten) {
  private static final long MEMORY_BYTES = 512 << 20;
  private static final String DEFAULT = "default";
  /** The new nodes, until all of them are complete. */
  private static final String UNFINISHED = ".unfinished";

  /**
   * @param directory of a new node
   * @param keys that it holds
   */
  public record Restored(Path directory, Seed address, long keys) {}

  /** What all new nodes have in common. */
  private record Plan(List<Member> members, Ring ring, Topology topology, PolicyTable policies, ReplicaCounts counts,
      ConfiguredTopology configured, FormerLayout layout) {}

  public Restore(List<Path> copies, List<Seed> nodes, Path target, boolean isForced) {
    this(copies, nodes, target, isForced, ClusterKey.drawn(), 0, node -> true);
  }

  /** The new nodes, before they have formed their cluster. */
  static List<Member> founders(List<Seed> nodes, String secret, int nonce) {
    var founders = new ArrayList<Member>();
    for (var address : nodes) {
      var hash = BackupArchive.hash(("node " + founders.size() + " " + secret).getBytes(StandardCharsets.UTF_8));
      var id = new NodeId(HexFormat.fromHexDigitsToLong(hash, 0, 16) ^ nonce);
      founders.add(Member.founding(id, "n" + (founders.size() + 1), 0,
          address.host(), address.port(), address.peerPort(), DEFAULT, DEFAULT, 1));
    }
    return founders;
  }

  /**
   * @throws StartException if the copies do not fit together, or if the target is not empty
   * @throws dev.torc.engine.config.EngineException if a copy is not complete or damaged
   */
  public List<Restored> run() {
    return run(Optional.empty());
  }

  /** @param changes bring the keys, the users and the policies of the backup to a later moment */
  public List<Restored> run(Optional<ChangeDownload> changes) {
    var backups = copies.stream().map(Backup::in).toList();
    checkCopies(backups);
    try (var reader = BackupReader.open(backups, MEMORY_BYTES)) {
      var topologies = reader.metadata(ClusterFiles.TOPOLOGY).stream().map(TopologyCodec::decodeTopology).distinct()
          .toList();
      if (topologies.isEmpty()) {
        throw new StartException(
            "the copies are of a cluster of format 1, which torc restore cannot read. Upgrade all of"
                + " its nodes, and make another backup");
      }
      if (topologies.stream().mapToLong(Topology::cluster).distinct().count() > 1) {
        throw new StartException("the copies are of different clusters");
      }
      var policies = reader.policies().stream().map(PolicyCodec::decode).reduce(PolicyTable.EMPTY, PolicyTable::merge);
      var former = new FormerCluster(topologies, ReplicaCounts.of(policies));
      checkCoverage(former.slotsInDoubt(reader::hasAll));
      changes.ifPresent(it -> reader.replay(it.changes()));
      var last = Stream.concat(topologies.stream(), changes.flatMap(ChangeDownload::topology).stream())
          .max(Comparator.comparing(Topology::epoch)).orElseThrow();
      var restored = write(reader, former,
          plan(reader, last, changes.map(it -> it.policies(policies)).orElse(policies)));
      changes.ifPresent(ChangeDownload::onMerged);
      return restored;
    } catch (IOException failed) {
      throw new StartException(target + " cannot be written: " + failed, failed);
    }
  }

  private void checkCopies(List<Backup> backups) {
    var nodes = new TreeMap<NodeId, Path>();
    for (var backup : backups) {
      var other = nodes.put(backup.node(), backup.directory());
      if (other != null) {
        throw new StartException(other + " and " + backup.directory() + " are copies of the same node");
      }
    }
    new BackupSet(backups).stranger(isForced).ifPresent(why -> {
      throw new StartException(why);
    });
  }

  private void checkCoverage(int slotsInDoubt) {
    if (slotsInDoubt > 0 && !isForced) {
      throw new StartException(slotsInDoubt + " of " + Slot.COUNT + " slots may lack acknowledged writes, because more"
          + " than half of their replicas have no complete copy. Add copies of other nodes, or use --force");
    }
  }

  private List<Restored> write(BackupReader reader, FormerCluster former, Plan plan) throws IOException {
    var unfinished = target.resolve(UNFINISHED);
    var lock = takeTarget(unfinished);
    var made = new ArrayList<NewNode>();
    try {
      try {
        for (var member : plan.members.stream().filter(it -> isWritten.test(addressOf(it))).toList()) {
          NodeIdentity.ofDirectory(unfinished.resolve(member.name()), member.id()::value);
          made.add(new NewNode(member, unfinished.resolve(member.name()), MEMORY_BYTES / nodes.size(), plan.counts,
              TorcNode::onBroken));
        }
        fill(reader, former, plan, made);
        var key = ClusterKey.none(Optional.empty());
        key.take(ClusterKey.drawn(),
            Credential.isNeeded(plan.topology.users().table()) ? Stage.CLOSED : Stage.OPEN);
        for (var node : made) {
          RocksEngine.outlastStall(() -> save(node, plan, reader));
          key.keepIn(unfinished.resolve(node.member().name()));
        }
      } finally {
        made.forEach(NewNode::close);
      }
      var restored = new ArrayList<Restored>();
      for (int i = 0; i < made.size(); i++) {
        var name = made.get(i).member().name();
        Files.move(unfinished.resolve(name), target.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        restored.add(new Restored(target.resolve(name), addressOf(made.get(i).member()), made.get(i).keys()));
      }
      return restored;
    } finally {
      DirectoryTree.delete(unfinished);
      lock.close();
    }
  }

  private static Seed addressOf(Member member) {
    return new Seed(member.host(), member.clientPort(), member.peerPort());
  }

  /**
   * Returns the nodes that an interrupted restore has moved to the target, and that have not run.
   *
   * @throws StartException if the target holds anything else
   */
  public static List<Path> checkTarget(Path target) throws IOException {
    if (!Files.exists(target)) {
      return List.of();
    }
    var unfinished = target.resolve(UNFINISHED);
    boolean wasInterrupted = Files.isDirectory(unfinished, LinkOption.NOFOLLOW_LINKS);
    List<Path> moved;
    try (var files = Files.list(target)) {
      moved = files.filter(it -> !wasInterrupted || !it.equals(unfinished)).toList();
    }
    if (!moved.stream().allMatch(it -> wasInterrupted && hasNeverRun(it))) {
      throw new StartException("--to = " + target + " is not allowed; allowed: a new or empty directory");
    }
    return moved;
  }

  /** Deletes what an interrupted restore has left. */
  private DirectoryLock takeTarget(Path unfinished) throws IOException {
    var moved = checkTarget(Files.createDirectories(target));
    var lock = DirectoryLock.take(unfinished);
    try (var files = Files.list(unfinished)) {
      for (var left : Stream.concat(moved.stream(), files.filter(Files::isDirectory)).toList()) {
        DirectoryTree.delete(left);
      }
      return lock;
    } catch (IOException failed) {
      lock.close();
      throw failed;
    }
  }

  private static boolean hasNeverRun(Path node) {
    return Files.isDirectory(node) && NodeIdentity.intactIn(node).filter(it -> it.generation() == 0).isPresent();
  }

  private Plan plan(BackupReader reader, Topology old, PolicyTable policies) {
    var members = Founding.formed(founders(nodes, secret, nonce), old.terms().replicas());
    var ring = Ring.of(members.stream().map(Member::ringMember).toList(), old.terms().replicas());
    var first = Topology.first(ring);
    var users = old.users().table();
    // A zone or a weight in the configuration of a new node then differs from these settings, and changes the topology.
    var configured = new ConfiguredTopology(1, DEFAULT, DEFAULT, old.terms().replicas());
    var layout = FormerLayout.of(old,
        reader.metadata(MembersFile.NAME).stream().map(MembersFile::decode).flatMap(List::stream).toList(),
        reader.metadata(ConfiguredTopology.FILE).stream().map(ConfiguredTopology::parse).flatMap(Optional::stream)
            .map(ConfiguredTopology::replicas).toList());
    return new Plan(members, ring, users.equals(UserTable.OPEN) ? first : first.withUsers(users),
        PolicyLayers.restored(policies),
        ReplicaCounts.of(policies), configured, layout);
  }

  private static void fill(BackupReader reader, FormerCluster former, Plan plan, List<NewNode> made) {
    var nodes = new TreeMap<NodeId, NewNode>();
    made.forEach(node -> nodes.put(node.member().id(), node));
    var decisions = new Decisions();
    reader.readAcceptors(former::isReplica, (key, found) -> decisions.learn(found.latest()));
    var records = new RestoredRecords(decisions, key -> reader.find(former::isReplica, key));
    reader.read(former::isReplica, (key, found) -> add(key, records.of(key, found), plan, nodes));
    made.forEach(NewNode::write);
  }

  private static void add(Key key, StoredRecord record, Plan plan, TreeMap<NodeId, NewNode> nodes) {
    if (!record.isEmpty()) {
      for (var holder : plan.ring.preferenceList(key.slot(), plan.counts.of(key)).nodes()) {
        Optional.ofNullable(nodes.get(holder)).ifPresent(node -> node.add(key, record));
      }
    }
  }

  private static void save(NewNode node, Plan plan, BackupReader backup) {
    var files = new ClusterFiles(node.engine(), node.member().id(), plan.configured, new ConfiguredUsers(List.of()));
    files.members(plan.members);
    files.topology(plan.topology);
    files.policies(plan.policies);
    // Without votes, the node would have no seat in the council.
    files.votes(AcceptorState.none(Seat.ofFounder(node.member().id()).number()));
    plan.configured.keep(node.engine());
    ConfiguredUsers.inherit(backup, node.engine());
    node.engine().save(ClusterFiles.FORMER_LAYOUT, plan.layout.encode());
    // The restored cluster is younger than the one whose backup it holds.
    new StartFiles(node.directory()).keep(new Directory.Origin(SystemClock.wallMillis(), false));
  }
}
