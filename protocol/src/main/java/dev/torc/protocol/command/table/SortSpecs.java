package dev.torc.protocol.command.table;

import dev.torc.protocol.command.parse.data.SortParsing;
import dev.torc.protocol.command.spec.CommandGroup;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.spec.KeyRange;
import java.util.List;

/** SORT for lists, sets and sorted sets, a part of the table's group {@code generic}. */
final class SortSpecs {
  private static final String TYPES = " movablekeys @set @sortedset @list @dangerous key:RO+access key:?RO+access";
  private static final String OPTIONS = "[BY pattern] [LIMIT offset count] [GET pattern [GET pattern ...]] "
      + "[ASC | DESC] [ALPHA]";
  private static final String COMPLEXITY = "O(N+M*log(M)) where N is the number of elements in the list or set to "
      + "sort, and M the number of returned elements. When the elements are not sorted, complexity is O(N).";

  private SortSpecs() {}

  static List<CommandSpec> rows() {
    var group = new CommandGroup("generic");
    group.row("SORT key " + OPTIONS + " [STORE destination]", -2, "write merges denyoom" + TYPES + " key:?OW+update",
        KeyRange.ONE, "1.0.0", COMPLEXITY, "Sorts the elements in a list, a set, or a sorted set, optionally storing "
            + "the result.",
        SortParsing.sort(true));
    group.row("SORT_RO key " + OPTIONS, -2, "readonly merges" + TYPES, KeyRange.ONE, "7.0.0", COMPLEXITY,
        "Returns the sorted elements of a list, a set, or a sorted set.", SortParsing.sort(false));
    return group.rows();
  }
}
