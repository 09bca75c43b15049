package dev.torc.verticles.client.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.verticles.OneNode;
import dev.torc.verticles.SharedNode;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class KeyspaceCommandsTest extends SharedNode {
  private static final Pattern PAGE = Pattern.compile("\\['([0-9]+)', \\[(.*)]]");

  @BeforeAll
  static void start() {
    node = OneNode.start(directory);
  }

  @BeforeEach
  void deleteAllKeys() {
    assertThat(client.ask("FLUSHALL")).isEqualTo("+OK");
  }

  @Test
  void aScanReturnsEveryKeyAndEnds() {
    fill(300);
    assertThat(scan("SCAN", "COUNT 7")).containsExactlyElementsOf(names("k", 300));
    assertThat(scan("KV.SCAN", "COUNT 1000")).containsExactlyElementsOf(names("k", 300));
  }

  @Test
  void aScanOfSiblingsNamesKeysBelowADeletionAndOnlyTheFieldsThatItsUserMayRead() {
    client.askAll("SET single 1", "HSET hash single 1 both 1", "SELECT 1", "SET deleted 1");
    client.sendRaw("KV.DEL deleted CONTEXT ''\r\nSELECT 0\r\nKV.SET hash 2 FIELD both CONTEXT ''\r\n");
    assertThat(client.read(3)).noneMatch(reply -> reply.startsWith("-"));
    assertThat(client.ask("KV.SCAN 0 COUNT 100 SIBLINGS")).startsWith("['0', ")
        .contains("[:1, 'deleted', nil]", "[:0, 'hash', 'both']").doesNotContain("single");
    assertThat(client.ask("KV.SCAN 0 MATCH h* SIBLINGS")).contains("both").doesNotContain("deleted");
    client.askAll("ACL SETUSER lister on nopass +@all ~deleted", "AUTH lister any");
    assertThat(client.ask("KV.SCAN 0 SIBLINGS")).contains("deleted").doesNotContain("both");
    client.askAll("ACL SETUSER lister allkeys -select");
    assertThat(client.ask("KV.SCAN 0 SIBLINGS")).contains("both").doesNotContain("deleted");
    assertThat(client.askAll("AUTH default any", "ACL DELUSER lister")).containsExactly("+OK", ":1");
  }

  @Test
  void aScanFiltersByPatternAndType() {
    fill(100);
    client.ask("SET other 1");
    assertThat(scan("SCAN", "MATCH oth* COUNT 10")).containsExactly("other");
    assertThat(scan("SCAN", "TYPE string COUNT 1000")).hasSize(101);
    assertThat(scan("SCAN", "TYPE list COUNT 1000")).isEmpty();
  }

  @Test
  void anInvalidCursorIsRefused() {
    assertThat(client.askAll("SCAN x", "SCAN 0 COUNT 0", "SCAN 0 COUNT x"))
        .containsExactly("-ERR invalid cursor", "-ERR syntax error", "-ERR value is not an integer or out of range");
  }

  @Test
  void aCursorBehindAllSlotsEndsTheScan() {
    fill(3);
    assertThat(client.ask("SCAN 18446744073709551615")).isEqualTo("['0', []]");
  }

  /** A JavaScript client holds a cursor as a double. */
  @Test
  void aScanFindsEveryKeyWithCursorsThatWentThroughADouble() {
    fill(991);
    assertThat(scan("SCAN", "COUNT 10", cursor -> String.format("%.0f", Double.parseDouble(cursor)))).hasSize(991);
  }

  @Test
  void keysAndSizesSeeEarlierWritesOfTheSamePipeline() {
    assertThat(client.askAll("SET a 1", "DBSIZE", "KV.SIZE", "KEYS *", "SET b 1", "DEL a", "DBSIZE", "KEYS *",
        "KEYS z*")).containsExactly("+OK", ":1", ":1", "['a']", "+OK", ":1", ":1", "['b']", "[]");
  }

  @Test
  void moreKeysThanAPageAreAllListed() {
    fill(2_500);
    assertThat(client.ask("KEYS *").split(", ")).hasSize(2_500);
    assertThat(client.ask("DBSIZE")).isEqualTo(":2500");
  }

  @Test
  void aRandomKeyIsOneOfThoseThere() {
    assertThat(client.ask("RANDOMKEY")).isEqualTo("nil");
    fill(10);
    for (int i = 0; i < 20; i++) {
      assertThat(names("k", 10)).contains(client.ask("RANDOMKEY").replace("'", ""));
    }
  }

  @Test
  void theKeysOfASlotAreCountedAndListed() {
    client.ask("MSET {t}a 1 {t}b 2 other 3");
    String slot = client.ask("CLUSTER KEYSLOT {t}").substring(1);
    assertThat(client.ask("CLUSTER COUNTKEYSINSLOT " + slot)).isEqualTo(":2");
    assertThat(client.ask("CLUSTER GETKEYSINSLOT " + slot + " 10")).contains("'{t}a'", "'{t}b'")
        .doesNotContain("other");
    assertThat(client.ask("CLUSTER GETKEYSINSLOT " + slot + " 1")).matches("\\['\\{t}[ab]']");
    assertThat(client.askAll("CLUSTER GETKEYSINSLOT " + slot + " 0", "CLUSTER COUNTKEYSINSLOT 16384"))
        .containsExactly("[]", "-ERR Invalid slot");
  }

  @Test
  void aSlotListsAsManyKeysAsItsClientAsksFor() {
    assertThat(client.ask("MSET " + String.join(" 1 ", names("{t}", 10_010)) + " 1")).isEqualTo("+OK");
    var listing = "CLUSTER GETKEYSINSLOT " + client.ask("CLUSTER KEYSLOT {t}").substring(1);
    assertThat(client.ask(listing + " 10005").split(", ", -1)).hasSize(10_005);
    assertThat(client.ask(listing + " 20000").split(", ", -1)).hasSize(10_010);
  }

  @Test
  void aFlushLeavesNothingAndWhatComesAfterItStays() {
    fill(1_500);
    assertThat(client.askAll("FLUSHDB", "DBSIZE", "SET after 1", "KEYS *"))
        .containsExactly("+OK", ":0", "+OK", "['after']");
    assertThat(client.askAll("FLUSHALL SYNC", "GET after", "WAIT 1 100")).containsExactly("+OK", "nil", ":0");
  }

  @Test
  void anAsynchronousFlushIsInForceAtItsReplyAndDeletesNoLaterWrite() {
    fill(3_000);
    assertThat(client.ask("FLUSHALL ASYNC")).isEqualTo("+OK");
    assertThat(client.ask("DBSIZE")).isEqualTo(":0");
    fill(200);
    assertThat(client.ask("DBSIZE")).isEqualTo(":200");
  }

  @Test
  void aFlushRemovesAValueThatALaterDeletionHides() {
    client.ask("SET doc v");
    client.sendRaw("KV.DEL doc CONTEXT ''\r\n");
    assertThat(client.read(1)).noneMatch(reply -> reply.startsWith("-"));
    assertThat(client.ask("KV.GET doc")).contains("'v'");
    assertThat(client.ask("FLUSHDB")).isEqualTo("+OK");
    assertThat(client.ask("KV.GET doc")).doesNotContain("'v'");
  }

  private void fill(int count) {
    var commands = names("k", count).stream().map(key -> "SET " + key + " 1").toArray(String[]::new);
    assertThat(client.askAll(commands)).containsOnly("+OK");
  }

  private static List<String> names(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + i).sorted().toList();
  }

  /** All keys of a whole scan. While nothing changes, each key must come once. */
  private TreeSet<String> scan(String command, String options) {
    return scan(command, options, UnaryOperator.identity());
  }

  private TreeSet<String> scan(String command, String options, UnaryOperator<String> held) {
    var keys = new ArrayList<String>();
    String cursor = "0";
    do {
      var page = PAGE.matcher(client.ask(command + " " + cursor + " " + options));
      assertThat(page.matches()).isTrue();
      cursor = held.apply(page.group(1));
      if (!page.group(2).isEmpty()) {
        keys.addAll(List.of(page.group(2).replace("'", "").split(", ")));
      }
    } while (!cursor.equals("0"));
    assertThat(keys).doesNotHaveDuplicates();
    return new TreeSet<>(keys);
  }
}
