package dev.torc.compat.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.commands.CommandInterpreter;
import dev.torc.commands.keyspace.MemoryKeyspace;
import dev.torc.commands.run.CommandInput;
import dev.torc.commands.run.CommandLimits;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.table.CommandParser;
import dev.torc.protocol.rdb.DumpPayload;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.rdb.DumpedStream;
import dev.torc.protocol.rdb.KeySink;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.transfer.KeyScanner;
import dev.torc.verticles.transfer.KeyServer;
import dev.torc.verticles.transfer.RespInput;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An export reads large keys in pages, while a client changes them between any two of its requests. */
class BusyKeysTest {
  private static final int SIZE = 300;
  private static final String FILLING = "x".repeat(50_000);

  private final MemoryKeyspace keyspace = new MemoryKeyspace();
  private final List<Integer> exported = new ArrayList<>();
  private final List<String> unfit = new ArrayList<>();
  private long maxReadBytes = 64 << 20;
  private String unknownCommand = "";
  private int changes;

  /** Change number N removes at most the element N. */
  @ParameterizedTest
  @CsvSource({"RPUSH k #:~, LPOP k", "LPUSH k #:~, RPOP k", "RPUSH k #:~, LREM k 1 #:~", "RPUSH k #:~, RPOPLPUSH k k",
      "RPUSH k #:~, LMOVE k k LEFT RIGHT", "SADD k #:~, SREM k #:~", "ZADD k # #:~, ZPOPMIN k",
      "ZADD k # #:~, ZINCRBY k -999 2#:~", "HSET k # #:~, HDEL k #", "XADD k #-1 f #:~, XTRIM k MINID #"})
  void anElementThatExistsAllTheTimeIsExported(String adding, String change) {
    export(adding, change);
    assertThat(unfit).isEmpty();
    assertThat(changes).isBetween(8, SIZE / 4);
    assertThat(exported).containsAll(IntStream.range(changes, SIZE).boxed().toList());
  }

  @Test
  void aListThatGrowsAtItsHeadKeepsItsOrder() {
    export("RPUSH k 1#:~", "LPUSH k -#:~");
    assertThat(exported).hasSizeGreaterThan(SIZE).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void aPageShrinksUntilItFitsIntoAReply() {
    maxReadBytes = 1 << 20;
    export("RPUSH k #:~", "LLEN k");
    assertThat(exported).isEqualTo(IntStream.range(0, SIZE).boxed().toList());
  }

  @Test
  void withoutIdsAListIsReportedIfItsIndexesShift() {
    unknownCommand = "KV.LRANGE";
    export("RPUSH k #:~", "LLEN k");
    assertThat(exported).isEqualTo(IntStream.range(0, SIZE).boxed().toList());
    export("LLEN k", "LPOP k");
    assertThat(unfit).singleElement().asString().contains("its items have moved");
  }

  private void export(String adding, String change) {
    IntStream.range(0, SIZE).forEach(i -> run(adding, i));
    KeyServer server = (database, commands) -> {
      run(change, changes++);
      return commands.stream().map(this::run).toList();
    };
    new KeyScanner(server, Integer.MAX_VALUE).read(0, List.of(Bytes.of("k")), new KeySink() {
      @Override
      public void onPart(DumpedPart part) {
        var texts = part.content() instanceof DumpPayload.Content.Elements collection
            ? collection.elements().stream().map(it -> it.name().size() > it.value().size() ? it.name() : it.value())
            : ((DumpedStream) part.content()).entries().stream().map(entry -> entry.fields().getLast());
        texts.forEach(text -> exported.add(Integer.valueOf(text.text().split(":", 2)[0])));
      }

      @Override
      public void onUnfit(DumpedPart.Head head, String why) {
        unfit.add(why);
      }
    });
  }

  private void run(String line, int number) {
    run(Stream.of(line.replace("#", "" + number).split(" ")).map(it -> Bytes.of(it.replace("~", FILLING))).toList());
  }

  private RespValue run(List<Bytes> words) {
    return words.getFirst().isWord(unknownCommand)
        ? RespValue.error("ERR unknown command")
        : RespInput.asReceived(new CommandInterpreter(new CommandLimits(1 << 20, maxReadBytes))
            .execute(new CommandParser().parse(words), keyspace, new CommandInput(0, 1, new Random(1), false)).reply());
  }
}
