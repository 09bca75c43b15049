package dev.torc.cli.node;

import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.config.file.ConfigSources;
import dev.torc.verticles.config.file.Settings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The keys of the configuration that one command line sets. */
public final class SetFlags {
  private static final String PREFIX = "torc.";

  private SetFlags() {}

  /**
   * The last value of a key is used.
   *
   * @param settings each KEY=VALUE, in the order of the command line; the prefix {@code torc.} may be left out
   * @param warnings receives a line for each value that another one replaces
   * @return keys with their prefix
   */
  public static Map<String, String> of(List<String> settings, Consumer<String> warnings) {
    var flags = new LinkedHashMap<String, String>();
    for (String setting : settings) {
      int equals = setting.indexOf('=');
      if (equals < 0) {
        throw new ConfigException("--set", setting, "KEY=VALUE");
      }
      String key = setting.startsWith(PREFIX) ? setting.substring(0, equals) : PREFIX + setting.substring(0, equals);
      if (Settings.SECRETS.contains(key)) {
        throw ConfigException.line(key + " is not allowed on the command line, where others can see it; allowed: "
            + ConfigSources.variable(key) + " in the environment, " + key + "-file, or the file of --config");
      }
      String value = setting.substring(equals + 1);
      String before = flags.put(key, value);
      if (before != null && !before.equals(value)) {
        warnings.accept(key + " has two values on the command line, " + before + " and " + value + "; the last one, "
            + value + ", is used");
      }
    }
    return flags;
  }
}
