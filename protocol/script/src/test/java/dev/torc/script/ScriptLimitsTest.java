package dev.torc.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.script.host.End;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A run ends when its time or its memory is over, whatever the script does. */
class ScriptLimitsTest {
  private static final int TURNS = 10;

  @ParameterizedTest
  @ValueSource(strings = {" flags=", ",no-writes"})
  void theWordsOfAFirstLineAreLimited(String word) {
    var script = "#!lua flags=no-writes" + word.repeat(FirstLine.MAX_WORDS) + "\nreturn 1";
    assertThatThrownBy(() -> Running.run(script)).hasMessageContaining("Unexpected flag");
  }

  @ParameterizedTest
  @ValueSource(strings = {"while true do end", "repeat until false", "for i = 1, 1e18 do end",
      "for i = 2, 1, 0 do end", "local function f() return f() end f()", "while true do pcall(error) end",
      "while true do pcall(function() while true do end end) end",
      "local t = setmetatable({}, {__index = function(t, k) return t[k + 1] end}) "
          + "while true do pcall(function() return t[1] end) end",
      "local function f(...) return f(1, ...) end f()",
      "return ('a'):rep(30):match(('a?'):rep(30) .. ('a'):rep(30))",
      "return ('a'):rep(20000):find('.-.-.-b')", "return ('a'):rep(1000):gsub('', ('%0'):rep(1e4))",
      "local s = ('a'):rep(20000) return s:find(('a'):rep(10000) .. 'b', 1, true), s:gsub('a*b', '')",
      "local t = {} for i = 1, 5000 do t[i] = i end while true do table.sort(t, function(a, b) return a > b end) end",
      "local t = {} for i = 1, 5000 do t[i] = i end while true do table.concat(t) end",
      "local t = {} for i = 1, 5000 do t[i] = i end while true do table.insert(t, 1, 0) table.remove(t, 1) end",
      "while true do local s = ('x'):rep(1e5) end", "local s = ('x'):rep(1e5) while true do local t = s:upper() end",
      "local s = ('x'):rep(1e5) while true do local t = s == s .. '' end",
      "local s = '[' .. ('1,'):rep(1e4) .. '1]' while true do cjson.encode(cjson.decode(s)) end",
      "local s = cmsgpack.pack({1, {2}}) while true do cmsgpack.unpack(s) end",
      "local f = coroutine.wrap(function() while true do coroutine.yield() end end) while true do f() end",
      "while true do loadstring('return 1')() end", "for k in function() return 1 end do end",
      "while true do redis.sha1hex('x') end"})
  void aRunEndsWhenItsTimeIsOver(String script) {
    assertThat(Running.run(script, new MemoryStore(TURNS)).end()).isEqualTo(End.TIME);
  }

  @ParameterizedTest
  @ValueSource(strings = {"local s = 'x' while true do s = s .. s end", "return string.rep('x', 1e9)",
      "return ('x'):rep(2^31 - 1)", "local t = {} while true do t[#t + 1] = #t end",
      "local t = {} while true do t[#t + 1] = {} end", "local t = {} while true do t = {t} end",
      "local t = {} for i = 1, 1e9 do t['k' .. i] = i end", "local t = {} for i = 1, 1e9 do t[i / 2] = i end",
      "local f = function() end while true do local g = f f = function() return g end end",
      "local t = {} while true do t[#t + 1] = coroutine.create(function() end) end",
      "local t = {} while true do t[#t + 1] = ('x'):rep(1e4) end",
      "local t, name = {}, ('x'):rep(1e5) for i = 1, 200 do t[i] = loadstring('', name) end",
      "local t = {} while true do t[#t + 1] = loadstring('return 1, 2, 3') end",
      "local t = {} for i = 1, 200 do t[i] = loadstring('--' .. ('x'):rep(1e4)) end",
      "local t = {} for i = 1, 200 do t[i] = loadstring('local ' .. ('x'):rep(1e4), 'name') end",
      "local t = {} for i = 1, 200 do t[i] = loadstring('return [[' .. ('x'):rep(1e4) .. ']]')() end",
      "local s = ('x'):rep(3e5) redis.pcall('xadd', 'k', '*', s, s, s, s)",
      "return cjson.decode('[' .. ('[],'):rep(1e4) .. '1]')",
      "return cmsgpack.unpack('\\221\\0\\15\\255\\255' .. ('\\144'):rep(1048575))",
      "error({err = ('x'):rep(3e5)})", "error(('x'):rep(3e5), 0)", "redis.error_reply(('x'):rep(3e5))",
      "return ('x'):rep(1e5):gsub('x', ('y'):rep(100))",
      "return ('x'):rep(1e5):gsub('x', function() return ('y'):rep(100) end)",
      "return table.concat({('x'):rep(2e5), ''}, ('y'):rep(9e5))",
      "local function f(n) return ('x'):rep(1e5) .. f(n + 1) end return f(1)",
      "local function f(n) if n == 0 then coroutine.yield() else f(n - 1) end end "
          + "local t = {} for i = 1, 100 do t[i] = coroutine.wrap(f) t[i](500) end",
      "local s = ('x'):rep(5000) local function f(n) math.max(s:byte(1, -1)) if n > 0 then f(n - 1) end end f(100)",
      "local t = {} for i = 1, 100 do coroutine.wrap(function() "
          + "local a, s = 1, ('x'):rep(1e5) t[i] = function() return a end coroutine.yield() end)() end",
      "local function f(n) local t = {('x'):rep(1e5), 1} "
          + "table.sort(t, function(a, b) b, t[1] = 1, 1 if n > 0 then f(n - 1) end end) end f(50)",
      "local function f(n) xpcall(function() error({('x'):rep(1e5)}) end, "
          + "function(e) if e then error() elseif n > 0 then f(n - 1) end end) end f(50)",
      "local function f(n) local t = setmetatable({('x'):rep(1e5)}, {}) local h = {} getmetatable(t).__index = h "
          + "setmetatable(h, {__index = function() t = nil if n > 0 then f(n - 1) end end}) "
          + "local a, b, c, d, e, g = 1, 1, 1, 1, 1, 1 return t.x end f(50)",
      "local m, f = {} local function arm(n) local s = ('x'):rep(1e5) "
          + "m.__unm = function() return f(n - 1, #s) end end "
          + "f = function(n) if n > 0 then arm(n) return -setmetatable({}, m) end end f(50)",
      "while true do pcall(string.rep, 'x', 1e9) end"})
  void aRunEndsWhenItsMemoryIsUsedUp(String script) {
    assertThat(Running.run(script).end()).isEqualTo(End.MEMORY);
  }

  @ParameterizedTest
  @ValueSource(strings = {"for i = 1, 2e5 do local t = {i} end", "for i = 1, 1e5 do local s = 'key:' .. i end",
      "local s = '' for i = 1, 3000 do s = s .. 'x' end", "for i = 1, 1000 do local s = ('x'):rep(1e5) end",
      "local t = {} for i = 1, 1e5 do t[i % 100] = {i} end", "for i = 1, 5e4 do local f = function() return i end end",
      "for i = 1, 50 do cjson.decode(cjson.encode({('x'):rep(1e5)})) end",
      "for i = 1, 3e4 do pcall(error, {}) end", "return #('x'):rep(1e5):gsub('x', function(x) return 'y' end)",
      "local t = {} for i = 1, 100 do pcall(function() "
          + "local a, s = 1, ('x'):rep(1e5) t[i] = function() return a end error() end) end",
      "for i = 1, 1e4 do coroutine.wrap(function() coroutine.yield({}) end)() end"})
  void whatTheScriptNoLongerUsesDoesNotCount(String script) {
    assertThat(Running.run(script).end()).isEqualTo(End.RETURNED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"local function f() return 1 + f() end return f()",
      "local function f() return pcall(f) end return f()", "local function f() return (pcall(f)) end return f()",
      "local t = {} setmetatable(t, {__index = function(t, k) return t[k + 1] end}) return t[1]",
      "local function f() return ('x'):gsub('x', f) end return f()",
      "local function f() table.sort({2, 1}, f) end return f()",
      "local t = {} setmetatable(t, {__tostring = function(t) return tostring(t) end}) return tostring(t)",
      "local function f() return coroutine.wrap(f)() end return f()",
      "local t = {} t[1] = t return cjson.encode(t)", "local t = {} t[1] = t return t",
      "return cjson.decode(('['):rep(1e5))", "return cmsgpack.unpack(('\\145'):rep(1e5))",
      "return loadstring(('('):rep(2e4))", "return loadstring('return ' .. ('{'):rep(2e4))",
      "return loadstring('return ' .. ('not '):rep(2e4) .. '1')", "return #loadstring('return 1' .. ('+1'):rep(2e4))()",
      "return ('x'):rep(1000):match(('x?'):rep(1000))"})
  void aDeepRecursionIsAnErrorOfLua(String script) {
    assertThat(Running.run(script, new MemoryStore(100_000)).end()).isIn(End.RETURNED, End.RAISED, End.MEMORY);
  }

  @ParameterizedTest
  @ValueSource(strings = {"local x = s + 0", "tonumber(s)", "for j = s, 0 do end", "s:sub(2)", "('%q'):format(s)",
      "cjson.decode(s)", "cmsgpack.pack({s})", "table.concat({s})", "next(t)", "for k, v in pairs(t) do end",
      "t[s] = 1", "cjson.encode({t})", "cmsgpack.pack({t})"})
  void workOnALargeValueCountsAsManySteps(String work) {
    var script = "local s, t = ('1'):rep(1e5), {unpack({}, 1, 7000)} for i = 1, 5000 do " + work + " end";
    assertThat(Running.run(script, new MemoryStore(TURNS)).end()).isEqualTo(End.TIME);
  }

  @ParameterizedTest
  @ValueSource(strings = {"local t = {} for i = 1, 2000 do t[2^52 + i * (2^32 - 1)] = 1 end",
      "local t = {} for i = 1, 1024 do t[-i] = 1 end for i = 1, 3000 do t[-i] = nil t[-i - 1024] = 1 end",
      "local e, t = {set = {unpack({}, 1, 7000)}}, {} for i = 1, 3000 do t[i] = e end return t",
      "local f = loadstring('local a = 0 ' .. ('a=a+1 '):rep(1000)) for i = 1, 3000 do f() end",
      "local function f(...) for i = 1, 3000 do type(...) end end f(unpack({}, 1, 7000))",
      "local f = loadstring('return #nil', ('x'):rep(1e5)) for i = 1, 3000 do pcall(f) end"})
  void muchWorkInFewIterationsCountsAsManySteps(String script) {
    assertThat(Running.run(script, new MemoryStore(TURNS)).end()).isEqualTo(End.TIME);
  }

  @Test
  @Timeout(5)
  void aLongHexadecimalNumberIsReadInLinearTime() {
    assertThat(Running.reply("return tostring(0x" + "f".repeat(1_000_000) + ")")).isEqualTo("inf");
    assertThat(Running.reply("return tonumber('0x0020000000000001.' .. ('0'):rep(30) .. '1') - 2^53")).isEqualTo("2");
    assertThat(Running.reply("return tonumber('0x1' .. ('0'):rep(30)) / 2^120")).isEqualTo("1");
  }

  @ParameterizedTest
  @Timeout(10)
  @ValueSource(strings = {"a = a| or a|", "a = a| and a|", "if a then| elseif a then| end",
      "while a do| do break end| end"})
  void aLongChainOfJumpsIsCompiledInLinearTime(String statement) {
    var parts = statement.split("[|]", -1);
    var script = "local a " + parts[0] + parts[1].repeat(200_000) + parts[2];
    assertThatThrownBy(() -> Running.run(script)).hasMessageContaining("control structure too long");
  }

  @ParameterizedTest
  @Timeout(10)
  @ValueSource(strings = {"", "local x "})
  void theTimeToCompileANameDoesNotGrowWithTheOuterFunctions(String declaration) {
    var function = "local function f(" + "a,".repeat(190) + "a) ";
    var script = declaration + function.repeat(150) + "local function f() " + "x=x ".repeat(200_000);
    assertThat(Running.reply(script + "end ".repeat(151) + "return 1")).isEqualTo("1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"pcall(error, s)", "pcall(assert, false, s)", "pcall(collectgarbage, s)",
      "pcall(cjson.encode_keep_buffer, s)", "pcall(function() return _G[s] end)", "return {ok = s}",
      "pcall(coroutine.wrap(function() error(s, 0) end))", "loadstring('error()', s)()", "return {err = s}"})
  void aLongTextBecomesNoMessage(String use) {
    assertThat(Running.run("local s = ('x'):rep(1e5) " + use).end()).isEqualTo(End.MEMORY);
  }

  @ParameterizedTest
  @ValueSource(strings = {"cjson.decode_max_depth(1e9) cjson.decode(('['):rep(1e5))",
      "cjson.encode_max_depth(1e9) local t = {} t[1] = t cjson.encode(t)"})
  void noSettingLetsAScriptFillTheStackOfJava(String script) {
    assertThat(Running.reply(script)).contains("(1001)");
  }

  @Test
  void nestedAssignmentsNeedLittleOfTheStackOfJava() throws Exception {
    var script = new StringBuilder("local a ");
    for (int depth = 0; depth < 97; depth++) {
      script.append("a,".repeat(194 - 2 * depth)).append("a = function() ");
    }
    var run = new FutureTask<String>(() -> Running.reply(script + "end ".repeat(97) + "return 1"));
    Thread.ofPlatform().stackSize(512 << 10).start(run);

    assertThat(run.get()).isEqualTo("1");
  }

  @Test
  void aLongDecimalNumberKeepsItsValue() {
    assertThat(Running.reply("local z = ('0'):rep(2000) return {z + 0, (z .. '7') + 0, ('7' .. z .. 'e-2000') + 0, "
        + "('.' .. z .. '7E+2001') + 0, ('9007199254740993.' .. z .. '1') - 2^53}")).isEqualTo("[0, 7, 7, 7, 2]");
  }

  @Test
  void theLimitOfMemoryIsChecked() {
    assertThatThrownBy(() -> new ScriptInput(List.of(), List.of(), 0, 5)).hasMessageContaining("5 bytes");
  }
}
