package dev.torc.verticles.config;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.Passwords;
import dev.torc.protocol.acl.RuleException;
import dev.torc.protocol.acl.User;
import dev.torc.protocol.acl.UserChange;
import dev.torc.protocol.acl.UserTable;
import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.config.file.Settings;
import dev.torc.verticles.config.file.TextFile;
import dev.torc.verticles.security.Credential;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Who may use the node, as its configuration says. No message about these settings repeats their values, because they
 * may hold passwords.
 *
 * @param users the rules of each configured user, with hashes in place of passwords
 * @param isProtected whether clients of other machines are refused while the default user needs no password
 * @param logins with which the node asks for the cluster key, in the order in which it tries them
 */
public record AccessSettings(List<UserChange.Set> users, boolean isProtected, List<Credential> logins) {
  private static final String PASSWORD = "torc.requirepass";
  private static final String USERS = "torc.users";
  private static final String FILE = "-file";
  private static final int MAX_FILE_MIB = 1;
  private static final Pattern AT_AN_END = Pattern.compile("^[\\s\\p{Z}]|[\\s\\p{Z}]$");
  private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\u200b\\u2060\\ufeff&&[^\t]]");

  /** The same settings, with a login that is tried first. */
  public AccessSettings with(Credential first) {
    return new AccessSettings(users, isProtected, Stream.concat(Stream.of(first), logins.stream()).distinct().toList());
  }

  /** The users of a cluster that this node founds. */
  public UserTable table() {
    return table(users);
  }

  private static UserTable table(List<UserChange.Set> users) {
    var table = UserTable.OPEN;
    for (var user : users) {
      table = user.on(table);
    }
    return table;
  }

  static AccessSettings from(Settings settings) {
    var users = new ArrayList<UserChange.Set>();
    lines(settings).stream().map(AccessSettings::user).forEach(user -> {
      if (users.stream().anyMatch(other -> other.name().equals(user.name()))) {
        throw refused(USERS, "the user " + user.name() + " is named twice");
      }
      users.add(user);
    });
    password(settings).map(password -> UserChange.Set.of(User.DEFAULT,
        Passwords.only(Bytes.of(password)), false)).ifPresent(secret -> addPassword(secret, users));
    var clear = Stream.concat(password(settings).stream(), lines(settings).stream()
        .flatMap(line -> Stream.of(line.split("\\s+"))).filter(rule -> rule.startsWith(">"))
        .map(rule -> rule.substring(1)));
    return new AccessSettings(List.copyOf(users), settings.flag("torc.protected-mode"),
        Credential.configured(table(users), clear.toList()));
  }

  /** The list of users may have other rules for the default user. */
  private static void addPassword(UserChange.Set secret, List<UserChange.Set> users) {
    var rules = new ArrayList<Bytes>();
    users.stream().filter(user -> user.name().equals(User.DEFAULT)).forEach(user -> rules.addAll(user.rules()));
    rules.addAll(secret.rules());
    users.removeIf(user -> user.name().equals(User.DEFAULT));
    users.add(new UserChange.Set(User.DEFAULT, rules, false));
  }

  /** The password of the default user; empty if the configuration has none. */
  public static Optional<String> password(Settings settings) {
    var written = settings.text(PASSWORD);
    var file = file(PASSWORD + FILE, settings);
    if (file.isPresent() && !written.isEmpty()) {
      throw refused(PASSWORD, "it is set, and so is " + PASSWORD + FILE + "; allowed: one of them");
    }
    if (file.isPresent()) {
      return Optional.of(ofFile(file.get(), settings));
    }
    return written.isEmpty() ? Optional.empty() : Optional.of(checked(written, PASSWORD, "it"));
  }

  /** Spaces and quotation marks are easily written into a file with a password, as by the command echo of Windows. */
  private static String ofFile(String text, Settings settings) {
    var name = settings.text(PASSWORD + FILE);
    var password = checked(text, PASSWORD + FILE, name);
    if (AT_AN_END.matcher(password).find()) {
      throw refused(PASSWORD + FILE, name + " has a space before or after the password. Remove it; a password with"
          + " such a space can stand in " + PASSWORD);
    }
    if (password.matches("\".*\"|'.*'")) {
      settings.warnings().accept(PASSWORD + FILE + ": the quotation marks in " + name + " are a part of the password");
    }
    return password;
  }

  /** The password without line ends around it. */
  private static String checked(String text, String key, String where) {
    var lines = text.lines().filter(line -> !line.isBlank()).toList();
    if (lines.size() != 1) {
      throw refused(key, where + (lines.isEmpty() ? " holds no password" : " has " + lines.size() + " lines")
          + "; allowed: one line with the password");
    }
    var hidden = INVISIBLE.matcher(lines.getFirst());
    if (hidden.find()) {
      throw refused(key, "%s has the invisible character U+%04X; allowed: characters that can be typed".formatted(where,
          hidden.group().codePointAt(0)));
    }
    return lines.getFirst();
  }

  private static List<String> lines(Settings settings) {
    var file = file(USERS + FILE, settings);
    if (file.filter(String::isBlank).isPresent()) {
      settings.warnings().accept(USERS + FILE + ": " + settings.text(USERS + FILE) + " holds no users");
    }
    return Stream.concat(settings.lines(USERS).stream(), file.stream().flatMap(String::lines))
        .map(String::strip).filter(line -> !line.isEmpty() && !line.startsWith("#")).toList();
  }

  private static Optional<String> file(String key, Settings settings) {
    var name = settings.text(key);
    if (name.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(TextFile.read(Path.of(name), MAX_FILE_MIB));
    } catch (InvalidPathException noPath) {
      throw new ConfigException(key, Allowed.quoted(name), "the path of a file, or empty");
    } catch (ConfigException unreadable) {
      throw refused(key, unreadable.getMessage());
    }
  }

  /** A line of Redis's ACL file: {@code user alice on >secret ~cart:* +@read}. The word {@code user} may be missing. */
  private static UserChange.Set user(String line) {
    var words = List.of(line.split("\\s+"));
    var rules = words.subList(words.getFirst().equals("user") && words.size() > 1 ? 1 : 0, words.size()).stream()
        .map(Bytes::of).toList();
    var name = rules.getFirst();
    try {
      User.fresh(name).with(rules.subList(1, rules.size()));
      var all = new ArrayList<>(rules);
      all.set(0, Bytes.of("reset"));
      return UserChange.Set.of(name, all, false);
    } catch (RuleException wrong) {
      throw refused(USERS, "the user " + name + " has " + wrong.hint());
    }
  }

  private static ConfigException refused(String key, String why) {
    return ConfigException.line(key + ": " + why);
  }
}
