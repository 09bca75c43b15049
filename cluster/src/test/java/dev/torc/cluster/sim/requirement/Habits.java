package dev.torc.cluster.sim.requirement;

import dev.torc.cluster.data.policy.Policy;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** The levels and sessions that one client draws from, and the policies of a run. */
final class Habits {
  /** The empty one has no policy. */
  static final List<String> PREFIXES = List.of("", "a:", "b:", "c:");
  static final int SESSIONS = 2;

  private static final List<Level> READ_LEVELS = List.of(Level.ONE, Level.ONE, Level.QUORUM, Level.ALL, Level.ALL,
      Level.SLOPPY, Level.STRONG, Level.LOCAL_QUORUM, Level.EACH_QUORUM, new Level.Count(2), new Level.Count(3));
  private static final List<Level> WRITE_LEVELS = Stream.concat(Stream.of(Level.ANY), READ_LEVELS.stream()).toList();
  /** The levels of reads and writes. Most pairs just meet, or meet only in a session. */
  private static final List<String> PAIRS = List.of("one all", "one all", "all one", "one one", "one one", "one quorum",
      "quorum quorum", "local_quorum local_quorum", "default default", "default default", "drawn drawn", "drawn drawn");

  private final RandomGenerator random;
  private final String[] levels;
  /** Of 100 connections, so many have a session. */
  private final int inSession;

  Habits(RandomGenerator random) {
    this.random = random;
    this.levels = oneOf(PAIRS, random).split(" ");
    this.inSession = levels[0].equals("one") && !levels[1].equals("all") ? 95 : oneOf(List.of(0, 0, 70, 100), random);
  }

  static <T> T oneOf(List<T> all, RandomGenerator random) {
    return all.get(random.nextInt(all.size()));
  }

  static PolicyTable policies(RandomGenerator random) {
    var table = PolicyTable.EMPTY;
    for (var prefix : PREFIXES.subList(1, PREFIXES.size())) {
      var policy = new Policy(perhaps(List.of(KvCommand.Conflict.values()), random), perhaps(READ_LEVELS, random),
          perhaps(WRITE_LEVELS, random),
          random.nextInt(4) > 0 ? OptionalInt.of(random.nextInt(1, 6)) : OptionalInt.empty(),
          perhaps(List.of(KvCommand.Mode.values()), random));
      if (policy.contradiction(3, Level.SLOPPY, Level.SLOPPY).isEmpty()) {
        table = table.with(Bytes.of(prefix), Optional.of(policy));
      }
    }
    return table;
  }

  private static <T> Optional<T> perhaps(List<T> all, RandomGenerator random) {
    return random.nextBoolean() ? Optional.of(oneOf(all, random)) : Optional.empty();
  }

  Setting next(int node, int database) {
    int session = random.nextInt(100) >= inSession ? Setting.NO_SESSION : random.nextInt(10) == 0 ? 1 : 0;
    return new Setting(node, database, level(levels[0], READ_LEVELS), level(levels[1], WRITE_LEVELS), session);
  }

  private Optional<Level> level(String usual, List<Level> all) {
    if (usual.equals("drawn") || random.nextInt(12) == 0) {
      return Optional.of(oneOf(all, random));
    }
    return usual.equals("default") ? Optional.empty() : Optional.of(Level.parse(usual));
  }

  /** For a single request. */
  Level ofRequest(boolean reads) {
    return oneOf(reads ? READ_LEVELS : WRITE_LEVELS, random);
  }
}
