package dev.torc.commands.stream;

import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.run.CommandRun;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.MessageName;
import dev.torc.protocol.collection.ProducerLimits;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.command.StreamCommand;
import java.util.List;
import java.util.Optional;

/**
 * What one stream remembers of its idempotent producers, during a command. A message counts until the time in the id of
 * its entry is older than the stream's duration. Each new message and each XTRIM removes some of those that no longer
 * count.
 */
final class Producers {
  private static final int REMOVED_AT_ONCE = 16;
  private static final int REMOVED_BY_TRIM = 256;

  private final CommandRun run;
  private final OpenStream stream;
  private Layout.Deduplication state;

  Producers(CommandRun run, OpenStream stream) {
    this.run = run;
    this.stream = stream;
    this.state = stream.find(Layout.DEDUPLICATION).map(Layout.Deduplication::of).orElse(Layout.Deduplication.DEFAULT);
  }

  Layout.Deduplication state() {
    return state;
  }

  private void save(ProducerLimits limits, int added, int duplicates) {
    state = new Layout.Deduplication(limits, state.added() + added, state.duplicates() + duplicates);
    stream.put(state.element());
  }

  /** The messages of earlier entries no longer count. */
  private StreamId firstId() {
    return new StreamId(Math.max(0, run.input().nowMillis() - 1_000 * state.limits().durationSeconds() + 1), 0);
  }

  Bytes nameOf(List<Bytes> fields) {
    run.keyspace().onWork(fields.size(), 4 * fields.stream().mapToLong(Bytes::size).sum());
    return MessageName.of(fields);
  }

  /** The id of the message's entry, if the message still counts. */
  Optional<StreamId> find(Bytes producer, Bytes name) {
    return stored(producer, name).map(Layout.Message::id).filter(id -> !firstId().isAfter(id));
  }

  private Optional<Layout.Message> stored(Bytes producer, Bytes name) {
    return stream.find(Layout.message(producer, name))
        .map(found -> new Layout.Message(producer, name, StreamId.read(found.value(), 0)));
  }

  void onDuplicate() {
    save(state.limits(), 0, 1);
  }

  /** @param message that {@link #find} does not know */
  void remember(Layout.Message message) {
    stored(message.producer(), message.name()).ifPresent(this::forget);
    oldest(Layout.messagesBefore(firstId()), REMOVED_AT_ONCE).forEach(this::forget);
    if (producer(message.producer()).messages() >= state.limits().maxMessages()) {
      oldest(Layout.messagesOf(message.producer()), 1).forEach(this::forget);
    }
    var producer = producer(message.producer());
    message.elements().forEach(stream::put);
    stream.put(
        new Layout.Producer(producer.messages() + 1, producer.lastId().max(message.id())).element(message.producer()));
    save(state.limits(), 1, 0);
    if (!stream.header().hasProducers()) {
      stream.setHeader(stream.header().withProducers());
    }
  }

  void onTrim() {
    oldest(Layout.messagesBefore(firstId()), REMOVED_BY_TRIM).forEach(this::forget);
  }

  /** An older message with long names must not make a new one fail. */
  private List<Layout.Message> oldest(Layout.Span span, int count) {
    var room = new long[] {run.limits().maxValueBytes()};
    return stream.list(span, false).limit(count).takeWhile(it -> {
      boolean hasRoom = room[0] > 0;
      room[0] -= 3L * it.name().size();
      return hasRoom;
    }).map(Layout.Message::of).toList();
  }

  private Layout.Producer producer(Bytes name) {
    return stream.find(Layout.producer(name)).map(Layout.Producer::of).orElse(Layout.Producer.NONE);
  }

  private void forget(Layout.Message message) {
    message.elements().stream().map(KeyElement::name).filter(name -> stream.find(name).isPresent())
        .forEach(stream::remove);
    var producer = producer(message.producer());
    if (producer.messages() > 1) {
      stream.put(new Layout.Producer(producer.messages() - 1, producer.lastId()).element(message.producer()));
    } else if (producer.messages() == 1) {
      stream.remove(Layout.producer(message.producer()));
    }
  }

  void configure(StreamCommand.Configure command) {
    var limits = new ProducerLimits(command.durationSeconds().orElse(state.limits().durationSeconds()),
        command.maxMessages().orElse(state.limits().maxMessages()));
    if (!limits.equals(state.limits())) {
      var writes = stream.inBulk();
      stream.list(Layout.OF_PRODUCERS, false).forEach(element -> writes.remove(element.name()));
      writes.finish();
      save(limits, 0, 0);
    }
  }

  // ---- the messages that count

  long producerCount() {
    var first = firstId();
    return state.added() == 0
        ? 0
        : stream.list(Layout.PRODUCERS, false).filter(it -> !first.isAfter(Layout.Producer.of(it).lastId())).count();
  }

  long messageCount() {
    return state.added() == 0 ? 0 : stream.count(Layout.messagesFrom(firstId()));
  }

  /** The oldest first. */
  List<Layout.Message> messages() {
    return state.added() == 0
        ? List.of()
        : stream.list(Layout.messagesFrom(firstId()), false).map(run::counted).map(Layout.Message::of).toList();
  }
}
