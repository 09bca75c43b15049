package dev.torc.protocol.command.table;

import static dev.torc.protocol.command.table.Parsed.resp2;
import static dev.torc.protocol.command.table.Parsed.resp3;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.Draw;
import dev.torc.protocol.collection.IndexRange;
import dev.torc.protocol.collection.MemberRange.ByIndex;
import dev.torc.protocol.collection.MemberRange.ByLex;
import dev.torc.protocol.collection.MemberRange.ByScore;
import dev.torc.protocol.collection.MemberRange.LexBound;
import dev.torc.protocol.collection.ScoreRule;
import dev.torc.protocol.collection.ScoredCombination;
import dev.torc.protocol.collection.ScoredCombination.Aggregate;
import dev.torc.protocol.collection.ScoredMember;
import dev.torc.protocol.collection.Selection;
import dev.torc.protocol.collection.SetOperation;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.CollectionCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.SortedSetCommand;
import dev.torc.protocol.command.SortedSetCommand.End;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class SortedSetCommandTest {
  private static final Bytes K = Bytes.of("k");
  private static final Bytes A = Bytes.of("a");
  private static final Bytes B = Bytes.of("b");
  private static final List<ScoredMember> MEMBERS = List.of(new ScoredMember(A, 1), new ScoredMember(B, 2.5));

  private static Arguments of(String line, Command command) {
    return Arguments.of(line, command);
  }

  private static Command range(Selection selection, boolean withScores) {
    return new SortedSetCommand.Range(K, selection, withScores);
  }

  static Stream<Arguments> ranges() {
    var index = new ByIndex(new IndexRange(0, -1));
    var scores = new ByScore(1, true, Double.POSITIVE_INFINITY, false);
    var lex = new ByLex(LexBound.LEAST, new LexBound.At(B, true));
    return Stream.of(of("ZRANGE k 0 -1 WITHSCORES", range(new Selection(index, false), true)),
        of("ZREVRANGE k 0 -1", range(new Selection(index, true), false)),
        of("ZRANGE k (1 +inf BYSCORE LIMIT 2 3", range(new Selection(scores, false, 2, 3), false)),
        of("ZRANGE k +inf (1 REV BYSCORE", range(new Selection(scores, true), false)),
        of("ZREVRANGEBYSCORE k inf (1", range(new Selection(scores, true), false)),
        of("ZRANGEBYLEX k - (b", range(new Selection(lex, false), false)),
        of("ZREVRANGEBYLEX k (b - LIMIT 0 1", range(new Selection(lex, true, 0, 1), false)),
        of("ZCOUNT k (1 inf", new SortedSetCommand.Count(K, scores)),
        of("ZREMRANGEBYRANK k 0 -1", new SortedSetCommand.RemRange(K, index)),
        of("ZRANGESTORE a k 0 -1 REV", new SortedSetCommand.RangeStore(A, K, new Selection(index, true))));
  }

  static Stream<Arguments> others() {
    var nx = new ScoreRule(true, false, false, false);
    var sum = new ScoredCombination(SetOperation.UNION, List.of(), Aggregate.SUM);
    var max = new ScoredCombination(SetOperation.INTERSECTION, List.of(2.0, -1.0), Aggregate.MAX);
    return Stream.of(of("ZADD k 1 a 2.5 b", new SortedSetCommand.Add(K, MEMBERS, ScoreRule.ANY, false)),
        of("ZADD k ch nx 1 a 2.5 b", new SortedSetCommand.Add(K, MEMBERS, nx, true)),
        of("ZADD k NX INCR 2 a", new SortedSetCommand.IncrBy(K, A, 2, nx)),
        of("ZINCRBY k 2 a", new SortedSetCommand.IncrBy(K, A, 2, ScoreRule.ANY)),
        of("ZREVRANK k a WITHSCORE", new SortedSetCommand.Rank(K, A, true, true)),
        of("ZRANDMEMBER k 2", new SortedSetCommand.RandomMember(K, Optional.of(new Draw(2)), false)),
        of("ZPOPMAX k 0", new SortedSetCommand.Pop(K, End.MAX, OptionalLong.of(0))),
        of("BZPOPMIN a b 0.0011", new SortedSetCommand.BlockingPop(List.of(A, B), End.MIN, 2)),
        of("ZMPOP 2 a b MAX COUNT 3", new SortedSetCommand.MPop(List.of(A, B), End.MAX, 3, OptionalLong.empty())),
        of("BZMPOP 0 1 a MIN", new SortedSetCommand.MPop(List.of(A), End.MIN, 1, OptionalLong.of(0))),
        of("ZUNION 2 a b WITHSCORES", new SortedSetCommand.Combine(sum, List.of(A, B), true)),
        of("ZINTERSTORE k 2 a b WEIGHTS 2 -1 AGGREGATE max", new SortedSetCommand.CombineStore(max, K, List.of(A, B))),
        of("ZINTERCARD 2 a b LIMIT 1", new SortedSetCommand.InterCard(List.of(A, B), 1)));
  }

  @ParameterizedTest
  @MethodSource({"ranges", "others"})
  void wordsBecomeACommand(String line, Command command) {
    assertThat(Parsed.of(line)).isEqualTo(command);
  }

  @ParameterizedTest
  @ValueSource(strings = {"ZADD k NX 1|ERR syntax error", "ZINCRBY k NX a|ERR syntax error",
      "ZADD k NX XX x a|ERR XX and NX options at the same time are not compatible",
      "ZADD k GT LT 1 a|ERR GT, LT, and/or NX options at the same time are not compatible",
      "ZADD k INCR 1 a 2 b|ERR INCR option supports a single increment-element pair",
      "ZADD k nan a|ERR value is not a valid float", "ZRANGE k x 1|ERR value is not an integer or out of range",
      "ZRANGE k 0 1 LIMIT 0 1|ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX",
      "ZRANGE k - + BYLEX WITHSCORES|ERR syntax error, WITHSCORES not supported in combination with BYLEX",
      "ZRANGE k 0 1 REV REV|ERR syntax error", "ZRANGE k x 1 BYSCORE|ERR min or max is not a float",
      "ZRANGEBYLEX k a +|ERR min or max not valid string range item", "ZRANGESTORE a k 0 1 WITHSCORES|ERR syntax error",
      "ZPOPMIN k -1|ERR value is out of range, must be positive", "ZPOPMIN k 1 2|ERR syntax error",
      "BZPOPMIN k x|ERR timeout is not a float or out of range", "BZPOPMIN k -1|ERR timeout is negative",
      "BZPOPMIN k inf|ERR timeout is out of range", "ZMPOP 2 k MIN|ERR syntax error", "ZMPOP 1 k x|ERR syntax error",
      "ZMPOP 0 k MIN|ERR numkeys should be greater than 0", "ZMPOP 1 k MIN COUNT 0|ERR count should be greater than 0",
      "BZMPOP x 0 k MIN|ERR numkeys should be greater than 0",
      "ZRANK k a 1 2|ERR wrong number of arguments for 'zrank' "
          + "command",
      "ZUNION x k|ERR value is not an integer or out of range", "ZUNION 2 k|ERR syntax error",
      "ZDIFFSTORE a 0 k|ERR at least 1 input key is needed for 'zdiffstore' command"})
  void whatCannotRunIsRefusedToTheLetter(String line) {
    int bar = line.indexOf('|');
    assertThat(Parsed.of(line.substring(0, bar))).isEqualTo(new Command.Refused(line.substring(bar + 1)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"ZUNION 2 a b WEIGHTS 1|ERR syntax error", "ZUNION 1 a WEIGHTS x|ERR weight value is not a float",
          "ZDIFF 1 a WEIGHTS 1|ERR syntax error", "ZUNIONSTORE k 1 a WITHSCORES|ERR syntax error",
          "ZINTERCARD 1 a LIMIT -1|ERR LIMIT can't be negative"})
  void theTypesOfTheSourcesAreComparedBeforeTheOptions(String line) {
    int bar = line.indexOf('|');
    var command = (CollectionCommand.ByType) Parsed.of(line.substring(0, bar));
    assertThat(resp2(command.reply(List.of(Optional.of(ValueType.SET))))).isEqualTo("-" + line.substring(bar + 1));
    assertThat(resp2(command.reply(List.of(Optional.of(ValueType.LIST))))).startsWith("-WRONGTYPE ");
  }

  @Test
  void scoresArePairsInResp3AndFlatInResp2() {
    var reply = new SortedSetCommand.Range(K, new Selection(new ByIndex(new IndexRange(0, -1)), true), true)
        .reply(MEMBERS.reversed());
    assertThat(resp2(reply)).isEqualTo("*4 $1 b $3 2.5 $1 a $1 1");
    assertThat(resp3(reply)).isEqualTo("*2 *2 $1 b ,2.5 *2 $1 a ,1");
  }

  @Test
  void aPopIsFlatUnlessItHasACount() {
    var one = MEMBERS.subList(0, 1);
    assertThat(resp3(new SortedSetCommand.Pop(K, End.MIN, OptionalLong.empty()).reply(one))).isEqualTo("*2 $1 a ,1");
    assertThat(resp3(new SortedSetCommand.Pop(K, End.MIN, OptionalLong.of(1)).reply(one))).isEqualTo("*1 *2 $1 a ,1");
    assertThat(resp2(new SortedSetCommand.MPop(List.of(K), End.MIN, 1, OptionalLong.empty()).reply(K, one)))
        .isEqualTo("*2 $1 k *1 *2 $1 a $1 1");
    assertThat(resp3(new SortedSetCommand.BlockingPop(List.of(K), End.MIN, 0).reply(K, MEMBERS.get(0))))
        .isEqualTo("*3 $1 k $1 a ,1");
  }

  @Test
  void aRankIsANumberOrNilAndMayHaveAScore() {
    assertThat(resp2(new SortedSetCommand.Rank(K, A, false, false).reply(0, 1))).isEqualTo(":0");
    assertThat(resp3(new SortedSetCommand.Rank(K, A, true, true).reply(1, 1))).isEqualTo("*2 :1 ,1");
    assertThat(resp2(new SortedSetCommand.Rank(K, K, false, true).absent())).isEqualTo("*-1");
    assertThat(resp2(new SortedSetCommand.Rank(K, K, false, false).absent())).isEqualTo("$-1");
  }

  @Test
  void aMissingScoreIsNil() {
    var scores = List.of(OptionalDouble.of(0.1), OptionalDouble.empty());
    assertThat(resp2(new SortedSetCommand.Score(K, List.of(A, B), true).reply(scores)))
        .isEqualTo("*2 $3 0.1 $-1");
    assertThat(resp3(new SortedSetCommand.Score(K, List.of(A), false).reply(scores.subList(1, 2)))).isEqualTo("_");
  }
}
