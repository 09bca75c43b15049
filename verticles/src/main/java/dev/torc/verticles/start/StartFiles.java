package dev.torc.verticles.start;

import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.membership.start.Directory;
import dev.torc.cluster.membership.start.Directory.Origin;
import dev.torc.cluster.membership.start.StartEffect.Role;
import dev.torc.cluster.network.message.GossipMessage.State;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.wire.gossip.MembershipNotice;
import dev.torc.cluster.network.wire.gossip.PolicyCodec;
import dev.torc.cluster.network.wire.gossip.TopologyCodec;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.files.DirectoryLock;
import dev.torc.engine.files.DirectoryTree;
import dev.torc.engine.files.DisksFile;
import dev.torc.engine.files.ForgottenMark;
import dev.torc.engine.files.LeftFiles;
import dev.torc.engine.files.MetadataBackup;
import dev.torc.engine.files.NodeIdentity;
import dev.torc.engine.files.SyncedFile;
import dev.torc.protocol.binary.MalformedException;
import dev.torc.verticles.security.ClusterKey;
import dev.torc.verticles.time.FileTime;
import dev.torc.verticles.time.SystemClock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The small files that say who the node of a data directory is. Each change is on the disk when its method returns, and
 * can be repeated after an interruption. All methods throw an {@link EngineException} if the disk fails.
 */
public record StartFiles(Path directory) {
  /** The name under which the engine stores the topology. */
  public static final String TOPOLOGY = "topology";
  private static final Logger LOG = LoggerFactory.getLogger(StartFiles.class);
  private static final String ORIGIN = "torc.origin";
  private static final String MEMBERSHIP_NOTICE = "torc.claim";
  /** Holds the policies of other members until the database has them. */
  private static final String POLICIES = "torc.policies";
  /** Holds the identity of a founder that waits. The other founders may know it, so it outlasts a restart. */
  private static final String FOUNDER = "torc.founder";
  private static final Pattern ORIGIN_LINE = Pattern.compile("(founded|joined) (\\d{1,18})\n");

  private interface Change {
    void make() throws IOException;
  }

  /** Fails if another process uses the directory. Completes an interrupted removal. */
  public void requireClosed() {
    if (Files.exists(directory)) {
      var lock = DirectoryLock.take(directory);
      try {
        LeftFiles.goOn(directory);
      } finally {
        lock.close();
      }
    }
  }

  public Directory read() {
    if (!Files.isDirectory(directory)) {
      return Directory.EMPTY;
    }
    // A running founder writes its lasting identity before it deletes this one.
    var founder = NodeIdentity.intactIn(directory.resolve(FOUNDER)).map(NodeIdentity::id);
    return new Directory(NodeIdentity.intactIn(directory).map(any -> RocksEngine.label(directory)), founder,
        MembersFile.in(directory),
        RocksEngine.kept(directory, TOPOLOGY).map(TopologyCodec::decodeTopology), origin(), notice(),
        LeftFiles.in(directory).isPresent());
  }

  private Origin origin() {
    return SyncedFile.readable(directory.resolve(ORIGIN))
        .map(bytes -> ORIGIN_LINE.matcher(new String(bytes, StandardCharsets.ISO_8859_1))).filter(it -> it.matches())
        .map(line -> new Origin(Long.parseLong(line.group(2)), line.group(1).equals("founded"))).orElse(Origin.UNKNOWN);
  }

  private Optional<MembershipNotice> notice() {
    return read(MEMBERSHIP_NOTICE, MembershipNotice::decode);
  }

  private <T> Optional<T> read(String name, Function<byte[], T> decode) {
    var file = directory.resolve(name);
    try {
      return SyncedFile.exists(file) ? Optional.of(decode.apply(Files.readAllBytes(file))) : Optional.empty();
    } catch (IOException | MalformedException damaged) {
      throw new EngineException(file + " cannot be read: " + damaged.getMessage() + ". Delete it", damaged);
    }
  }

  public void keep(Origin origin) {
    write(ORIGIN, ((origin.isFounder() ? "founded " : "joined ") + origin.sinceMillis() + "\n")
        .getBytes(StandardCharsets.US_ASCII));
  }

  public void keep(MembershipNotice notice) {
    write(MEMBERSHIP_NOTICE, notice.encode());
    LOG.error("{} knows the name and address of this node as those of a member. This node has stopped serving",
        notice.sender());
  }

  public void keep(PolicyTable policies) {
    write(POLICIES, PolicyCodec.encode(policies().merge(policies)));
  }

  public PolicyTable policies() {
    return read(POLICIES, PolicyCodec::decode).orElse(PolicyTable.EMPTY);
  }

  public void deletePolicies() {
    change(() -> Files.deleteIfExists(directory.resolve(POLICIES)));
  }

  /** The identity for the next run. It is on the disk, unless the node only waits. */
  public NodeIdentity next(Role role) {
    var random = new SecureRandom();
    if (role == Role.WAITING) {
      return new NodeIdentity(new NodeId(random.nextLong()), 1);
    }
    var place = role == Role.FOUNDER && !NodeIdentity.isIn(directory) ? directory.resolve(FOUNDER) : directory;
    var last = NodeIdentity.ofDirectory(place, random);
    return new NodeIdentity(last.id(), MembersFile.in(directory).stream().filter(it -> it.id().equals(last.id()))
        .mapToLong(Member::generation).reduce(last.generation(), Math::max)).raise(place);
  }

  /** Makes the identity of a founder a lasting one. */
  public void keep(NodeIdentity identity) {
    change(() -> {
      if (SyncedFile.exists(directory.resolve(FOUNDER))) {
        if (!NodeIdentity.isIn(directory)) {
          identity.write(directory);
        }
        DirectoryTree.delete(directory.resolve(FOUNDER));
      }
    });
  }

  public void restoreIdentity(Member self) {
    new NodeIdentity(self.id(), self.generation()).write(directory);
    LOG.warn("{} was missing or damaged, and is restored from the list of members",
        directory.resolve(NodeIdentity.FILE));
  }

  public void takeOver(Member former, State state) {
    RocksEngine.setStrangerAside(directory, FileTime.now());
    NodeIdentity.beginDisk(directory, former.id(), state, SystemClock.wallMillis());
    change(() -> {
      DirectoryTree.delete(directory.resolve(FOUNDER));
      if (state.topology().isPresent()) {
        new MetadataBackup(directory).write(TOPOLOGY, TopologyCodec.encode(state.topology().get()));
      }
      NodeIdentity.comeBack(directory, former.id(), former.generation(), MembersFile.NAME,
          MembersFile.encode(state.entries().stream().map(it -> it.id().equals(former.id()) ? former : it).toList()));
      Files.deleteIfExists(directory.resolve(MEMBERSHIP_NOTICE));
    });
    LOG.warn("{} is empty, but {} was a member with this name and address. This node takes over its identity and"
        + " fetches its records from the other replicas", directory, former.id());
  }

  /** Deletes the marks of a node that has waited without writes. A restored database takes its place. */
  public void forgetWaiting() {
    change(() -> {
      DirectoryTree.delete(directory.resolve(FOUNDER));
      Files.deleteIfExists(directory.resolve(DisksFile.FILE));
      ForgottenMark.remove(directory);
      var metadata = new MetadataBackup(directory);
      for (var name : metadata.names()) {
        metadata.delete(name);
      }
    });
  }

  /** The members go last, because they show that the directory belongs to the abandoned cluster. */
  public void abandon() {
    RocksEngine.setStrangerAside(directory, FileTime.now());
    change(() -> {
      for (var name : List.of(NodeIdentity.FILE, ClusterKey.FILE, DisksFile.FILE)) {
        Files.deleteIfExists(directory.resolve(name));
      }
      var metadata = new MetadataBackup(directory);
      for (var name : metadata.names()) {
        if (!name.equals(MembersFile.NAME)) {
          metadata.delete(name);
        }
      }
      metadata.delete(MembersFile.NAME);
    });
    LOG.warn("this node gives up the cluster that it has founded, because it holds no writes");
  }

  private void write(String name, byte[] content) {
    change(() -> SyncedFile.write(Files.createDirectories(directory).resolve(name), content));
  }

  private void change(Change change) {
    try {
      change.make();
    } catch (IOException cause) {
      throw new EngineException("data directory " + directory + " cannot be written: " + cause, cause);
    }
  }
}
