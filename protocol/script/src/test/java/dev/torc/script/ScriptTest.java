package dev.torc.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import dev.torc.script.host.End;
import dev.torc.script.host.ScriptFlag;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScriptTest {
  /** The language itself is compared with a real Redis in compat-tests. */
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      return 1.9                                                        | 1
      return 10 / 4 .. ''                                               | 2.5
      return {1, 'two', {3}, false, true}                               | [1, two, [3], nil, 1]
      return ('a=1, b=2'):gsub('(%w)=(%w)', '%2=%1')                    | 1=a, 2=b
      local t = {3, 1, 2} table.sort(t) return table.concat(t, ' ')     | 1 2 3
      return cjson.encode({a = {1, 2}})                                 | {"a":[1,2]}
      return cjson.decode('{"a":[1,2]}').a[2]                           | 2
      return redis.status_reply('FINE')                                 | +FINE
      return redis.error_reply('CODE text')                             | -CODE text
      return {pcall(error, 'x')}                                        | [nil, x]
      """)
  void aValueBecomesAReply(String script, String reply) {
    assertThat(Running.reply(script)).isEqualTo(reply);
  }

  @Test
  void aRaisedErrorNamesTheLineAndTheScript() {
    var script = Script.compile(Bytes.of("local x = {}\nlocal y = x.a.b"));
    var result = script.run(Running.input(List.of()), new MemoryStore());
    assertThat(result)
        .isEqualTo(new ScriptResult(End.RAISED, RespValue.error("ERR user_script:2: attempt to index field"
            + " 'a' (a nil value) script: " + script.sha1() + ", on @user_script:2.")));
  }

  @Test
  void aReturnedErrorIsANormalReply() {
    assertThat(Running.run("return redis.pcall('NOSUCH')")).isEqualTo(new ScriptResult(End.RETURNED,
        RespValue.error("ERR Unknown Redis command called from script")));
    assertThat(Running.run("return redis.call('NOSUCH')").end()).isEqualTo(End.RAISED);
  }

  @Test
  void aTextThatIsNoScriptIsRefusedWithItsPlace() {
    assertThatThrownBy(() -> Script.compile(Bytes.of("return 1 +"))).isInstanceOf(ScriptException.class).hasMessage(
        "ERR Error compiling script (new function): user_script:1: unexpected symbol near '<eof>'");
  }

  @Test
  void theNameIsTheSha1OfTheWholeText() {
    assertThat(Script.compile(Bytes.of("return 1")).sha1()).isEqualTo("e0e1f9fabfc9d4800c877a703b823ac0578ff8db");
  }

  @Test
  void aFirstLineDeclaresFlags() {
    var script = Script.compile(Bytes.of("#!lua flags=no-writes,allow-stale\nreturn undefined"));
    assertThat(script.declaresFlags()).isTrue();
    assertThat(script.flags()).containsExactly(ScriptFlag.NO_WRITES, ScriptFlag.ALLOW_STALE);
    assertThat(((RespValue.Error) script.run(Running.input(List.of()), new MemoryStore()).reply()).text())
        .startsWith("ERR user_script:2: ");
    assertThat(Script.compile(Bytes.of("return 1")).declaresFlags()).isFalse();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"#!lua | ERR Invalid script shebang",
      "#!python$ | ERR Unexpected engine in script shebang: #!python",
      "#!lua flags=x$ | ERR Unexpected flag in script shebang: x", "#!lua x=1$ | ERR Unknown lua shebang option: x=1"})
  void aWrongFirstLineIsRefused(String text, String message) {
    assertThatThrownBy(() -> Script.compile(Bytes.of(text.replace('$', '\n')))).hasMessage(message);
  }

  @Test
  void severalThreadsRunOneScriptWithoutMixingTheirValues() {
    var script = Script.compile(Bytes.of("""
        local t = {}
        for i = 1, 200 do t[ARGV[1] .. i] = i end
        local sum = 0
        for k, v in pairs(t) do assert(k == ARGV[1] .. v) sum = sum + v end
        return ARGV[1] .. sum .. KEYS[1] .. string.format('%05d', #ARGV[1])"""));
    var replies = IntStream.range(0, 2000).parallel().mapToObj(i -> Running.shown(script.run(Running.input(List.of("k"
        + i), "a" + i), new MemoryStore()).reply())).toList();
    assertThat(replies).isEqualTo(IntStream.range(0, 2000)
        .mapToObj(i -> "a" + i + "20100k" + i + "%05d".formatted(("a" + i).length())).toList());
  }

  @Test
  void theSameInputGivesTheSameRun() {
    var script = Script.compile(Bytes.of("""
        local t = {[{}] = 1, [function() end] = 2, [{}] = 3}
        local r = {tostring({}), math.random(1000000), collectgarbage('count') .. ''}
        for _, v in pairs(t) do r[#r + 1] = v end
        return r"""));
    var first = script.run(Running.input(List.of()), new MemoryStore());
    assertThat(first.end()).isEqualTo(End.RETURNED);
    assertThat(script.run(Running.input(List.of()), new MemoryStore())).isEqualTo(first);
  }

  @Test
  void whatARunChangesInTheLibrariesEndsWithIt() {
    assertThat(Running.reply("cjson.encode_number_precision(3) redis.setresp(3) return cjson.encode(1/3)"))
        .isEqualTo("0.333");
    assertThat(Running.reply("return {cjson.encode(1/3), true}")).isEqualTo("[0.33333333333333, 1]");
  }

  @Test
  void theHostGetsCommandsAndLines() {
    var store = new MemoryStore();
    var reply = Running.run("""
        redis.log(redis.LOG_WARNING, 'value', 1.5)
        redis.call('SET', 'k', 0.1)
        return {redis.call('GET', 'k'), redis.acl_check_cmd('GET', 'k'), redis.acl_check_cmd('FLUSHALL')}""", store);
    assertThat(Running.shown(reply.reply())).isEqualTo("[0.10000000000000001, 1, nil]");
    assertThat(store.log).containsExactly("3 value 1.5");
  }

  @Test
  void anExceptionOfTheHostEndsTheRun() {
    var store = new MemoryStore() {
      @Override
      public RespValue call(List<Bytes> words, RespVersion version) {
        throw new IllegalStateException("an unknown key");
      }
    };
    assertThatThrownBy(() -> Running.run("pcall(redis.call, 'GET', 'k') return 'caught'", store))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void compiledCodeHasALimit() {
    var text = Bytes.of(("do local a" + ",a".repeat(199) + " end ").repeat(4_000));
    assertThatThrownBy(() -> Script.compile(text)).hasMessageContaining("the compiled code needs more than");
  }
}
