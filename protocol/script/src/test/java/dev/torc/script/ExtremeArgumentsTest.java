package dev.torc.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespValue;
import dev.torc.script.host.End;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A number that does not fit an index gives a result or an error of Lua, and never an exception of Java. */
class ExtremeArgumentsTest {
  /** The format of {@code struct}, {@code b}, is also a pattern that the longer text matches. */
  private static final List<String> ARGUMENTS = List.of("'abcdef'", "'b'", "{1, 2, 3}", "2", "-1", "2^31 - 1", "2^31",
      "2^31 + 2^27", "-2^31", "2^32 + 2", "2^63", "0/0");

  static Stream<String> functions() {
    var names = (RespValue.Array) Running.run("""
        local names = {'error', 'getfenv', 'select', 'tonumber', 'unpack'}
        for _, library in ipairs({'bit', 'cmsgpack', 'math', 'string', 'struct', 'table'}) do
          for name, value in pairs(_G[library]) do
            if type(value) == 'function' then names[#names + 1] = library .. '.' .. name end
          end
        end
        return names""").reply();
    return names.items().stream().map(Running::shown);
  }

  @ParameterizedTest
  @MethodSource("functions")
  void aFunctionAnswersAnyThreeArguments(String function) {
    for (var first : ARGUMENTS) {
      for (var second : ARGUMENTS) {
        for (var third : ARGUMENTS) {
          var call = "%s(%s, %s, %s)".formatted(function, first, second, third);
          var script = Script.compile(Bytes.of(call));
          assertThatCode(() -> script.run(Running.input(List.of()), new MemoryStore(2))).as(call)
              .doesNotThrowAnyException();
        }
      }
    }
  }

  @Test
  void aPartThatBeginsAfterTheTextIsEmpty() {
    var result = Running.run("local s = 'abcdef' return {#s:sub(2^31), #s:sub(2^31 + 2^27, 100), #s:sub(2^32 + 2, 3)}");
    assertThat(result.end()).isEqualTo(End.RETURNED);
    assertThat(Running.shown(result.reply())).isEqualTo("[0, 0, 0]");
  }
}
