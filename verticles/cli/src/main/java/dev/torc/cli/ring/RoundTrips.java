package dev.torc.cli.ring;

import dev.torc.cluster.network.link.RoundTripTable;
import dev.torc.cluster.network.link.RoundTripTable.Sample;
import dev.torc.cluster.network.link.RoundTripTable.Site;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Prints the round trips that the nodes report. */
public final class RoundTrips {
  private RoundTrips() {}

  /** Empty if no node reports any. The first view names the nodes. */
  public static String render(List<RingView> views) {
    var sites = new TreeMap<String, Site>();
    views.getFirst().nodes().forEach(it -> sites.put(it.name(), new Site(it.name(), it.zone(), it.dataCenter())));
    var samples = views.stream().filter(view -> sites.containsKey(view.name()))
        .flatMap(view -> view.nodes().stream().filter(peer -> peer.roundTripMicros() >= 0)
            .filter(peer -> sites.containsKey(peer.name()))
            .map(peer -> new Sample(sites.get(view.name()), sites.get(peer.name()), peer.roundTripMicros())))
        .toList();
    return RoundTripTable.of(List.copyOf(sites.values()), samples).map(RoundTrips::render).orElse("");
  }

  private static String render(RoundTripTable table) {
    var rows = new ArrayList<List<String>>();
    rows.add(Stream.concat(Stream.of("from"), table.names().stream()).toList());
    for (int i = 0; i < table.names().size(); i++) {
      rows.add(Stream.concat(Stream.of(table.names().get(i)), table.micros().get(i).stream().map(RingTable::millis))
          .toList());
    }
    return (table.longest().isPresent() ? "Median round trips" : "Round trips") + " between " + table.between() + ":\n"
        + RingTable.align(rows, 1, table.names().size())
        + table.longest().map(it -> "The longest is " + RingTable.millis(it.micros()) + ", from " + it.from().node()
            + " to " + it.to().node() + ".\n").orElse("");
  }
}
