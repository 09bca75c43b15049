package dev.torc.protocol.command.parse.server;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.command.PubSubCommand.Kind;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.parse.Parsing;
import dev.torc.protocol.command.parse.RefusedException;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.resp.RespValue;
import java.util.List;
import java.util.Optional;

/** SUBSCRIBE, PUBLISH, PUBSUB and their relatives. */
public final class PubSubParsing {
  /** Every node matches the channel of a message with the patterns of all its clients. */
  private static final int MOST_CHANNEL_BYTES = 64 << 10;

  private PubSubParsing() {}

  public static Parsing subscribe(Kind kind) {
    return words -> new PubSubCommand.Subscribe(kind, Words.from(words, 1));
  }

  public static Parsing unsubscribe(Kind kind) {
    return words -> new PubSubCommand.Unsubscribe(kind, Words.from(words, 1));
  }

  public static Parsing publish(Kind kind) {
    return words -> new PubSubCommand.Publish(kind, channel(words.get(1)), words.get(2));
  }

  private static Bytes channel(Bytes name) {
    if (name.size() > MOST_CHANNEL_BYTES) {
      throw new RefusedException(RespValue.Error.atLimit(Errors.channelTooLong(name.size(), MOST_CHANNEL_BYTES)));
    }
    return name;
  }

  public static Parsing names(Kind kind) {
    return words -> names(kind, words);
  }

  private static Command names(Kind kind, List<Bytes> words) {
    Words.limitSubcommand(words, 3, "pubsub");
    return new PubSubCommand.Names(kind, words.size() == 3 ? Optional.of(new Glob(words.get(2))) : Optional.empty());
  }

  public static Parsing listeners(Kind kind) {
    return words -> new PubSubCommand.Listeners(kind, Words.from(words, 2));
  }
}
