package dev.torc.verticles.config;

import dev.torc.cluster.restore.BackupSchedule;
import dev.torc.protocol.command.parse.server.BackupParsing;
import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.config.file.Settings;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;

/**
 * Backups at a target.
 *
 * @param target empty for none
 * @param maxBacklogBytes of changes that wait for their upload
 * @param restore the backup or the moment from which a new node begins; empty for none
 */
public record BackupSettings(String target, BackupSchedule schedule, int keep, long maxBytesPerSecond,
    long maxBacklogBytes, String restore, S3 s3) {
  public static final String TARGETS = "s3://BUCKET, s3://BUCKET/PREFIX, or the whole path of a mounted directory";

  private static final String GROUP = "torc.backup.";
  private static final String RESTORES = "latest, the name of a backup, a time such as \"2027-01-08T14:30:00Z\", or"
      + " \"latest moment\", with a torc.backup.target";

  /** Each text may be empty. {@link #toString} omits the credentials. */
  public record S3(String endpoint, String region, String accessKey, String secret) {
    @Override
    public String toString() {
      return endpoint.isEmpty() ? region : endpoint;
    }
  }

  public BackupSettings {
    Allowed.count(GROUP + "keep", keep, 1, 10_000);
    Allowed.bytes(GROUP + "max-rate", maxBytesPerSecond, 64 << 10, 10L << 30);
    Allowed.bytes(GROUP + "max-backlog", maxBacklogBytes, 1 << 20, 1L << 40);
    if (!restore.isEmpty() && target.isEmpty()) {
      throw new ConfigException(GROUP + "restore", restore, RESTORES);
    }
    timeOf(restore);
    if (s3.accessKey.isEmpty() != s3.secret.isEmpty()) {
      throw ConfigException.line("torc.backup.access-key and torc.backup.secret must be set together");
    }
  }

  public static BackupSettings from(Settings settings) {
    var target = settings.text(GROUP + "target");
    long everyMillis = settings.millis(GROUP + "every");
    if (everyMillis != 0) {
      Allowed.millis(GROUP + "every", everyMillis, 5_000, 30 * 86_400_000L);
    }
    var at = text(settings, "at", "([01]?\\d|2[0-3]):[0-5]\\d", "\"00:00\" to \"23:59\"").split(":", 2);
    return new BackupSettings(target.isEmpty() ? "" : checkedTarget(GROUP + "target", target),
        new BackupSchedule(everyMillis, 60_000 * (60 * Long.parseLong(at[0]) + Long.parseLong(at[1]))),
        settings.count(GROUP + "keep"), settings.bytes(GROUP + "max-rate"), settings.bytes(GROUP + "max-backlog"),
        settings.text(GROUP + "restore"),
        new S3(
            text(settings, "endpoint", "|https?://[\\w.:\\[\\]/-]+", "a URL with http or https, without credentials"),
            text(settings, "region", "[\\w-]*", "empty, or a name such as eu-central-1"),
            settings.text(GROUP + "access-key").strip(), settings.text(GROUP + "secret").strip()));
  }

  /** Whether the cluster makes backups by itself. Then its nodes upload their changes too. */
  public boolean isScheduled() {
    return !target.isEmpty() && schedule.everyMillis() > 0;
  }

  /** Empty unless {@link #restore} names a moment. */
  public Optional<RestoreTime> restoreTime() {
    return timeOf(restore);
  }

  /** The founders start at different times, and the setting may stay. So its meaning must not depend on the start. */
  private static Optional<RestoreTime> timeOf(String restore) {
    if (restore.isEmpty() || BackupParsing.isName(restore)) {
      return Optional.empty();
    }
    var time = RestoreTime.parse(GROUP + "restore", restore, Instant.EPOCH.atZone(ZoneId.systemDefault()), RESTORES);
    if (time.dependsOnNow()) {
      throw ConfigException.line(GROUP + "restore = " + restore + " would mean another moment at each start of a node."
          + " Write a date and a time, such as \"2027-01-08T14:30:00Z\"");
    }
    return Optional.of(time);
  }

  /** Without a slash at its end. */
  public static String checkedTarget(String key, String target) {
    return checked(key, target, "s3://[\\w.-]{3,63}(/[^@?\\p{Cntrl}]*)?|/+[^/\\p{Cntrl}]\\P{Cntrl}*", TARGETS)
        .replaceFirst("/+$", "");
  }

  private static String text(Settings settings, String key, String form, String allowed) {
    return checked(GROUP + key, settings.text(GROUP + key), form, allowed);
  }

  /** The refusal leaves out the credentials that a URL may have. */
  private static String checked(String key, String value, String form, String allowed) {
    if (!value.matches(form)) {
      throw ConfigException
          .line(key + " = " + value.replaceFirst("(?s)^(\\w+://)?.*@", "$1***@").replaceFirst("(?s)\\?.*", "?***")
              + " is not allowed; allowed: " + allowed);
    }
    return value;
  }
}
