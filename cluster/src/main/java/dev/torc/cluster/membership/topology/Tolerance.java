package dev.torc.cluster.membership.topology;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Which zones and data centres the cluster can lose, one at a time, while all other nodes are up. It can lose one if
 * each slot keeps an owner, and the remaining nodes reach the levels. Ordered commands also need a majority of all
 * owners, and no fallback counts for them. Prefixes with their own N or levels are not considered.
 *
 * @param warning if the loss of a data centre stops even the reads in the others
 */
public record Tolerance(Losses zones, Losses dataCenters, Optional<String> warning) {
  private static final int MAX_NAMES = 5;

  /**
   * @param all the names of all zones, or of all data centres
   * @param plain those whose loss stops no plain command
   * @param ordered those whose loss stops no ordered command
   */
  public record Losses(List<String> all, List<String> plain, List<String> ordered) {
    private String text(String kind) {
      return plain.equals(ordered)
          ? phrase(kind, plain)
          : phrase(kind, plain) + " for plain commands, and " + phrase(kind, ordered) + " for ordered ones";
    }

    private String phrase(String kind, List<String> losable) {
      if (losable.isEmpty() || losable.size() == all.size()) {
        return (losable.isEmpty() ? "no " : "any one ") + kind;
      }
      return 2 * losable.size() <= all.size()
          ? "only the " + kind + " " + anyOf(losable)
          : "any one " + kind + " but " + anyOf(without(all, losable));
    }
  }

  /** This takes milliseconds. */
  public static Tolerance of(Ring ring, Level read, Level write) {
    var layout = Layout.of(ring);
    var zones = new Domains(layout,
        location -> ring.hasDataCenters() ? location.center + "/" + location.zone : location.zone);
    var centers = new Domains(layout, Location::center);
    return new Tolerance(zones.losses(read, write), centers.losses(read, write), warning(centers, read));
  }

  /** For operators. A single zone or data centre has no line, because nothing remains without it. */
  public List<String> lines() {
    var lines = new ArrayList<String>();
    if (zones.all.size() > 1) {
      lines.add("While all nodes are up, the cluster can lose " + zones.text("zone") + ".");
    }
    if (dataCenters.all.size() > 1) {
      lines.add("While all nodes are up, the cluster can lose " + dataCenters.text("data centre") + ".");
    }
    return lines;
  }

  private static Optional<String> warning(Domains centers, Level read) {
    var needed = without(centers.names(), centers.losable(true, read));
    if (centers.names().size() < 2 || needed.isEmpty()) {
      return Optional.empty();
    }
    var remedies = new ArrayList<String>();
    if (!centers.losable(true, Level.LOCAL_QUORUM).equals(centers.names())) {
      remedies.add("give each data centre replicas with torc replicas NAME N");
    }
    if (!read.isLocal() && (centers.names().size() == 2 || remedies.isEmpty())) {
      remedies.add("set torc.cluster.read-level and write-level to local_quorum");
    }
    return Optional.of("after the loss of the data centre " + anyOf(needed) + ", even GET fails or misses keys at the"
        + " level " + read + "; " + String.join(", and ", remedies)
        + (centers.names().size() == 2 && !read.isLocal() ? ", or add a third data centre" : "")
        + ". See docs/operate/layouts.md");
  }

  private static List<String> without(List<String> all, List<String> some) {
    var rest = new TreeSet<>(all);
    some.forEach(rest::remove);
    return List.copyOf(rest);
  }

  private static String anyOf(List<String> names) {
    return names.size() <= MAX_NAMES
        ? String.join(" or ", names)
        : String.join(", ", names.subList(0, MAX_NAMES)) + " or one of " + (names.size() - MAX_NAMES) + " more";
  }

  private record Location(String center, String zone) {}

  /** @param ownerSets the locations of the owners of a slot. Most slots have the same ones as many others */
  private record Layout(List<Location> nodes, Set<List<Location>> ownerSets) {
    private static Layout of(Ring ring) {
      var locations = new TreeMap<NodeId, Location>();
      ring.members().forEach(member -> locations.put(member.id(), new Location(member.dataCenter(), member.zone())));
      var order = Comparator.comparing(Location::center).thenComparing(Location::zone);
      var ownerSets = new LinkedHashSet<List<Location>>();
      ring.ranges().forEach(range -> ownerSets.add(ring.preferenceList(range.from()).owned().nodes().stream()
          .filter(locations::containsKey).map(locations::get).sorted(order).toList()));
      return new Layout(List.copyOf(locations.values()), ownerSets);
    }
  }

  /** The nodes by their zones, or by their data centres. */
  private static final class Domains {
    private final Layout layout;
    private final Function<Location, String> name;
    private final TreeMap<String, Long> sizes;
    private final TreeMap<String, Long> centerSizes;

    private Domains(Layout layout, Function<Location, String> name) {
      this.layout = layout;
      this.name = name;
      this.sizes = sizes(layout.nodes, name);
      this.centerSizes = sizes(layout.nodes, Location::center);
    }

    private static TreeMap<String, Long> sizes(List<Location> nodes, Function<Location, String> name) {
      var sizes = new TreeMap<String, Long>();
      nodes.forEach(node -> sizes.merge(name.apply(node), 1L, Long::sum));
      return sizes;
    }

    private List<String> names() {
      return List.copyOf(sizes.keySet());
    }

    private Losses losses(Level read, Level write) {
      return new Losses(names(), losable(true, read, write), losable(false, read, write, Level.QUORUM));
    }

    private List<String> losable(boolean withFallbacks, Level... levels) {
      var losable = new TreeSet<>(sizes.keySet());
      for (var owners : layout.ownerSets) {
        for (var lost : owners) {
          for (var level : levels) {
            if (losable.contains(name.apply(lost)) && !isReached(level, withFallbacks, owners, lost)) {
              losable.remove(name.apply(lost));
            }
          }
        }
      }
      return List.copyOf(losable);
    }

    /** Whether the level is reached without all nodes that share their domain with the lost one. */
    private boolean isReached(Level level, boolean withFallbacks, List<Location> owners, Location lost) {
      var domain = name.apply(lost);
      var left = owners.stream().filter(owner -> !name.apply(owner).equals(domain)).toList();
      if (left.isEmpty()) {
        return false;
      }
      if (level.isLocal()
          && centerSizes.keySet().stream()
              .anyMatch(center -> !center.equals(lost.center) && countIn(center, owners) == 0)) {
        return false;
      }
      if (level.isLocal() || Level.EACH_QUORUM.equals(level)) {
        boolean hasNoClients = level.isLocal() && sizes.get(domain).equals(centerSizes.get(lost.center));
        return hasNoClients || countIn(lost.center, left) >= level.required(countIn(lost.center, owners));
      }
      long answers = withFallbacks && level.countsHints() ? layout.nodes.size() - sizes.get(domain) : left.size();
      return answers >= level.required(owners.size());
    }

    private static int countIn(String center, List<Location> locations) {
      return (int) locations.stream().filter(location -> location.center.equals(center)).count();
    }
  }
}
