package dev.torc.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.torc.commands.keyspace.MemoryKeyspace;
import dev.torc.commands.run.CommandLimits;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.table.CommandParser;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.protocol.resp.RespBuffer;
import dev.torc.protocol.resp.RespEncoder;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The replies, the events and the limits of commands on documents. */
class DocumentsTest {
  private final Model model = new Model();

  @Test
  void theExamplesHaveTheRepliesOfRedisJson() throws IOException {
    var differences = new ArrayList<String>();
    try (var file = DocumentsTest.class.getResourceAsStream("/json.txt")) {
      for (var block : new String(file.readAllBytes(), StandardCharsets.UTF_8).split("\n\n", -1)) {
        var fresh = new Model();
        block.lines().filter(line -> !line.startsWith("#")).map(line -> line.split(" => ", 2)).forEach(sides -> {
          var reply = onWire(fresh, sides[0]);
          if (!reply.equals(sides[1])) {
            differences.add(sides[0] + " => " + reply + ", expected " + sides[1]);
          }
        });
      }
    }
    assertThat(differences).isEmpty();
  }

  private static String onWire(Model model, String line) {
    model.version = line.startsWith("3 ") ? RespVersion.RESP3 : RespVersion.RESP2;
    var words = Stream.of(line.replaceFirst("^3 ", "").split(" ")).map(word -> Bytes.of(word.replace('␣', ' ')));
    var out = RespBuffer.inPieces();
    RespEncoder.encode(model.execute(words.toList()), model.version, out);
    return Bytes.of(out.takeWhole()).text().replace("$-1", "nil").replaceAll("\\$\\d+\r\n", "").replace("\r\n", " ")
        .strip();
  }

  @Test
  void onlyAChangeSendsAnEvent() {
    assertThat(eventsOf("JSON.SET d $ {\"a\":[],\"n\":1}")).containsExactly("new", "json.set");
    assertThat(eventsOf("JSON.NUMINCRBY d $.n 1")).containsExactly("json.numincrby");
    assertThat(eventsOf("JSON.MSET d $.n 1 d $.n 2")).containsExactly("json.mset", "json.mset");
    for (var idle : List.of("JSON.NUMINCRBY d $.a 1", "JSON.ARRPOP d $.a", "JSON.SET d $.x 1 XX", "JSON.DEL d $.x")) {
      assertThat(eventsOf(idle)).as(idle).isEmpty();
    }
    assertThat(eventsOf("JSON.DEL d")).containsExactly("json.del");
  }

  private List<String> eventsOf(String line) {
    model.execute(line);
    return model.events();
  }

  private static String nested(int depth) {
    return "[".repeat(depth) + "]".repeat(depth);
  }

  @Test
  void noCommandNestsADocumentDeeperThanRedisParsesIt() {
    assertThat(model.ask("JSON.SET d $ " + nested(128))).isEqualTo("-recursion limit exceeded at line 1 column 128");
    assertThat(model.ask("JSON.SET d $ {\"a\":" + nested(126) + "}")).isEqualTo("OK");
    for (var deeper : List.of("SET d $.a", "SET d $.b", "MERGE d $.a", "ARRAPPEND d $.a")) {
      assertThat(model.ask("JSON." + deeper + " " + nested(127))).isEqualTo("-ERR recursion limit exceeded");
    }
  }

  @Test
  void aDocumentHasTheSizeLimitOfAValue() {
    var small = new Model(new MemoryKeyspace(), new CommandLimits(20, 1 << 20));
    small.execute("JSON.SET d $ [1,2,3]");
    for (var larger : List.of("SET d $.* 123456", "ARRAPPEND d $ 1234567 1234567", "SET d $ [1e15,1e15]")) {
      assertThat(small.ask("JSON." + larger)).startsWith("-ERR the document would have more than 20 bytes");
    }
    assertThat(small.ask("JSON.GET d")).isEqualTo("[1,2,3]");
  }

  @Test
  void theMemoryAndTheWorkOfAPathAreBounded() {
    model.execute("JSON.SET d $ " + nested(120));
    assertThat(model.ask("JSON.GET d $" + "..*".repeat(8))).contains("client.reply-limit");
    assertThat(model.ask("JSON.GET d $" + "..*".repeat(8) + ".x")).contains("bytes of JSON");
    assertThat(model.ask("JSON.GET d INDENT " + "x".repeat(1 << 16))).contains("client.reply-limit");
    assertThat(model.ask("JSON.GET d $[?" + "(".repeat(9_999))).contains("more than 256 nested");
    assertThat(model.ask("JSON.GET d $" + "[?@".repeat(120) + "]".repeat(120))).isEqualTo("[]");
  }

  /** The innermost edit fails, so the command has allocated only what it holds at that depth. */
  @Test
  void nestedChangesShareOneBuffer() {
    int bytes = 1_000_000;
    model.execute("JSON.SET d $ " + "[".repeat(38) + '"' + "x".repeat(bytes) + '"' + "]".repeat(38));
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    assertThat(model.ask("JSON.ARRINSERT d $..* 5 1")).isEqualTo("-ERR index out of bounds");
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(8L * bytes);
  }

  @Test
  void aRepetitionMultipliesOnlyItsOperand() {
    model.execute("JSON.SET d $ [\"example.org\",\"example\"]");
    assertThat(matching("^([a-z0-9]|-){1,63}([.]([a-z]){2,63}){1,5}$")).isEqualTo("[\"example.org\"]");
    for (var hiding : List.of("[(]", "[](]", "[^](]", "[\\](]", "[[:alpha:](]", "[!-[:alpha:]", "\\(", "\\Q(\\E",
        "[!-\\x41-[:alpha:](]", "[\\d-[:alpha:](]")) {
      assertThat(matching("(a{999}" + hiding + "){999}]")).as(hiding).contains("expand it to more");
    }
    for (var between : List.of("(?i)", "\\Q\\E", "?(?s)")) {
      assertThat(matching("(a{999})" + between + "{999}")).as(between).contains("expand it to more");
    }
  }

  private String matching(String pattern) {
    return model.ask("JSON.GET d $[?(@=~\"" + pattern.replace("\\", "\\\\") + "\")]");
  }

  @Test
  void aLongStringKeepsEachCharacter() {
    for (var start : List.of("", "x")) {
      var text = "\"" + start + "😀é\\n".repeat(5_000) + "😀".repeat(9_000) + "\"";
      model.execute("JSON.SET d $ {" + text + ":" + text + "}");
      assertThat(model.ask("JSON.GET d")).isEqualTo("{" + text + ":" + text + "}");
    }
  }

  @Test
  void aDumpIsRestoredAsADocument() {
    model.execute("JSON.SET d $ {\"a\":[1.5]}");
    assertThat(model.execute(restoring(model.execute("DUMP d")))).isEqualTo(RespValue.OK);
    assertThat(model.ask("JSON.GET e $.a")).isEqualTo("[[1.5]]");
  }

  @Test
  void aRestoreThatReplacesMergesForAStringButNotForADocument() {
    model.execute("SET s 1");
    model.execute("JSON.SET d $ 1");
    assertThat(Stream.of("DUMP s", "DUMP d").map(dump -> {
      var words = Stream.concat(restoring(model.execute(dump)).stream(), Stream.of(Bytes.of("REPLACE"))).toList();
      return CommandTable.find(words).merges(new CommandParser().parse(words));
    })).containsExactly(true, false);
  }

  private static List<Bytes> restoring(RespValue dump) {
    return List.of(Bytes.of("RESTORE"), Bytes.of("e"), Bytes.of("0"), ((RespValue.Bulk) dump).bytes());
  }

  @Test
  void nothingThatFormatSixLacksIsWrittenBesideIt() {
    model.execute("JSON.SET d $ 1");
    model.repeat(1, "XADD s 1 a b");
    model.execute("XGROUP CREATE s g 0");
    model.execute("XNACK s g FAIL IDS 1 1 FORCE");
    var document = model.execute("DUMP d");
    var stream = model.execute("DUMP s");
    model.hasFormatSeven = false;
    for (var line : List.of("JSON.SET e $ 1", "XNACK s g FAIL IDS 1 1", "XADD s IDMPAUTO p * a b", "INCREX n",
        "XCFGSET s IDMP-MAXSIZE 1", "XIDMPRECORD s p m 1", "XREADGROUP GROUP g c CLAIM 0 STREAMS s >", "BITOP ONE a b",
        "ZUNION 1 z AGGREGATE COUNT")) {
      assertThat(model.ask(line)).as(line).contains("needs format 7");
    }
    assertThat(Model.words(model.execute(restoring(document))).getFirst()).contains("needs format 7");
    assertThat(model.execute(restoring(stream))).isEqualTo(RespValue.OK);
    assertThat(model.ask("XINFO STREAM e FULL")).contains("pel-count 1 nacked-count 0");
  }
}
