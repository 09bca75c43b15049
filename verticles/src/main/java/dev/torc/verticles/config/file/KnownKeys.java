package dev.torc.verticles.config.file;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The keys that the defaults name. There are no others. */
record KnownKeys(SortedSet<String> keys) {
  private static final Pattern SUBSTITUTION = Pattern.compile("\\$\\{\\??([^}]+)}");

  static KnownKeys of(Config defaults) {
    var keys = new TreeSet<String>();
    defaults.resolve().entrySet().forEach(entry -> keys.add(entry.getKey()));
    return new KnownKeys(keys);
  }

  /** The environment variable of a key: torc.client.max-key is TORC_CLIENT_MAX_KEY. */
  static String variable(String key) {
    return key.replace('.', '_').replace('-', '_').toUpperCase(Locale.ROOT);
  }

  /** Refuses an unknown key in the block {@code torc}, and names the most similar key. */
  void check(Config resolved) {
    resolved.entrySet().stream().sorted(Map.Entry.comparingByKey()).forEach(entry -> {
      String key = entry.getKey();
      if ((key.equals("torc") || key.startsWith("torc.")) && !keys.contains(key)) {
        throw ConfigException.unknown(key, entry.getValue().origin().description(), nearest(key));
      }
    });
  }

  /** Refuses a key beside the block {@code torc} that no substitution uses, because the node would start without it. */
  static void checkOutside(Config file) {
    for (String key : new TreeSet<>(file.root().keySet())) {
      if (!key.equals("torc") && !isSubstituted(key, file)) {
        throw ConfigException.outside(ConfigUtil.joinPath(key), file.root().get(key).origin().description());
      }
    }
  }

  private static boolean isSubstituted(String key, Config file) {
    String others = file.root().withoutKey(key).render(ConfigRenderOptions.concise());
    return SUBSTITUTION.matcher(others).results()
        .anyMatch(reference -> ConfigUtil.splitPath(reference.group(1).strip()).getFirst().equals(key));
  }

  /** The key that a name without {@code torc} differs from in letter case, in separators or by a typing error. */
  Optional<String> misspelt(String name) {
    String plain = plain(name);
    return find(key -> plain(own(key)).equals(plain)).or(() -> find(key -> isTypingError(plain, plain(own(key)))));
  }

  /** The key that Redis has by this name, or that ends so. */
  Optional<String> shortened(String name) {
    return RedisConf.key(name).filter(keys::contains)
        .or(() -> find(key -> plain(key.substring(key.lastIndexOf('.') + 1)).equals(plain(name))));
  }

  private Optional<String> find(Predicate<String> matches) {
    return keys.stream().filter(matches).findFirst();
  }

  private static boolean isTypingError(String written, String key) {
    return Math.min(written.length(), key.length()) >= 4 && distance(written, key) <= (key.length() < 8 ? 1 : 2);
  }

  private static String own(String key) {
    return key.substring("torc.".length());
  }

  private static String plain(String name) {
    return name.replaceAll("[^A-Za-z0-9]", "").toLowerCase(Locale.ROOT);
  }

  String nearest(String key) {
    return keys.stream().min(Comparator.comparingInt(known -> known.startsWith(key + ".") ? 0 : distance(known, key)))
        .orElseThrow();
  }

  /** Levenshtein's: letters to insert, delete or replace. */
  private static int distance(String left, String right) {
    int[] row = IntStream.rangeClosed(0, right.length()).toArray();
    for (int i = 1; i <= left.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j < row.length; j++) {
        int replaced = diagonal + (left.charAt(i - 1) == right.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(replaced, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[right.length()];
  }
}
