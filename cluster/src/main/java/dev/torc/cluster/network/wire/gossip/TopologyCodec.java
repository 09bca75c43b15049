package dev.torc.cluster.network.wire.gossip;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.AcceptorState;
import dev.torc.cluster.data.ring.Ballot;
import dev.torc.cluster.data.ring.ClusterUsers;
import dev.torc.cluster.data.ring.Copies;
import dev.torc.cluster.data.ring.Holders;
import dev.torc.cluster.data.ring.IdTable;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Seat;
import dev.torc.cluster.data.ring.SlotEpochs;
import dev.torc.cluster.data.ring.SlotTable;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.TopologyMessage;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.UserTable;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;

/**
 * The binary form of the topology, of the messages by which members agree on it, and of their votes. Neighbouring slots
 * with the same nodes are one entry, and a node is named by its place among the members.
 */
public final class TopologyCodec {
  private static final int INVITE = 1;
  private static final int PREPARE = 2;
  private static final int PROPOSE = 3;
  private static final int SEATED = 4;
  private static final int PROMISED = 5;
  private static final int ACCEPTED = 6;
  private static final int REFUSED = 7;
  private static final int BEHIND = 8;
  private static final int WANTED = 9;
  private static final int CHOSEN = 10;
  private static final int MIN_MEMBER_BYTES = 14;
  private static final int SEAT_BYTES = 16;
  private static final int MIN_CENTER_BYTES = 3;
  private static final int MIN_USER_BYTES = 2;
  private static final TopologyMember.Standing[] STANDINGS = TopologyMember.Standing.values();

  /**
   * The topology that was last written or read. For one epoch, a node writes and reads the same one up to ten times: as
   * a proposal, as a vote, as the result, and for the disk. Without this, each epoch would cost twice the processor
   * time. Several threads may use it at once. Then each sees some pair that belongs together, because a pair never
   * changes.
   */
  private static final class Memo {
    private Pair latest = new Pair(null, new byte[0]);
  }

  private record Pair(Topology topology, byte[] bytes) {}

  private static final Memo MEMO = new Memo();
  /** The first byte on disk. No later format has added a field, so a node that returns to format 6 reads it. */
  private static final int STORED_FORMAT = Format.SECOND;

  private TopologyCodec() {}

  /** For the disk. The bytes begin with their {@link Format}. */
  public static byte[] encode(Topology topology) {
    return write(topology, new ByteWriter(4096).u8(STORED_FORMAT)).toArray();
  }

  /** @throws MalformedException if {@link #encode(Topology)} has not written these bytes */
  public static Topology decodeTopology(byte[] bytes) {
    return decoded(bytes, TopologyCodec::read);
  }

  /** For the disk. The bytes begin with their {@link Format}. */
  public static byte[] encode(AcceptorState votes) {
    var out = new ByteWriter(64).u8(STORED_FORMAT).i64(votes.seat()).i64(votes.epoch());
    write(votes.promised(), out);
    return write(votes.accepted(), votes.value(), out).toArray();
  }

  /** @throws MalformedException if {@link #encode(AcceptorState)} has not written these bytes */
  public static AcceptorState decodeVotes(byte[] bytes) {
    return decoded(bytes, in -> new AcceptorState(in.i64(), in.i64(), readBallot(in), readBallot(in), readValue(in)));
  }

  private static <T> T decoded(byte[] bytes, Function<ByteReader, T> reading) {
    var in = new ByteReader(bytes);
    int format = in.u8();
    if (format <= Format.FIRST || format > Format.CURRENT) {
      throw new MalformedException("a topology of format " + format + ", this node reads 2 to " + Format.CURRENT);
    }
    T value = checked(() -> reading.apply(in));
    in.end();
    return value;
  }

  /** The constructors refuse impossible values. */
  private static <T> T checked(Supplier<T> built) {
    try {
      return built.get();
    } catch (IllegalArgumentException impossible) {
      throw new MalformedException(impossible.getMessage());
    }
  }

  public static ByteWriter write(TopologyMessage message, ByteWriter out) {
    return switch (message) {
      case TopologyMessage.Invite it -> out.u8(INVITE).i64(it.id());
      case TopologyMessage.Prepare it ->
        write(it.ballot(), out.u8(PREPARE).i64(it.id()).i64(it.epoch()));
      case TopologyMessage.Propose it ->
        write(it.value(), write(it.ballot(), out.u8(PROPOSE).i64(it.id())));
      case TopologyMessage.Seated it -> out.u8(SEATED).i64(it.id()).i64(it.seat());
      case TopologyMessage.Promised it -> write(it.accepted(), it.value(), out.u8(PROMISED).i64(it.id()));
      case TopologyMessage.Accepted it -> out.u8(ACCEPTED).i64(it.id());
      case TopologyMessage.Refused it -> write(it.floor(), out.u8(REFUSED).i64(it.id()));
      case TopologyMessage.Behind it -> out.u8(BEHIND).i64(it.id());
      case TopologyMessage.Wanted it -> out.u8(WANTED).i64(it.epoch());
      case TopologyMessage.Chosen it -> write(it.topology(), out.u8(CHOSEN));
    };
  }

  public static TopologyMessage readMessage(ByteReader in) {
    int kind = in.u8();
    return checked(() -> switch (kind) {
      case INVITE -> new TopologyMessage.Invite(in.i64());
      case PREPARE -> new TopologyMessage.Prepare(in.i64(), in.i64(), readBallot(in));
      case PROPOSE -> new TopologyMessage.Propose(in.i64(), readBallot(in), read(in));
      case SEATED -> new TopologyMessage.Seated(in.i64(), in.i64());
      case PROMISED -> new TopologyMessage.Promised(in.i64(), readBallot(in), readValue(in));
      case ACCEPTED -> new TopologyMessage.Accepted(in.i64());
      case REFUSED -> new TopologyMessage.Refused(in.i64(), readBallot(in));
      case BEHIND -> new TopologyMessage.Behind(in.i64());
      case WANTED -> new TopologyMessage.Wanted(in.i64());
      case CHOSEN -> new TopologyMessage.Chosen(read(in));
      default -> throw new MalformedException("a message about the topology of kind " + kind);
    });
  }

  private static ByteWriter write(Ballot accepted, Optional<Topology> value, ByteWriter out) {
    return write(accepted, out).optional(value, TopologyCodec::write);
  }

  private static Optional<Topology> readValue(ByteReader in) {
    return in.optional(TopologyCodec::read);
  }

  static ByteWriter write(Topology topology, ByteWriter out) {
    var latest = MEMO.latest;
    if (latest.topology != topology) {
      latest = new Pair(topology, writeAll(topology, new ByteWriter(4096)).toArray());
      MEMO.latest = latest;
    }
    return out.raw(latest.bytes, 0, latest.bytes.length);
  }

  private static ByteWriter writeAll(Topology topology, ByteWriter out) {
    out.varint(topology.epoch()).i64(topology.cluster());
    out.varint(topology.members().size());
    for (var member : topology.members()) {
      var place = member.place();
      out.i64(place.id().value()).varint(place.position()).u8(place.weight()).text(place.zone())
          .text(place.dataCenter()).u8(member.standing().ordinal()).bool(member.isChanging());
      member.before().ifPresent(
          before -> out.u8(before.standing().ordinal()).varint(before.position()).u8(before.weight()));
    }
    var copies = topology.terms().copies();
    out.varint(topology.terms().maxBytesPerSecond()).u8(copies.total()).varint(copies.centers().size());
    copies.centers().forEach(it -> out.text(it.center()).u8(it.count()).bool(it.isLost()));
    var places = new IdTable<Integer>();
    topology.members().forEach(member -> places.put(member.id(), places.size()));
    write(topology.owners(), places, out);
    write(topology.moving(), places, out);
    runs(topology.since()::of, topology.since()::endOfRun, (epoch, to) -> to.varint(epoch), out);
    out.all(topology.council(), (seat, to) -> to.i64(seat.node().value()).i64(seat.number()));
    return write(topology.users(), out);
  }

  /** Each user as its rules, because two releases may have different commands. */
  private static ByteWriter write(ClusterUsers users, ByteWriter out) {
    out.varint(users.epoch()).varint(users.countsAs()).varint(users.table().users().size());
    users.table().users().forEach((name, user) -> out.bytes(name).all(user.rules(), (it, to) -> to.bytes(it)));
    return out;
  }

  private static ClusterUsers readUsers(ByteReader in) {
    long epoch = in.varint();
    long countsAs = in.varint();
    int count = in.count(MIN_USER_BYTES);
    var users = new TreeMap<Bytes, List<Bytes>>();
    for (int i = 0; i < count; i++) {
      users.put(in.bytes(), in.all(ByteReader::bytes));
    }
    return new ClusterUsers(UserTable.stored(users), epoch, countsAs);
  }

  static Topology read(ByteReader in) {
    var latest = MEMO.latest;
    if (latest.topology != null && in.skips(latest.bytes)) {
      return latest.topology;
    }
    int from = in.position();
    var topology = readAll(in);
    MEMO.latest = new Pair(topology, in.since(from));
    return topology;
  }

  private static Topology readAll(ByteReader in) {
    long epoch = in.varint();
    long cluster = in.i64();
    var members = in.all(MIN_MEMBER_BYTES, TopologyCodec::readMember);
    long maxBytesPerSecond = in.varint();
    int total = in.u8();
    var centers = in.all(MIN_CENTER_BYTES, each -> new Copies.OfCenter(each.text(), each.u8(), each.bool()));
    var terms = new Topology.Terms(new Copies(total, centers), maxBytesPerSecond);
    var ids = members.stream().map(TopologyMember::id).toList();
    var owners = readTable(in, ids);
    var moving = readTable(in, ids);
    var since = new long[Slot.COUNT];
    readRuns(in, ByteReader::varint, (from, to, changed) -> Arrays.fill(since, from, to, changed));
    var council = in.all(SEAT_BYTES, each -> new Seat(new NodeId(each.i64()), each.i64()));
    return new Topology(epoch, cluster, members, terms, owners, moving, SlotEpochs.of(since), council, readUsers(in));
  }

  private static TopologyMember readMember(ByteReader in) {
    var place = new RingMember(new NodeId(in.i64()), in.intVarint(), in.u8(), in.text(), in.text());
    return new TopologyMember(place, in.oneOf(STANDINGS),
        in.optional(from -> new TopologyMember.Before(from.oneOf(STANDINGS), from.intVarint(), from.u8())));
  }

  /**
   * Each run of slots with equal values: its length and the value.
   *
   * @param ends the first slot behind a slot that may have another value
   */
  private static <T> void runs(IntFunction<T> values, IntUnaryOperator ends, BiConsumer<T, ByteWriter> written,
      ByteWriter out) {
    for (int from = 0, end; from < Slot.COUNT; from = end) {
      T value = values.apply(from);
      end = ends.applyAsInt(from);
      while (end < Slot.COUNT && values.apply(end).equals(value)) {
        end = ends.applyAsInt(end);
      }
      written.accept(value, out.varint(end - from));
    }
  }

  private interface Run<T> {
    /** @param to the first slot behind the run */
    void on(int from, int to, T value);
  }

  private static <T> void readRuns(ByteReader in, Function<ByteReader, T> reading, Run<T> run) {
    for (int from = 0, to; from < Slot.COUNT; from = to) {
      int length = in.intVarint();
      if (length < 1 || length > Slot.COUNT - from) {
        throw new MalformedException(length + " slots after " + from);
      }
      to = from + length;
      run.on(from, to, reading.apply(in));
    }
  }

  /** @param places of the members, by id. A member is removed only when no slot names it */
  private static void write(SlotTable table, IdTable<Integer> places, ByteWriter out) {
    runs(table::of, slot -> table.endOfRun(slot, Slot.COUNT), (holders, to) -> {
      to.u8(holders.nodes().size()).u8(holders.replicas());
      for (var node : holders.nodes()) {
        var place = places.get(node);
        if (place == null) {
          throw new IllegalArgumentException("a slot names " + node + ", which is no member");
        }
        to.varint(place);
      }
    }, out);
  }

  private static SlotTable readTable(ByteReader in, List<NodeId> ids) {
    var slots = new Holders[Slot.COUNT];
    readRuns(in, run -> readHolders(run, ids), (from, to, holders) -> Arrays.fill(slots, from, to, holders));
    return SlotTable.of(slots);
  }

  private static Holders readHolders(ByteReader in, List<NodeId> ids) {
    int size = in.u8();
    int replicas = in.u8();
    var nodes = new ArrayList<NodeId>(size);
    for (int i = 0; i < size; i++) {
      int place = in.intVarint();
      if (place >= ids.size()) {
        throw new MalformedException("member " + place + " of " + ids.size());
      }
      nodes.add(ids.get(place));
    }
    return new Holders(nodes, replicas);
  }

  private static ByteWriter write(Ballot ballot, ByteWriter out) {
    return out.i64(ballot.counter()).i64(ballot.proposer());
  }

  private static Ballot readBallot(ByteReader in) {
    return new Ballot(in.i64(), in.i64());
  }
}
