package dev.torc.cluster.network.wire;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.AcceptorState;
import dev.torc.cluster.data.ring.Ballot;
import dev.torc.cluster.data.ring.ClusterUsers;
import dev.torc.cluster.data.ring.Copies;
import dev.torc.cluster.data.ring.Holders;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Seat;
import dev.torc.cluster.data.ring.SlotEpochs;
import dev.torc.cluster.data.ring.SlotTable;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.network.message.TopologyMessage;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.UserTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Random topologies, and the messages about them, like {@link ArbitraryMessage}. */
public final class ArbitraryTopology {
  private final SplittableRandom random;
  private final ArbitraryMessage parts;

  public ArbitraryTopology(SplittableRandom random) {
    this.random = random;
    this.parts = new ArbitraryMessage(random);
  }

  public TopologyMessage message() {
    return switch (random.nextInt(5)) {
      case 0 -> new TopologyMessage.Propose(parts.number(), ballot(), topology());
      case 1 -> new TopologyMessage.Promised(parts.number(), ballot(), Optional.of(topology()));
      case 2 -> new TopologyMessage.Chosen(topology());
      default -> shortMessage();
    };
  }

  /** A message without a topology. */
  TopologyMessage shortMessage() {
    return switch (random.nextInt(8)) {
      case 0 -> new TopologyMessage.Invite(parts.number());
      case 1 -> new TopologyMessage.Prepare(parts.number(), parts.number(), ballot());
      case 2 -> new TopologyMessage.Seated(parts.number(), parts.number());
      case 3 -> new TopologyMessage.Promised(parts.number(), Ballot.NONE, Optional.empty());
      case 4 -> new TopologyMessage.Accepted(parts.number());
      case 5 -> new TopologyMessage.Refused(parts.number(), random.nextBoolean() ? Ballot.NONE : ballot());
      case 6 -> new TopologyMessage.Behind(parts.number());
      default -> new TopologyMessage.Wanted(parts.number());
    };
  }

  public AcceptorState votes() {
    return random.nextInt(4) == 0
        ? AcceptorState.none(parts.number())
        : new AcceptorState(parts.number(), parts.number(), ballot(), ballot(), Optional.of(topology()));
  }

  public Topology topology() {
    var ids = Stream.generate(random::nextLong).distinct().limit(1 + random.nextInt(20)).map(NodeId::new).toList();
    var terms = new Topology.Terms(copies(), random.nextLong() >>> 1 + random.nextInt(63));
    return new Topology(1 + (random.nextLong() >>> 1 + random.nextInt(62)), random.nextLong(),
        ids.stream().map(this::member).toList(), terms, table(ids), random.nextBoolean() ? SlotTable.EMPTY : table(ids),
        SlotEpochs
            .of(ofSlots(() -> random.nextLong() >>> 1 + random.nextInt(63)).stream().mapToLong(it -> it).toArray()),
        ids.stream().limit(random.nextInt(6)).map(id -> new Seat(id, random.nextLong())).toList(), users());
  }

  private ClusterUsers users() {
    var rules = new TreeMap<Bytes, List<Bytes>>();
    for (int left = random.nextInt(4); left > 0; left--) {
      rules.put(Bytes.of("user" + left), Stream.of("on", "nopass", "#" + "0f".repeat(32), "~a*", "%R~b", "&c", "+@all",
          "+@read", "-get", "+later|command", "(~d resetchannels -@all +select|0)").filter(rule -> random.nextBoolean())
          .map(Bytes::of).toList());
    }
    return new ClusterUsers(UserTable.stored(rules), random.nextLong() >>> 1, random.nextLong() >>> 1);
  }

  private Copies copies() {
    return random.nextBoolean()
        ? Copies.spread(1 + random.nextInt(Holders.MOST))
        : Copies.of(Stream.generate(parts::text).distinct().limit(1 + random.nextInt(3))
            .map(center -> new Copies.OfCenter(center, 1 + random.nextInt(5), random.nextBoolean())).toList());
  }

  private TopologyMember member(NodeId id) {
    int weight = 1 + random.nextInt(RingMember.MAX_WEIGHT);
    var place = new RingMember(id, random.nextInt(4_000), weight, parts.text(), parts.text());
    var standing = parts.oneOf(TopologyMember.Standing.values());
    return new TopologyMember(place, standing, random.nextBoolean()
        ? Optional.empty()
        : Optional.of(new TopologyMember.Before(parts.oneOf(TopologyMember.Standing.values()), random.nextInt(4_000),
            1 + random.nextInt(RingMember.MAX_WEIGHT))));
  }

  private SlotTable table(List<NodeId> ids) {
    return SlotTable.of(ofSlots(() -> {
      var nodes = new ArrayList<NodeId>();
      ids.stream().filter(id -> nodes.size() < Holders.MOST && random.nextBoolean())
          .forEach(id -> nodes.add(random.nextInt(nodes.size() + 1), id));
      return new Holders(nodes, 1 + random.nextInt(Holders.MOST));
    })::get);
  }

  /** A few runs of equal values. */
  private <T> List<T> ofSlots(Supplier<T> value) {
    var values = new ArrayList<T>(Slot.COUNT);
    while (values.size() < Slot.COUNT) {
      T next = value.get();
      int end = random.nextInt(3) == 0 ? Slot.COUNT : values.size() + 1 + random.nextInt(Slot.COUNT - values.size());
      while (values.size() < end) {
        values.add(next);
      }
    }
    return values;
  }

  private Ballot ballot() {
    return new Ballot(1 + random.nextLong(1_000), random.nextLong());
  }
}
