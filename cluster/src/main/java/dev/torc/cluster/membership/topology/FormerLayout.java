package dev.torc.cluster.membership.topology;

import dev.torc.cluster.data.ring.Copies;
import dev.torc.cluster.data.ring.Placement;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.network.message.Member;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The layout of a cluster, as the nodes keep it that are restored from its backup. A restore does not know the zones
 * and data centres of the new nodes. So each node asks for this layout when all have taken their configured places.
 *
 * @param hasZones whether the placement was {@link Placement#ZONES}
 * @param weights by name, of the members whose weight was changed after their first start
 * @param configuredReplicas each N in the configurations of the members. The topology may have had another one
 */
public record FormerLayout(Topology.Terms terms, boolean hasZones, SortedMap<String, Integer> weights,
    List<Integer> configuredReplicas) {
  public static FormerLayout of(Topology topology, List<Member> members, List<Integer> configuredReplicas) {
    var weights = new TreeMap<String, Integer>();
    members.forEach(
        member -> topology.member(member.id()).filter(it -> it.isIn() && it.place().weight() != member.weight())
            .ifPresent(it -> weights.put(member.name(), it.place().weight())));
    return new FormerLayout(topology.terms(),
        topology.places().stream().anyMatch(it -> it.placement() == Placement.ZONES),
        weights, configuredReplicas);
  }

  /** Whether each member has run, and has the zone and the data centre of its configuration. */
  public static boolean isDue(Topology present, List<Member> members) {
    return members.stream().allMatch(member -> present.member(member.id()).filter(TopologyMember::isIn)
        .map(TopologyMember::place).map(place -> member.generation() > 0 && place.zone().equals(member.zone())
            && place.dataCenter().equals(member.dataCenter()))
        .orElse(true));
  }

  /** Whether the change only follows from a setting that the former cluster has had too. */
  public boolean overrides(OperatorChange configured) {
    return configured instanceof OperatorChange.Replicate it && configuredReplicas.contains(it.count());
  }

  public List<OperatorChange> changes(Member self) {
    var changes = new ArrayList<OperatorChange>();
    if (!terms.copies().isSpread()) {
      changes.add(new OperatorChange.Distribute(terms.copies()));
    }
    if (hasZones) {
      changes.add(new OperatorChange.Arrange(Placement.ZONES));
    }
    if (weights.containsKey(self.name())) {
      changes.add(new OperatorChange.Weigh(self.id(), weights.get(self.name())));
    }
    if (terms.maxBytesPerSecond() > 0) {
      changes.add(new OperatorChange.Limit(terms.maxBytesPerSecond()));
    }
    return changes;
  }

  /** No data centre of the new cluster is lost, so that mark is left out. */
  public byte[] encode() {
    return new ByteWriter(64).varint(terms.replicas())
        .all(terms.copies().centers(), (it, out) -> out.text(it.center()).varint(it.count()))
        .varint(terms.maxBytesPerSecond()).bool(hasZones)
        .all(List.copyOf(weights.keySet()), (name, out) -> out.text(name).varint(weights.get(name)))
        .all(configuredReplicas, (count, out) -> out.varint(count)).toArray();
  }

  public static FormerLayout decode(byte[] bytes) {
    var in = new ByteReader(bytes);
    var copies = new Copies(in.intVarint(), in.all(each -> new Copies.OfCenter(each.text(), each.intVarint(), false)));
    var terms = new Topology.Terms(copies, in.varint());
    boolean hasZones = in.bool();
    var weights = new TreeMap<String, Integer>();
    in.all(each -> Map.entry(each.text(), each.intVarint())).forEach(it -> weights.put(it.getKey(), it.getValue()));
    return new FormerLayout(terms, hasZones, weights, in.all(ByteReader::intVarint));
  }
}
