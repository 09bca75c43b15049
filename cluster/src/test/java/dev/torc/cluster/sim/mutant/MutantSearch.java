package dev.torc.cluster.sim.mutant;

import dev.torc.cluster.sim.kernel.Invariant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Prints the invariants that each mutant breaks, under how many of 100 seeds, and under which seed first.
 * {@code -Dsim.mutants=REGEX} selects mutants, {@code -Dsim.search=N} sets the number of seeds.
 *
 * <p>
 * It asserts nothing, so it runs only on request: {@code mvn -pl cluster -am test -Dtest=MutantSearch
 * -Dsurefire.failIfNoSpecifiedTests=false}. With {@code -Dsim.write=true} it stops at the first seed that finds a
 * mutant, and writes these seeds for {@link KnownBadTest}.
 */
class MutantSearch {
  private static final String RESOURCES = "src/test/resources";
  private final int seeds = Integer.getInteger("sim.search", 100);
  private final String of = System.getProperty("sim.mutants", ".*");

  @Test
  void whatFindsOutWhat() throws IOException {
    if (Boolean.getBoolean("sim.write")) {
      writeFirsts();
      return;
    }
    for (var bad : wanted()) {
      var firsts = new EnumMap<Invariant, Long>(Invariant.class);
      var counts = new EnumMap<Invariant, Integer>(Invariant.class);
      for (long seed = 1; seed <= seeds; seed++) {
        for (var broken : KnownBadTest.run(bad.run, bad.mutant.get(), seed).keySet()) {
          firsts.putIfAbsent(broken, seed);
          counts.merge(broken, 1, Integer::sum);
        }
      }
      System.out.println(line(bad, firsts, counts));
    }
  }

  private List<KnownBadTest.KnownBad> wanted() {
    return Stream.of(KnownBadTest.KnownBad.values()).filter(bad -> bad.name().matches(of)).toList();
  }

  private void writeFirsts() throws IOException {
    var known = KnownBadTest.seeds();
    // The result has the order of the mutants, although several run at once.
    var lines = Stream.of(KnownBadTest.KnownBad.values()).parallel().map(bad -> {
      String line = bad + " "
          + (bad.name().matches(of)
              ? first(bad, known.getOrDefault(bad.name(), 0L))
              : known.getOrDefault(bad.name(), 0L));
      System.out.println(line);
      return line;
    }).toList();
    Files.write(Path.of(RESOURCES + KnownBadTest.SEEDS), lines);
  }

  /** A seed that still finds the mutant stays. */
  private long first(KnownBadTest.KnownBad bad, long known) {
    if (known > 0 && KnownBadTest.breaks(bad, known)) {
      return known;
    }
    for (long seed = 1; seed <= seeds; seed++) {
      if (KnownBadTest.breaks(bad, seed)) {
        return seed;
      }
    }
    return 0;
  }

  private static String line(KnownBadTest.KnownBad bad, Map<Invariant, Long> firsts, Map<Invariant, Integer> counts) {
    var line = new StringBuilder(bad.name());
    firsts.forEach((broken, seed) -> line.append(String.format("%n  %-30s %4d times, first under seed %d", broken,
        counts.get(broken), seed)));
    return line.toString();
  }
}
