package dev.torc.verticles.config.file;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueType;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads typed values of resolved keys. A value of another type is refused with the same words as one that is out of
 * range.
 *
 * @param warnings receives a line for each value that has another meaning in a redis.conf
 */
public record Settings(Config config, Consumer<String> warnings) {

  /** The keys whose values may hold passwords. No message repeats such a value, and no command line may have one. */
  public static final List<String> SECRETS = List.of("torc.requirepass", "torc.users", "torc.cluster.secret",
      "torc.backup.secret");
  private static final String HIDDEN = "(hidden)";
  private static final String AUTO = "auto";
  private static final List<String> NO_OR_YES = List.of("no", "yes", "false", "true", "off", "on");
  /**
   * Redis counts in steps of 1024 here, whatever the letter case. HOCON knows three of these forms, and counts in steps
   * of 1000.
   */
  private static final Pattern REDIS_SIZE = Pattern.compile("(\\d+)\\s*([kmgKMG])[bB]");

  public String text(String key) {
    return read(key, "a text", () -> config.getString(key));
  }

  public int count(String key) {
    return read(key, "a whole number", () -> config.getInt(key));
  }

  public boolean flag(String key) {
    return read(key, "yes or no",
        () -> config.getValue(key).unwrapped() instanceof String word
            && NO_OR_YES.contains(word.toLowerCase(Locale.ROOT))
                ? NO_OR_YES.indexOf(word.toLowerCase(Locale.ROOT)) % 2 == 1
                : config.getBoolean(key));
  }

  public long millis(String key) {
    return read(key, "a duration, such as 500 ms or 2 s", () -> config.getDuration(key, TimeUnit.MILLISECONDS));
  }

  public long bytes(String key) {
    return read(key, "a size, such as 64 KiB or 1 GiB", () -> size(key));
  }

  /** A file keeps the meaning that it has in HOCON; the other forms mean what they do in a redis.conf. */
  private long size(String key) {
    String written = String.valueOf(config.getValue(key).unwrapped()).strip();
    var form = REDIS_SIZE.matcher(written);
    if (!form.matches()) {
      return config.getBytes(key);
    }
    String binary = form.group(1) + " " + form.group(2).toUpperCase(Locale.ROOT) + "iB";
    long bytes = ConfigFactory.parseMap(Map.of("it", binary)).getBytes("it");
    if (!written.matches(".*(kB|MB|GB)")) {
      return bytes;
    }
    long decimal = config.getBytes(key);
    warnings.accept(key + " = " + written + " (" + config.getValue(key).origin().description() + ") is " + decimal
        + " bytes; " + binary + " is " + bytes + ", as " + written + " is in a redis.conf");
    return decimal;
  }

  /** A size that fits an int; a greater one reads as the greatest int, for the range check to refuse. */
  public int bytesInt(String key) {
    return (int) Math.min(Integer.MAX_VALUE, bytes(key));
  }

  /** A list, or one text with commas. */
  public List<String> texts(String key) {
    return read(key, "a list of texts, or one text with commas", () -> {
      if (config.getValue(key).valueType() == ConfigValueType.LIST) {
        return config.getStringList(key);
      }
      return Arrays.stream(config.getString(key).split(",")).map(String::strip).filter(s -> !s.isEmpty()).toList();
    });
  }

  /** A list of texts, or one text with a line for each. */
  public List<String> lines(String key) {
    return read(key, "a list of texts, or one text with lines",
        () -> config.getValue(key).valueType() == ConfigValueType.LIST
            ? config.getStringList(key)
            : config.getString(key).lines().toList());
  }

  /** A list of objects, or the same as text. */
  public List<? extends Config> objects(String key) {
    return read(key, "a list of objects", () -> config.getValue(key).valueType() == ConfigValueType.STRING
        ? ConfigFactory.parseString("it = " + config.getString(key)).getConfigList("it")
        : config.getConfigList(key));
  }

  public <E extends Enum<E>> E choice(String key, Class<E> type) {
    String word = text(key).toUpperCase(Locale.ROOT);
    return Arrays.stream(type.getEnumConstants()).filter(choice -> choice.name().equals(word)).findFirst()
        .orElseThrow(() -> new ConfigException(key, text(key), Arrays.stream(type.getEnumConstants())
            .map(choice -> choice.name().toLowerCase(Locale.ROOT)).collect(Collectors.joining(", "))));
  }

  public int autoOrCount(String key, int automatic) {
    return isAuto(key) ? automatic : read(key, "auto or a whole number", () -> config.getInt(key));
  }

  public long autoOrBytes(String key, long automatic) {
    return isAuto(key) ? automatic : read(key, "auto or a size, such as 1 GiB", () -> size(key));
  }

  /** A port, or so much above the client port. */
  public int autoOrPort(String key, int clientPort, int above) {
    if (!isAuto(key)) {
      return read(key, "auto or 1 to 65535", () -> config.getInt(key));
    }
    if (clientPort + above > 65_535) {
      throw new ConfigException(key, AUTO,
          "1 to 65535, as torc.client.port + " + above + " is " + (clientPort + above));
    }
    return clientPort + above;
  }

  /** The same refusal, with the value as it was written and its place. */
  public ConfigException located(ConfigException wrong) {
    if (wrong.key().isEmpty() || !config.hasPath(wrong.key())) {
      return wrong;
    }
    return wrong.at(written(wrong.key()), config.getValue(wrong.key()).origin().description());
  }

  private String written(String key) {
    return SECRETS.contains(key) ? HIDDEN : String.valueOf(config.getValue(key).unwrapped());
  }

  public boolean isAuto(String key) {
    return config.hasPath(key) && config.getValue(key).unwrapped() instanceof String text
        && text.equalsIgnoreCase(AUTO);
  }

  private <T> T read(String key, String allowed, Supplier<T> reading) {
    try {
      return reading.get();
    } catch (com.typesafe.config.ConfigException.Missing missing) {
      throw new ConfigException(key, "null", allowed);
    } catch (com.typesafe.config.ConfigException wrong) {
      throw new ConfigException(key, written(key), allowed);
    }
  }
}
