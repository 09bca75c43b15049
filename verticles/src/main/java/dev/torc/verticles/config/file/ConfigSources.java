package dev.torc.verticles.config.file;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import com.typesafe.config.ConfigValueFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The sources of the configuration. Flags win over the environment, the environment over the file, the file over the
 * defaults.
 *
 * @param flags key to value; the prefix {@code torc.} may be left out
 * @param environment all variables of the process; variables that belong to no key are ignored
 * @param file HOCON, as in {@code --config torc.conf}
 * @param omitted paths of keys that are not taken from the file
 * @param warnings receives a line for each value that has no effect, or an unexpected one
 */
public record ConfigSources(Map<String, String> flags, Map<String, String> environment, Optional<Path> file,
    Set<String> omitted, Consumer<String> warnings) {
  private static final int MAX_FILE_MIB = 64;

  public ConfigSources(Map<String, String> flags, Map<String, String> environment, Optional<Path> file,
      Consumer<String> warnings) {
    this(flags, environment, file, Set.of(), warnings);
  }

  public ConfigSources(Map<String, String> flags, Map<String, String> environment, Optional<Path> file) {
    this(flags, environment, file, warning -> {});
  }

  /** Every key there is, sorted. */
  public static List<String> keys() {
    return List.copyOf(KnownKeys.of(defaults()).keys());
  }

  /** The environment variable of a key: torc.client.max-key is TORC_CLIENT_MAX_KEY. */
  public static String variable(String key) {
    return KnownKeys.variable(key);
  }

  public Settings settings() {
    Config defaults = defaults();
    KnownKeys known = KnownKeys.of(defaults);
    Config written = fromFile();
    for (String path : omitted) {
      written = written.withoutPath(path);
    }
    Config given = fromFlags(known).withFallback(fromEnvironment(known)).withFallback(written);
    try {
      Config resolved = given.withFallback(defaults).resolve();
      KnownKeys.checkOutside(written);
      known.check(resolved);
      checkSecrets(written, resolved);
      return new Settings(resolved, warnings);
    } catch (com.typesafe.config.ConfigException wrong) {
      throw refusal(wrong);
    }
  }

  /** Files that are included are known only now. */
  private void checkSecrets(Config written, Config resolved) {
    for (String key : Settings.SECRETS) {
      if (!resolved.hasPath(key)) {
        continue;
      }
      var value = resolved.getValue(key);
      Optional.ofNullable(value.origin().filename()).map(Path::of).filter(other -> !file.equals(Optional.of(other)))
          .ifPresent(included -> checkSecrets(included, text(included)));
      if ((value.unwrapped().equals("") || value.unwrapped().equals(List.of())) && isMeant(key, written)) {
        warnings
            .accept(key + " is empty, although the file gives it a value; an environment variable is empty or missing");
      }
    }
  }

  /** Whether the file has a value for the key, or names a variable for it. */
  private static boolean isMeant(String key, Config written) {
    try {
      return written.hasPath(key) && !List.of("", List.of()).contains(written.getValue(key).unwrapped());
    } catch (com.typesafe.config.ConfigException.NotResolved variable) {
      return true;
    }
  }

  private void checkSecrets(Path path, String text) {
    if (options(path).getSyntax() == ConfigSyntax.CONF) {
      new WrittenSecrets(path, text).check(warnings);
    }
  }

  /** The errors of HOCON repeat the text, which may be a password. */
  private ConfigException refusal(com.typesafe.config.ConfigException wrong) {
    var origin = Optional.ofNullable(wrong.origin());
    String cause = wrong instanceof com.typesafe.config.ConfigException.UnresolvedSubstitution
        ? "has ${...}, and there is no variable of that name"
        : "cannot be read";
    return origin.map(ConfigOrigin::filename).map(Path::of).or(() -> file).filter(Files::isRegularFile)
        .flatMap(path -> new WrittenSecrets(path, text(path))
            .hiding(origin.map(ConfigOrigin::lineNumber).orElse(-1), cause))
        .orElseGet(() -> ConfigException.line(String.valueOf(wrong.getMessage())));
  }

  private static Config defaults() {
    var loader = ConfigParseOptions.defaults().setClassLoader(ConfigSources.class.getClassLoader());
    return ConfigFactory.parseResources("reference.conf", loader.setAllowMissing(false)).withOnlyPath("torc");
  }

  private Config fromFlags(KnownKeys known) {
    Config config = ConfigFactory.empty();
    for (var flag : flags.entrySet()) {
      String key = flag.getKey().startsWith("torc.") ? flag.getKey() : "torc." + flag.getKey();
      if (!known.keys().contains(key)) {
        throw ConfigException
            .line(key + " (command line) is not a key of Torc; the nearest is " + known.nearest(key));
      }
      config = config.withValue(key, ConfigValueFactory.fromAnyRef(flag.getValue(), "command line"));
    }
    return config;
  }

  private Config fromEnvironment(KnownKeys known) {
    Config config = ConfigFactory.empty();
    for (String key : known.keys()) {
      String variable = KnownKeys.variable(key);
      String value = environment.get(variable);
      if (value != null && (Settings.SECRETS.contains(key) || !OtherVariables.isServiceLink(value))) {
        config = config.withValue(key, ConfigValueFactory.fromAnyRef(value, "environment variable " + variable));
      }
    }
    new OtherVariables(known, environment).check(warnings);
    return config;
  }

  private Config fromFile() {
    if (file.isEmpty()) {
      return ConfigFactory.empty();
    }
    Path path = file.get();
    var text = text(path);
    checkSecrets(path, text);
    try {
      // HOCON skips a byte order mark, and needs the file to find included ones. Properties do neither.
      Config written = options(path).getSyntax() == ConfigSyntax.CONF
          ? ConfigFactory.parseFile(path.toFile(), options(path))
          : ConfigFactory.parseString(text, options(path).setOriginDescription(path.toString()));
      if (written.isEmpty() && written.root().isEmpty()) {
        warnings.accept(path + " holds no settings");
      }
      return written;
    } catch (com.typesafe.config.ConfigException wrong) {
      throw RedisConf.refusal(path.toString(), text).orElseGet(() -> refusal(wrong));
    }
  }

  /** HOCON reads JSON as well, and no file of properties. */
  private static ConfigParseOptions options(Path path) {
    boolean isProperties = path.toString().toLowerCase(Locale.ROOT).endsWith(".properties");
    return ConfigParseOptions.defaults().setSyntax(isProperties ? ConfigSyntax.PROPERTIES : ConfigSyntax.CONF);
  }

  private static String text(Path path) {
    // The file is read several times, so a pipe would seem empty.
    if (Files.exists(path) && !Files.isRegularFile(path)) {
      throw TextFile.unreadable(path, "it is no regular file");
    }
    var text = TextFile.read(path, MAX_FILE_MIB).replace("\r\n", "\n");
    // For HOCON, CR ends no line. So a comment would hide the settings after it.
    if (text.stripTrailing().contains("\r")) {
      throw ConfigException.line(path + " has a line that ends with CR alone; allowed: LF, or CR and LF");
    }
    return text;
  }
}
