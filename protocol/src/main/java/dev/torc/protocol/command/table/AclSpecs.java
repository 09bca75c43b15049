package dev.torc.protocol.command.table;

import dev.torc.protocol.command.AclCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.command.parse.server.AclParsing;
import dev.torc.protocol.command.spec.CommandGroup;
import dev.torc.protocol.command.spec.KeyRange;
import dev.torc.protocol.resp.RespValue;

/** ACL, a part of the table's group {@code server}. */
final class AclSpecs {
  private static final String ANY_USER = "noscript loading stale";
  private static final String ADMIN = "admin noscript loading stale";
  private static final String PER_USER = "O(N) where N is the number of users.";

  private AclSpecs() {}

  static void add(CommandGroup group) {
    group.container("ACL", "6.0.0", "A container for commands about users and their permissions.", acl -> {
      users(acl);
      permissions(acl);
    });
  }

  private static void users(CommandGroup acl) {
    acl.row("SETUSER username [rule [rule ...]]", -3, ADMIN, KeyRange.NONE, "6.0.0",
        "O(N) where N is the number of rules.", "Creates or changes a user of the cluster.", AclParsing::setUser);
    acl.row("GETUSER username", 3, ADMIN, KeyRange.NONE, "6.0.0", "O(N) where N is the number of rules.",
        "Returns the rules of a user.", words -> new AclCommand.GetUser(words.get(2)));
    acl.row("DELUSER username [username ...]", -3, ADMIN, KeyRange.NONE, "6.0.0", "O(1) for each user.",
        "Deletes users and closes their connections.", words -> new AclCommand.DelUser(Words.from(words, 2)));
    acl.row("LIST", 2, ADMIN, KeyRange.NONE, "6.0.0", PER_USER, "Returns all users with their rules.",
        words -> new AclCommand.ListUsers());
    acl.row("USERS", 2, ADMIN, KeyRange.NONE, "6.0.0", PER_USER, "Returns the names of all users.",
        words -> new AclCommand.Users());
    acl.row("SAVE", 2, ADMIN, KeyRange.NONE, "6.0.0", "O(1)",
        "Answers OK: each change is on disk before it is answered.", words -> new Command.Answered(RespValue.OK));
    acl.row("WHOAMI", 2, ANY_USER, KeyRange.NONE, "6.0.0", "O(1)", "Returns the user of the connection.",
        words -> new AclCommand.WhoAmI());
  }

  private static void permissions(CommandGroup acl) {
    acl.row("CAT [category]", -2, ANY_USER, KeyRange.NONE, "6.0.0", "O(1)",
        "Returns all categories, or the commands of one.", AclParsing::category);
    acl.row("GENPASS [bits]", -2, ANY_USER, KeyRange.NONE, "6.0.0", "O(1)",
        "Returns a random password of 256 or another number of bits.", AclParsing::generatePassword);
    acl.row("DRYRUN username command [arg [arg ...]]", -4, ADMIN, KeyRange.NONE, "7.0.0", "O(1)",
        "Tells whether a user may run a command, without running it.",
        words -> new AclCommand.DryRun(words.get(2), Words.from(words, 3)));
    acl.row("LOG [count | RESET]", -2, ADMIN, KeyRange.NONE, "6.0.0", "O(N) where N is the number of entries.",
        "Returns what this node has refused to users lately, or clears the list.", AclParsing::log);
  }
}
