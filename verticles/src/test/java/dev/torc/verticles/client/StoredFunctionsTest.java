package dev.torc.verticles.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.verticles.OneNode;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredFunctionsTest {
  @TempDir
  Path directory;

  /** @param padding the size of a comment in the library */
  private static String load(String name, int padding) {
    return "FUNCTION LOAD \"#!lua name=" + name + "\\nredis.register_function('" + name
        + "', function() return 7 end) --" + "x".repeat(padding) + "\"\r\n";
  }

  @Test
  void aLowerLimitLosesNoLibrary() {
    try (var node = OneNode.start(directory); var client = node.connect()) {
      client.sendRaw(load("large", 5_000));
      assertThat(client.read()).isEqualTo("'large'");
    }
    try (var node = OneNode.start(directory, Map.of("client.max-bulk", "1 KiB")); var client = node.connect()) {
      client.sendRaw(load("small", 0));
      assertThat(client.read()).startsWith("-ERR all libraries together have at most");
      assertThat(client.ask("FCALL large 0")).isEqualTo(":7");
    }
  }

  @Test
  void aTransactionThatHasBegunChangesItsFunctionsAlsoAfterItsClientHasLeft() {
    try (var node = OneNode.start(directory, Map.of("request.timeout", "1 s"));
        var client = node.connect();
        var left = node.connect()) {
      var id = left.ask("CLIENT ID").substring(1);
      client.ask("SUBSCRIBE steps");
      // The endless library takes 5 s to fail.
      left.sendRaw("MULTI\r\nPUBLISH steps first\r\nFUNCTION LOAD \"#!lua name=slow\\nwhile true do end\"\r\n"
          + load("late", 0) + "PUBLISH steps last\r\nEXEC\r\n");
      assertThat(client.read()).contains("first");
      try (var other = node.connect()) {
        assertThat(other.ask("CLIENT KILL ID " + id)).isEqualTo(":1");
        assertThat(client.read()).contains("last");
        assertThat(other.ask("FCALL late 0")).isEqualTo(":7");
      }
    }
  }

  @Test
  void noPolicyGivesStoredCodeOtherReplicas() {
    try (var node = OneNode.start(directory); var client = node.connect()) {
      var sha = client.ask("SCRIPT LOAD return(1)").replace("'", "");
      var ofScript = "KV.POLICY SET " + sha.substring(0, 2) + " N 2";
      client.sendRaw(load("kept", 0));
      assertThat(client.read()).isEqualTo("'kept'");

      assertThat(client.askAll(ofScript, "KV.POLICY SET fun N 2")).allMatch(it -> it.startsWith("-ERR N of"));
      assertThat(client.askAll("SCRIPT FLUSH", "FUNCTION FLUSH", ofScript, "KV.POLICY SET fun N 2"))
          .containsOnly("+OK");
    }
  }
}
