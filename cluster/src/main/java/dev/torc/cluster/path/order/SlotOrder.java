package dev.torc.cluster.path.order;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.path.port.Caller;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Access;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.command.TransactionCommand;
import java.util.stream.Stream;

/**
 * At the cluster port, commands keep their order only within a slot, as in Redis Cluster. Each slot then has its own
 * {@link Line}, so independent commands never tie their keys to one executor. A command that names several slots, or
 * none, keeps its order with all others. So does one that uses further keys, such as SORT with a pattern, and a
 * transaction with a flush.
 */
public final class SlotOrder {
  private SlotOrder() {}

  /** The terms of a command, with its slot if it keeps only that order. */
  public static ConnectionTerms terms(Command command, Caller caller, ConnectionTerms by) {
    if (!caller.isClusterClient() || usesFurtherKeys(command)) {
      return by;
    }
    int[] slots = names(command, by).mapToInt(Slot::of).distinct().limit(2).toArray();
    return slots.length == 1 ? by.withinSlot(slots[0]) : by;
  }

  private static boolean usesFurtherKeys(Command command) {
    return command instanceof TransactionCommand.Exec exec
        ? exec.commands().stream().anyMatch(SlotOrder::usesFurtherKeys)
        : command.access() == Access.BARRIER && !(command instanceof PubSubCommand.Publish);
  }

  private static Stream<Bytes> names(Command command, ConnectionTerms by) {
    return command instanceof TransactionCommand.Exec exec
        ? Stream.concat(exec.commands().stream().flatMap(step -> step.keys().stream()),
            by.watched().keySet().stream().map(Key::bytes))
        : command.keys().stream();
  }
}
