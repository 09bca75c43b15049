package dev.torc.cluster.membership.topology;

import dev.torc.cluster.data.ring.Copies;
import dev.torc.cluster.data.ring.PositionTable;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.SlotTable;
import dev.torc.cluster.data.ring.Topology;
import java.util.List;

/**
 * The wanted owners of each slot. To compute them takes milliseconds, and slots move in hundreds of epochs with the
 * same members. So they are computed again only if other members are to hold slots, or other numbers of replicas.
 */
public final class Target {
  private SlotTable slots = SlotTable.EMPTY;
  private PositionTable table = PositionTable.EMPTY;
  /** The members that are to hold slots. */
  private List<RingMember> places = List.of();
  private Copies copies = Copies.spread(1);

  public SlotTable of(Topology topology) {
    var wanted = topology.places();
    if (!places.equals(wanted) || !copies.equals(topology.terms().copies())) {
      places = wanted;
      copies = topology.terms().copies();
      var ring = topology.target(table);
      table = ring.table();
      slots = ring.holders();
    }
    return slots;
  }
}
