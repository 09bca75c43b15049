package dev.torc.cluster.network.wire.gossip;

import dev.torc.cluster.data.policy.PolicyEntry;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.DatabaseSizes;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.GossipMessage;
import dev.torc.cluster.network.message.GossipMessage.Ack;
import dev.torc.cluster.network.message.GossipMessage.Ack2;
import dev.torc.cluster.network.message.GossipMessage.Beat;
import dev.torc.cluster.network.message.GossipMessage.Ping;
import dev.torc.cluster.network.message.GossipMessage.Policies;
import dev.torc.cluster.network.message.GossipMessage.Pong;
import dev.torc.cluster.network.message.GossipMessage.State;
import dev.torc.cluster.network.message.GossipMessage.Syn;
import dev.torc.cluster.network.message.GossipMessage.Want;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberAccess;
import dev.torc.cluster.network.message.MemberDigest;
import dev.torc.cluster.network.message.MemberState;
import dev.torc.cluster.network.message.NodeLoad;
import dev.torc.cluster.network.message.Suspicion;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The binary form of gossip: a version byte (1 more than the {@link Format}), a kind byte, the cluster's name, the
 * message's lists with their counts, and a CRC32C. UDP's own checksum has only 16 bits. That is too weak here, because
 * nodes decide from gossip which members are up.
 *
 * <p>
 * Small and growing numbers are variable-length, ids have eight bytes. The codec also returns the size of each part, so
 * that a sender can fill a datagram.
 */
public final class GossipCodec {
  private static final int VERSION_OF_FORMAT = 1;
  private static final int SYN = 1;
  private static final int ACK = 2;
  private static final int ACK2 = 3;
  private static final int POLICIES = 4;
  private static final int BEAT = 5;
  private static final int WANT = 6;
  private static final int PING = 7;
  private static final int PONG = 8;
  private static final int STATE = 9;
  private static final int CUT_OFF = 1;
  private static final int FOUNDS_ALONE = 2;
  private static final int MIN_MEMBER_BYTES = 30;
  private static final int MIN_DIGEST_BYTES = 11;
  private static final int MIN_SUSPICION_BYTES = 18;
  private static final MemberState[] STATES = MemberState.values();
  /** Maximum size of a list's count in a datagram: a variable-length number below 2^14. */
  private static final int COUNT_BYTES = 2;
  private static final int ID_BYTES = 8;
  private static final int SUM_BYTES = 4;

  private GossipCodec() {}

  /** Between two nodes of this release. */
  public static byte[] encode(GossipMessage message) {
    return encode(message, Format.CURRENT);
  }

  /** @param format the receiver's, at least {@link Format#FIFTH}; fields of later formats are left out */
  public static byte[] encode(GossipMessage message, int format) {
    return sealed(write(new ByteWriter(256).inFormat(format).u8(format + VERSION_OF_FORMAT), message));
  }

  /** The format for the answer to a datagram that {@link #decode} has read. */
  public static int format(byte[] datagram) {
    return Math.max(Format.SIXTH, datagram[0] - VERSION_OF_FORMAT);
  }

  /**
   * Whether the datagram is dropped for its format. A node of format 6 uses format 5 in its first {@link Syn} to a
   * seed, so that message is not dropped.
   */
  public static boolean isTooOld(byte[] datagram, GossipMessage decoded) {
    return datagram[0] - VERSION_OF_FORMAT < Format.SIXTH
        && !(decoded instanceof Syn syn && !syn.entries().isEmpty()
            && syn.entries().getFirst().format() >= Format.SIXTH);
  }

  public static byte[] sealed(ByteWriter body) {
    int sum = sum(body.buffer(), body.size());
    return body.i32(sum).toArray();
  }

  private static int sum(byte[] bytes, int length) {
    var crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }

  private static ByteWriter write(ByteWriter out, GossipMessage message) {
    return switch (message) {
      case Beat beat -> write(out.u8(BEAT), beat);
      case Syn syn -> write(out.u8(SYN), syn);
      case Ack ack -> write(out.u8(ACK), ack);
      case Ack2 ack2 -> entries(out.u8(ACK2).text(ack2.cluster()), ack2.entries());
      case Want want -> ids(out.u8(WANT).text(want.cluster()), want.wants());
      case Ping ping -> out.u8(PING).text(ping.cluster()).i64(ping.asker().value()).i64(ping.target().value())
          .bool(ping.isRelayed());
      case Pong pong ->
        write(out.u8(PONG).text(pong.cluster()).i64(pong.asker().value()), pong.target()).bool(pong.isRelayed());
      case State state -> write(out.u8(STATE), state);
      case Policies policies -> write(out.u8(POLICIES), policies);
    };
  }

  private static ByteWriter write(ByteWriter out, Beat beat) {
    write(out.text(beat.cluster()).i64(beat.wallMillis()).i64(beat.policies()).varint(beat.epoch()), beat.sender());
    return digests(entries(suspicions(out, beat.suspicions()), beat.entries()), beat.digests());
  }

  private static ByteWriter write(ByteWriter out, Syn syn) {
    out.text(syn.cluster()).i64(syn.wallMillis()).varint(syn.known()).i64(syn.view()).i64(syn.policies());
    out.varint(syn.epoch());
    return digests(entries(out, syn.entries()), syn.digests());
  }

  private static long epoch(ByteReader in) {
    return in.format() >= 2 ? in.varint() : 0;
  }

  private static ByteWriter write(ByteWriter out, State state) {
    suspicions(entries(out.text(state.cluster()), state.entries()), state.suspicions());
    out.optional(state.topology(), TopologyCodec::write).optional(state.disks(), DiskCodec::write);
    policies(out, state.policies());
    return out.format() > Format.FIFTH ? out.optional(state.configured(), (it, to) -> policies(to, it)) : out;
  }

  private static ByteWriter write(ByteWriter out, Ack ack) {
    suspicions(out.text(ack.cluster()).i64(ack.view()), ack.suspicions());
    return ids(digests(entries(out, ack.entries()), ack.beats()), ack.wants());
  }

  private static ByteWriter write(ByteWriter out, Policies policies) {
    out.text(policies.cluster()).i64(policies.digest()).bool(policies.wantsAnswer());
    return policies(out, policies.entries());
  }

  private static ByteWriter policies(ByteWriter out, List<PolicyEntry> entries) {
    return out.all(entries, (entry, to) -> PolicyCodec.write(to, entry));
  }

  private static List<PolicyEntry> policies(ByteReader in) {
    return in.all(PolicyCodec.MIN_ENTRY_BYTES, PolicyCodec::read);
  }

  /**
   * Reads each format. The members on a disk may have any, and a node below format 6 is refused with the reason.
   *
   * @throws MalformedException if no release has written these bytes
   */
  public static GossipMessage decode(byte[] datagram) {
    int length = datagram.length - SUM_BYTES;
    if (length < 0
        || new ByteReader(Arrays.copyOfRange(datagram, length, datagram.length)).i32() != sum(datagram, length)) {
      throw new MalformedException("gossip whose checksum is wrong");
    }
    var in = new ByteReader(Arrays.copyOf(datagram, length));
    int format = in.u8() - VERSION_OF_FORMAT;
    if (format < Format.FIRST || format > Format.CURRENT) {
      throw new MalformedException("gossip of format " + format + ", this node reads 1 to " + Format.CURRENT);
    }
    in.inFormat(format);
    try {
      GossipMessage message = decode(in, in.u8(), in.text());
      in.end();
      return message;
    } catch (IllegalArgumentException e) {
      throw new MalformedException(e.getMessage());
    }
  }

  private static GossipMessage decode(ByteReader in, int kind, String cluster) {
    return switch (kind) {
      case BEAT ->
        new Beat(cluster, in.i64(), in.i64(), epoch(in), digest(in), suspicions(in), members(in), digests(in));
      case SYN -> new Syn(cluster, in.i64(), in.intVarint(), in.i64(), in.i64(), epoch(in), members(in), digests(in));
      case ACK -> new Ack(cluster, in.i64(), suspicions(in), members(in), digests(in), ids(in));
      case ACK2 -> new Ack2(cluster, members(in));
      case WANT -> new Want(cluster, ids(in));
      case PING -> new Ping(cluster, id(in), id(in), in.bool());
      case PONG -> new Pong(cluster, id(in), digest(in), in.bool());
      case STATE -> new State(cluster, members(in), suspicions(in), in.optional(TopologyCodec::read),
          in.format() >= 5 ? in.optional(DiskCodec::readReport) : Optional.empty(),
          in.format() >= 5 ? policies(in) : List.of(),
          in.format() > Format.FIFTH ? in.optional(GossipCodec::policies) : Optional.empty());
      case POLICIES -> new Policies(cluster, in.i64(), in.bool(), policies(in));
      default -> throw new MalformedException("gossip of kind " + kind);
    };
  }

  /** Maximum size of a message with empty lists, including their counts. */
  public static int overheadBytes(String cluster) {
    return new ByteWriter(80).u8(0).u8(SYN).text(cluster).i64(0).varint(Integer.MAX_VALUE).i64(0).i64(0)
        .varint(Long.MAX_VALUE).size()
        + 4 * COUNT_BYTES + SUM_BYTES;
  }

  /** The size of one entry in a message, in any format. */
  public static int sizeBytes(Member member) {
    var out = new ByteWriter(128).inFormat(Format.CURRENT);
    write(out, member);
    return out.size();
  }

  /** The size of one digest in a message. */
  public static int sizeBytes(MemberDigest digest) {
    return ID_BYTES + varintBytes(digest.generation()) + varintBytes(digest.version())
        + varintBytes(digest.heartbeat());
  }

  private static int varintBytes(long value) {
    return (Long.SIZE - 1 - Long.numberOfLeadingZeros(value | 1)) / 7 + 1;
  }

  /** The size of one suspicion in a message. */
  public static int sizeBytes(Suspicion suspicion) {
    return 2 * ID_BYTES + varintBytes(suspicion.generation()) + varintBytes(suspicion.heartbeat());
  }

  private static ByteWriter entries(ByteWriter out, List<Member> entries) {
    return out.all(entries, (member, to) -> write(to, member));
  }

  private static ByteWriter digests(ByteWriter out, List<MemberDigest> digests) {
    return out.all(digests, (digest, to) -> write(to, digest));
  }

  private static ByteWriter suspicions(ByteWriter out, List<Suspicion> suspicions) {
    return out.all(suspicions,
        (it, to) -> to.i64(it.suspect().value()).varint(it.generation()).varint(it.heartbeat())
            .i64(it.observer().value()));
  }

  private static ByteWriter ids(ByteWriter out, List<NodeId> ids) {
    return out.all(ids, (id, to) -> to.i64(id.value()));
  }

  private static List<Member> members(ByteReader in) {
    return in.all(MIN_MEMBER_BYTES, GossipCodec::member);
  }

  private static List<MemberDigest> digests(ByteReader in) {
    return in.all(MIN_DIGEST_BYTES, GossipCodec::digest);
  }

  private static List<Suspicion> suspicions(ByteReader in) {
    return in.all(MIN_SUSPICION_BYTES, each -> new Suspicion(id(each), each.varint(), each.varint(), id(each)));
  }

  private static List<NodeId> ids(ByteReader in) {
    return in.all(ID_BYTES, GossipCodec::id);
  }

  private static NodeId id(ByteReader in) {
    return new NodeId(in.i64());
  }

  private static void write(ByteWriter out, Member member) {
    write(out, member.digest());
    out.text(member.name()).text(member.host()).u16(member.clientPort()).u16(member.peerPort()).text(member.zone())
        .text(member.dataCenter());
    out.u8(member.weight()).u8(member.state().ordinal()).i64(member.founders()).varint(member.position() + 1);
    out.varint(member.load().keys()).varint(member.load().diskBytes()).varint(member.load().startedAtMillis());
    var room = member.load().room();
    out.u8(member.form()).u16(member.ports().cluster()).u16(member.ports().tls()).varint(room.usableBytes())
        .varint(room.daysLeft())
        .varint(room.busyPercent()).u8(member.service().ordinal());
    write(out, member.access());
    var sentinel = member.ports().sentinel();
    out.varint(sentinel.plain()).varint(sentinel.tls()).varint(sentinel.tlsMaster());
    var fitness = member.load().fitness();
    out.varint(room.batchBytes()).varint(fitness.bits()).u8(fitness.quarters()).u8(fitness.remoteness());
    if (out.format() > Format.FIFTH) {
      member.load().databases().write(out);
    }
  }

  private static void write(ByteWriter out, MemberAccess access) {
    out.i64(access.key().digest()).bool(access.key().hasSecret()).bool(access.key().isClosed())
        .varint(access.certificateEndSeconds())
        .u8((access.isCutOff() ? CUT_OFF : 0) | (access.foundsAlone() ? FOUNDS_ALONE : 0));
    if (out.format() > Format.FIFTH) {
      out.i64(access.policies());
    }
    if (out.format() > Format.SIXTH) {
      out.text(access.levels());
    }
  }

  private static MemberAccess access(ByteReader in) {
    if (in.format() < 3) {
      return MemberAccess.NONE;
    }
    var key = new MemberAccess.KeyState(in.i64(), in.bool(), in.bool());
    long certificateEndSeconds = in.varint();
    int flags = in.u8();
    if (flags > (in.format() >= 5 ? CUT_OFF | FOUNDS_ALONE : CUT_OFF)) {
      throw new MalformedException("an entry with the flags " + flags);
    }
    return new MemberAccess(key, certificateEndSeconds, (flags & CUT_OFF) != 0, (flags & FOUNDS_ALONE) != 0,
        in.format() > Format.FIFTH ? in.i64() : 0, in.format() > Format.SIXTH ? in.text() : "");
  }

  /** An entry that an earlier format has stored lacks the later fields. */
  private static Member member(ByteReader in) {
    MemberDigest digest = digest(in);
    String name = in.text();
    String host = in.text();
    int clientPort = in.u16();
    int peerPort = in.u16();
    String zone = in.text();
    String dataCenter = in.text();
    int weight = in.u8();
    MemberState state = in.oneOf(STATES);
    long founders = in.i64();
    int position = in.intVarint() - 1;
    long keys = in.varint();
    long diskBytes = in.varint();
    long startedAtMillis = in.varint();
    int form = in.format() >= 2 ? Math.min(in.u8(), in.format()) : Format.FIRST;
    var ports = in.format() >= 2 ? new Member.ClientPorts(in.u16(), in.u16()) : Member.ClientPorts.NONE;
    var room = in.format() >= 2
        ? new NodeLoad.Room(in.varint(), in.intVarint(), in.intVarint())
        : NodeLoad.Room.UNKNOWN;
    var service = in.format() >= 2 ? in.oneOf(Member.Service.values()) : Member.Service.SERVING;
    var access = access(in);
    if (in.format() >= 4) {
      ports = new Member.ClientPorts(ports.cluster(), ports.tls(),
          new Member.SentinelPorts(in.intVarint(), in.intVarint(), in.intVarint()));
    }
    var load = new NodeLoad(keys, diskBytes, startedAtMillis, room.withBatchBytes(in.format() >= 4 ? in.varint() : 0),
        in.format() >= 4 ? new Fitness(in.intVarint(), in.u8(), in.format() >= 5 ? in.u8() : 0) : Fitness.FIT,
        in.format() >= 6 ? DatabaseSizes.read(in) : DatabaseSizes.NONE);
    return new Member(digest.id(), name, digest.generation(), digest.version(), digest.heartbeat(), host, clientPort,
        peerPort, zone, dataCenter, weight,
        state, founders, position, load, form, ports, service, access);
  }

  private static ByteWriter write(ByteWriter out, MemberDigest digest) {
    return out.i64(digest.id().value()).varint(digest.generation()).varint(digest.version()).varint(digest.heartbeat());
  }

  private static MemberDigest digest(ByteReader in) {
    return new MemberDigest(id(in), in.varint(), in.varint(), in.varint());
  }
}
