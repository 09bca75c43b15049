package dev.torc.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.protocol.Bytes;
import dev.torc.script.code.CodeLimit;
import dev.torc.script.host.ScriptFlag;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The texts of errors are compared with a real Redis in compat-tests. */
class FunctionLibraryTest {
  private static final FunctionLibrary LIBRARY = load("""
      #!lua name=mine
      local calls = 0
      redis.register_function('count', function(keys, args)
        calls = calls + 1
        return {calls, keys[1], args[1], #keys, #args}
      end)
      redis.register_function{function_name='look', callback=function(keys) return redis.call('GET', keys[1]) end,
        flags={'no-writes'}, description='reads a key'}
      """);

  private static FunctionLibrary load(String text) {
    return FunctionLibrary.load(Bytes.of(text), CodeLimit.NEW, Running.input(List.of()), new MemoryStore());
  }

  private static String call(String function, List<String> keys, String... arguments) {
    return Running.shown(LIBRARY.call(function, Running.input(keys, arguments), new MemoryStore()).reply());
  }

  @Test
  void theCodeOfALibraryNamesItsFunctions() {
    assertThat(LIBRARY.name()).isEqualTo("mine");
    assertThat(LIBRARY.functions().stream().map(FunctionLibrary.Function::name)).containsExactly("count", "look");
    assertThat(LIBRARY.functions().getLast().flags()).containsExactly(ScriptFlag.NO_WRITES);
    assertThat(LIBRARY.functions().getLast().description()).isEqualTo(Optional.of(Bytes.of("reads a key")));
  }

  @Test
  void aFunctionGetsItsKeysAndArgumentsAndNothingFromEarlierCalls() {
    assertThat(call("count", List.of("k"), "a", "b")).isEqualTo("[1, k, a, 1, 2]");
    assertThat(call("count", List.of(), "a")).isEqualTo("[1]");
    assertThat(call("look", List.of("none"))).isEqualTo("nil");
  }

  @Test
  void codeThatRegistersNothingOrRunsForeverIsNoLibrary() {
    assertThatThrownBy(() -> load("#!lua name=a\nlocal x = 1")).hasMessage("ERR No functions registered");
    assertThatThrownBy(() -> FunctionLibrary.load(Bytes.of("#!lua name=a\nwhile true do end"), CodeLimit.NEW,
        Running.input(List.of()), new MemoryStore(0)))
        .hasMessage("ERR Error registering functions: ERR FUNCTION LOAD timeout");
  }

  @Test
  void registeredFunctionsCountAgainstTheMemory() {
    var loop = "#!lua name=a\nlocal s = 'x' for i = 1, 16 do s = s .. s end for i = 1, 200 do local own = s .. i ";
    var described = Bytes
        .of(loop + "redis.register_function{function_name='f' .. i, callback=function() end, description=own} end");
    var enclosed = Bytes.of(loop + "redis.register_function('f' .. i, function() return own end) end");
    for (var text : List.of(described, enclosed)) {
      assertThatThrownBy(() -> loadWithin(text, 1 << 20)).hasMessageContaining("bytes of memory");
    }
    var large = loadWithin(described, 64 << 20);
    assertThatThrownBy(() -> FunctionLibraries.NONE.with(large, false)).hasMessageContaining("names and descriptions");
  }

  private static FunctionLibrary loadWithin(Bytes text, long memoryBytes) {
    var input = new ScriptInput(List.of(), List.of(), ScriptInput.FIRST_SEED, memoryBytes);
    return FunctionLibrary.load(text, CodeLimit.NEW, input, new MemoryStore());
  }

  @Test
  void theCompiledCodeOfAllLibrariesHasALimit() {
    var code = ("do local a" + ",a".repeat(199) + " end ").repeat(2_200);
    var first = load("#!lua name=a\nredis.register_function('a', function() " + code + "end)");
    var second = load("#!lua name=b\nredis.register_function('b', function() " + code + "end)");
    var one = FunctionLibraries.NONE.with(first, false).with(first, true);
    assertThatThrownBy(() -> one.with(second, false)).hasMessageContaining("the compiled code needs more than");
    assertThat(FunctionLibraries.stored(List.of(first, second)).with(second, true).functions()).isEqualTo(2);
  }

  @Test
  void twoLibrariesCannotHaveAFunctionOfTheSameName() {
    var one = FunctionLibraries.NONE.with(LIBRARY, false);
    assertThat(one.find(Bytes.of("COUNT")).orElseThrow().library()).isSameAs(LIBRARY);
    assertThatThrownBy(() -> one.with(LIBRARY, false)).hasMessage("ERR Library 'mine' already exists");
    assertThat(one.with(LIBRARY, true).all()).containsExactly(LIBRARY);
    var other = load("#!lua name=other\nredis.register_function('Look', function() end)");
    assertThatThrownBy(() -> one.with(other, false)).hasMessage("ERR Function Look already exists");
    assertThat(one.delete("mine").with(other, false).functions()).isOne();
    assertThatThrownBy(() -> one.delete("other")).hasMessage("ERR Library not found");
  }

  @Test
  void aFunctionMayMoveBetweenLibrariesThatAreReplacedTogether() {
    var other = load("#!lua name=other\nredis.register_function('look', function() end)");
    var mine = load("#!lua name=mine\nredis.register_function('count', function() end)");
    var known = FunctionLibraries.NONE.with(LIBRARY, false);
    assertThat(known.withoutReplacedBy(List.of(other.text())).all()).containsExactly(LIBRARY);
    var rest = known.withoutReplacedBy(List.of(other.text(), mine.text()));
    assertThat(rest.with(other, true).with(mine, true).all()).containsExactly(other, mine);
  }
}
