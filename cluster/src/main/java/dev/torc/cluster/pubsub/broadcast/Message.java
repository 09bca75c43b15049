package dev.torc.cluster.pubsub.broadcast;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.PubSubCommand;
import java.util.List;
import java.util.Optional;

/**
 * What a node passes to the clients of all nodes. Only the {@link Subscribers} read its name and its text.
 *
 * @param owner of an event, the node that sends it to cluster clients. Without it, each node goes by its own slots
 */
public record Message(Kind kind, Bytes name, Bytes text, Optional<NodeId> owner) {
  public static final List<Kind> KINDS = List.of(Kind.values());
  public static final int ALL_KINDS = (1 << KINDS.size()) - 1;
  private static final int OVERHEAD_BYTES = 64;

  /** A set of kinds is a number with their bits. The order is a part of format 7. */
  public enum Kind {
    CHANNEL,
    SHARD,
    /** Something has happened to a key. */
    EVENT,
    /** A line of MONITOR. */
    COMMAND,
    /** For the one connection that CLIENT TRACKING REDIRECT has named. */
    INVALIDATION;

    public int bit() {
      return 1 << ordinal();
    }

    /** Whether the sender learns the number of receivers. */
    boolean isCounted() {
      return this != EVENT && this != COMMAND;
    }
  }

  public Message(Kind kind, Bytes name, Bytes text) {
    this(kind, name, text, Optional.empty());
  }

  public static Message of(PubSubCommand.Publish publish) {
    return new Message(publish.kind() == PubSubCommand.Kind.SHARD ? Kind.SHARD : Kind.CHANNEL, publish.channel(),
        publish.message());
  }

  /** About its memory. */
  long bytes() {
    return OVERHEAD_BYTES + (long) name.size() + text.size();
  }
}
