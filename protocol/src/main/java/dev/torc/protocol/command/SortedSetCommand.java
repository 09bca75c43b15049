package dev.torc.protocol.command;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.Draw;
import dev.torc.protocol.collection.MemberRange;
import dev.torc.protocol.collection.ScoreRule;
import dev.torc.protocol.collection.ScoredCombination;
import dev.torc.protocol.collection.ScoredMember;
import dev.torc.protocol.collection.Selection;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.option.GlobMatcher;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;

/** Commands on sorted sets. */
public sealed interface SortedSetCommand extends CollectionCommand {
  @Override
  default Access access() {
    return Access.READ;
  }

  /** A command about one sorted set. */
  sealed interface OfOneKey extends SortedSetCommand, OneKey {}

  // ---- reads

  /** ZSCORE: the score, or nil. ZMSCORE: an array of them. */
  record Score(Bytes key, List<Bytes> members, boolean isArray) implements OfOneKey {
    /** @param scores in the order of the members; empty for a member that does not exist */
    public RespValue reply(List<OptionalDouble> scores) {
      var replies = scores.stream().map(SortedSetCommand::score).toList();
      return isArray ? RespValue.array(replies) : replies.getFirst();
    }
  }

  /** ZRANGE, ZREVRANGE, ZRANGEBYSCORE, ZREVRANGEBYSCORE, ZRANGEBYLEX, ZREVRANGEBYLEX: the members. */
  record Range(Bytes key, Selection selection, boolean withScores) implements OfOneKey {
    /** @param selected the members of the selection, in its order */
    public RespValue reply(List<ScoredMember> selected) {
      return members(selected, withScores);
    }
  }

  /** ZCOUNT, ZLEXCOUNT: the number of members in the range. */
  record Count(Bytes key, MemberRange range) implements OfOneKey {}

  /**
   * ZRANK, ZREVRANK: the position of the member, or nil.
   *
   * @param isReversed whether the highest score has the position 0
   */
  record Rank(Bytes key, Bytes member, boolean isReversed, boolean withScore) implements OfOneKey {
    /** @param before how many members come before this one */
    public RespValue reply(long before, double score) {
      var rank = RespValue.integer(before);
      return withScore ? RespValue.array(rank, new RespValue.DoubleReply(score)) : rank;
    }

    /** If the key has no such member. */
    public RespValue absent() {
      return withScore ? RespValue.NIL_ARRAY : RespValue.NIL;
    }
  }

  /**
   * ZRANDMEMBER: random members.
   *
   * @param draw empty: the reply is one member or nil, not an array
   */
  record RandomMember(Bytes key, Optional<Draw> draw, boolean withScores) implements OfOneKey {
    /** @param members all members; empty if the key does not exist */
    public RespValue reply(List<ScoredMember> members, RandomGenerator random) {
      if (draw.isPresent()) {
        return members(draw.get().from(members, random), withScores);
      }
      return members.isEmpty() ? RespValue.NIL : RespValue.bulk(members.get(random.nextInt(members.size())).member());
    }
  }

  /** ZCARD: the number of members. */
  record Card(Bytes key) implements OfOneKey {}

  /**
   * ZSCAN: a part of the members, and the cursor of the next part.
   *
   * @param cursor unsigned; 0 starts a new scan
   * @param pattern empty for all members
   * @param count about how many members to examine, at least 1
   */
  record Scan(Bytes key, long cursor, Optional<Glob> pattern, long count) implements OfOneKey {
    /**
     * @param members all that were examined, in any order
     * @param next 0 if there are no more
     */
    public RespValue reply(List<ScoredMember> members, long next) {
      var found = new ArrayList<RespValue>();
      var matcher = new GlobMatcher();
      for (var member : matcher.filter(pattern, members, ScoredMember::member)) {
        found.add(RespValue.bulk(member.member()));
        found.add(RespValue.bulk(new RespValue.DoubleReply(member.score()).text()));
      }
      return matcher.orError(RespValue.array(RespValue.bulk(Long.toUnsignedString(next)), RespValue.array(found)));
    }
  }

  /** ZINTER, ZUNION, ZDIFF: the members of the result. The keys may be plain sets, too. */
  record Combine(ScoredCombination combination, List<Bytes> keys, boolean withScores) implements SortedSetCommand {}

  /**
   * ZINTERCARD: the number of members that are in all keys. The keys may be plain sets, too.
   *
   * @param limit the greatest number that matters; 0 for none
   */
  record InterCard(List<Bytes> keys, long limit) implements SortedSetCommand {}

  // ---- writes

  /** A command that changes sorted sets. */
  sealed interface Update extends SortedSetCommand {
    @Override
    default Access access() {
      return Access.WRITE;
    }
  }

  /**
   * ZADD without INCR: the number of new members.
   *
   * @param members if one is named twice, both scores are set, one after the other
   * @param countsChanges whether members whose score changes count, too
   */
  record Add(Bytes key, List<ScoredMember> members, ScoreRule rule, boolean countsChanges)
      implements
        OfOneKey,
        Update {}

  /**
   * ZINCRBY, and ZADD with INCR: the new score; nil if the rule does not allow it. A member that does not exist counts
   * as 0. Without a number as the result, the reply is
   * {@link dev.torc.protocol.command.error.Errors#SCORE_NOT_A_NUMBER}.
   */
  record IncrBy(Bytes key, Bytes member, double by, ScoreRule rule) implements OfOneKey, Update {
    public RespValue reply(OptionalDouble score) {
      return score(score);
    }
  }

  /** ZREM: the number of members that existed. */
  record Rem(Bytes key, List<Bytes> members) implements OfOneKey, Update {}

  /** ZREMRANGEBYRANK, ZREMRANGEBYSCORE, ZREMRANGEBYLEX: the number of removed members. */
  record RemRange(Bytes key, MemberRange range) implements OfOneKey, Update {}

  /** ZRANGESTORE: replaces the destination, whatever its type, and returns the number of its members. */
  record RangeStore(Bytes destination, Bytes source, Selection selection) implements Update {
    @Override
    public List<Bytes> keys() {
      return List.of(destination, source);
    }
  }

  /**
   * ZINTERSTORE, ZUNIONSTORE, ZDIFFSTORE: replaces the destination, whatever its type, and returns the number of its
   * members. An empty result deletes it. The sources may be plain sets, too.
   */
  record CombineStore(ScoredCombination combination, Bytes destination, List<Bytes> sources) implements Update {
    @Override
    public List<Bytes> keys() {
      return Command.keys(destination, sources);
    }
  }

  // ---- pops

  /** Which members a pop removes. */
  enum End {
    /** The lowest scores. */
    MIN,
    /** The highest scores. */
    MAX
  }

  /**
   * ZPOPMIN, ZPOPMAX: removes members and returns them with their scores.
   *
   * @param count at least 0. Empty: one member, and the reply is flat in RESP3, too
   */
  record Pop(Bytes key, End end, OptionalLong count) implements OfOneKey, Update {
    public RespValue reply(List<ScoredMember> removed) {
      var replies = membersAndScores(removed);
      return count.isPresent() ? new RespValue.Pairs(replies) : RespValue.array(replies);
    }
  }

  /**
   * ZMPOP, BZMPOP: removes members of the first sorted set that is not empty.
   *
   * @param waitMillis how long to wait for a member; 0 without a limit. Empty: the command does not wait
   */
  record MPop(List<Bytes> keys, End end, long count, OptionalLong waitMillis)
      implements
        Update,
        BlockingCommand {
    /** The reply if all keys are empty, and the time is over. */
    public static final RespValue NOTHING = RespValue.NIL_ARRAY;

    public RespValue reply(Bytes key, List<ScoredMember> removed) {
      return RespValue.array(RespValue.bulk(key),
          RespValue.array(new RespValue.Pairs(membersAndScores(removed)).nested()));
    }
  }

  /**
   * BZPOPMIN, BZPOPMAX: removes a member of the first sorted set that is not empty.
   *
   * @param timeoutMillis how long to wait for a member; 0 without a limit
   */
  record BlockingPop(List<Bytes> keys, End end, long timeoutMillis) implements Update, BlockingCommand {
    /** The reply if the time is over. */
    public static final RespValue NOTHING = RespValue.NIL_ARRAY;

    @Override
    public OptionalLong waitMillis() {
      return OptionalLong.of(timeoutMillis);
    }

    public RespValue reply(Bytes key, ScoredMember removed) {
      return RespValue.array(RespValue.bulk(key), RespValue.bulk(removed.member()), score(removed));
    }
  }

  private static RespValue score(ScoredMember member) {
    return new RespValue.DoubleReply(member.score());
  }

  private static RespValue score(OptionalDouble score) {
    return score.isPresent() ? new RespValue.DoubleReply(score.getAsDouble()) : RespValue.NIL;
  }

  /** The reply of ZRANGE, which other commands share. */
  static RespValue members(List<ScoredMember> members, boolean withScores) {
    return withScores
        ? new RespValue.Pairs(membersAndScores(members))
        : RespValue.array(members.stream().map(member -> RespValue.bulk(member.member())).toList());
  }

  private static List<RespValue> membersAndScores(List<ScoredMember> members) {
    var replies = new ArrayList<RespValue>(2 * members.size());
    for (var member : members) {
      replies.add(RespValue.bulk(member.member()));
      replies.add(score(member));
    }
    return replies;
  }
}
