package dev.torc.protocol.command.table;

import dev.torc.protocol.collection.SetOperation;
import dev.torc.protocol.command.SortedSetCommand;
import dev.torc.protocol.command.SortedSetCommand.End;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.command.parse.data.MemberRangeParsing;
import dev.torc.protocol.command.parse.data.MemberRangeParsing.Bounds;
import dev.torc.protocol.command.parse.data.ScoreParsing;
import dev.torc.protocol.command.parse.data.SortedSetParsing;
import dev.torc.protocol.command.spec.CommandGroup;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.spec.KeyRange;
import java.util.List;

/** The table's group {@code sorted-set}. */
final class SortedSetSpecs {
  private static final String BY_RANK = "O(log(N)) with N being the number of elements in the sorted set.";
  private static final String BY_INDEX = "O(log(N)+M) with N being the number of elements in the sorted set and M the "
      + "number of elements in the range.";

  private SortedSetSpecs() {}

  static List<CommandSpec> rows() {
    var group = new CommandGroup("sorted-set");
    members(group);
    ranges(group);
    writes(group);
    combinations(group);
    pops(group);
    return group.rows();
  }

  private static void members(CommandGroup group) {
    group.row("ZSCORE key member", 3, "readonly merges fast", KeyRange.ONE, "1.2.0", "O(1)",
        "Returns the score of a member in a sorted set.",
        words -> new SortedSetCommand.Score(words.get(1), Words.from(words, 2), false));
    group.row("ZMSCORE key member [member ...]", -3, "readonly merges fast", KeyRange.ONE, "6.2.0",
        "O(N) where N is the number of members being requested.",
        "Returns the score of one or more members in a sorted set.",
        words -> new SortedSetCommand.Score(words.get(1), Words.from(words, 2), true));
    group.row("ZCARD key", 2, "readonly merges fast key:RO", KeyRange.ONE, "1.2.0", "O(1)",
        "Returns the number of members in a sorted set.", words -> new SortedSetCommand.Card(words.get(1)));
    group.row("ZRANK key member [WITHSCORE]", -3, "readonly merges fast", KeyRange.ONE, "2.0.0", BY_RANK,
        "Returns the index of a member in a sorted set ordered by ascending scores.", SortedSetParsing.rank("zrank"));
    group.row("ZREVRANK key member [WITHSCORE]", -3, "readonly merges fast", KeyRange.ONE, "2.0.0", BY_RANK,
        "Returns the index of a member in a sorted set ordered by descending scores.",
        SortedSetParsing.rank("zrevrank"));
    group.row("ZRANDMEMBER key [count [WITHSCORES]]", -2, "readonly merges tip:nondeterministic_output", KeyRange.ONE,
        "6.2.0", "O(N) where N is the number of members returned",
        "Returns one or more random members from a sorted set.", SortedSetParsing::randomMember);
    group.row("ZSCAN key cursor [MATCH pattern] [COUNT count]", -3, "readonly merges tip:nondeterministic_output",
        KeyRange.ONE, "2.8.0",
        "O(1) for every call. O(N) for a complete iteration, including enough command calls for the "
            + "cursor to return back to 0. N is the number of elements inside the collection.",
        "Iterates over members and scores of a sorted set.", SortedSetParsing::scan);
  }

  private static void ranges(CommandGroup group) {
    group.row("ZRANGE key start=string stop=string [BYSCORE | BYLEX] [REV] [LIMIT offset count] [WITHSCORES]", -4,
        "readonly merges", KeyRange.ONE, "1.2.0", BY_INDEX,
        "Returns members in a sorted set within a range of indexes.",
        MemberRangeParsing::range);
    group.row("ZREVRANGE key start stop [WITHSCORES]", -4, "readonly merges", KeyRange.ONE, "1.2.0", BY_INDEX,
        "Returns members in a sorted set within a range of indexes in reverse order.",
        MemberRangeParsing.range(Bounds.INDEX, true));
    group.row("ZRANGEBYSCORE key min=double max=double [WITHSCORES] [LIMIT offset count]", -4, "readonly merges",
        KeyRange.ONE, "1.0.5",
        "O(log(N)+M) with N being the number of elements in the sorted set and M the number of elements "
            + "being returned. If M is constant (e.g. always asking for the first 10 elements with LIMIT), you "
            + "can consider it O(log(N)).",
        "Returns members in a sorted set within a range of scores.",
        MemberRangeParsing.range(Bounds.SCORE, false));
    group.row("ZREVRANGEBYSCORE key max=double min=double [WITHSCORES] [LIMIT offset count]", -4, "readonly merges",
        KeyRange.ONE, "2.2.0",
        "O(log(N)+M) with N being the number of elements in the sorted set and M the number of elements "
            + "being returned. If M is constant (e.g. always asking for the first 10 elements with LIMIT), you "
            + "can consider it O(log(N)).",
        "Returns members in a sorted set within a range of scores in reverse order.",
        MemberRangeParsing.range(Bounds.SCORE, true));
    group.row("ZRANGEBYLEX key min max [LIMIT offset count]", -4, "readonly merges", KeyRange.ONE, "2.8.9",
        "O(log(N)+M) with N being the number of elements in the sorted set and M the number of elements "
            + "being returned. If M is constant (e.g. always asking for the first 10 elements with LIMIT), you "
            + "can consider it O(log(N)).",
        "Returns members in a sorted set within a lexicographical range.",
        MemberRangeParsing.range(Bounds.LEX, false));
    group.row("ZREVRANGEBYLEX key max min [LIMIT offset count]", -4, "readonly merges", KeyRange.ONE, "2.8.9",
        "O(log(N)+M) with N being the number of elements in the sorted set and M the number of elements "
            + "being returned. If M is constant (e.g. always asking for the first 10 elements with LIMIT), you "
            + "can consider it O(log(N)).",
        "Returns members in a sorted set within a lexicographical range in reverse order.",
        MemberRangeParsing.range(Bounds.LEX, true));
    group.row("ZCOUNT key min=double max=double", 4, "readonly merges fast", KeyRange.ONE, "2.0.0", BY_RANK,
        "Returns the count of members in a sorted set that have scores within a range.",
        MemberRangeParsing.count(Bounds.SCORE));
    group.row("ZLEXCOUNT key min max", 4, "readonly merges fast", KeyRange.ONE, "2.8.9", BY_RANK,
        "Returns the number of members in a sorted set within a lexicographical range.",
        MemberRangeParsing.count(Bounds.LEX));
  }

  private static void writes(CommandGroup group) {
    group.row("ZADD key [NX | XX] [GT | LT] [CH] [INCR] score=double member [score=double member ...]", -4,
        "write merges:without_condition denyoom fast key:RW+update", KeyRange.ONE, "1.2.0",
        "O(log(N)) for each item added, where N is the number of elements in the sorted set.",
        "Adds one or more members to a sorted set, or updates their scores. Creates the key if it "
            + "doesn't exist.",
        ScoreParsing::add);
    group.row("ZINCRBY key increment member", 4, "write denyoom fast", KeyRange.ONE, "1.2.0",
        "O(log(N)) where N is the number of elements in the sorted set.",
        "Increments the score of a member in a sorted set.", ScoreParsing::incrBy);
    group.row("ZREM key member [member ...]", -3, "write merges fast key:RW+delete", KeyRange.ONE, "1.2.0",
        "O(M*log(N)) with N being the number of elements in the sorted set and M the number of elements "
            + "to be removed.",
        "Removes one or more members from a sorted set. Deletes the sorted set if all members were "
            + "removed.",
        words -> new SortedSetCommand.Rem(words.get(1), Words.from(words, 2)));
    group.row("ZREMRANGEBYRANK key start stop", 4, "write merges key:RW+delete", KeyRange.ONE, "2.0.0", BY_INDEX,
        "Removes members in a sorted set within a range of indexes. Deletes the sorted set if all "
            + "members were removed.",
        MemberRangeParsing.remove(Bounds.INDEX));
    group.row("ZREMRANGEBYSCORE key min=double max=double", 4, "write merges key:RW+delete", KeyRange.ONE, "1.2.0",
        "O(log(N)+M) with N being the number of elements in the sorted set and M the number of elements "
            + "removed by the operation.",
        "Removes members in a sorted set within a range of scores. Deletes the sorted set if all members "
            + "were removed.",
        MemberRangeParsing.remove(Bounds.SCORE));
    group.row("ZREMRANGEBYLEX key min max", 4, "write merges key:RW+delete", KeyRange.ONE, "2.8.9",
        "O(log(N)+M) with N being the number of elements in the sorted set and M the number of elements "
            + "removed by the operation.",
        "Removes members in a sorted set within a lexicographical range. Deletes the sorted set if all "
            + "members were removed.",
        MemberRangeParsing.remove(Bounds.LEX));
    group.row("ZRANGESTORE dst src min max [BYSCORE | BYLEX] [REV] [LIMIT offset count]", -5,
        "write merges denyoom key:OW+update key:RO+access", KeyRange.TWO, "6.2.0", BY_INDEX,
        "Stores a range of members from sorted set in a key.",
        MemberRangeParsing::store);
  }

  private static void pops(CommandGroup group) {
    group.row("ZPOPMIN key [count]", -2, "write fast key:RW+access+delete", KeyRange.ONE, "5.0.0",
        "O(log(N)*M) with N being the number of elements in the sorted set, and M being the number of "
            + "elements popped.",
        "Returns the lowest-scoring members from a sorted set after removing them. Deletes the sorted "
            + "set if the last member was popped.",
        SortedSetParsing.pop(End.MIN));
    group.row("ZPOPMAX key [count]", -2, "write fast key:RW+access+delete", KeyRange.ONE, "5.0.0",
        "O(log(N)*M) with N being the number of elements in the sorted set, and M being the number of "
            + "elements popped.",
        "Returns the highest-scoring members from a sorted set after removing them. Deletes the sorted "
            + "set if the last member was popped.",
        SortedSetParsing.pop(End.MAX));
    group.row("BZPOPMIN key [key ...] timeout=double", -3,
        "write noscript blocking fast key:RW+access+delete @blocking", KeyRange.ALL_BUT_LAST, "5.0.0",
        "O(log(N)) with N being the number of elements in the sorted set.",
        "Removes and returns the member with the lowest score from one or more sorted sets. Blocks until "
            + "a member is available otherwise. Deletes the sorted set if the last element was popped.",
        SortedSetParsing.blockingPop(End.MIN));
    group.row("BZPOPMAX key [key ...] timeout=double", -3,
        "write noscript blocking fast key:RW+access+delete @blocking", KeyRange.ALL_BUT_LAST, "5.0.0",
        "O(log(N)) with N being the number of elements in the sorted set.",
        "Removes and returns the member with the highest score from one or more sorted sets. Blocks "
            + "until a member available otherwise. Deletes the sorted set if the last element was popped.",
        SortedSetParsing.blockingPop(End.MAX));
    group.row("ZMPOP numkeys key [key ...] <MIN | MAX> [COUNT count]", -4, "write movablekeys key:RW+access+delete",
        KeyRange.COUNTED, "7.0.0",
        "O(K) + O(M*log(N)) where K is the number of provided keys, N being the number of elements in "
            + "the sorted set, and M being the number of elements popped.",
        "Returns the highest- or lowest-scoring members from one or more sorted sets after removing "
            + "them. Deletes the sorted set if the last member was popped.",
        SortedSetParsing.mPop(false));
    group.row("BZMPOP timeout=double numkeys key [key ...] <MIN | MAX> [COUNT count]", -5,
        "write blocking movablekeys key:RW+access+delete @blocking", KeyRange.COUNTED_SECOND, "7.0.0",
        "O(K) + O(M*log(N)) where K is the number of provided keys, N being the number of elements in "
            + "the sorted set, and M being the number of elements popped.",
        "Removes and returns a member by score from one or more sorted sets. Blocks until a member is "
            + "available otherwise. Deletes the sorted set if the last element was popped.",
        SortedSetParsing.mPop(true));
  }

  private static void combinations(CommandGroup group) {
    group.row("ZINTER numkeys key [key ...] [WEIGHTS weight [weight ...]] [AGGREGATE <SUM | MIN | MAX | COUNT>] "
        + "[WITHSCORES]", -3, "readonly merges movablekeys", KeyRange.COUNTED, "6.2.0",
        "O(N*K)+O(M*log(M)) worst case with N being the smallest input sorted set, K being the number of "
            + "input sorted sets and M being the number of elements in the resulting sorted set.",
        "Returns the intersect of multiple sorted sets.",
        SortedSetParsing.combine(SetOperation.INTERSECTION, "zinter"));
    group.row("ZINTERSTORE destination numkeys key [key ...] [WEIGHTS weight [weight ...]] [AGGREGATE <SUM | "
        + "MIN | MAX | COUNT>]", -4, "write merges denyoom movablekeys key:OW+update key:RO+access",
        KeyRange.DESTINATION_AND_COUNTED, "2.0.0",
        "O(N*K)+O(M*log(M)) worst case with N being the smallest input sorted set, K being the number of "
            + "input sorted sets and M being the number of elements in the resulting sorted set.",
        "Stores the intersect of multiple sorted sets in a key.",
        SortedSetParsing.combineStore(SetOperation.INTERSECTION, "zinterstore"));
    group.row("ZUNION numkeys key [key ...] [WEIGHTS weight [weight ...]] [AGGREGATE <SUM | MIN | MAX | COUNT>] "
        + "[WITHSCORES]", -3, "readonly merges movablekeys", KeyRange.COUNTED, "6.2.0",
        "O(N)+O(M*log(M)) with N being the sum of the sizes of the input sorted sets, and M being the "
            + "number of elements in the resulting sorted set.",
        "Returns the union of multiple sorted sets.",
        SortedSetParsing.combine(SetOperation.UNION, "zunion"));
    group.row("ZUNIONSTORE destination numkeys key [key ...] [WEIGHTS weight [weight ...]] [AGGREGATE <SUM | "
        + "MIN | MAX | COUNT>]", -4, "write merges denyoom movablekeys key:OW+update key:RO+access",
        KeyRange.DESTINATION_AND_COUNTED, "2.0.0",
        "O(N)+O(M log(M)) with N being the sum of the sizes of the input sorted sets, and M being the "
            + "number of elements in the resulting sorted set.",
        "Stores the union of multiple sorted sets in a key.",
        SortedSetParsing.combineStore(SetOperation.UNION, "zunionstore"));
    group.row("ZDIFF numkeys key [key ...] [WITHSCORES]", -3, "readonly merges movablekeys", KeyRange.COUNTED, "6.2.0",
        "O(L + (N-K)log(N)) worst case where L is the total number of elements in all the sets, N is the "
            + "size of the first set, and K is the size of the result set.",
        "Returns the difference between multiple sorted sets.",
        SortedSetParsing.combine(SetOperation.DIFFERENCE, "zdiff"));
    group.row("ZDIFFSTORE destination numkeys key [key ...]", -4,
        "write merges denyoom movablekeys key:OW+update key:RO+access", KeyRange.DESTINATION_AND_COUNTED, "6.2.0",
        "O(L + (N-K)log(N)) worst case where L is the total number of elements in all the sets, N is the "
            + "size of the first set, and K is the size of the result set.",
        "Stores the difference of multiple sorted sets in a key.",
        SortedSetParsing.combineStore(SetOperation.DIFFERENCE, "zdiffstore"));
    group.row("ZINTERCARD numkeys key [key ...] [LIMIT limit]", -3, "readonly merges movablekeys", KeyRange.COUNTED,
        "7.0.0", "O(N*K) worst case with N being the smallest input sorted set, K being the number of input "
            + "sorted sets.",
        "Returns the number of members of the intersect of multiple sorted sets.",
        SortedSetParsing::interCard);
  }
}
