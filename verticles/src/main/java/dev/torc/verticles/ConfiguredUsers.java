package dev.torc.verticles;

import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.engine.BackupReader;
import dev.torc.engine.RocksEngine;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.User;
import dev.torc.protocol.acl.UserChange;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The users that the configuration of a node names. As with {@link ConfiguredTopology}, a node keeps them at each
 * start, and asks for a change only if they differ from those at the last start.
 *
 * <p>
 * At its first start, a node has none to compare with. It then makes the users that the cluster lacks, and changes
 * none: an operator may have set another password since this configuration was written. A user that is no longer named
 * stays. Otherwise a file that is missing once would open the cluster, or lock all clients out.
 *
 * <p>
 * A restored node compares with the configurations of the nodes in the backup. So a new password replaces that of the
 * backup, and an unchanged line brings no retired password back.
 */
record ConfiguredUsers(List<UserChange.Set> users) {
  private static final String FILE = "configured-users";

  /** The users at the last start, one in each line; empty if there was none. */
  static Optional<List<String>> kept(RocksEngine engine) {
    return engine.load(FILE).map(ConfiguredUsers::lines);
  }

  private static List<String> lines(byte[] file) {
    return Bytes.of(file).text().lines().toList();
  }

  /** The users of the backup's configurations count as those at the last start of the restored node. */
  static void inherit(BackupReader backup, RocksEngine engine) {
    save(backup.metadata(FILE).stream().flatMap(file -> lines(file).stream()).distinct().toList(), engine);
  }

  private static void save(List<String> lines, RocksEngine engine) {
    engine.save(FILE, Bytes.of(String.join("\n", lines)).array());
  }

  void keep(RocksEngine engine) {
    save(users.stream().map(ConfiguredUsers::line).toList(), engine);
  }

  /** Hashes stand in place of passwords. */
  private static String line(UserChange.Set user) {
    return user.name().text() + " " + String.join(" ", user.rules().stream().map(Bytes::text).toList());
  }

  List<OperatorChange> since(Optional<List<String>> last) {
    return users.stream().filter(user -> last.isEmpty() || !last.get().contains(line(user)))
        .<OperatorChange>map(user -> new OperatorChange.ChangeUsers(
            new UserChange.Set(user.name(), rules(user), last.isEmpty())))
        .toList();
  }

  /**
   * A new {@code requirepass} also switches the default user on, so that it helps when all passwords are lost. A line
   * for this user begins with {@code reset}, and so decides itself. The rule is not kept with the others: a node that
   * is upgraded would see a difference, and set an outdated password.
   */
  private static List<Bytes> rules(UserChange.Set user) {
    return user.name().equals(User.DEFAULT)
        ? Stream.concat(Stream.of(Bytes.of("on")), user.rules().stream()).toList()
        : user.rules();
  }
}
