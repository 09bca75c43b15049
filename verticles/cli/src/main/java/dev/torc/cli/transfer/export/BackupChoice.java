package dev.torc.cli.transfer.export;

import dev.torc.verticles.backup.archive.BackupArchive;
import dev.torc.verticles.config.RestoreTime;
import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.time.SystemClock;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** Which state a command takes from a target: that of a backup, or that of a moment. */
public final class BackupChoice {
  @Option(names = "--backup", paramLabel = "NAME", defaultValue = BackupArchive.LATEST,
      description = "Which backup of a target (default ${DEFAULT-VALUE}).")
  private String name;

  @Option(names = "--at", paramLabel = "TIME", description = "Replay the changes at the target up to this time: "
      + RestoreTime.FORMS + ". torc backups lists the times that can be restored.")
  private String at;

  /** A relative time counts from the beginning of the command. */
  private final long beganMillis = SystemClock.wallMillis();

  /** The moment that an interrupted run has chosen. */
  private Optional<String> earlier = Optional.empty();
  private Consumer<String> onChosen = _ -> {};

  /**
   * A repeated command means the same moment, although its time is relative.
   *
   * @param chosen what an earlier run of the same command has passed to {@code keep}
   */
  public void continueAt(Optional<String> chosen, Consumer<String> keep) {
    earlier = chosen;
    onChosen = keep;
  }

  void onChosen(long atMillis) {
    onChosen.accept(Instant.ofEpochMilli(atMillis).toString());
  }

  String name() {
    return name;
  }

  Optional<RestoreTime> time() {
    return earlier.or(() -> Optional.ofNullable(at)).map(text -> RestoreTime.parse("--at", text,
        Instant.ofEpochMilli(beganMillis).atZone(ZoneId.systemDefault()), RestoreTime.FORMS));
  }

  /** @throws ConfigException if the time is malformed, or the sources are no target */
  public void check(List<String> sources) {
    if (time().isPresent() && !BackupCopies.isTarget(sources)) {
      throw ConfigException.line("--at needs one target of backups, as in backup.target. Only a target has the changes"
          + " that followed a backup");
    }
  }

  /** The options that differ from their defaults, each after a space. */
  public String options() {
    return (name.equals(BackupArchive.LATEST) ? "" : " --backup " + name) + (at == null ? "" : " --at '" + at + "'");
  }
}
