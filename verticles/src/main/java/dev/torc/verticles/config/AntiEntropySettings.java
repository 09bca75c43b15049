package dev.torc.verticles.config;

import dev.torc.cluster.runtime.upkeep.ByteRate;
import dev.torc.verticles.config.file.Settings;

/**
 * How replicas are compared and repaired in the background.
 *
 * @param intervalMillis the time between two comparisons with the same peer
 * @param maxBytesPerSecond the approximate limit for repairs; {@link ByteRate#UNLIMITED} for none
 * @param rebuildEveryMillis the time after which all records are read again, to find damage on the disk
 */
public record AntiEntropySettings(long intervalMillis, long maxBytesPerSecond, long rebuildEveryMillis) {

  public AntiEntropySettings {
    Allowed.millis("torc.antientropy.interval", intervalMillis, 100, 3_600_000);
    if (maxBytesPerSecond != ByteRate.UNLIMITED) {
      Allowed.bytes("torc.antientropy.max-bytes-per-second", maxBytesPerSecond, 64L << 10, 1L << 30);
    }
    Allowed.millis("torc.antientropy.rebuild-every", rebuildEveryMillis, 60_000, 365L * 24 * 3_600_000);
  }

  static AntiEntropySettings from(Settings settings) {
    return new AntiEntropySettings(settings.millis("torc.antientropy.interval"),
        settings.autoOrBytes("torc.antientropy.max-bytes-per-second", ByteRate.UNLIMITED),
        settings.millis("torc.antientropy.rebuild-every"));
  }
}
