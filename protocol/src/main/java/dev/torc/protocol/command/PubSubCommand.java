package dev.torc.protocol.command;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Glob;
import java.util.List;
import java.util.Optional;

/** Messages to the clients that listen to a channel. Nothing is stored, so a message is delivered at most once. */
public sealed interface PubSubCommand extends Command {
  /** What a client listens to. Each kind has names of its own. */
  enum Kind {
    CHANNEL(""),
    PATTERN("p"),
    SHARD("s");

    private final String prefix;

    Kind(String prefix) {
      this.prefix = prefix;
    }

    /** The first word of a reply, such as {@code psubscribe} or {@code smessage}. */
    public String word(String event) {
      return prefix + event;
    }
  }

  @Override
  default Access access() {
    return Access.NONE;
  }

  record Subscribe(Kind kind, List<Bytes> names) implements PubSubCommand {}

  /** @param names empty for all of this kind */
  record Unsubscribe(Kind kind, List<Bytes> names) implements PubSubCommand {}

  /** @param kind {@code CHANNEL} also reaches those who listen to a pattern */
  record Publish(Kind kind, Bytes channel, Bytes message) implements PubSubCommand {
    /** Who gets the message may read what the publisher has written before. */
    @Override
    public Access access() {
      return Access.BARRIER;
    }
  }

  /** PUBSUB CHANNELS and SHARDCHANNELS. */
  record Names(Kind kind, Optional<Glob> pattern) implements PubSubCommand {}

  /** PUBSUB NUMSUB and SHARDNUMSUB. */
  record Listeners(Kind kind, List<Bytes> channels) implements PubSubCommand {}

  /** PUBSUB NUMPAT. */
  record Patterns() implements PubSubCommand {}
}
