package dev.torc.protocol.command.table;

import dev.torc.protocol.collection.SetOperation;
import dev.torc.protocol.command.SetCommand;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.command.parse.data.SetMemberParsing;
import dev.torc.protocol.command.spec.CommandGroup;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.spec.KeyRange;
import java.util.List;

/** The table's group {@code set}. */
final class SetSpecs {
  private SetSpecs() {}

  static List<CommandSpec> rows() {
    var group = new CommandGroup("set");
    reads(group);
    writes(group);
    combinations(group);
    return group.rows();
  }

  private static void reads(CommandGroup group) {
    group.row("SISMEMBER key member", 3, "readonly merges fast key:RO", KeyRange.ONE, "1.0.0", "O(1)",
        "Determines whether a member belongs to a set.",
        words -> new SetCommand.IsMember(words.get(1), Words.from(words, 2), false));
    group.row("SMISMEMBER key member [member ...]", -3, "readonly merges fast", KeyRange.ONE, "6.2.0",
        "O(N) where N is the number of elements being checked for membership",
        "Determines whether multiple members belong to a set.",
        words -> new SetCommand.IsMember(words.get(1), Words.from(words, 2), true));
    group.row("SCARD key", 2, "readonly merges fast key:RO", KeyRange.ONE, "1.0.0",
        "O(N) where N is the number of members.", "Returns the number of members in a set.",
        words -> new SetCommand.Card(words.get(1)));
    group.row("SMEMBERS key", 2, "readonly merges tip:nondeterministic_output_order", KeyRange.ONE, "1.0.0",
        "O(N) where N is the set cardinality.", "Returns all members of a set.",
        words -> new SetCommand.Members(words.get(1)));
    group.row("SRANDMEMBER key [count]", -2, "readonly merges tip:nondeterministic_output", KeyRange.ONE, "1.0.0",
        "Without the count argument O(1), otherwise O(N) where N is the absolute value of the passed "
            + "count.",
        "Get one or multiple random members from a set.", SetMemberParsing::randomMember);
    group.row("SSCAN key cursor [MATCH pattern] [COUNT count]", -3, "readonly merges tip:nondeterministic_output",
        KeyRange.ONE, "2.8.0",
        "O(1) for every call. O(N) for a complete iteration, including enough command calls for the "
            + "cursor to return back to 0. N is the number of elements inside the collection.",
        "Iterates over members of a set.", SetMemberParsing::scan);
  }

  private static void writes(CommandGroup group) {
    group.row("SADD key member [member ...]", -3, "write merges denyoom fast key:RW+insert", KeyRange.ONE, "1.0.0",
        "O(1) for each element added, so O(N) to add N elements when the command is called with multiple "
            + "arguments.",
        "Adds one or more members to a set. Creates the key if it doesn't exist.",
        SetMemberParsing::add);
    group.row("SREM key member [member ...]", -3, "write merges fast key:RW+delete", KeyRange.ONE, "1.0.0",
        "O(N) where N is the number of members to be removed.",
        "Removes one or more members from a set. Deletes the set if the last member was removed.",
        words -> new SetCommand.Rem(words.get(1), Words.from(words, 2)));
    group.row("SPOP key [count]", -2, "write fast key:RW+access+delete tip:nondeterministic_output", KeyRange.ONE,
        "1.0.0", "Without the count argument O(1), otherwise O(N) where N is the value of the passed count.",
        "Returns one or more random members from a set after removing them. Deletes the set if the last "
            + "member was popped.",
        SetMemberParsing::pop);
    group.row("SMOVE source destination member", 4, "write merges fast key:RW+access+delete key:RW+insert",
        KeyRange.TWO,
        "1.0.0", "O(1)", "Moves a member from one set to another.",
        words -> new SetCommand.Move(words.get(1), words.get(2), words.get(3)));
  }

  private static void combinations(CommandGroup group) {
    group.row("SINTER key [key ...]", -2, "readonly merges tip:nondeterministic_output_order", KeyRange.REST, "1.0.0",
        "O(N*M) worst case where N is the cardinality of the smallest set and M is the number of sets.",
        "Returns the intersect of multiple sets.",
        words -> new SetCommand.Combine(SetOperation.INTERSECTION, Words.from(words, 1)));
    group.row("SINTERCARD numkeys key [key ...] [LIMIT limit]", -3, "readonly merges movablekeys", KeyRange.COUNTED,
        "7.0.0", "O(N*M) worst case where N is the cardinality of the smallest set and M is the number of sets.",
        "Returns the number of members of the intersect of multiple sets.", SetMemberParsing::interCard);
    group.row("SUNION key [key ...]", -2, "readonly merges tip:nondeterministic_output_order", KeyRange.REST, "1.0.0",
        "O(N) where N is the total number of elements in all given sets.", "Returns the union of multiple sets.",
        words -> new SetCommand.Combine(SetOperation.UNION, Words.from(words, 1)));
    group.row("SDIFF key [key ...]", -2, "readonly merges tip:nondeterministic_output_order", KeyRange.REST, "1.0.0",
        "O(N) where N is the total number of elements in all given sets.", "Returns the difference of multiple sets.",
        words -> new SetCommand.Combine(SetOperation.DIFFERENCE, Words.from(words, 1)));
    group.row("SINTERSTORE destination key [key ...]", -3, "write merges denyoom key:RW+update key:RO+access",
        KeyRange.REST, "1.0.0",
        "O(N*M) worst case where N is the cardinality of the smallest set and M is the number of sets.",
        "Stores the intersect of multiple sets in a key.",
        words -> new SetCommand.CombineStore(SetOperation.INTERSECTION, words.get(1), Words.from(words, 2)));
    group.row("SUNIONSTORE destination key [key ...]", -3, "write merges denyoom key:OW+update key:RO+access",
        KeyRange.REST, "1.0.0", "O(N) where N is the total number of elements in all given sets.",
        "Stores the union of multiple sets in a key.",
        words -> new SetCommand.CombineStore(SetOperation.UNION, words.get(1), Words.from(words, 2)));
    group.row("SDIFFSTORE destination key [key ...]", -3, "write merges denyoom key:OW+update key:RO+access",
        KeyRange.REST,
        "1.0.0", "O(N) where N is the total number of elements in all given sets.",
        "Stores the difference of multiple sets in a key.",
        words -> new SetCommand.CombineStore(SetOperation.DIFFERENCE, words.get(1), Words.from(words, 2)));
  }
}
