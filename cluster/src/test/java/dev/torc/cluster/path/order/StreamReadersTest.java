package dev.torc.cluster.path.order;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.stream.AddedEntries;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StreamEntry;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.command.StreamCommand;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StreamReadersTest {
  private static final Bytes NAME = Bytes.of("s");
  private static final List<Key> STREAMS = List.of(Key.of(0, NAME));
  private static final StreamCommand.Read READ = new StreamCommand.Read(List.of(NAME),
      List.of(new StreamCommand.Start.AtNew()), StreamCommand.ALL, Optional.empty(), OptionalLong.of(0));

  private final StreamReaders here = new StreamReaders();
  private final StreamReaders atWriter = new StreamReaders();

  private StreamReaders.Reader enter() {
    var reader = here.enter(STREAMS, 0, () -> {});
    atWriter.onOthers(new NodeId(1), STREAMS, reader.number, 0);
    return reader;
  }

  private void deliver(List<StreamReaders.Remote> known, long previous, long id) {
    var added = new AddedEntries(new KeyName(0, NAME), new StreamId(previous, 0),
        List.of(new StreamEntry(new StreamId(id, 0), List.of(NAME, NAME))));
    StreamReaders.deliveries(known, List.of(added)).forEach(here::onDelivery);
  }

  @Test
  void aReaderGetsNoEntryOfAWriteThatWasSentBeforeItBegan() {
    var early = enter();
    var known = atWriter.remote(STREAMS);
    var late = enter();
    deliver(known, 0, 1);

    assertThat(early.take(READ, List.of(StreamId.ZERO))).isPresent();
    assertThat(late.take(READ, List.of(StreamId.ZERO))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"1, false", "2, true", "3, false"})
  void aReaderSkipsNoEntryAndGetsNoneTwice(long after, boolean isServed) {
    var reader = enter();
    deliver(atWriter.remote(STREAMS), 2, 3);

    assertThat(reader.take(READ, List.of(new StreamId(after, 0))).isPresent()).isEqualTo(isServed);
  }

  @Test
  void aStreamThatIsNotNamedAgainIsDropped() {
    enter().leave();

    assertThat(here.onSecond(0)).isEmpty();
    atWriter.onSecond(BlockedClients.KNOWN_MILLIS + 1);
    assertThat(atWriter.remote(STREAMS)).isEmpty();
  }
}
