package dev.torc.compat.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.resp.CommandScript;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.table.CommandParser;
import dev.torc.protocol.rdb.DumpPayload;
import dev.torc.protocol.resp.ProtocolException;
import dev.torc.protocol.resp.RespDecoder;
import dev.torc.protocol.resp.RespLimits;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Commands and dumps, as a client sends them. */
final class ClientInput {
  private static final int MOST_BYTES = 1 << 16;
  private static final RespLimits LIMITS = new RespLimits(MOST_BYTES, 1_024, 1_024);
  private static final CommandParser PARSER = new CommandParser();
  private static final short DUMP_VERSION = 10;
  private static final long CRC_POLYNOMIAL = 0x95ac9329ac4bc9b5L;

  private ClientInput() {}

  /** The commands do not depend on how the bytes are cut into reads, and each one is parsed or refused. */
  static void checkCommands(byte[] input) {
    var commands = decode(input, Math.max(1, input.length));
    assertThat(decode(input, 1 + input.length % 7)).isEqualTo(commands);
    commands.forEach(PARSER::parse);
  }

  /** The commands before the first error. */
  private static List<List<Bytes>> decode(byte[] input, int readBytes) {
    var decoder = new RespDecoder(LIMITS);
    var commands = new ArrayList<List<Bytes>>();
    try {
      for (int at = 0; at < input.length; at += readBytes) {
        decoder.feed(Arrays.copyOfRange(input, at, Math.min(input.length, at + readBytes)));
        for (var words = decoder.next(); words != null; words = decoder.next()) {
          commands.add(words);
        }
      }
      return commands;
    } catch (ProtocolException refused) {
      return commands;
    }
  }

  static List<byte[]> commands() {
    return Stream
        .of("every-command", "bits-and-dumps", "hashes", "lists", "sets", "sortedsets", "strong-commands", "users",
            "newer-than-redis-7")
        .flatMap(name -> CommandScript.of("/redis/" + name + ".txt").lines().stream())
        .map(line -> line.number() % 4 == 0 ? asArray(line.words()) : String.join(" ", line.words()) + "\r\n")
        .map(text -> text.getBytes(StandardCharsets.UTF_8)).toList();
  }

  private static String asArray(List<String> words) {
    return words.stream().map(word -> "$" + word.length() + "\r\n" + word + "\r\n")
        .collect(Collectors.joining("", "*" + words.size() + "\r\n", ""));
  }

  /** A value that is read survives another DUMP and RESTORE. The input has no footer, so its checksum is right. */
  static void checkDump(byte[] body) {
    var payload = sealed(body);
    var content = DumpPayload.read(payload, MOST_BYTES);
    switch (content) {
      case DumpPayload.Content.Value value ->
        assertThat(DumpPayload.read(DumpPayload.of(value.bytes()), MOST_BYTES)).isEqualTo(content);
      case DumpPayload.Content.Elements elements ->
        assertThat(DumpPayload.read(DumpPayload.of(elements), MOST_BYTES)).isEqualTo(content);
      default -> assertThat(content).isNotInstanceOf(DumpPayload.Content.Damaged.class);
    }
    try {
      DumpPayload.readLibraries(payload, MOST_BYTES);
    } catch (IllegalArgumentException refused) {
      assertThat(refused.getMessage()).startsWith("ERR ");
    }
  }

  private static Bytes sealed(byte[] body) {
    var payload = ByteBuffer.allocate(body.length + Short.BYTES + Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    payload.put(body).putShort(DUMP_VERSION);
    long crc = 0;
    for (int at = 0; at < payload.position(); at++) {
      crc ^= payload.get(at) & 0xff;
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        crc = crc >>> 1 ^ ((crc & 1) == 0 ? 0 : CRC_POLYNOMIAL);
      }
    }
    return Bytes.of(payload.putLong(crc).array());
  }

  /** One value of each family of forms. */
  static List<byte[]> dumps() {
    return Stream.of("00c30a405002616261e042010161620a", "00c2a0860100", "0102016101c0", "02020161c001",
        "0301016103312e35", "0402016ec0fb01660176", "05010162000000000000044001",
        "0a21210000001b000000060000016103f202fef903c0000104f00000ff0540026263ff", "0b0e0200000003000000feff0100b80b",
        "0e010e0e0000000a0000000100000161ff", "1013130000000400816602817602816e02dffb02ff",
        "1124240000000800816302842d696e6605816102010181620283322e3504816402f1881303ff",
        "1202020a0a0000000100816102ff010162", "160101610162ffffffffffffffff", "18e803000000000000010501610162",
        "19e8030000000000000f0f00000003008166028176020501ff", "f5026162",
        "078145e25238df912c0305035b315d00", "078145e25238df912c04050da1616182f93e00d85442cd3400")
        .map(HexFormat.of()::parseHex).toList();
  }
}
