package dev.torc.cluster.path.order;

import dev.torc.cluster.path.port.ReadSizes;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.HashCommand;
import dev.torc.protocol.command.JsonCommand;
import dev.torc.protocol.command.SortedSetCommand;
import dev.torc.protocol.command.StreamCommand;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.command.spec.KeyUse;
import dev.torc.protocol.command.table.CommandTable;
import java.util.List;

/**
 * The sizes of the strings that ordered commands return. The client's node sees no record of such a command, so it
 * learns them from the replies. With them, large reads wait for memory, and small commands pass them.
 */
public final class OrderedSizes {
  private OrderedSizes() {}

  static boolean returnsStrings(Command command) {
    return command instanceof DataCommand.Get || command instanceof DataCommand.MGet
        || command instanceof DataCommand.GetRange || command instanceof DataCommand.Dump
        || command instanceof JsonCommand.Get || command instanceof JsonCommand.MGet;
  }

  /** Whether the reply may have what a key of any type holds. That of an increment is short. */
  public static boolean mayReturnValues(Command command, List<Bytes> words) {
    return switch (command) {
      case StrongCommand.Add _,StrongCommand.AddWithin _,HashCommand.IncrBy _,SortedSetCommand.IncrBy _ -> false;
      // Their keys lack the flag for reads, as in Redis.
      case StreamCommand.Claim _,StreamCommand.AutoClaim _ -> true;
      default -> CommandTable.find(words).keyUses(words).stream().anyMatch(KeyUse::isRead);
    };
  }

  /** The size of the large values that the command is known to return. */
  public static long knownBytes(Command command, ReadSizes sizes) {
    long bytes = 0;
    if (returnsStrings(command) && !ReplyHold.usesPart(command)) {
      for (var key : command.keys()) {
        bytes += sizes.knownBytes(key);
      }
    }
    return bytes;
  }

  /** The keys of an MGET get equal shares of its reply. Such a share, or a range, lowers no size that is known. */
  public static void learn(Command command, Bytes reply, ReadSizes sizes) {
    if (command instanceof DataCommand.Set set) {
      sizes.onRead(set.key(), set.value().size());
    } else if (command instanceof DataCommand.Get get) {
      sizes.onRead(get.key(), reply.size());
    } else if (returnsStrings(command)) {
      var keys = command.keys();
      keys.forEach(key -> sizes.onRead(key,
          Math.max(reply.size() / keys.size(), sizes.knownBytes(key))));
    }
  }
}
