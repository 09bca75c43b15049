package dev.torc.protocol.command.table;

import dev.torc.protocol.command.ListCommand;
import dev.torc.protocol.command.ListCommand.Side;
import dev.torc.protocol.command.parse.data.ListParsing;
import dev.torc.protocol.command.spec.CommandGroup;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.spec.KeyRange;
import java.util.List;

/** The table's group {@code list}. */
final class ListSpecs {
  private ListSpecs() {}

  static List<CommandSpec> rows() {
    var group = new CommandGroup("list");
    reads(group);
    writes(group);
    pops(group);
    blockingPops(group);
    return group.rows();
  }

  private static void reads(CommandGroup group) {
    group.row("LLEN key", 2, "readonly merges fast key:RO", KeyRange.ONE, "1.0.0", "O(1)",
        "Returns the length of a list.",
        words -> new ListCommand.Len(words.get(1)));
    group.row("LINDEX key index", 3, "readonly merges", KeyRange.ONE, "1.0.0",
        "O(N) where N is the number of elements to traverse to get to the element at index. This makes "
            + "asking for the first or the last element of the list O(1).",
        "Returns an element from a list by its index.", ListParsing::index);
    group.row("LRANGE key start stop", 4, "readonly merges", KeyRange.ONE, "1.0.0",
        "O(S+N) where S is the distance of start offset from HEAD for small lists, from nearest end "
            + "(HEAD or TAIL) for large lists; and N is the number of elements in the specified range.",
        "Returns a range of elements from a list.", ListParsing::range);
    group.row("LPOS key element [RANK rank] [COUNT num-matches] [MAXLEN len]", -3, "readonly merges", KeyRange.ONE,
        "6.0.6",
        "O(N) where N is the number of elements in the list, for the average case. When searching for "
            + "elements near the head or the tail of the list, or when the MAXLEN option is provided, the "
            + "command may run in constant time.",
        "Returns the index of matching elements in a list.",
        ListParsing::position);
  }

  private static void writes(CommandGroup group) {
    group.row("LPUSH key element [element ...]", -3, "write merges denyoom fast key:RW+insert", KeyRange.ONE, "1.0.0",
        "O(1) for each element added, so O(N) to add N elements when the command is called with multiple "
            + "arguments.",
        "Prepends one or more elements to a list. Creates the key if it doesn't exist.",
        ListParsing.push(Side.LEFT, false));
    group.row("RPUSH key element [element ...]", -3, "write merges denyoom fast key:RW+insert", KeyRange.ONE, "1.0.0",
        "O(1) for each element added, so O(N) to add N elements when the command is called with multiple "
            + "arguments.",
        "Appends one or more elements to a list. Creates the key if it doesn't exist.",
        ListParsing.push(Side.RIGHT, false));
    group.row("LPUSHX key element [element ...]", -3, "write merges denyoom fast key:RW+insert", KeyRange.ONE, "2.2.0",
        "O(1) for each element added, so O(N) to add N elements when the command is called with multiple "
            + "arguments.",
        "Prepends one or more elements to a list only when the list exists.",
        ListParsing.push(Side.LEFT, true));
    group.row("RPUSHX key element [element ...]", -3, "write merges denyoom fast key:RW+insert", KeyRange.ONE, "2.2.0",
        "O(1) for each element added, so O(N) to add N elements when the command is called with multiple "
            + "arguments.",
        "Appends an element to a list only when the list exists.",
        ListParsing.push(Side.RIGHT, true));
    group.row("LINSERT key <BEFORE | AFTER> pivot element", 5, "write merges denyoom key:RW+insert", KeyRange.ONE,
        "2.2.0",
        "O(N) where N is the number of elements to traverse before seeing the value pivot. This means "
            + "that inserting somewhere on the left end on the list (head) can be considered O(1) and "
            + "inserting somewhere on the right end (tail) is O(N).",
        "Inserts an element before or after another element in a list.", ListParsing::insert);
    group.row("LSET key index element", 4, "write denyoom key:RW+update", KeyRange.ONE, "1.0.0",
        "O(N) where N is the length of the list. Setting either the first or the last element of the "
            + "list is O(1).",
        "Sets the value of an element in a list by its index.", ListParsing::set);
    group.row("LTRIM key start stop", 4, "write merges key:RW+delete", KeyRange.ONE, "1.0.0",
        "O(N) where N is the number of elements to be removed by the operation.",
        "Removes elements from both ends a list. Deletes the list if all elements were trimmed.", ListParsing::trim);
    group.row("LREM key count element", 4, "write merges key:RW+delete", KeyRange.ONE, "1.0.0",
        "O(N+M) where N is the length of the list and M is the number of elements removed.",
        "Removes elements from a list. Deletes the list if the last element was removed.", ListParsing::remove);
  }

  private static void pops(CommandGroup group) {
    group.row("LPOP key [count]", -2, "write fast key:RW+access+delete", KeyRange.ONE, "1.0.0",
        "O(N) where N is the number of elements returned",
        "Returns the first elements in a list after removing it. Deletes the list if the last element "
            + "was popped.",
        ListParsing.pop(Side.LEFT, "lpop"));
    group.row("RPOP key [count]", -2, "write fast key:RW+access+delete", KeyRange.ONE, "1.0.0",
        "O(N) where N is the number of elements returned",
        "Returns and removes the last elements of a list. Deletes the list if the last element was "
            + "popped.",
        ListParsing.pop(Side.RIGHT, "rpop"));
    group.row("LMPOP numkeys key [key ...] <LEFT | RIGHT> [COUNT count]", -4,
        "write movablekeys key:RW+access+delete", KeyRange.COUNTED, "7.0.0",
        "O(N+M) where N is the number of provided keys and M is the number of elements returned.",
        "Returns multiple elements from a list after removing them. Deletes the list if the last element "
            + "was popped.",
        ListParsing.mPop(false));
    group.row("LMOVE source destination <LEFT | RIGHT> <LEFT | RIGHT>", 5,
        "write denyoom key:RW+access+delete key:RW+insert", KeyRange.TWO, "6.2.0", "O(1)",
        "Returns an element after popping it from one list and pushing it to another. Deletes the list "
            + "if the last element was moved.",
        ListParsing::move);
    group.row("RPOPLPUSH source destination", 3, "write denyoom key:RW+access+delete key:RW+insert", KeyRange.TWO,
        "1.2.0", "O(1)",
        "Returns the last element of a list after removing and pushing it to another list. Deletes the "
            + "list if the last element was popped.",
        ListParsing::popPush);
  }

  private static void blockingPops(CommandGroup group) {
    group.row("BLPOP key [key ...] timeout=double", -3, "write noscript blocking key:RW+access+delete @blocking",
        KeyRange.ALL_BUT_LAST, "2.0.0", "O(N) where N is the number of provided keys.",
        "Removes and returns the first element in a list. Blocks until an element is available "
            + "otherwise. Deletes the list if the last element was popped.",
        ListParsing.blockingPop(Side.LEFT));
    group.row("BRPOP key [key ...] timeout=double", -3, "write noscript blocking key:RW+access+delete @blocking",
        KeyRange.ALL_BUT_LAST, "2.0.0", "O(N) where N is the number of provided keys.",
        "Removes and returns the last element in a list. Blocks until an element is available otherwise. "
            + "Deletes the list if the last element was popped.",
        ListParsing.blockingPop(Side.RIGHT));
    group.row("BLMPOP timeout=double numkeys key [key ...] <LEFT | RIGHT> [COUNT count]", -5,
        "write blocking movablekeys key:RW+access+delete @blocking", KeyRange.COUNTED_SECOND, "7.0.0",
        "O(N+M) where N is the number of provided keys and M is the number of elements returned.",
        "Pops the first element from one of multiple lists. Blocks until an element is available "
            + "otherwise. Deletes the list if the last element was popped.",
        ListParsing.mPop(true));
    group.row("BLMOVE source destination <LEFT | RIGHT> <LEFT | RIGHT> timeout=double", 6,
        "write denyoom noscript blocking key:RW+access+delete key:RW+insert @blocking", KeyRange.TWO, "6.2.0", "O(1)",
        "Pops an element from a list, pushes it to another list and returns it. Blocks until an element "
            + "is available otherwise. Deletes the list if the last element was moved.",
        ListParsing::move);
    group.row("BRPOPLPUSH source destination timeout=double", 4,
        "write denyoom noscript blocking key:RW+access+delete key:RW+insert @blocking", KeyRange.TWO, "2.2.0", "O(1)",
        "Pops an element from a list, pushes it to another list and returns it. Block until an element "
            + "is available otherwise. Deletes the list if the last element was popped.",
        ListParsing::popPush);
  }
}
