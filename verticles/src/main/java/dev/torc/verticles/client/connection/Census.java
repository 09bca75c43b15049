package dev.torc.verticles.client.connection;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.command.PubSubCommand.Kind;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.option.GlobMatcher;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Counts the listeners of channels: those of this node, and those of all nodes by a {@link Polls poll}. */
public final class Census {

  private final Channels channels;

  /** @param names what to count; empty for all that match the pattern */
  public record Question(Kind kind, Glob pattern, List<Bytes> names) {}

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

  /** The question as other nodes get it. */
  public static Bytes encoded(Question question) {
    var text = new ByteWriter(64).u8(question.kind.ordinal()).bytes(question.pattern.pattern())
        .varint(question.names.size());
    question.names.forEach(text::bytes);
    return Bytes.of(text.toArray());
  }

  /** The answer to the question of another node. */
  public Bytes answer(Bytes question) {
    var in = new ByteReader(question.array());
    var listeners = here(new Question(in.oneOf(Kind.values()), new Glob(in.bytes()), in.all(ByteReader::bytes)));
    var text = new ByteWriter(64).varint(listeners.size());
    listeners.forEach((name, count) -> text.bytes(name).varint(count));
    return Bytes.of(text.toArray());
  }

  /** Adds the answers of other nodes to the listeners of this one. */
  public static Map<Bytes, Long> sum(Map<Bytes, Long> here, List<Bytes> answers) {
    var listeners = new TreeMap<>(here);
    for (var answer : answers) {
      var in = new ByteReader(answer.array());
      for (int left = in.count(2); left > 0; left--) {
        listeners.merge(in.bytes(), in.varint(), Long::sum);
      }
    }
    return listeners;
  }
}
