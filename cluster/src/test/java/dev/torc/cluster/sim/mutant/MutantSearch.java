package dev.torc.cluster.sim.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.sim.mutant.KnownBadTest.KnownBad;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Finds a seed for each mutant that its seed no longer shows, and writes the seeds of {@link KnownBadTest}. It runs
 * only on request: see {@link #COMMAND}. {@code -Dsim.mutants=REGEX} selects mutants, and {@code -Dsim.search=N} sets
 * the last seed to try.
 */
class MutantSearch {
  static final String COMMAND = "mvn -Dquick -pl cluster -am test -Dtest=MutantSearch"
      + " -Dsurefire.failIfNoSpecifiedTests=false";
  private static final Path FILE = Path.of("src/test/resources" + KnownBadTest.SEEDS);

  private final int lastSeed = Integer.getInteger("sim.search", 300);
  private final String selected = System.getProperty("sim.mutants", ".*");

  @Test
  void eachMutantGetsASeed() throws IOException {
    var seeds = new ConcurrentHashMap<>(KnownBadTest.seeds());
    var stale = Stream.of(KnownBad.values()).parallel()
        .filter(bad -> bad.name().matches(selected) && !bad.isShownBy(seeds.getOrDefault(bad.name(), 0L))).toList();
    System.out.println("mutants that need a new seed: " + stale);
    var missed = stale.parallelStream().filter(bad -> !search(bad, seeds)).toList();
    assertThat(missed).as("mutants that no seed up to -Dsim.search=%d shows", lastSeed).isEmpty();
  }

  private boolean search(KnownBad bad, Map<String, Long> seeds) {
    var found = LongStream.rangeClosed(1, lastSeed).filter(bad::isShownBy).findFirst();
    found.ifPresent(seed -> {
      System.out.println(bad + " " + seed);
      seeds.put(bad.name(), seed);
      write(seeds);
    });
    return found.isPresent();
  }

  /** Each seed is written at once, so a search that is interrupted keeps its results. */
  private static synchronized void write(Map<String, Long> seeds) {
    try {
      Files.write(FILE, Stream.of(KnownBad.values()).map(KnownBad::name).filter(seeds::containsKey)
          .map(name -> name + " " + seeds.get(name)).toList());
    } catch (IOException unwritable) {
      throw new UncheckedIOException(unwritable);
    }
  }
}
