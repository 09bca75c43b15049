package dev.torc.verticles.config;

import dev.torc.verticles.config.file.Settings;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The least serious level that the log shows, and the form of its lines. */
public record LogSettings(Level level, Format format) {

  /** From the fewest lines to the most. */
  public enum Level {
    ERROR,
    WARN,
    INFO,
    DEBUG,
    TRACE;

    /** By its own name or by that of Redis; empty for another word. */
    public static Optional<Level> named(String word) {
      return switch (word.toLowerCase(Locale.ROOT)) {
        case "warning" -> Optional.of(WARN);
        case "notice" -> Optional.of(INFO);
        case "verbose" -> Optional.of(DEBUG);
        default -> Stream.of(values()).filter(level -> level.name().equalsIgnoreCase(word)).findFirst();
      };
    }

    /** The name of Redis, if it has one. */
    public String word() {
      return this == WARN ? "warning" : this == INFO ? "notice" : name().toLowerCase(Locale.ROOT);
    }

    /** From now on, the log of this process has this level. */
    public void apply() {
      if (LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME) instanceof ch.qos.logback.classic.Logger root) {
        root.setLevel(ch.qos.logback.classic.Level.valueOf(name()));
      }
    }
  }

  /** Each event is one line. */
  public enum Format {
    TEXT,
    JSON
  }

  static LogSettings from(Settings settings) {
    return new LogSettings(settings.choice("torc.log.level", Level.class),
        settings.choice("torc.log.format", Format.class));
  }
}
