package dev.torc.cluster.network.message;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.SplitMix64;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/**
 * The entry of a member. Only the member itself changes it, and gossip sends it to all nodes.
 *
 * @param name for operators, 1 … 64 bytes of UTF-8
 * @param generation counts the starts of the node; persisted, and raised before its first packet
 * @param version counts the changes of the entry within a generation; its last bits are the {@link #life}
 * @param heartbeat raised at each interval, within a generation
 * @param host its address for clients and peers, 1 … 255 bytes
 * @param clientPort RESP, TCP
 * @param peerPort replication over TCP, gossip over UDP
 * @param zone nodes of one zone can fail together; at most 64 bytes
 * @param dataCenter at most 64 bytes
 * @param weight number of its positions, 1 … 64
 * @param founders a digest of the founding nodes' ids and weights, equal on all of them; 0 before the member knows them
 *   all
 * @param position its first position as a {@link RingMember}; -1 if it has none yet
 * @param form the {@link Format} in which this copy of the entry came; it lacks the fields of later formats
 * @param ports further ports for clients
 * @param service whether the member serves clients
 * @param access how the member and its peers admit each other
 */
public record Member(NodeId id, String name, long generation, long version, long heartbeat, String host, int clientPort,
    int peerPort, String zone,
    String dataCenter, int weight, MemberState state, long founders, int position, NodeLoad load, int form,
    ClientPorts ports, Service service, MemberAccess access) {
  public static final int NO_POSITION = -1;
  /** Few bits, because each digest contains them. Two lives of a node have the same bits once in 16,384 cases. */
  private static final int LIFE_BITS = 14;
  private static final long REVISION = 1L << LIFE_BITS;
  /**
   * The upper bits of the version are the format. The bits below are enough for eight years of changes. An entry that
   * format 1 has stored has 0 there.
   */
  private static final int FORMAT_SHIFT = 41;

  /** Whether a member serves clients. Only a member that does is announced to them. */
  public enum Service {
    SERVING,
    /** Its process is about to end. Other nodes choose another one for new requests, too. */
    STOPPING,
    /** It takes part as a replica, but has not opened its ports for clients yet. */
    STARTING
  }

  /**
   * The ports at which the slot map announces a node. 0 stands for none, and for a copy that lacks the port.
   *
   * @param cluster for clients without TLS
   * @param tls for clients with TLS
   */
  public record ClientPorts(int cluster, int tls, SentinelPorts sentinel) {
    public static final ClientPorts NONE = new ClientPorts(0, 0);

    public ClientPorts(int cluster, int tls) {
      this(cluster, tls, SentinelPorts.NONE);
    }
  }

  /**
   * Where a node answers as a Sentinel; 0 for nowhere.
   *
   * @param tlsMaster the port to which Sentinels send clients with TLS
   */
  public record SentinelPorts(int plain, int tls, int tlsMaster) {
    public static final SentinelPorts NONE = new SentinelPorts(0, 0, 0);
  }

  public Member {
    Objects.requireNonNull(id);
    Objects.requireNonNull(state);
    Objects.requireNonNull(load);
    require(generation >= 0 && version >= 0 && heartbeat >= 0, "a negative counter", generation);
    require(isWithin(name, 1, 64), "name", name);
    require(isWithin(host, 1, 255), "host", host);
    require(isPort(clientPort), "client port", clientPort);
    require(isPort(peerPort), "peer port", peerPort);
    require(isWithin(zone, 0, 64), "zone", zone);
    require(isWithin(dataCenter, 0, 64), "data centre", dataCenter);
    require(weight >= 1 && weight <= RingMember.MAX_WEIGHT, "weight", weight);
    require(position == NO_POSITION || RingMember.fits(position, weight), "position", position);
    require(form >= Format.FIRST, "form", form);
    require(ports.cluster == 0 || isPort(ports.cluster), "port for cluster clients", ports.cluster);
    require(ports.tls == 0 || isPort(ports.tls), "port for TLS", ports.tls);
  }

  /** A node that has never been a member, before its first heartbeat. */
  public static Member founding(NodeId id, String name, long generation, String host, int clientPort, int peerPort,
      String zone, String dataCenter,
      int weight) {
    return new Member(id, name, generation, 0, 0, host, clientPort, peerPort, zone, dataCenter, weight,
        MemberState.FOUNDING, 0, NO_POSITION, NodeLoad.NONE, Format.CURRENT, ClientPorts.NONE, Service.SERVING,
        MemberAccess.NONE)
        .inFormat(Format.CURRENT);
  }

  /** The entry of a node with this format. */
  public Member inFormat(int format) {
    long formatBits = (long) (format - Format.FIRST) << FORMAT_SHIFT;
    return withPulse(version & (1L << FORMAT_SHIFT) - 1 | formatBits, heartbeat);
  }

  /** The {@link Format} of the member's release. */
  public int format() {
    return (int) (version >>> FORMAT_SHIFT) + Format.FIRST;
  }

  /** Whether this copy has all fields that this release can read. */
  public boolean isWhole() {
    return form >= Math.min(format(), Format.CURRENT);
  }

  /**
   * The same entry with another life. If a node starts on an older copy of its data, two processes can have the same
   * generation. Their lives differ.
   *
   * @param drawn a random number
   */
  public Member inLife(long drawn) {
    return withPulse(drawn & REVISION - 1, heartbeat).inFormat(format());
  }

  /** Whether both entries have one generation but come from two processes. */
  public boolean isOfAnotherLifeThan(Member other) {
    return generation == other.generation && life() != other.life();
  }

  private long life() {
    return version & REVISION - 1;
  }

  /** What the member reports, with its service and its connections. */
  public Fitness fitness() {
    return load.fitness().with(Fitness.Trouble.STARTING, service == Service.STARTING)
        .with(Fitness.Trouble.STOPPING, service == Service.STOPPING).with(Fitness.Trouble.CUT_OFF, access.isCutOff());
  }

  public boolean hasPosition() {
    return position != NO_POSITION;
  }

  /** Whether the member owns a part of the ring, up or down. */
  public boolean isInRing() {
    return hasPosition() && state != MemberState.LEFT;
  }

  /** Only for a member that {@link #isInRing()}. */
  public RingMember ringMember() {
    return new RingMember(id, position, weight, zone, dataCenter);
  }

  public MemberDigest digest() {
    return new MemberDigest(id, generation, version, heartbeat);
  }

  /**
   * The only rule by which entries of a member replace each other. A member that has left never returns. Otherwise the
   * higher generation wins, then the higher version, then the higher heartbeat.
   */
  public boolean isOverriddenBy(Member other) {
    if (state == MemberState.LEFT) {
      return false;
    }
    if (other.state == MemberState.LEFT) {
      return true;
    }
    return other.digest().isNewerThan(digest()) || other.digest().equals(digest()) && other.form > form;
  }

  /**
   * This copy with the additions of {@code other}, if both are copies of one entry: the higher heartbeat, and the
   * fields of the later format.
   */
  public Member joinedWith(Member other) {
    if (!digest().isOfSameEntryAs(other.digest()) || state == MemberState.LEFT || other.state == MemberState.LEFT) {
      return this;
    }
    return (other.form > form ? other : this).withHeartbeat(Math.max(heartbeat, other.heartbeat));
  }

  /** Whether the entries differ at most in counters and load, which are not persisted. */
  public boolean standsAs(Member other) {
    return withPulse(0, 0).withLoad(NodeLoad.NONE).equals(other.withPulse(0, 0).withLoad(NodeLoad.NONE));
  }

  /** A digest of the fields of format 1 that {@link #standsAs} compares. It is equal in all processes and formats. */
  public long standing() {
    long digest = SplitMix64.mix(id.value() ^ SplitMix64.mix(generation));
    digest = SplitMix64
        .mix(digest ^ ((long) clientPort << 48 | (long) peerPort << 32 | (long) weight << 8 | state.ordinal()));
    digest = SplitMix64.mix(digest ^ founders) ^ position;
    for (String text : List.of(name, host, zone, dataCenter)) {
      digest = SplitMix64.mix(digest ^ text.hashCode());
    }
    return digest;
  }

  public Member withHeartbeat(long newHeartbeat) {
    return withPulse(version, newHeartbeat);
  }

  public Member withLoad(NodeLoad newLoad) {
    return new Member(id, name, generation, version, heartbeat, host, clientPort, peerPort, zone, dataCenter, weight,
        state, founders, position, newLoad, form, ports, service, access);
  }

  public Member withGeneration(long newGeneration) {
    return new Member(id, name, newGeneration, version, heartbeat, host, clientPort, peerPort, zone, dataCenter, weight,
        state, founders, position, load, form, ports, service, access);
  }

  public Member withWeight(int newWeight) {
    return new Member(id, name, generation, version, heartbeat, host, clientPort, peerPort, zone, dataCenter, newWeight,
        state, founders, position, load, form, ports, service, access);
  }

  public Member withStanding(MemberState newState, long newFounders, int newPosition) {
    return new Member(id, name, generation, version, heartbeat, host, clientPort, peerPort, zone, dataCenter, weight,
        newState, newFounders, newPosition, load, form, ports, service, access);
  }

  public Member withPorts(ClientPorts newPorts) {
    return new Member(id, name, generation, version, heartbeat, host, clientPort, peerPort, zone, dataCenter, weight,
        state, founders, position, load, form, newPorts, service, access);
  }

  public Member withService(Service newService) {
    return new Member(id, name, generation, version, heartbeat, host, clientPort, peerPort, zone, dataCenter, weight,
        state, founders, position, load, form, ports, newService, access);
  }

  public Member withAccess(MemberAccess newAccess) {
    return new Member(id, name, generation, version, heartbeat, host, clientPort, peerPort, zone, dataCenter, weight,
        state, founders, position, load, form, ports, service, newAccess);
  }

  /** The same entry as a later version. */
  public Member revised() {
    return withPulse(version + REVISION, heartbeat);
  }

  private Member withPulse(long newVersion, long newHeartbeat) {
    return new Member(id, name, generation, newVersion, newHeartbeat, host, clientPort, peerPort, zone, dataCenter,
        weight, state, founders, position, load, form, ports, service, access);
  }

  private static boolean isPort(int port) {
    return port > 0 && port < 65_536;
  }

  private static boolean isWithin(String text, int minBytes, int maxBytes) {
    if (text.length() >= minBytes && text.length() <= maxBytes / 3) {
      return true;
    }
    int bytes = text.getBytes(StandardCharsets.UTF_8).length;
    return bytes >= minBytes && bytes <= maxBytes;
  }

  private static void require(boolean holds, String what, Object value) {
    if (!holds) {
      throw new IllegalArgumentException(what + ": " + value);
    }
  }
}
