package dev.torc.compat.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.commands.CommandInterpreter;
import dev.torc.commands.keyspace.MemoryKeyspace;
import dev.torc.commands.run.CommandInput;
import dev.torc.commands.run.CommandLimits;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.table.CommandParser;
import dev.torc.protocol.rdb.DumpedDocument;
import dev.torc.protocol.resp.RespValue;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** A path and a document, with a line end between them. */
final class JsonInput {
  private static final CommandParser PARSER = new CommandParser();
  private static final CommandInterpreter INTERPRETER = new CommandInterpreter(new CommandLimits(1 << 16, 1 << 20));
  private static final String DOCUMENT = "{\"a\":[1,2.5,{\"b\":\"x\\n\",\"a\":[[],null]}],"
      + "\"c\":{\"b\":true},\"r\":\"^x\"}";

  private static final List<String> COMMANDS = List.of("JSON.GET d INDENT _ #", "JSON.RESP d #", "JSON.SET d # {}",
      "JSON.MERGE d # {\"b\":null}", "JSON.NUMMULTBY d # 3", "JSON.STRAPPEND d # \"y\"", "JSON.ARRINSERT d # -1 0",
      "JSON.ARRTRIM d # 1 2", "JSON.ARRPOP d #", "JSON.CLEAR d #", "JSON.DEL d #");

  private JsonInput() {}

  /** No command throws. An error changes nothing, and each document is a canonical text. */
  static void check(byte[] input) {
    var halves = new String(input, StandardCharsets.ISO_8859_1).split("\n", 2);
    var keyspace = new MemoryKeyspace();
    run(keyspace, "JSON.SET d $ #", DOCUMENT);
    run(keyspace, "JSON.SET d $ #", halves[halves.length - 1]);
    var before = run(keyspace, "JSON.GET d", "");
    for (var command : COMMANDS) {
      var reply = run(keyspace, command, halves[0]);
      var after = run(keyspace, "JSON.GET d", "");
      if (reply instanceof RespValue.Error) {
        assertThat(after).isEqualTo(before);
      } else if (after instanceof RespValue.Bulk document) {
        assertThat(DumpedDocument.of(document.bytes(), Integer.MAX_VALUE).text()).isEqualTo(document.bytes());
      }
      before = after;
    }
  }

  private static RespValue run(MemoryKeyspace keyspace, String command, String argument) {
    var words = Stream.of(command.split(" "))
        .map(word -> Bytes.of((word.equals("#") ? argument : word).getBytes(StandardCharsets.ISO_8859_1))).toList();
    return INTERPRETER.execute(PARSER.parse(words), keyspace, new CommandInput(0, 1, new Random(0), false)).reply();
  }

  static List<byte[]> seeds() {
    return Stream.of("$..*", ".a[0,-1]", "$.a[1:3:2]", "$['c',\"a\"].b", "$..[?(@.b=~$.r||(@>1.5&&@!=null))]",
        "a.[*]..a", "$.a[?(@.b=~\"(x{1,3}|[a-z])+\")]", "$.*\n[\"\\ud83d\\ude00\",-1e-7,{\"a\":1,\"a\":[true]}]")
        .map(text -> text.getBytes(StandardCharsets.UTF_8)).toList();
  }
}
