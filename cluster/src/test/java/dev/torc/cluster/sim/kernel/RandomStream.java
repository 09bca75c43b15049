package dev.torc.cluster.sim.kernel;

import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** The random numbers of one part of a run, such as a link, a disk or a client. No other part changes them. */
public final class RandomStream implements RandomGenerator {
  private final SplittableRandom numbers;

  RandomStream(long seed, String purpose, long number) {
    this.numbers = new SplittableRandom(mixed(mixed(mixed(seed) + purpose.hashCode()) + number));
  }

  private static long mixed(long value) {
    return new SplittableRandom(value).nextLong();
  }

  @Override
  public long nextLong() {
    return numbers.nextLong();
  }

  public boolean happens(double probability) {
    return numbers.nextDouble() < probability;
  }

  /** From {@code low} to {@code high}, both included. */
  public long between(long low, long high) {
    return numbers.nextLong(low, high + 1);
  }

  public <T> T oneOf(List<T> choices) {
    return choices.get(numbers.nextInt(choices.size()));
  }
}
