package dev.torc.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.commands.keyspace.MemoryKeyspace;
import dev.torc.commands.run.CommandLimits;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a comparison with Redis 7.0 cannot show: time, chance, cursors and limits. */
class CommandInterpreterTest {
  private final Model model = new Model();

  @ParameterizedTest
  @ValueSource(strings = {"SET k v", "HSET k f v", "SADD k m", "ZADD k 1 m", "RPUSH k i"})
  void aKeyIsGoneAtItsTimeWithAllItsElements(String write) {
    model.execute(write);
    model.execute("PEXPIRE k 100");
    model.nowMillis += 99;
    assertThat(model.ask("PTTL k")).isEqualTo("1");
    model.nowMillis++;
    assertThat(model.ask("SADD k other")).isEqualTo("1");
    assertThat(model.events()).containsExactly("expired", "new", "sadd");
    assertThat(model.ask("SMEMBERS k")).isEqualTo("other");
    assertThat(model.ask("PTTL k")).isEqualTo("-1");
  }

  @Test
  void aHashIsGoneWithItsLastField() {
    model.execute("HSET h a 1 b 2");
    model.execute("HPEXPIRE h 10 FIELDS 1 a");
    model.execute("HPEXPIRE h 20 FIELDS 1 b");
    model.nowMillis += 10;
    assertThat(model.ask("HLEN h")).isEqualTo("1");
    model.nowMillis += 10;
    assertThat(model.ask("KEYS *")).isEmpty();
    assertThat(model.ask("EXISTS h")).isEqualTo("0");
    assertThat(model.events()).containsExactly("hexpired", "del", "keymiss");
    assertThat(model.ask("SETNX h 1")).isEqualTo("1");
  }

  @Test
  void aFieldKeepsItsExpiryThroughSumsAndRenameButNotThroughHset() {
    model.execute("HSET h a 1 b 2");
    model.execute("HPEXPIRE h 10 FIELDS 2 a b");
    model.execute("HINCRBY h a 1");
    model.execute("HSET h b 3");
    model.execute("RENAME h g");
    assertThat(model.ask("HPTTL g FIELDS 2 a b")).isEqualTo("10 -1");
  }

  @Test
  void randomKeyFindsTheOneKeyThatHasNotExpired() {
    model.repeat(50, "SET k# v PX 10");
    model.execute("SET stays v");
    model.nowMillis += 10;
    assertThat(model.ask("RANDOMKEY")).isEqualTo("stays");
  }

  @ParameterizedTest
  @CsvSource({"SET #, SCAN", "SADD s #, SSCAN s", "ZADD s 1 #, ZSCAN s"})
  void aScanFindsAllThatStaysWhileOthersAreAdded(String write, String scan) {
    var line = write.equals("SET #") ? "SET # v" : write;
    model.repeat(2_000, line.replace("#", "old#"));
    var found = new TreeSet<String>();
    var cursor = "0";
    int pages = 0;
    do {
      var words = Model.words(model.execute(scan + " " + cursor + " COUNT 50"));
      cursor = words.getFirst();
      words.stream().filter(word -> word.startsWith("old")).forEach(found::add);
      model.repeat(10, line.replace("#", "new#-" + pages++));
    } while (!cursor.equals("0"));
    assertThat(found).hasSize(2_000);
    assertThat(pages).isGreaterThanOrEqualTo(40);
  }

  @Test
  void randomMembersComeFromTheWholeSetAboutEquallyOften() {
    model.repeat(200, "SADD s m#");
    var counts = Stream.generate(() -> model.ask("SRANDMEMBER s")).limit(20_000)
        .collect(Collectors.groupingBy(member -> member, TreeMap::new, Collectors.counting()));
    assertThat(counts).hasSize(200);
    assertThat(counts.values()).allSatisfy(count -> assertThat(count).isBetween(30L, 250L));
  }

  @Test
  void popsReturnEachMemberOnce() {
    model.repeat(1_000, "SADD s m#");
    var popped = Stream.generate(() -> Model.words(model.execute("SPOP s 7"))).limit(143).flatMap(List::stream)
        .toList();
    assertThat(popped).hasSize(1_000).doesNotHaveDuplicates();
    assertThat(model.events()).containsExactly("spop", "del");
  }

  @Test
  void itemsThatAreInsertedAtOnePlaceKeepTheirOrder() {
    model.execute("RPUSH l first middle last");
    model.repeat(100, "LINSERT l BEFORE middle a#");
    model.repeat(100, "LINSERT l AFTER middle b#");
    assertThat(model.ask("LRANGE l 99 103")).isEqualTo("a98 a99 middle b99 b98");
    model.execute("LTRIM l 1 -2");
    model.execute("LPUSH l left");
    model.execute("RPUSH l right");
    assertThat(model.ask("LRANGE l 0 1") + " " + model.ask("LRANGE l -2 -1")).isEqualTo("left a0 b0 right");
  }

  @ParameterizedTest
  @ValueSource(strings = {"SMEMBERS s", "SPOP s 1000", "SUNIONSTORE d s", "RENAME s d", "SRANDMEMBER one -1000",
      "SORT one ALPHA GET # GET # GET # GET # GET # GET # GET # GET # GET # GET # GET # STORE d"})
  void aCommandAboveItsLimitIsRefusedAndChangesNothing(String command) {
    var small = new Model(new MemoryKeyspace(), new CommandLimits(100, 10_000));
    small.repeat(1_000, "SADD s #");
    small.execute("SADD one " + "m".repeat(1_000));
    small.execute("SET d kept");
    assertThat(small.ask(command)).startsWith("-ERR ").contains("needs more than the 10000 bytes");
    assertThat(small.events()).isEmpty();
    assertThat(small.ask("SCARD s") + " " + small.ask("GET d")).isEqualTo("1000 kept");
  }

  @ParameterizedTest
  @ValueSource(strings = {"APPEND k xx", "SETRANGE k 9223372036854775807 x", "SETRANGE k 100 x", "SETBIT k 800 1"})
  void noStringGrowsBeyondItsLimit(String command) {
    var small = new Model(new MemoryKeyspace(), new CommandLimits(100, 10_000));
    small.execute("SETRANGE k 98 x");
    assertThat(small.ask(command)).startsWith("-ERR ");
    assertThat(small.ask("STRLEN k")).isEqualTo("99");
  }

  @Test
  void aCountInTheMiddleIsExact() {
    model.repeat(5_000, "ZADD ranked # m#");
    for (int width = 0; width < 4_000; width += 64) {
      assertThat(model.ask("ZCOUNT ranked 777 (" + (777 + width))).isEqualTo(Integer.toString(width));
    }
    assertThat(Stream.of("ZRANK ranked m4990", "ZREVRANK ranked m9", "ZCOUNT ranked 10 4989", "ZCOUNT ranked 9 3")
        .map(model::ask)).containsExactly("4990", "4990", "4980", "0");
  }

  @ParameterizedTest
  @CsvSource({"HSET k # ~, HSCAN, 2", "SADD k #~, SSCAN, 1", "ZADD k 1 #~, ZSCAN, 2"})
  void onlyShortElementsAreScannedAtOnce(String adding, String scan, int wordsOfEach) {
    for (int bytes : List.of(60, 70)) {
      var own = new Model();
      own.repeat(400, adding.replace("~", "x".repeat(bytes)));
      assertThat(Model.words(own.execute(scan + " k 0 COUNT 10"))).hasSize(1 + wordsOfEach * (bytes < 64 ? 400 : 10));
    }
  }
}
