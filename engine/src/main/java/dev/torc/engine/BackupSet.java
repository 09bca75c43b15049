package dev.torc.engine;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Whether copies are of one backup. Copies of two backups contradict each other: a transaction may be in one of them
 * only. A copy names its backup. Copies of releases before format 3 do not, so they are judged by their times.
 */
public record BackupSet(List<Backup> copies) {
  /** The nodes complete their copies at the same moment, and their clocks should be this close. */
  private static final long APART_MILLIS = 500;
  /** For copies in directories of one name. Two backups of one name cannot follow each other so soon. */
  private static final long APART_WITH_ONE_NAME_MILLIS = 10_000;
  /** The limit with {@code --force}. */
  private static final long MOST_APART_MILLIS = 120_000;

  public BackupSet {
    copies = List.copyOf(copies);
  }

  /**
   * Names a copy that does not belong to the others; empty if all belong together.
   *
   * @param isForced whether the operator says that the clocks of the nodes differed
   */
  public Optional<String> stranger(boolean isForced) {
    var named = copies.stream().filter(copy -> !copy.name().isEmpty()).toList();
    var marked = named.stream().filter(copy -> !copy.id().isEmpty()).toList();
    return stranger(named, Backup::name).or(() -> stranger(marked, Backup::id))
        .or(() -> marked.size() == copies.size() ? Optional.empty() : byTime(isForced));
  }

  private static Optional<String> stranger(List<Backup> copies, Function<Backup, String> mark) {
    var counts = copies.stream().collect(Collectors.groupingBy(mark, Collectors.counting()));
    return copies.stream().max(Comparator.comparing(copy -> counts.get(mark.apply(copy))))
        .flatMap(usual -> copies.stream().filter(copy -> !mark.apply(copy).equals(mark.apply(usual))).findFirst()
            .map(other -> other.directory() + " is a copy of the backup " + describe(other) + ", but "
                + usual.directory()
                + " is one of the backup " + describe(usual) + ". All copies must be of the same backup"));
  }

  private static String describe(Backup copy) {
    return copy.name() + " of " + Instant.ofEpochMilli(copy.takenMillis());
  }

  private Optional<String> byTime(boolean isForced) {
    var sorted = copies.stream().sorted(Comparator.comparing(Backup::takenMillis)).toList();
    long apart = sorted.getLast().takenMillis() - sorted.getFirst().takenMillis();
    boolean hasOneName = copies.stream().map(BackupSet::name).distinct().count() == 1;
    if (apart <= (isForced ? MOST_APART_MILLIS : hasOneName ? APART_WITH_ONE_NAME_MILLIS : APART_MILLIS)) {
      return Optional.empty();
    }
    boolean isLate = 2 * (sorted.get((sorted.size() - 1) / 2).takenMillis() - sorted.getFirst().takenMillis()) < apart;
    return Optional.of((isLate ? sorted.getLast() : sorted.getFirst()).directory() + " was made " + time(apart)
        + (isLate ? " later than " : " earlier than ") + (isLate ? sorted.getFirst() : sorted.getLast()).directory()
        + ". All copies must be of the same backup"
        + (apart <= MOST_APART_MILLIS ? ". If they are, and the clocks of the nodes differed, use --force" : ""));
  }

  private static String name(Backup copy) {
    return copy.name().isEmpty()
        ? String.valueOf(copy.directory().toAbsolutePath().normalize().getFileName())
        : copy.name();
  }

  private static String time(long millis) {
    return millis < 10_000
        ? millis + " ms"
        : millis <= MOST_APART_MILLIS ? millis / 1000 + " s" : millis / 60_000 + " minutes";
  }
}
