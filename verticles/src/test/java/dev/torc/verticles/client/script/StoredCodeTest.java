package dev.torc.verticles.client.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.rdb.DumpPayload;
import dev.torc.protocol.resp.RespValue;
import dev.torc.script.FunctionLibrary;
import dev.torc.script.code.CodeLimit;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StoredCodeTest {
  @Test
  void aPauseOfTheNodeFailsNoStoredLibrary() {
    var text = Bytes.of("#!lua name=a\nfor i = 1, 100000 do end redis.register_function('a', function() end)");
    var nanos = new AtomicLong();
    var functions = new Functions(1 << 20, () -> nanos.addAndGet(6_000_000_000L));
    assertThatThrownBy(() -> functions.load(text, CodeLimit.NEW)).hasMessageContaining("timeout");
    assertThatThrownBy(() -> functions.loader().apply(text)).hasMessageContaining("over 5 s");

    functions.learn(DumpPayload.ofLibraries(List.of(text)), functions.nextRead(), 10 << 20);

    assertThat(functions.known().libraries().functions()).isOne();
  }

  @Test
  void theLimitsOfCodeAndDescriptionsHoldOnlyForNewLibraries() {
    var large = Bytes.of("#!lua name=a\nredis.register_function('a', function() "
        + ("do local a" + ",a".repeat(199) + " end ").repeat(3_400) + "end)");
    var described = Bytes.of("#!lua name=b\nlocal s = 'xxx' for i = 1, 22 do s = s .. s end "
        + "redis.register_function{function_name='b', callback=function() end, description=s}");
    var functions = new Functions(256 << 20);
    assertThatThrownBy(() -> functions.load(large, CodeLimit.NEW)).hasMessageContaining(CodeLimit.NEW.error());

    functions.learn(DumpPayload.ofLibraries(List.of(large, described)), functions.nextRead(), 10 << 20);

    var stored = functions.known().libraries();
    assertThat(stored.functions()).isEqualTo(2);
    assertThat(stored.with(functions.load(large, CodeLimit.NEW), true).functions()).as("loaded again").isEqualTo(2);
    assertThatThrownBy(() -> stored.delete("b").with(functions.load(described, CodeLimit.NEW), false))
        .hasMessageContaining(CodeLimit.NEW.error());
  }

  @Test
  void newCodeGetsAtMostTheMemoryOfOneScript() {
    var code = ("do local a" + ",a".repeat(199) + " end ").repeat(100);
    var library = Bytes.of("#!lua name=a\nredis.register_function('a', function() " + code + "end)");
    var scripts = new Scripts(1 << 20, 1 << 20);
    var functions = new Functions(1 << 20);
    assertThatThrownBy(() -> scripts.add(Bytes.of(code), CodeLimit.NEW)).hasMessageContaining("than 1048576 bytes");
    assertThatThrownBy(() -> functions.load(library, CodeLimit.NEW)).hasMessageContaining("than 1048576 bytes");
    assertThat(scripts.add(Bytes.of(code), CodeLimit.NONE).script().codeBytes()).isGreaterThan(1L << 20);
  }

  @Test
  void aNodeThatCannotLoadTheStoredLibrariesReportsNoOthers() {
    var functions = new Functions(1 << 20);
    assertThat(functions.known().dump()).isEqualTo(DumpPayload.ofLibraries(List.of()));
    var stored = DumpPayload.ofLibraries(List.of(tooLarge("a")));

    functions.learn(stored, functions.nextRead(), 10 << 20);

    assertThat(functions.known().dump()).isEqualTo(stored);
    assertThat(functions.known().report(all -> RespValue.OK)).isEqualTo(Functions.UNREADABLE);
  }

  @Test
  void aLibraryThatCannotBeLoadedHoldsUpNoOtherChange() {
    var functions = new Functions(1 << 20);
    var before = List.of(library("replaced", ""), library("deleted", ""), library("kept", ""));
    var after = List.of(tooLarge("replaced"), library("kept", ""), library("added", ""));

    functions.learn(DumpPayload.ofLibraries(before), functions.nextRead(), 10 << 20);
    functions.learn(DumpPayload.ofLibraries(after), functions.nextRead(), 10 << 20);

    assertThat(functions.known().libraries().all()).extracting(FunctionLibrary::name).containsExactly("kept", "added");
  }

  private static Bytes library(String name, String code) {
    return Bytes.of("#!lua name=" + name + "\n" + code + " redis.register_function('" + name + "', function() end)");
  }

  private static Bytes tooLarge(String name) {
    return library(name, "local s = 'x' for i = 1, 22 do s = s .. s end");
  }
}
