package dev.torc.protocol.command.table;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.spec.NameTable;
import dev.torc.protocol.resp.RespBuffer;
import dev.torc.protocol.resp.RespEncoder;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Parses lines with the commands on collections, whether the server has them or not. */
final class Parsed {
  static final List<CommandSpec> COLLECTIONS = collections();
  private static final CommandParser PARSER = new CommandParser(100, new NameTable<>(COLLECTIONS, CommandSpec::name));

  private Parsed() {}

  private static List<CommandSpec> collections() {
    return Stream.of(HashSpecs.rows(), SetSpecs.rows(), SortedSetSpecs.rows(), ListSpecs.rows(), SortSpecs.rows())
        .flatMap(List::stream).toList();
  }

  static List<Bytes> words(String line) {
    return Arrays.stream(line.split(" ")).map(Bytes::of).toList();
  }

  static Command of(String line) {
    return of(words(line));
  }

  static Command of(List<Bytes> words) {
    return PARSER.parse(words);
  }

  static String resp2(RespValue reply) {
    return encoded(reply, RespVersion.RESP2);
  }

  static String resp3(RespValue reply) {
    return encoded(reply, RespVersion.RESP3);
  }

  /** With blanks in place of line ends. */
  private static String encoded(RespValue reply, RespVersion version) {
    var out = new RespBuffer();
    RespEncoder.encode(reply, version, out);
    return new String(out.take(), StandardCharsets.UTF_8).replace("\r\n", " ").trim();
  }
}
