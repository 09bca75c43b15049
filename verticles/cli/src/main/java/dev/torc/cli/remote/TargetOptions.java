package dev.torc.cli.remote;

import dev.torc.verticles.backup.archive.BackupArchive;
import dev.torc.verticles.config.BackupSettings;
import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.config.file.ConfigSources;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** How a command reaches the target of backups: by the settings of a node, from its file or from the environment. */
public final class TargetOptions {
  @Option(names = "--config", paramLabel = "FILE",
      description = "A torc.conf with the keys of backup. Variables such as TORC_BACKUP_ENDPOINT work too.")
  private Path file;

  /** A directory may be relative. */
  static String checked(String option, String target) {
    return BackupSettings.checkedTarget(option,
        target.contains("://") ? target : Path.of(target).toAbsolutePath().normalize().toString());
  }

  /** @param target empty for backup.target */
  public BackupArchive open(String target) {
    var settings = BackupSettings
        .from(new ConfigSources(Map.of(), System.getenv(), Optional.ofNullable(file)).settings());
    if (target.isEmpty() && settings.target().isEmpty()) {
      throw ConfigException.line("name a TARGET, or a torc.conf with backup.target by --config");
    }
    return new BackupArchive(target.isEmpty() ? settings.target() : checked("TARGET", target), settings);
  }
}
