package dev.torc.protocol.command.table;

import static dev.torc.protocol.command.table.Parsed.resp2;
import static dev.torc.protocol.command.table.Parsed.resp3;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.IndexRange;
import dev.torc.protocol.collection.PositionSearch;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.CollectionCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.ListCommand;
import dev.torc.protocol.command.ListCommand.Side;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ListCommandTest {
  private static final Bytes K = Bytes.of("k");
  private static final Bytes A = Bytes.of("a");
  private static final Bytes B = Bytes.of("b");
  private static final OptionalLong NO_WAIT = OptionalLong.empty();

  private static Arguments of(String line, Command command) {
    return Arguments.of(line, command);
  }

  static Stream<Arguments> commands() {
    return Stream.of(of("LPUSH k a b", new ListCommand.Push(K, Side.LEFT, List.of(A, B), false)),
        of("RPUSHX k a", new ListCommand.Push(K, Side.RIGHT, List.of(A), true)),
        of("LRANGE k 0 -1", new ListCommand.Range(K, new IndexRange(0, -1))),
        of("LTRIM k 1 2", new ListCommand.Trim(K, new IndexRange(1, 2))),
        of("LINDEX k -1", new ListCommand.Index(K, -1)), of("LSET k 0 a", new ListCommand.Set(K, 0, A)),
        of("LINSERT k before a b", new ListCommand.Insert(K, true, A, B)),
        of("LREM k -2 a", new ListCommand.Rem(K, new PositionSearch(A, -1, 2, 0))),
        of("LPOS k a", new ListCommand.Position(K, PositionSearch.first(A), false)),
        of("LPOS k a COUNT 0 RANK -2 MAXLEN 9", new ListCommand.Position(K, new PositionSearch(A, -2, 0, 9), true)));
  }

  static Stream<Arguments> pops() {
    return Stream.of(of("LPOP k", new ListCommand.Pop(K, Side.LEFT, OptionalLong.empty())),
        of("RPOP k 3", new ListCommand.Pop(K, Side.RIGHT, OptionalLong.of(3))),
        of("BLPOP a b 0", new ListCommand.BlockingPop(List.of(A, B), Side.LEFT, 0)),
        of("LMPOP 2 a b RIGHT COUNT 3", new ListCommand.MPop(List.of(A, B), Side.RIGHT, 3, NO_WAIT)),
        of("BLMPOP 1.5 1 a LEFT", new ListCommand.MPop(List.of(A), Side.LEFT, 1, OptionalLong.of(1500))),
        of("LMOVE a b LEFT RIGHT", new ListCommand.Move(A, B, Side.LEFT, Side.RIGHT, NO_WAIT)),
        of("RPOPLPUSH a b", new ListCommand.Move(A, B, Side.RIGHT, Side.LEFT, NO_WAIT)),
        of("BRPOPLPUSH a b 1", new ListCommand.Move(A, B, Side.RIGHT, Side.LEFT, OptionalLong.of(1000))),
        of("BLMOVE a b LEFT LEFT 1", new ListCommand.Move(A, B, Side.LEFT, Side.LEFT, OptionalLong.of(1000))));
  }

  @ParameterizedTest
  @MethodSource({"commands", "pops"})
  void wordsBecomeACommand(String line, Command command) {
    assertThat(Parsed.of(line)).isEqualTo(command);
  }

  @ParameterizedTest
  @ValueSource(strings = {"LRANGE k x 1|ERR value is not an integer or out of range",
      "LREM k x a|ERR value is not an integer or out of range", "LINSERT k x a b|ERR syntax error",
      "LPOP k 1 2|ERR wrong number of arguments for 'lpop' command",
      "RPOP k -1|ERR value is out of range, must be positive", "LMOVE a b LEFT x|ERR syntax error",
      "LPOS k a RANK 0|ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use "
          + "negative to start from the end of the list",
      "LPOS k a COUNT -1|ERR COUNT can't be negative", "LPOS k a MAXLEN -1|ERR MAXLEN can't be negative",
      "LPOS k a FOO 1|ERR syntax error", "LMPOP 0 k LEFT|ERR numkeys should be greater than 0",
      "LMPOP 1 k LEFT COUNT 0|ERR count should be greater than 0", "BLMPOP x 1 k MIN|ERR syntax error",
      "BLPOP k x|ERR timeout is not a float or out of range", "BLMOVE a b LEFT RIGHT -1|ERR timeout is negative"})
  void whatCannotRunIsRefusedToTheLetter(String line) {
    int bar = line.indexOf('|');
    assertThat(Parsed.of(line.substring(0, bar))).isEqualTo(new Command.Refused(line.substring(bar + 1)));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"LINDEX k x|$-1", "LSET k x a|-ERR no such key"})
  void anIndexIsReadOnlyIfTheKeyExists(String line, String absent) {
    var command = (CollectionCommand.ByType) Parsed.of(line);
    assertThat(resp2(command.reply(List.of(Optional.empty())))).isEqualTo(absent);
    assertThat(resp2(command.reply(List.of(Optional.of(ValueType.LIST)))))
        .isEqualTo("-ERR value is not an integer or out of range");
  }

  @Test
  void aPopTellsAnEmptyAnswerFromNoList() {
    var one = new ListCommand.Pop(K, Side.LEFT, OptionalLong.empty());
    var some = new ListCommand.Pop(K, Side.LEFT, OptionalLong.of(0));
    assertThat(resp2(one.reply(List.of(), false))).isEqualTo("$-1");
    assertThat(resp2(some.reply(List.of(), false))).isEqualTo("*-1");
    assertThat(resp2(some.reply(List.of(), true))).isEqualTo("*0");
    assertThat(resp3(one.reply(List.of(A), true))).isEqualTo("$1 a");
  }

  @Test
  void theNilOfAMoveThatWaitedIsAnArray() {
    assertThat(resp2(new ListCommand.Move(A, B, Side.LEFT, Side.LEFT, NO_WAIT).nothing())).isEqualTo("$-1");
    assertThat(resp2(new ListCommand.Move(A, B, Side.LEFT, Side.LEFT, OptionalLong.of(1)).nothing()))
        .isEqualTo("*-1");
  }
}
