package dev.torc.cluster.network.link;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The round trips between the nodes, as a table for operators. A larger cluster has a row for each zone or data centre,
 * with the median of its nodes. So the table stays small.
 *
 * @param between what the rows and columns are, in the plural
 * @param micros from each name to each name; {@link #UNKNOWN} without a sample
 * @param longest only if the table has medians, which would hide a single far node
 */
public record RoundTripTable(String between, List<String> names, List<List<Long>> micros, Optional<Sample> longest) {
  public static final long UNKNOWN = -1;
  private static final int MAX_ROWS = 8;

  public record Site(String node, String zone, String dataCenter) {}

  public record Sample(Site from, Site to, long micros) {}

  /** Empty without samples. */
  public static Optional<RoundTripTable> of(List<Site> sites, List<Sample> samples) {
    if (samples.isEmpty()) {
      return Optional.empty();
    }
    if (sites.size() <= MAX_ROWS) {
      return Optional.of(of("nodes", Site::node, sites, samples));
    }
    int centers = names(sites, Site::dataCenter).size();
    Function<Site, String> zone = site -> centers > 1 ? site.dataCenter + "/" + site.zone : site.zone;
    if (names(sites, zone).size() <= MAX_ROWS) {
      return Optional.of(of("zones", zone, sites, samples));
    }
    return Optional.of(centers <= MAX_ROWS
        ? of("data centres", Site::dataCenter, sites, samples)
        : of("nodes", site -> "all", sites, samples));
  }

  private static RoundTripTable of(String between, Function<Site, String> name, List<Site> sites,
      List<Sample> samples) {
    var names = names(sites, name);
    var cells = new TreeMap<Integer, List<Long>>();
    for (var sample : samples) {
      int cell = names.indexOf(name.apply(sample.from)) * names.size() + names.indexOf(name.apply(sample.to));
      cells.computeIfAbsent(cell, it -> new ArrayList<>()).add(sample.micros);
    }
    var rows = new ArrayList<List<Long>>();
    for (int from = 0; from < names.size(); from++) {
      var row = new ArrayList<Long>();
      for (int to = 0; to < names.size(); to++) {
        var sorted = cells.getOrDefault(from * names.size() + to, List.of(UNKNOWN)).stream().sorted().toList();
        row.add(sorted.get(sorted.size() / 2));
      }
      rows.add(List.copyOf(row));
    }
    return new RoundTripTable(between, names, List.copyOf(rows),
        samples.stream().max(Comparator.comparingLong(Sample::micros)).filter(it -> names.size() < sites.size()));
  }

  private static List<String> names(List<Site> sites, Function<Site, String> name) {
    return sites.stream().map(name).distinct().sorted().toList();
  }
}
