package dev.torc.verticles.client.connection;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.command.PubSubCommand.Kind;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.option.GlobMatcher;
import dev.torc.protocol.resp.RespValue;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Counts the listeners of channels: those of this node, and those of other nodes by a {@link Polls poll}. */
public final class Census {

  private static final Glob ANY = Glob.of("*");
  private static final Question PATTERNS = new Question(Kind.PATTERN, ANY, List.of());

  private final Channels channels;

  /** @param names what to count; empty for all that match the pattern */
  private record Question(Kind kind, Glob pattern, List<Bytes> names) {}

  /** The nodes that may have listeners of a kind. */
  public interface Others {
    Others NONE = (kind, question) -> CompletableFuture.completedFuture(List.of());

    /** The answers of those that are not late. */
    CompletableFuture<List<Bytes>> ask(Kind kind, Bytes question);
  }

  Census(Channels channels) {
    this.channels = channels;
  }

  /**
   * The reply to PUBSUB, or the number of receivers that a message would have. It is completed on any thread.
   */
  public CompletableFuture<RespValue> reply(PubSubCommand command, Others cluster) {
    return switch (command) {
      case PubSubCommand.Names asked -> {
        var question = new Question(asked.kind(), asked.pattern().orElse(ANY), List.of());
        yield isAnswerable(question)
            ? count(question, cluster)
                .thenApply(found -> RespValue.bulks(found.keySet()))
            : CompletableFuture.completedFuture(GlobMatcher.error());
      }
      case PubSubCommand.Listeners asked when asked.channels().isEmpty() ->
        CompletableFuture.completedFuture(RespValue.EMPTY_ARRAY);
      case PubSubCommand.Listeners asked -> count(new Question(asked.kind(), ANY, asked.channels()), cluster)
          .thenApply(found -> RespValue.array(asked.channels().stream()
              .flatMap(name -> Stream.<RespValue>of(RespValue.bulk(name), RespValue.integer(found.get(name))))
              .toList()));
      case PubSubCommand.Patterns asked -> count(PATTERNS, cluster).thenApply(found -> RespValue.integer(found.size()));
      case PubSubCommand.Publish publish ->
        receivers(publish.kind(), publish.channel(), cluster).thenApply(RespValue::integer);
      default -> throw new IllegalArgumentException("it counts no listeners: " + command);
    };
  }

  private CompletableFuture<Long> receivers(Kind kind, Bytes channel, Others cluster) {
    var named = count(new Question(kind, ANY, List.of(channel)), cluster).thenApply(found -> found.get(channel));
    return kind == Kind.SHARD ? named : named.thenCombine(count(PATTERNS, cluster), (listeners, patterns) -> {
      var matcher = new GlobMatcher().examining(channel);
      return listeners + patterns.entrySet().stream().filter(it -> matcher.matches(new Glob(it.getKey()), channel))
          .mapToLong(Map.Entry::getValue).sum();
    });
  }

  private CompletableFuture<Map<Bytes, Long>> count(Question question, Others cluster) {
    var here = here(question, new GlobMatcher());
    return cluster.ask(question.kind, encoded(question)).thenApply(answers -> sum(here, answers));
  }

  /** Whether the pattern can be matched with the channels of this node, within the limit of steps. */
  private boolean isAnswerable(Question question) {
    var matcher = new GlobMatcher();
    here(question, matcher);
    return !matcher.isExhausted();
  }

  /** The listeners of this node. */
  private Map<Bytes, Long> here(Question question, GlobMatcher matcher) {
    var names = question.names.isEmpty()
        ? matcher.filter(Optional.of(question.pattern), channels.names(question.kind), name -> name).stream()
        : question.names.stream().distinct();
    var listeners = new TreeMap<Bytes, Long>();
    names.forEach(name -> listeners.put(name, (long) channels.listeners(question.kind, name)));
    return listeners;
  }

  /** The question as other nodes get it. */
  private static Bytes encoded(Question question) {
    return new ByteWriter(64).u8(question.kind.ordinal()).bytes(question.pattern.pattern())
        .all(question.names, (name, out) -> out.bytes(name)).finish();
  }

  /** The answer to the question of another node. */
  public Bytes answer(Bytes question) {
    var in = new ByteReader(question.array());
    var asked = new Question(in.oneOf(Kind.values()), new Glob(in.bytes()), in.all(ByteReader::bytes));
    var listeners = here(asked, new GlobMatcher());
    var text = new ByteWriter(64).varint(listeners.size());
    listeners.forEach((name, count) -> text.bytes(name).varint(count));
    return Bytes.of(text.toArray());
  }

  /** Adds the answers of other nodes to the listeners of this one. */
  private static Map<Bytes, Long> sum(Map<Bytes, Long> here, List<Bytes> answers) {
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
