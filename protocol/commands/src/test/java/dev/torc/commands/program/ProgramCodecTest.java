package dev.torc.commands.program;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.commands.keyspace.KeyLink;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.run.KeyspaceEvent;
import dev.torc.commands.run.Lookups;
import dev.torc.commands.run.Rest;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.Denial;
import dev.torc.protocol.acl.ShownCommand;
import dev.torc.protocol.collection.IndexRange;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.command.option.EventClasses;
import dev.torc.protocol.resp.RespVersion;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Nodes of one format exchange these bytes, and ledgers store the results. */
class ProgramCodecTest {
  private static final Bytes WORD = Bytes.of("w");
  private static final List<Bytes> WORDS = List.of(WORD, Bytes.EMPTY);
  private static final KeyName KEY = new KeyName(3, WORD);

  @Test
  void aRequestHasTheBytesOfFormatThree() {
    var transaction = new Program.Transaction(List.of(new Program.Watched(KEY, -2)),
        List.of(new Program.Words(WORDS), new Program.Call("s", "f", true, WORDS, List.of()), new Program.Later()));
    var request = new ProgramRequest(300, 7, new EventClasses("K"),
        List.of(new Program(RespVersion.RESP3, 2, Optional.of(WORD), transaction),
            Program.of(0, new Program.Retry(WORDS)), Program.of(0, new Program.Watch(WORDS)),
            Program.of(0, new Program.Find(WORD))),
        Map.of("s", WORD), List.of(), List.of(), false);
    assertThat(HexFormat.of().formatHex(request.encoded().array())).isEqualTo(
        "ac0207014b0401020101770501030177feffffffffffffffff0103000201770001017301660102017700"
            + "0002000000030201770000000004020177000000000601770101730177");
    assertThat(ProgramRequest.decode(request.encoded())).isEqualTo(request);
  }

  @Test
  void aPartHasTheBytesOfFormatSeven() {
    var request = new ProgramRequest(0, 0, EventClasses.NONE, List.of(Program.of(0, new Program.Part(WORDS))));
    assertThat(HexFormat.of().formatHex(request.encoded().array())).isEqualTo("00000001000000070201770000");
    assertThat(ProgramRequest.decode(request.encoded())).isEqualTo(request);
  }

  @Test
  void resultsHaveTheBytesOfFormatThree() {
    var publish = new PubSubCommand.Publish(PubSubCommand.Kind.values()[0], WORD, Bytes.EMPTY);
    var results = List.of(
        new ProgramResult(WORD, true, Optional.of(new Rest(200, Optional.of(new IndexRange(1, -1)))),
            List.of(new KeyspaceEvent('g', "del", KEY)), List.of(new ProgramResult.Message(130, publish)),
            List.of(new ProgramResult.Denied(Denial.Subject.KEY, WORD)), List.of(500L), List.of(), List.of(),
            List.of(), Lookups.NONE, List.of()),
        new ProgramResult(WORD, false, Optional.empty(), List.of(), List.of(), List.of(), List.of(),
            List.of(), List.of(), List.of(), Lookups.NONE, List.of()));
    var encoded = ProgramResult.encode(results);
    assertThat(HexFormat.of().formatHex(encoded.array())).isEqualTo(
        "020101c8010101ffffffffffffffffff0101670364656c030177018201000177000101017701f40301770000000000000177");
    assertThat(ProgramResult.decode(encoded)).isEqualTo(results);
  }

  @Test
  void aResultKeepsItsFlushes() {
    var results = List.of(new ProgramResult(WORD, false, Optional.empty(), List.of(), List.of(), List.of(), List.of(),
        List.of(), List.of(), List.of(), Lookups.NONE,
        List.of(new ProgramResult.Called(3, new ShownCommand(List.of(WORD), false)))));
    var encoded = ProgramResult.encode(results);
    assertThat(HexFormat.of().formatHex(encoded.array())).isEqualTo("012001030101770000000000000177");
    assertThat(ProgramResult.decode(encoded)).isEqualTo(results);
  }

  @Test
  void aResultKeepsItsLinksAndItsLookups() {
    var results = List.of(new ProgramResult(WORD, false, Optional.empty(), List.of(), List.of(), List.of(), List.of(),
        List.of(), List.of(), List.of(new KeyLink(-1, 0, 2)), new Lookups(3, 0), List.of()));
    var encoded = ProgramResult.encode(results);
    assertThat(HexFormat.of().formatHex(encoded.array()))
        .isEqualTo("011801ffffffffffffffff00000000000000000000000000000002030000000000000177");
    assertThat(ProgramResult.decode(encoded)).isEqualTo(results);
  }
}
