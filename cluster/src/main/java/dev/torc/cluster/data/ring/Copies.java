package dev.torc.cluster.data.ring;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * How many nodes hold each key: N for the cluster, or N for each data centre.
 *
 * @param total the replicas of a key in all data centres
 * @param centers the data centres with a number of their own, by name. Empty: the replicas are spread over all nodes.
 *   Otherwise a data centre that is not named has none
 */
public record Copies(int total, List<OfCenter> centers) {

  /**
   * @param isLost whether the data centre is given up, with the writes that no other one has acknowledged
   */
  public record OfCenter(String center, int count, boolean isLost) {}

  public Copies {
    centers = centers.stream().sorted(Comparator.comparing(OfCenter::center)).toList();
    if (total < 1 || total > Holders.MOST || centers.stream().anyMatch(it -> it.count < 0)
        || !centers.isEmpty() && centers.stream().mapToInt(OfCenter::count).sum() != total) {
      throw new IllegalArgumentException(total + " replicas, allowed is 1 to " + Holders.MOST + " in all: " + centers);
    }
  }

  public static Copies spread(int total) {
    return new Copies(total, List.of());
  }

  /** @param centers at least one */
  public static Copies of(List<OfCenter> centers) {
    return new Copies(centers.stream().mapToInt(OfCenter::count).sum(), centers);
  }

  public boolean isSpread() { return centers.isEmpty(); }

  /** The most replicas that a key may have in the data centre. */
  public int in(String center) {
    return isSpread() ? total : centers.stream().filter(it -> it.center.equals(center)).mapToInt(OfCenter::count).sum();
  }

  public boolean isLost(String center) {
    return centers.stream().anyMatch(it -> it.isLost && it.center.equals(center));
  }

  /** Another number for one data centre. The others keep theirs. */
  public Copies with(OfCenter changed) {
    var all = new ArrayList<>(centers);
    all.removeIf(it -> it.center.equals(changed.center));
    all.add(changed);
    return of(all);
  }

  /** As an operator reads it: "3", or "3 in east, 2 in west". */
  @Override
  public String toString() {
    return isSpread()
        ? Integer.toString(total)
        : String.join(", ", centers.stream().map(it -> it.count + " in " + it.center).toList());
  }
}
