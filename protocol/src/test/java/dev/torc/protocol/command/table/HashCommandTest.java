package dev.torc.protocol.command.table;

import static dev.torc.protocol.command.table.Parsed.resp2;
import static dev.torc.protocol.command.table.Parsed.resp3;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.Draw;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.CollectionCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.HashCommand;
import dev.torc.protocol.command.HashCommand.Field;
import dev.torc.protocol.command.HashCommand.FieldRule;
import dev.torc.protocol.command.HashCommand.RandomField;
import dev.torc.protocol.command.option.ExpireRule;
import dev.torc.protocol.command.option.Expiry;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.option.TtlForm;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class HashCommandTest {
  private static final Bytes K = Bytes.of("k");
  private static final Bytes A = Bytes.of("a");
  private static final Bytes B = Bytes.of("b");
  private static final List<Field> FIELDS = List.of(new Field(A, Bytes.of("1")), new Field(B, Bytes.of("2")));

  private static Arguments of(String line, Command command) {
    return Arguments.of(line, command);
  }

  static Stream<Arguments> commands() {
    return Stream.of(of("hGet k a", new HashCommand.Get(K, A)), of("HMGET k a b a", new HashCommand.MGet(K, List.of(A,
        B, A))), of("HSET k a 1 b 2", new HashCommand.Set(K, FIELDS, true)), of("HMSET k a 1 b 2",
            new HashCommand.Set(K, FIELDS, false)),
        of("HSETNX k a b", new HashCommand.SetNx(K, A, B)), of("HDEL k a b", new HashCommand.Del(K, List.of(A, B))),
        of("HINCRBY k a -7", new HashCommand.IncrBy(K, A, -7)),
        of("HINCRBYFLOAT k a 3.0e3", new HashCommand.IncrByFloat(K, A, new BigDecimal("3.0e3"))),
        of("HRANDFIELD k", new RandomField(K, Optional.empty(), false)),
        of("HRANDFIELD k -3 withvalues", new RandomField(K, Optional.of(new Draw(-3)), true)),
        of("HSCAN k 5 NOVALUES MATCH a* COUNT 7", new HashCommand.Scan(K, 5, Optional.of(Glob.of("a*")), 7, true)),
        of("HSCAN k 0 MATCH *", new HashCommand.Scan(K, 0, Optional.empty(), 10, false)));
  }

  static Stream<Arguments> expiries() {
    var gt = new ExpireRule(false, false, true, false);
    return Stream.of(
        of("HEXPIRE k 10 FIELDS 1 a", new HashCommand.Expire(K, new Expiry.In(10_000), ExpireRule.ANY, List.of(A))),
        of("HPEXPIREAT k 10 FIELDS 2 a b gt", new HashCommand.Expire(K, new Expiry.At(10), gt, List.of(A, B))),
        of("HPERSIST k FIELDS 1 a", new HashCommand.Persist(K, List.of(A))),
        of("HPTTL k fields 2 a b", new HashCommand.Ttl(K, TtlForm.MILLIS_LEFT, List.of(A, B))),
        of("HGETDEL k FIELDS 1 a", new HashCommand.GetDel(K, List.of(A))),
        of("HGETEX k FIELDS 1 a", new HashCommand.GetEx(K, Optional.empty(), List.of(A))),
        of("HGETEX k PERSIST FIELDS 1 a", new HashCommand.GetEx(K, Optional.of(Expiry.NONE), List.of(A))),
        of("HGETEX k FIELDS 1 a EXAT 9", new HashCommand.GetEx(K, Optional.of(new Expiry.At(9000)), List.of(A))),
        of("HSETEX k FIELDS 2 a 1 b 2", new HashCommand.SetEx(K, FieldRule.ALWAYS, Expiry.NONE, FIELDS)),
        of("HSETEX k KEEPTTL FXX FIELDS 2 a 1 b 2",
            new HashCommand.SetEx(K, FieldRule.FXX, Expiry.KEEP_TTL, FIELDS)));
  }

  @ParameterizedTest
  @MethodSource({"commands", "expiries"})
  void wordsBecomeACommand(String line, Command command) {
    assertThat(Parsed.of(line)).isEqualTo(command);
  }

  @ParameterizedTest
  @ValueSource(strings = {"HSET k a 1 b|ERR wrong number of arguments for 'hset' command",
      "HMSET k a 1 b|ERR wrong number of arguments for 'hmset' command",
      "HINCRBY k a 1.5|ERR value is not an integer or out of range",
      "HINCRBYFLOAT k a x|ERR value is not a valid float",
      "HINCRBYFLOAT k a -inf|ERR value is NaN or Infinity",
      "HRANDFIELD k x|ERR value is not an integer or out of range",
      "HRANDFIELD k -9223372036854775808|ERR value is out of range, value must between -9223372036854775807 and "
          + "9223372036854775807",
      "HRANDFIELD k -9223372036854775807 WITHVALUES|ERR value is out of range", "HRANDFIELD k 1 foo|ERR syntax error",
      "HRANDFIELD k -1000001|ERR count -1000001 is not allowed, allowed is -1000000 and more",
      "HSCAN k x MATCH|ERR invalid cursor", "HSETEX k FIELDS 2 a 1|ERR wrong number of arguments",
      "HSETEX k FIELDS 0 a 1|ERR invalid number of fields", "HSETEX k FIELDS 1 a 1 b|ERR unknown argument: b",
      "HSETEX k FNX FXX FIELDS 1 a 1|ERR Only one of FXX or FNX arguments can be specified",
      "HSETEX k EX 1 KEEPTTL FIELDS 1 a 1|ERR Only one of EX, PX, EXAT, PXAT or KEEPTTL arguments can be specified",
      "HSETEX k FIELDS 1 a 1 PX|ERR missing expire time", "HSETEX k KEEPTTL FNX FIELDS x|ERR invalid number of fields",
      "HSETEX k EX 10 FNX FIELDS|ERR wrong number of arguments for 'hsetex' command"})
  void whatCannotRunIsRefusedToTheLetter(String line) {
    int bar = line.indexOf('|');
    assertThat(Parsed.of(line.substring(0, bar))).isEqualTo(new Command.Refused(line.substring(bar + 1)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"HEXPIRE k x FIELDS 1 a|ERR value is not an integer or out of range",
      "HEXPIRE k -1 FIELDS 1 a|ERR invalid expire time, must be >= 0",
      "HPEXPIRE k 70368744177664 FIELDS 1 a|ERR invalid expire time in 'hpexpire' command",
      "HEXPIREAT k 70368744178 FIELDS 1 a|ERR invalid expire time in 'hexpireat' command",
      "HEXPIRE k 1 FIELDS 0 a|ERR Parameter `numFields` should be greater than 0",
      "HEXPIRE k 1 FIELDS 2 a|ERR wrong number of arguments", "HEXPIRE k 1 FIELDS 1 a b|ERR unknown argument: b",
      "HEXPIRE k 1 NX XX FIELDS 1 a|ERR Multiple condition flags specified",
      "HEXPIRE k 1 NX XX NX|ERR missing FIELDS argument",
      "HEXPIRE k 1 NX FIELDS 1|ERR FIELDS requires at least numfields and one field argument",
      "HEXPIRE k 1 FIELDS 1 a FIELDS|ERR FIELDS keyword specified multiple times",
      "HTTL k FOO 1 a|ERR Mandatory argument FIELDS is missing or not at the right position",
      "HTTL k FIELDS 0 a|ERR Number of fields must be a positive integer",
      "HGETDEL k FIELDS 2 a|ERR The `numfields` parameter must match the number of arguments",
      "HGETEX k KEEPTTL FIELDS 1 a|ERR unknown argument: KEEPTTL",
      "HGETEX k PERSIST EX 1 FIELDS 1 a|ERR Only one of EX, PX, EXAT, PXAT or PERSIST arguments can be specified"})
  void theTypeOfTheKeyIsComparedBeforeTheWordsAboutExpiries(String line) {
    int bar = line.indexOf('|');
    var command = (CollectionCommand.ByType) Parsed.of(line.substring(0, bar));
    var error = "-" + line.substring(bar + 1);
    assertThat(resp2(command.reply(List.of(Optional.empty())))).isEqualTo(error);
    assertThat(resp2(command.reply(List.of(Optional.of(ValueType.HASH))))).isEqualTo(error);
    assertThat(resp2(command.reply(List.of(Optional.of(ValueType.STRING))))).startsWith("-WRONGTYPE ");
  }

  @Test
  void optionsOfAScanAreReadOnlyIfTheKeyExists() {
    var command = (CollectionCommand.ByType) Parsed.of("HSCAN k 0 COUNT 0");
    assertThat(resp2(command.reply(List.of(Optional.empty())))).isEqualTo("*2 $1 0 *0");
    assertThat(resp2(command.reply(List.of(Optional.of(ValueType.HASH))))).isEqualTo("-ERR syntax error");
  }

  @Test
  void aReplyOfNamedFieldsKeepsTheirOrder() {
    var values = List.of(Optional.of(Bytes.of("xyz")), Optional.<Bytes>empty());
    assertThat(resp2(new HashCommand.MGet(K, List.of(A, B)).reply(values))).isEqualTo("*2 $3 xyz $-1");
    assertThat(resp2(new HashCommand.StrLen(K, A).reply(Optional.of(3)))).isEqualTo(":3");
    assertThat(resp2(new HashCommand.Exists(K, A).reply(Optional.empty()))).isEqualTo(":0");
  }

  @Test
  void aWholeHashIsAMapAndItsPartsAreArrays() {
    var random = new SplittableRandom(1);
    assertThat(resp3(new HashCommand.GetAll(K).reply(FIELDS, random))).isEqualTo("%2 $1 a $1 1 $1 b $1 2");
    assertThat(resp3(new HashCommand.Names(K).reply(FIELDS, random))).isEqualTo("*2 $1 a $1 b");
    assertThat(resp3(new HashCommand.Values(K).reply(FIELDS, random))).isEqualTo("*2 $1 1 $1 2");
    var drawn = new RandomField(K, Optional.of(new Draw(9)), true).reply(FIELDS, random);
    assertThat(resp2(drawn)).isEqualTo("*4 $1 a $1 1 $1 b $1 2");
    assertThat(resp3(drawn)).isEqualTo("*2 *2 $1 a $1 1 *2 $1 b $1 2");
    assertThat(resp3(new RandomField(K, Optional.empty(), false).reply(List.of(), random))).isEqualTo("_");
  }

  @Test
  void aScanFiltersNamesAndReturnsTheUnsignedCursor() {
    var scan = new HashCommand.Scan(K, 0, Optional.of(Glob.of("b*")), 10, false);
    assertThat(resp2(scan.reply(FIELDS, -1))).isEqualTo("*2 $20 18446744073709551615 *2 $1 b $1 2");
  }

  /** Redis rounds the seconds of a field up. */
  @ParameterizedTest
  @ValueSource(strings = {"SECONDS_LEFT|:11", "MILLIS_LEFT|:10001", "UNIX_SECONDS|:16", "UNIX_MILLIS|:15001"})
  void theTimeLeftIsRoundedUp(String line) {
    int bar = line.indexOf('|');
    var ttl = new HashCommand.Ttl(K, TtlForm.valueOf(line.substring(0, bar)), List.of(A, B, K));
    var expiries = List.of(OptionalLong.of(15_001), OptionalLong.of(0), OptionalLong.empty());
    assertThat(resp2(ttl.reply(expiries, 5_000))).isEqualTo("*3 " + line.substring(bar + 1) + " :-1 :-2");
  }

  @Test
  void fieldsAreSetOnlyIfAllOrNoneOfThemExist() {
    assertThat(FieldRule.FNX.allows(0, 2)).isTrue();
    assertThat(FieldRule.FNX.allows(1, 2)).isFalse();
    assertThat(FieldRule.FXX.allows(1, 2)).isFalse();
    assertThat(FieldRule.FXX.allows(2, 2)).isTrue();
    assertThat(FieldRule.ALWAYS.allows(1, 2)).isTrue();
  }
}
