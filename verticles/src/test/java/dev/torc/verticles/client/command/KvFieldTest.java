package dev.torc.verticles.client.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.verticles.OneNode;
import dev.torc.verticles.SharedNode;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** KV.GET and KV.SET of a field of a hash. */
class KvFieldTest extends SharedNode {
  @BeforeAll
  static void start() {
    node = OneNode.start(directory.resolve("node"), Map.of());
  }

  @BeforeEach
  void deleteAllKeys() {
    assertThat(client.ask("FLUSHALL")).isEqualTo("+OK");
  }

  @Test
  void aWriteWithAContextSupersedesWhatItCovers() {
    client.ask("HSET cart apple 2 pear 1");
    var seen = context(client.ask("KV.GET cart FIELD apple"));
    assertThat(client.ask("KV.SET cart 3 FIELD apple CONTEXT " + seen)).startsWith("['context'");
    assertThat(values(client.ask("KV.GET cart FIELD apple"))).isEqualTo("3 3");
    client.ask("KV.SET cart 4 FIELD apple CONTEXT " + seen);
    assertThat(values(client.ask("KV.GET cart FIELD apple"))).isEqualTo("4 4 3");
    assertThat(client.askAll("HGET cart apple", "HGET cart pear", "HLEN cart")).containsExactly("'4'", "'1'", ":2");
    var both = context(client.ask("KV.GET cart FIELD apple"));
    var own = context(client.ask("KV.SET cart 7 FIELD apple CONTEXT " + both));
    assertThat(values(client.ask("KV.GET cart FIELD apple"))).isEqualTo("7 7");
    client.ask("KV.SET cart 8 FIELD apple CONTEXT " + own);
    assertThat(values(client.ask("KV.GET cart FIELD apple"))).isEqualTo("8 8");
  }

  @Test
  void withoutAContextItSupersedesAllAndCreatesTheHash() {
    client.ask("KV.SET cart 1 FIELD apple");
    client.ask("KV.SET cart 2 FIELD apple");
    assertThat(values(client.ask("KV.GET cart FIELD apple"))).isEqualTo("2 2");
    client.ask("HDEL cart apple");
    assertThat(client.ask("KV.GET cart FIELD apple")).startsWith("['value', nil").contains("'siblings', []");
    assertThat(client.ask("EXISTS cart")).isEqualTo(":0");
  }

  @Test
  void aDeletedKeyHasNoFieldsAndAStringIsOfAnotherType() {
    client.ask("HSET cart apple 2");
    var seen = context(client.ask("KV.GET cart FIELD apple"));
    client.ask("DEL cart");
    assertThat(client.ask("KV.GET cart FIELD apple")).startsWith("['value', nil").contains("'siblings', []");
    client.ask("SET text a");
    assertThat(client.askAll("KV.GET text FIELD a", "KV.SET text b FIELD a"))
        .allMatch(it -> it.startsWith("-WRONGTYPE"));
    assertThat(client.ask("KV.SET cart 1 FIELD pear CONTEXT " + seen)).startsWith("-BADCONTEXT");
  }

  @Test
  void whatDoesNotFitAFieldIsRefused() {
    assertThat(client.askAll("KV.GET cart FIELD a MAXSTALE 5", "KV.SET cart 1 FIELD a KEEPTTL", "KV.GET cart FIELD",
        "KV.SET cart 1 FIELD a LEVEL STRONG"))
        .containsExactly("-ERR FIELD is not allowed with AFTER or MAXSTALE", "-ERR FIELD is not allowed with KEEPTTL",
            "-ERR syntax error", "-ERR KV. commands on elements have no level strong; use quorum, or HGET and HSET");
  }

  private static String context(String reply) {
    return reply.replaceAll(".*'context', '([^']*)'.*", "$1");
  }

  /** The value, then all siblings. */
  private static String values(String reply) {
    return reply.replaceAll("^.*?'value', ", "").replaceAll("[^']*'context', .*?'siblings', ", " ")
        .replaceAll("'level'.*", "").replaceAll("'(ttl|written)', :-?[0-9]+", "").replaceAll("'value'", "")
        .replaceAll("[^0-9]+", " ").trim();
  }
}
