package dev.torc.verticles.client.connection;

import dev.torc.cluster.message.PeerMessage;
import dev.torc.cluster.message.PeerMessage.Notice;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.wire.bytes.ByteReader;
import dev.torc.cluster.wire.bytes.ByteWriter;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.PubSubCommand.Kind;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.option.GlobMatcher;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Counts who listens to channels on all nodes: this node asks the others, and adds up their answers. Answers arrive on
 * any event loop, so any thread may use it.
 */
public final class Census {
  /** After this time, a node that has not answered counts as one without listeners. */
  public static final long PATIENCE_MILLIS = 1_000;

  private final Channels channels;
  private final Map<Long, Count> open = new HashMap<>();
  private long lastId;

  /** @param names what to count; empty for all that match the pattern */
  public record Question(Kind kind, Glob pattern, List<Bytes> names) {}

  private static final class Count {
    private final TreeMap<Bytes, Long> listeners;
    private final Consumer<Map<Bytes, Long>> result;
    /** The other nodes that have not answered; one more until all are asked. */
    private int unanswered = 1;

    private Count(Map<Bytes, Long> here, Consumer<Map<Bytes, Long>> result) {
      this.listeners = new TreeMap<>(here);
      this.result = result;
    }
  }

  Census(Channels channels) {
    this.channels = channels;
  }

  /** The listeners of this node. */
  public Map<Bytes, Long> here(Question question) {
    return here(question, new GlobMatcher());
  }

  /** Whether the pattern can be matched with the channels of this node, within the limit of steps. */
  public boolean isAnswerable(Question question) {
    var matcher = new GlobMatcher();
    here(question, matcher);
    return !matcher.isExhausted();
  }

  private Map<Bytes, Long> here(Question question, GlobMatcher matcher) {
    var names = question.names.isEmpty()
        ? matcher.filter(Optional.of(question.pattern), channels.names(question.kind), name -> name).stream()
        : question.names.stream().distinct();
    var listeners = new TreeMap<Bytes, Long>();
    names.forEach(name -> listeners.put(name, (long) channels.listeners(question.kind, name)));
    return listeners;
  }

  /**
   * Begins a count. The other nodes must now get {@link #message}, and {@link #onAsked} must follow.
   *
   * @param result called once, on any thread
   */
  public synchronized long begin(Question question, Consumer<Map<Bytes, Long>> result) {
    open.put(++lastId, new Count(here(question), result));
    return lastId;
  }

  /** @param nodes the number of nodes that were asked */
  public synchronized void onAsked(long id, int nodes) {
    missing(id, nodes - 1);
  }

  private void missing(long id, int more) {
    var count = open.get(id);
    if (count != null) {
      count.unanswered += more;
      if (count.unanswered == 0) {
        end(id);
      }
    }
  }

  public static Notice message(long id, NodeId asker, Question question) {
    var text = new ByteWriter(64).u8(question.kind.ordinal()).bytes(question.pattern.pattern())
        .varint(question.names.size());
    question.names.forEach(text::bytes);
    return new Notice(PeerMessage.Subject.CENSUS, Bytes.of(new ByteWriter(16).i64(asker.value()).i64(id).toArray()),
        Bytes.of(text.toArray()));
  }

  /** Answers the question of another node. */
  public void onQuestion(Notice asked, BiConsumer<NodeId, PeerMessage> answers) {
    var asker = new ByteReader(asked.name().array());
    var to = new NodeId(asker.i64());
    var in = new ByteReader(asked.text().array());
    var kind = in.oneOf(Kind.values());
    var pattern = new Glob(in.bytes());
    var names = Stream.generate(in::bytes).limit(in.count(1)).toList();
    var listeners = here(new Question(kind, pattern, names));
    var text = new ByteWriter(64).varint(listeners.size());
    listeners.forEach((name, count) -> text.bytes(name).varint(count));
    answers.accept(to, new Notice(PeerMessage.Subject.COUNTED,
        Bytes.of(new ByteWriter(16).i64(asker.i64()).toArray()), Bytes.of(text.toArray())));
  }

  public synchronized void onAnswer(Notice counted) {
    long id = new ByteReader(counted.name().array()).i64();
    var count = open.get(id);
    if (count == null) {
      return;
    }
    var in = new ByteReader(counted.text().array());
    for (int left = in.count(2); left > 0; left--) {
      count.listeners.merge(in.bytes(), in.varint(), Long::sum);
    }
    missing(id, -1);
  }

  /** Ends a count with the answers so far. */
  public synchronized void end(long id) {
    var count = open.remove(id);
    if (count != null) {
      count.result.accept(count.listeners);
    }
  }
}
