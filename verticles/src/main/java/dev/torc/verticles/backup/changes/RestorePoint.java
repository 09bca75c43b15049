package dev.torc.verticles.backup.changes;

import dev.torc.cluster.restore.Coverage;
import dev.torc.cluster.restore.Replay;
import dev.torc.verticles.backup.archive.BackupArchive;
import dev.torc.verticles.backup.archive.BackupException;
import dev.torc.verticles.backup.archive.BackupManifest;
import dev.torc.verticles.config.RestoreTime;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** A moment that can be restored, and the backup from which its replay begins. */
public record RestorePoint(BackupManifest backup, long atMillis) {
  /** A running cluster has uploaded its changes by then, beyond twice its {@code clock.max-skew}. */
  private static final long UPLOAD_MILLIS = 15_000;
  private static final long MAX_WAIT_MILLIS = 60_000;
  private static final long POLL_NANOS = 500_000_000;

  /**
   * Waits if the time is so recent that its changes may be on their way.
   *
   * @param name of the backup to begin with, or {@link BackupArchive#LATEST} for the latest one that reaches the time
   * @throws BackupException if the time cannot be restored, or if several clusters have it
   */
  public static RestorePoint choose(BackupArchive archive, RestoreTime time, String name, LongSupplier wallMillis,
      Consumer<String> notes) {
    if (time.millis().orElse(0) > wallMillis.getAsLong()) {
      throw new BackupException(time.text() + " is in the future: it means " + describe(time.millis().getAsLong())
          + ", and it is " + Instant.ofEpochSecond(wallMillis.getAsLong() / 1_000) + " now");
    }
    var histories = histories(archive, name, damage -> notes.accept("Warning: " + damage.getMessage()));
    if (points(histories, time).isEmpty() && isOnItsWay(histories, time, wallMillis.getAsLong())) {
      notes
          .accept("Waiting for the nodes to upload the changes up to " + Instant.ofEpochMilli(time.millis().getAsLong())
              + ".");
      do {
        LockSupport.parkNanos(POLL_NANOS);
        histories = histories(archive, name, _ -> {});
      } while (points(histories, time).isEmpty() && isOnItsWay(histories, time, wallMillis.getAsLong()));
    }
    var points = points(histories, time);
    if (points.size() > 1 || points.size() == 1 && time.millis().isEmpty() && histories.size() > 1) {
      throw new BackupException(time.text() + " is ambiguous at " + archive + ", which has backups of "
          + histories.size() + " clusters. It fits " + points.stream()
              .map(it -> "the backup " + it.backup + " (cluster " + it.backup.cluster() + ", to "
                  + Instant.ofEpochMilli(it.atMillis) + ")")
              .collect(Collectors.joining(" and "))
          + ". Name a backup with --backup" + (time.millis().isEmpty() ? ", or write the time" : ""));
    } else if (points.isEmpty()) {
      throw refusal(name.equals(BackupArchive.LATEST) ? archive.toString() : "the backup " + name, time, histories);
    }
    if (time.millis().isEmpty()) {
      points.getFirst().checkLatest(histories.getFirst(),
          name.equals(BackupArchive.LATEST) ? archive.list(_ -> {}) : List.of(), notes);
    }
    return points.getFirst();
  }

  /** The latest moment may be much older than what the target has. */
  private void checkLatest(ChangeHistory history, List<BackupManifest> backups, Consumer<String> notes) {
    var newer = backups.stream().filter(it -> it.takenMillis() > atMillis + MAX_WAIT_MILLIS).findFirst();
    if (newer.isPresent()) {
      throw new BackupException("the latest moment that can be restored is " + Instant.ofEpochMilli(atMillis)
          + ", but the backup " + newer.get() + " is newer. Restore that backup, or write the time");
    } else if (history.coverage().gaps().getLast().fromMillis() > atMillis + 1) {
      notes.accept("Warning: the changes have a gap after " + Instant.ofEpochMilli(atMillis)
          + ", so later ones are not restored");
    }
  }

  /** Each way to restore the time, from any backup of any cluster. */
  public static List<RestorePoint> all(BackupArchive archive, RestoreTime time) {
    return histories(archive, BackupArchive.LATEST, _ -> {}).stream().flatMap(history -> history.backups().stream()
        .flatMap(backup -> history.coverage().reachOf(backup.base().orElseThrow()).stream()
            .filter(reach -> reach.contains(time.millis().orElse(reach.toMillis())))
            .map(reach -> new RestorePoint(backup, time.millis().orElse(reach.toMillis())))))
        .toList();
  }

  private static List<ChangeHistory> histories(BackupArchive archive, String name,
      Consumer<BackupException> onDamage) {
    return ChangeHistory.ofEachCluster(archive,
        name.equals(BackupArchive.LATEST) ? archive.list(onDamage) : List.of(archive.named(name)), onDamage);
  }

  /** One for each cluster that has the time. */
  private static List<RestorePoint> points(List<ChangeHistory> histories, RestoreTime time) {
    return histories.stream().flatMap(history -> {
      long millis = time.millis().orElse(history.coverage().latest().orElse(0L));
      return history.coverage().baseOf(millis).stream().flatMap(base -> history.backups().stream()
          .filter(it -> it.name().equals(base.name())).map(it -> new RestorePoint(it, millis)));
    }).toList();
  }

  private static boolean isOnItsWay(List<ChangeHistory> histories, RestoreTime time, long nowMillis) {
    long millis = time.millis().orElse(0);
    return histories.stream().anyMatch(history -> history.coverage().gaps().getLast().contains(millis)
        && history.backups().stream().anyMatch(it -> it.copiedMillis() + history.skewMillis() <= millis)
        && nowMillis - millis < Math.min(UPLOAD_MILLIS + 2 * history.skewMillis(), MAX_WAIT_MILLIS));
  }

  private static BackupException refusal(String source, RestoreTime time, List<ChangeHistory> histories) {
    var coverages = histories.stream().map(ChangeHistory::coverage).filter(it -> it.latest().isPresent()).toList();
    if (coverages.isEmpty()) {
      return new BackupException(source + " has no moment that can be restored. That needs a backup at backup.target,"
          + " and the changes that followed it. The nodes upload these within some seconds, unless backup.every is 0");
    }
    long millis = time.millis().orElseThrow();
    return new BackupException(
        describe(millis) + " cannot be restored from " + source + ". " + nearest(coverages, millis));
  }

  /** A sentence with the times before and after this one that can be restored. */
  static String nearest(List<Coverage> coverages, long millis) {
    var all = coverages.stream().flatMap(it -> it.nearest(millis).stream()).sorted().toList();
    int later = (int) all.stream().filter(it -> it < millis).count();
    var nearest = all.subList(Math.max(0, later - 1), Math.min(all.size(), later + 1)).stream()
        .map(it -> Instant.ofEpochMilli(it).toString()).toList();
    return switch (nearest.size()) {
      case 0 -> "No other time can be restored";
      case 1 -> "The nearest time that can be restored is " + nearest.getFirst();
      default -> "The nearest times that can be restored are " + String.join(" and ", nearest);
    };
  }

  static String describe(long millis) {
    return RestoreTime.describe(millis, ZoneId.systemDefault());
  }

  Replay replay(long skewMillis) {
    return new Replay(backup.takenMillis(), skewMillis, atMillis);
  }

  /** Says how a time was understood. */
  @Override
  public String toString() {
    return "the moment " + describe(atMillis) + " from the backup " + backup;
  }
}
