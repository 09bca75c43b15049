package dev.torc.verticles.security;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.Passwords;
import dev.torc.protocol.acl.User;
import dev.torc.protocol.acl.UserTable;
import dev.torc.protocol.command.table.CommandTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The name and the password with which a node asks for the cluster key.
 *
 * @param hash of the password; empty for a user that needs none
 * @param password empty if the configuration has only the hash. That is enough among founders
 */
public record Credential(String user, String hash, String password) {
  private static final int MOST_CONFIGURED = 4;
  private static final List<Bytes> SET_USER = List.of(Bytes.of("ACL"), Bytes.of("SETUSER"), User.DEFAULT);

  /** @param user empty for the default user */
  public static Credential of(String user, String password) {
    return new Credential(user.isEmpty() ? User.DEFAULT.text() : user,
        password.isEmpty() ? "" : Passwords.hash(Bytes.of(password)).text(), password);
  }

  /**
   * Those of a configuration's administrators. If it has none, those of its other users, which are enough for founders.
   *
   * @param passwords all that the configuration has in clear
   */
  public static List<Credential> configured(UserTable users, List<String> passwords) {
    boolean hasAdministrator = hasAdministrator(users);
    var clear = passwords.stream().map(password -> of("", password)).toList();
    var found = new ArrayList<Credential>();
    for (var user : users.users().values()) {
      if (hasAdministrator ? isAdministrator(user) : user.isOn()) {
        hashes(user).forEach(hash -> found.add(new Credential(user.name().text(), hash,
            clear.stream().filter(it -> it.hash.equals(hash)).map(Credential::password).findFirst().orElse(""))));
      }
    }
    return found.stream().sorted(Comparator.comparing(it -> it.password.isEmpty())).limit(MOST_CONFIGURED).toList();
  }

  /** The hashes with which a user logs in, the latest first. */
  public static List<String> hashes(User user) {
    return user.isFree() ? List.of("") : user.passwords().reversed().stream().map(Bytes::text).toList();
  }

  /** A node can do everything. So can a user that may change users, and only such a user gets the key. */
  public static boolean isAdministrator(User user) {
    return user.isOn() && user.denial(CommandTable.find(SET_USER), SET_USER).isEmpty();
  }

  public static boolean hasAdministrator(UserTable users) {
    return users.users().values().stream().anyMatch(Credential::isAdministrator);
  }

  /** Whether a client without a login may do less than a node. */
  public static boolean isNeeded(UserTable users) {
    return !users.isOpen() || !users.defaultUser().isUnrestricted() && !isAdministrator(users.defaultUser());
  }

  /** Omits the password and its hash. */
  @Override
  public String toString() {
    return hash.isEmpty() ? user + " without a password" : user;
  }
}
