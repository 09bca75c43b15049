package dev.torc.verticles.backup.changes;

import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.network.wire.gossip.PolicyCodec;
import dev.torc.cluster.network.wire.gossip.TopologyCodec;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import dev.torc.verticles.backup.archive.BackupArchive;
import dev.torc.verticles.backup.archive.BackupException;
import dev.torc.verticles.backup.archive.BackupManifest;
import dev.torc.verticles.backup.archive.BackupTarget;
import dev.torc.verticles.backup.archive.TargetLease;
import dev.torc.verticles.backup.changes.StreamHead.SegmentId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import java.util.zip.CRC32C;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * The changes of one cluster at a target, below {@code changes/CLUSTER/}. Each object is compressed, and ends with its
 * CRC32C. Each method may throw a {@link BackupException}, also for a missing or damaged object.
 *
 * <pre>
 * heads/STREAM                                 {@link StreamHead}. It is overwritten, and names only stored segments
 * segments/STREAM/HOUR/NUMBER-MILLIS-CHECKSUM  {@link Segment}, by its {@link SegmentId}
 * topologies/MILLIS-EPOCH                      a topology, which has the users too
 * policies/MILLIS-CHECKSUM                     all policies
 * kept                                         the time up to which changes are deleted
 * </pre>
 */
public final class ChangeArchive {
  private static final int FORMAT = 1;
  private static final String KEPT = "kept";
  private static final long HOUR_MILLIS = 3_600_000;
  private static final int READS_AT_ONCE = 6;
  private static final Pattern HEAD = Pattern.compile("\\p{XDigit}{16}-\\p{XDigit}{16}");
  private static final Pattern SEGMENT = Pattern.compile("(\\d{1,18})-(\\d{1,18})-(\\p{XDigit}{8})");
  private static final Pattern VERSION = Pattern.compile("(\\d{1,18})-(\\d{1,18})");

  /**
   * @param previous the segment before this one. So a reader notices a missing one
   * @param closedMillis the stream's closed time, with this segment and the earlier ones
   */
  public record Segment(SegmentId previous, long closedMillis, List<Bytes> rows) {}

  /**
   * Segments in a row that cannot be read.
   *
   * @param why names the last of them
   * @param closedMillis the closed time before them; 0 if it is not known
   * @param storedMillis none of their rows was stored later
   */
  public record Loss(String why, long closedMillis, long storedMillis) {}

  /**
   * A topology, or a table of policies.
   *
   * @param sinceMillis when a node first followed it
   * @param number the epoch of a topology
   * @param copyMillis names the object that is read
   */
  public record Version(long sinceMillis, long number, long copyMillis) {
    private Version(long sinceMillis, long number) {
      this(sinceMillis, number, sinceMillis);
    }

    private String name() {
      return copyMillis + "-" + number;
    }
  }

  private final BackupArchive backups;
  private final String cluster;
  private final BackupTarget target;
  private final String address;
  private final String root;
  private final String heads;
  private final String segments;
  private final String topologies;
  private final String policies;
  private long segmentBytes;

  /** @param cluster as in {@link BackupManifest#cluster} */
  public ChangeArchive(BackupArchive archive, String cluster) {
    if (!cluster.matches("\\w+")) {
      throw new BackupException("a manifest at " + archive + " names no valid cluster");
    }
    this.backups = archive;
    this.cluster = cluster;
    this.target = archive.target();
    this.address = archive.toString();
    this.root = "changes/" + cluster + "/";
    this.heads = root + "heads/";
    this.segments = root + "segments/";
    this.topologies = root + "topologies/";
    this.policies = root + "policies/";
  }

  // ---- streams

  /**
   * The streams, without the times that the retention has deleted. Each head that is damaged goes to the handler. Its
   * stream then covers nothing.
   */
  public List<StreamHead> heads(Consumer<BackupException> onDamaged) {
    var found = new ArrayList<StreamHead>();
    for (var name : streams()) {
      try {
        head(name).ifPresent(found::add);
      } catch (BackupException failed) {
        if (failed.kind() != BackupException.Kind.DAMAGE) {
          throw failed;
        }
        onDamaged.accept(failed);
      }
    }
    long keptMillis = keptMillis();
    return found.stream().map(it -> it.after(keptMillis)).toList();
  }

  List<String> streams() {
    return names(heads).stream().filter(HEAD.asMatchPredicate()).toList();
  }

  private Optional<StreamHead> head(String stream) {
    return target.read(heads + stream).map(bytes -> unpack(heads + stream, bytes, StreamHead::read));
  }

  /** The stored head of the same stream, which its node is about to replace. A damaged one counts as absent. */
  Optional<StreamHead> find(StreamHead next) {
    try {
      return head(next.name());
    } catch (BackupException failed) {
      if (failed.kind() != BackupException.Kind.DAMAGE) {
        throw failed;
      }
      return Optional.empty();
    }
  }

  public void write(StreamHead head) {
    target.write(heads + head.name(), pack(head.write(new ByteWriter(128))));
  }

  /**
   * Uploads the segment that follows the last one of the head. The head itself is not uploaded.
   *
   * @param head with the closed time that these rows complete
   * @param storedMillis no row was stored later
   * @return the head with this segment
   */
  public StreamHead append(StreamHead head, long storedMillis, List<Bytes> rows) {
    var out = new ByteWriter(64 + rows.stream().mapToInt(row -> row.size() + 5).sum());
    var packed = pack(head.last().write(out).i64(head.closedMillis()).all(rows, (row, to) -> to.bytes(row)));
    var id = new SegmentId(head.last().number() + 1, Math.max(storedMillis, head.last().storedMillis()),
        endOf(packed));
    target.write(nameOf(head, id), packed);
    segmentBytes += packed.length;
    return head.with(id);
  }

  /** Of the segments that this object has uploaded, after their compression. */
  long segmentBytes() {
    return segmentBytes;
  }

  /**
   * Passes the segments in order, one at a time. They have each row that was stored from the first time on, until the
   * stream's closed time has reached the second time, or until its end. They may have other rows too, and a row twice.
   *
   * @return the segments among these that are missing or damaged
   */
  public List<Loss> read(StreamHead head, long storedFromMillis, long closedUntilMillis, Consumer<Segment> visitor) {
    var reading = new Reading(head, storedFromMillis, closedUntilMillis, visitor);
    if (!reading.isWanted(head.last())) {
      return List.of();
    }
    for (long hour : hours(head.name())) {
      var ids = hour < storedFromMillis / HOUR_MILLIS ? List.<SegmentId>of() : segmentsOf(head.name(), hour);
      for (var some : ids.stream().filter(reading::isWanted).gather(Gatherers.windowFixed(READS_AT_ONCE)).toList()) {
        var objects = some.stream().gather(Gatherers.mapConcurrent(READS_AT_ONCE, id -> target.read(nameOf(head, id))))
            .toList();
        for (int i = 0; i < some.size(); i++) {
          if (!reading.goesOnAfter(some.get(i), objects.get(i))) {
            return reading.losses;
          }
        }
      }
    }
    reading.onLost(head.last());
    return reading.losses;
  }

  /** Follows the chain of one stream's segments. An object outside of the chain is of a repeated upload. */
  private final class Reading {
    private final StreamHead head;
    private final long storedFromMillis;
    private final long closedUntilMillis;
    private final Consumer<Segment> visitor;
    private final List<Loss> losses = new ArrayList<>();
    private final Set<SegmentId> passed = new HashSet<>();
    private final Set<SegmentId> damaged = new HashSet<>();
    private long closedMillis;

    private Reading(StreamHead head, long storedFromMillis, long closedUntilMillis, Consumer<Segment> visitor) {
      this.head = head;
      this.storedFromMillis = storedFromMillis;
      this.closedUntilMillis = closedUntilMillis;
      this.visitor = visitor;
    }

    private boolean isWanted(SegmentId id) {
      return id.number() > 0 && id.number() <= head.last().number() && id.storedMillis() >= storedFromMillis;
    }

    private boolean goesOnAfter(SegmentId id, Optional<byte[]> object) {
      if (object.isEmpty()) {
        return true;
      } else if (!isIntact(object.get()) || endOf(object.get()) != id.checksum()) {
        damaged.add(id);
        return true;
      }
      var segment = unpack(nameOf(head, id), object.get(),
          in -> new Segment(SegmentId.read(in), in.i64(), in.all(ByteReader::bytes)));
      if (isWanted(segment.previous) && !passed.contains(segment.previous)) {
        onLost(segment.previous);
      }
      visitor.accept(segment);
      closedMillis = Math.max(closedMillis, segment.closedMillis);
      passed.removeIf(earlier -> earlier.number() < id.number() - 1);
      passed.add(id);
      return closedMillis < closedUntilMillis && !id.equals(head.last());
    }

    private void onLost(SegmentId id) {
      var name = nameOf(head, id);
      losses.add(new Loss((damaged.contains(id) ? damaged(name) : missing(name)).getMessage(), closedMillis,
          id.storedMillis()));
    }
  }

  private List<Long> hours(String stream) {
    return target.folders(segments + stream + "/").stream().filter(it -> it.matches("\\d{1,18}")).map(Long::valueOf)
        .sorted().toList();
  }

  private List<SegmentId> segmentsOf(String stream, long hour) {
    return names(segments + stream + "/" + hour + "/").stream().map(SEGMENT::matcher).filter(it -> it.matches())
        .map(it -> new SegmentId(Long.parseLong(it.group(1)), Long.parseLong(it.group(2)),
            HexFormat.fromHexDigits(it.group(3))))
        .sorted(Comparator.comparingLong(SegmentId::number).thenComparingLong(SegmentId::storedMillis)).toList();
  }

  private String nameOf(StreamHead head, SegmentId id) {
    return nameOf(head.name(), id);
  }

  private String nameOf(String stream, SegmentId id) {
    return segments + stream + "/" + id.storedMillis() / HOUR_MILLIS + "/" + id.number() + "-" + id.storedMillis()
        + "-" + HexFormat.of().toHexDigits(id.checksum());
  }

  // ---- the history of the cluster

  /**
   * By epoch, each once, with the earliest time that a node has reported. An epoch may be missing. Its newest copy is
   * read, because a bucket may have archived the first one.
   */
  public List<Version> topologies() {
    var byEpoch = new TreeMap<Long, Version>();
    versions(topologies).forEach(it -> byEpoch.merge(it.number, it,
        (first, later) -> new Version(first.sinceMillis, first.number, later.copyMillis)));
    return List.copyOf(byEpoch.values());
  }

  public Topology topology(Version version) {
    return version(topologies, version, TopologyCodec::decodeTopology);
  }

  public void write(long sinceMillis, Topology topology) {
    target.write(topologies + new Version(sinceMillis, topology.epoch()).name(),
        pack(new ByteWriter(TopologyCodec.encode(topology))));
  }

  /** By time. */
  public List<Version> policies() {
    return versions(policies);
  }

  public PolicyTable policies(Version version) {
    return version(policies, version, PolicyCodec::decode);
  }

  public void write(long sinceMillis, PolicyTable table) {
    var packed = pack(new ByteWriter(PolicyCodec.encode(table)));
    target.write(policies + new Version(sinceMillis, Integer.toUnsignedLong(endOf(packed))).name(), packed);
  }

  /** By time. */
  private List<Version> versions(String folder) {
    return names(folder).stream().map(VERSION::matcher).filter(it -> it.matches())
        .map(it -> new Version(Long.parseLong(it.group(1)), Long.parseLong(it.group(2))))
        .sorted(Comparator.comparingLong(Version::sinceMillis).thenComparingLong(Version::number)).toList();
  }

  private <T> T version(String folder, Version version, Function<byte[], T> decode) {
    var name = folder + version.name();
    return unpack(name, target.read(name).orElseThrow(() -> missing(name)),
        in -> decode.apply(in.raw(in.remaining()).array()));
  }

  // ---- retention

  /** Deletes a backup. With the last backup of a cluster, its changes go too. */
  public static void deleteBackup(BackupArchive archive, String name) {
    archive.delete(name).ifPresent(it -> new ChangeArchive(archive, it.cluster()).deleteIfUseless());
  }

  /** A backup that is running needs the changes, and a manifest that cannot be read may. */
  private void deleteIfUseless() {
    try (var lease = new TargetLease(target, TargetLease.Use.DELETE)) {
      var unreadable = new ArrayList<BackupException>();
      if (lease.admission().isPresent()
          && backups.list(unreadable::add).stream().noneMatch(it -> it.cluster().equals(cluster))
          && unreadable.isEmpty()) {
        deleteAll(lease::renew);
      }
    }
  }

  /**
   * Gives up the changes before the oldest backup that the retention counts. Without such a backup, the newest one that
   * an operator has named counts.
   */
  public void retain(long nowMillis) {
    var own = backups.list().stream().filter(it -> it.cluster().equals(cluster)).toList();
    var misdated = backups.misdated(own, nowMillis);
    var dated = own.stream().filter(it -> !misdated.contains(it)).toList();
    dated.reversed().stream().filter(it -> !it.isNamed()).findFirst().or(() -> dated.stream().findFirst())
        .ifPresent(it -> keepFrom(it.takenMillis() - 3 * it.skewMillis() - 1));
  }

  private long keptMillis() {
    return target.read(root + KEPT).map(bytes -> unpack(root + KEPT, bytes, ByteReader::i64)).orElse(0L);
  }

  /**
   * Gives up the times before this one, and deletes the streams and versions that only they need. Each node deletes the
   * old segments of its own streams by {@link #trim}.
   */
  private void keepFrom(long millis) {
    if (millis <= keptMillis()) {
      return;
    }
    target.write(root + KEPT, pack(new ByteWriter(Long.BYTES).i64(millis)));
    for (var head : heads(damaged -> {})) {
      if (Math.max(head.closedMillis(), head.last().storedMillis()) < millis && head.closedMillis() > 0) {
        deleteSegments(head.name(), millis);
        target.delete(heads + head.name());
      }
    }
    var epochs = topologies().stream().filter(it -> it.sinceMillis <= millis).mapToLong(Version::number).max();
    versions(topologies).stream().filter(it -> it.number < epochs.orElse(0))
        .forEach(it -> target.delete(topologies + it.name()));
    versions(policies).reversed().stream().filter(it -> it.sinceMillis <= millis).skip(1)
        .forEach(it -> target.delete(policies + it.name()));
  }

  /** Deletes the segments of a node that no kept time needs. */
  public void trim(NodeId node) {
    long keptMillis = keptMillis();
    if (keptMillis > 0) {
      target.folders(segments).stream().filter(HEAD.asMatchPredicate()).filter(it -> it.startsWith(node + "-"))
          .forEach(stream -> deleteSegments(stream, keptMillis));
    }
  }

  private void deleteSegments(String stream, long beforeMillis) {
    for (long hour : hours(stream).stream().filter(it -> it <= beforeMillis / HOUR_MILLIS).toList()) {
      segmentsOf(stream, hour).stream().filter(it -> it.storedMillis() < beforeMillis)
          .forEach(it -> target.delete(nameOf(stream, it)));
      if (hour < beforeMillis / HOUR_MILLIS) {
        target.deleteIfEmpty(segments + stream + "/" + hour);
      }
    }
    target.deleteIfEmpty(segments + stream);
  }

  /** For a cluster without backups. If it still runs, its nodes begin new streams. */
  private void deleteAll(Runnable onDeleted) {
    var own = Pattern.compile(root + "(" + KEPT + "|heads/" + HEAD + "|segments/" + HEAD + "/\\d+/" + SEGMENT
        + "|(topologies|policies)/" + VERSION + ")").asMatchPredicate();
    target.list(root, object -> {
      if (own.test(object.name())) {
        target.delete(object.name());
        onDeleted.run();
      }
    });
  }

  // ---- objects

  private List<String> names(String folder) {
    return target.list(folder).stream().map(it -> it.name().substring(folder.length())).distinct().sorted().toList();
  }

  private static byte[] pack(ByteWriter content) {
    var packed = new ByteArrayOutputStream(64 + content.size() / 4);
    packed.write(FORMAT);
    try (var deflater = new Deflater(Deflater.BEST_SPEED);
        var out = new DeflaterOutputStream(packed, deflater, 16 << 10)) {
      out.write(content.buffer(), 0, content.size());
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    packed.writeBytes(new byte[Integer.BYTES]);
    var bytes = packed.toByteArray();
    return ByteBuffer.wrap(bytes).putInt(bytes.length - Integer.BYTES, checksumOf(bytes)).array();
  }

  private <T> T unpack(String name, byte[] bytes, Function<ByteReader, T> read) {
    if (!isIntact(bytes)) {
      throw damaged(name);
    } else if (bytes[0] != FORMAT) {
      throw new BackupException(address + "/" + name + " is of a later release");
    }
    try (var in = new InflaterInputStream(new ByteArrayInputStream(bytes, 1, bytes.length - 1 - Integer.BYTES))) {
      return read.apply(new ByteReader(in.readAllBytes()));
    } catch (IOException | MalformedException malformed) {
      throw damaged(name);
    }
  }

  private static boolean isIntact(byte[] object) {
    return object.length > Integer.BYTES && endOf(object) == checksumOf(object);
  }

  private static int checksumOf(byte[] object) {
    var crc = new CRC32C();
    crc.update(object, 0, object.length - Integer.BYTES);
    return (int) crc.getValue();
  }

  /** The checksum that the object states. */
  private static int endOf(byte[] object) {
    return ByteBuffer.wrap(object).getInt(object.length - Integer.BYTES);
  }

  private BackupException missing(String name) {
    return BackupException.damage(address + "/" + name + " is missing");
  }

  private BackupException damaged(String name) {
    return BackupException.damage(address + "/" + name + " is damaged");
  }
}
