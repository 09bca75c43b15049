package dev.torc.compat.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.resp.ScriptTable;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import dev.torc.script.Script;
import dev.torc.script.ScriptException;
import dev.torc.script.ScriptInput;
import dev.torc.script.host.ScriptHost;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Lua, and the texts that scripts decode. Each run ends with a reply or with an error for the client. */
final class ScriptText {
  private static final int MEMORY_BYTES = 1 << 20;
  /** What was decoded and encoded can be decoded again. */
  private static final Script JSON = Script.compile(Bytes.of("""
      local read, value = pcall(cjson.decode, ARGV[1])
      if not read then return 1 end
      local written, text = pcall(cjson.encode, value)
      if written then cjson.decode(text) end
      return 1"""));
  /** What was decoded can be encoded. As in Redis, a key deeper than 16 tables becomes nil and cannot be decoded. */
  private static final Script MESSAGE_PACK = Script.compile(Bytes.of("""
      local read, value = pcall(cmsgpack.unpack, ARGV[1])
      if read then pcall(cmsgpack.unpack, cmsgpack.pack(value)) end
      return 1"""));

  /** Answers each command with its own words, and ends a run after some thousand steps. */
  private static final class Echo implements ScriptHost {
    private int turns = 20;

    @Override
    public RespValue call(List<Bytes> words, RespVersion version) {
      return RespValue.array(words.stream().map(RespValue::bulk).toList());
    }

    @Override
    public Optional<Boolean> mayCall(List<Bytes> words) {
      return Optional.of(true);
    }

    @Override
    public void log(int level, Bytes message) {}

    @Override
    public long nanos() {
      return 0;
    }

    @Override
    public boolean isOver() { return --turns < 0; }
  }

  private ScriptText() {}

  static void checkLua(byte[] text) {
    try {
      assertThat(run(Script.compile(Bytes.of(text)), Bytes.of("10"))).isNotNull();
    } catch (ScriptException refused) {
      assertThat(refused.getMessage()).isNotBlank();
    }
  }

  static void checkJson(byte[] text) {
    checkRoundTrip(JSON, text);
  }

  static void checkMessagePack(byte[] text) {
    checkRoundTrip(MESSAGE_PACK, text);
  }

  private static void checkRoundTrip(Script script, byte[] text) {
    var reply = run(script, Bytes.of(text));
    boolean isAtLimit = reply instanceof RespValue.Error error && error.text().matches(".*(memory|time).*");
    if (!isAtLimit) {
      assertThat(reply).isEqualTo(RespValue.integer(1));
    }
  }

  private static RespValue run(Script script, Bytes argument) {
    var input = new ScriptInput(List.of(Bytes.of("a")), List.of(argument), ScriptInput.FIRST_SEED, MEMORY_BYTES);
    return script.run(input, new Echo()).reply();
  }

  static List<byte[]> lua() {
    return bytes(ScriptTable.scripts().stream());
  }

  static List<byte[]> json() {
    return bytes(Stream.of("{\"a\":[1,2.5e3,-0,true,false,null],\"b\":{}}", "\"\\u00e9\\ud83d\\ude00\\n\\\\\\/\"",
        "[[[[]]], 0x1F, inf, nan, 1e999]", " 12345678901234567890 "));
  }

  static List<byte[]> messagePack() {
    return Stream.of("82a16193010203a162c0", "dc0002cb400921fb54442d18ca3fc00000", "de0001d903616263c3",
        "94ccffcdffffceffffffffcfffffffffffffffff", "95d080d18000d280000000d38000000000000000e0",
        "dd00000002da000161db0000000162", "df00000001c2c40161").map(HexFormat.of()::parseHex).toList();
  }

  private static List<byte[]> bytes(Stream<String> texts) {
    return texts.map(text -> text.getBytes(StandardCharsets.ISO_8859_1)).toList();
  }
}
