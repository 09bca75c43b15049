package dev.torc.cluster.path.request;

import dev.torc.protocol.acl.User;
import dev.torc.protocol.acl.UserTable;
import java.util.Optional;

/**
 * The user as whom a client runs its commands.
 *
 * @param isKnown whether the client has logged in, or needs no password
 * @param isUnrestricted whether the client may do everything, so that its commands need no check
 */
public record Identity(User user, boolean isKnown, boolean isUnrestricted) {
  static final Identity UNKNOWN = new Identity(UserTable.OPEN.defaultUser(), false);

  private Identity(User user, boolean isKnown) {
    this(user, isKnown, isKnown && user.isUnrestricted());
  }

  /** A client that has not logged in is the default user. */
  public static Identity first(UserTable users) {
    return new Identity(users.defaultUser(), users.isOpen());
  }

  public static Identity of(User user) {
    return new Identity(user, true);
  }

  /**
   * The same client after a change of the users. Another password concerns only later clients.
   *
   * @return empty if the user was switched off or deleted
   */
  public Optional<Identity> in(UserTable users) {
    return isKnown
        ? users.find(user.name()).filter(User::isOn).map(Identity::of)
        : Optional.of(first(users));
  }
}
