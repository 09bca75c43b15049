package dev.torc.protocol.command.table;

import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.command.PubSubCommand.Kind;
import dev.torc.protocol.command.parse.server.PubSubParsing;
import dev.torc.protocol.command.spec.CommandGroup;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.spec.KeyRange;
import java.util.List;

/** The table's group {@code pubsub}. */
final class PubSubSpecs {
  private static final String LISTEN = "pubsub noscript loading stale";
  private static final String SEND = "pubsub loading stale fast";
  private static final String ASK = "pubsub loading stale";
  private static final String SHARDS = " key:not_key";

  private PubSubSpecs() {}

  static List<CommandSpec> rows() {
    var group = new CommandGroup("pubsub");
    group.row("SUBSCRIBE channel [channel ...]", -2, LISTEN, KeyRange.NONE, "2.0.0",
        "O(N) where N is the number of channels to subscribe to.", "Listens for messages published to channels.",
        PubSubParsing.subscribe(Kind.CHANNEL));
    group.row("UNSUBSCRIBE [channel [channel ...]]", -1, LISTEN, KeyRange.NONE, "2.0.0",
        "O(N) where N is the number of channels to unsubscribe.", "Stops listening to messages posted to channels.",
        PubSubParsing.unsubscribe(Kind.CHANNEL));
    group.row("PSUBSCRIBE pattern [pattern ...]", -2, LISTEN, KeyRange.NONE, "2.0.0",
        "O(N) where N is the number of patterns to subscribe to.",
        "Listens for messages published to channels that match one or more patterns.",
        PubSubParsing.subscribe(Kind.PATTERN));
    group.row("PUNSUBSCRIBE [pattern [pattern ...]]", -1, LISTEN, KeyRange.NONE, "2.0.0",
        "O(N) where N is the number of patterns to unsubscribe.",
        "Stops listening to messages published to channels that match one or more patterns.",
        PubSubParsing.unsubscribe(Kind.PATTERN));
    group.row("SSUBSCRIBE shardchannel [shardchannel ...]", -2, LISTEN + SHARDS, KeyRange.REST, "7.0.0",
        "O(N) where N is the number of shard channels to subscribe to.",
        "Listens for messages published to shard channels.", PubSubParsing.subscribe(Kind.SHARD));
    group.row("SUNSUBSCRIBE [shardchannel [shardchannel ...]]", -1, LISTEN + SHARDS, KeyRange.REST, "7.0.0",
        "O(N) where N is the number of shard channels to unsubscribe.",
        "Stops listening to messages posted to shard channels.", PubSubParsing.unsubscribe(Kind.SHARD));
    group.row("PUBLISH channel message", 3, SEND, KeyRange.NONE, "2.0.0",
        "O(N) where N is the number of clients that receive the message.",
        "Posts a message to a channel, for clients of all nodes.", PubSubParsing.publish(Kind.CHANNEL));
    group.row("SPUBLISH shardchannel message", 3, SEND + SHARDS, KeyRange.ONE, "7.0.0",
        "O(N) where N is the number of clients that receive the message.",
        "Posts a message to a shard channel, for clients of all nodes.", PubSubParsing.publish(Kind.SHARD));
    group.container("PUBSUB", "2.8.0", "A container for Pub/Sub commands.", PubSubSpecs::questions);
    return group.rows();
  }

  private static void questions(CommandGroup pubSub) {
    pubSub.row("CHANNELS [pattern]", -2, ASK, KeyRange.NONE, "2.8.0",
        "O(N) where N is the number of active channels.", "Returns the channels to which clients listen.",
        PubSubParsing.names(Kind.CHANNEL));
    pubSub.row("NUMPAT", 2, ASK, KeyRange.NONE, "2.8.0", "O(1)",
        "Returns the number of patterns to which clients listen.",
        words -> new PubSubCommand.Patterns());
    pubSub.row("NUMSUB [channel [channel ...]]", -2, ASK, KeyRange.NONE, "2.8.0",
        "O(N) where N is the number of channels asked for.",
        "Returns how many clients listen to each channel.", PubSubParsing.listeners(Kind.CHANNEL));
    pubSub.row("SHARDCHANNELS [pattern]", -2, ASK, KeyRange.NONE, "7.0.0",
        "O(N) where N is the number of active shard channels.",
        "Returns the shard channels to which clients listen.", PubSubParsing.names(Kind.SHARD));
    pubSub.row("SHARDNUMSUB [shardchannel [shardchannel ...]]", -2, ASK, KeyRange.NONE, "7.0.0",
        "O(N) where N is the number of channels asked for.",
        "Returns how many clients listen to each shard channel.", PubSubParsing.listeners(Kind.SHARD));
  }
}
