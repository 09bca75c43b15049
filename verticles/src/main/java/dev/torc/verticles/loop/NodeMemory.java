package dev.torc.verticles.loop;

import dev.torc.cluster.path.port.ReadSizes;
import dev.torc.protocol.Bytes;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * The limits for large data, over all event loops of a node.
 *
 * @param commands of clients, complete or not
 * @param ahead commands that are taken in without being run, while their client reads no replies
 * @param replies that clients have not read
 * @param elements what running commands read or make, such as the elements of a collection
 * @param fromPeers incomplete messages of other nodes
 * @param toPeers large messages that wait to be sent
 * @param sizes the expected sizes of values
 * @param kept what connections keep between their commands: transactions, channels, watched keys and names
 * @param published messages that wait for the event loop of their listeners, or for the one that sends them to peers
 * @param relayed ordered requests and their replies that wait for another event loop
 */
public record NodeMemory(ByteBudget commands, ByteBudget ahead, ByteBudget replies, ByteBudget elements,
    ByteBudget fromPeers, ByteBudget toPeers, ValueSizes sizes, ByteBudget kept, LoopBacklog published,
    LoopBacklog relayed) implements ReadSizes {
  /** Connections may keep three quarters of the limit for commands. */
  public NodeMemory(ByteBudget commands, ByteBudget ahead, ByteBudget replies, ByteBudget elements,
      ByteBudget fromPeers, ByteBudget toPeers, ValueSizes sizes) {
    this(commands, ahead, replies, elements, fromPeers, toPeers, sizes, new ByteBudget(commands.limitBytes() / 4 * 3),
        new LoopBacklog(commands.limitBytes()), new LoopBacklog(commands.limitBytes()));
  }

  /**
   * The limit for commands that are taken in without being run is an eighth of the limit for the others. Elements have
   * the limit of replies, but apart from them: a read may reserve memory for a reply whose size it does not know.
   */
  public NodeMemory(ByteBudget commands, ByteBudget replies, ByteBudget fromPeers, ByteBudget toPeers,
      ValueSizes sizes) {
    this(commands, new ByteBudget(commands.limitBytes() / 8), replies,
        new ByteBudget(replies.limitBytes()), fromPeers, toPeers, sizes);
  }

  /** All budgets, by their names in INFO. */
  public SequencedMap<String, ByteBudget> budgets() {
    var budgets = new LinkedHashMap<String, ByteBudget>();
    budgets.put("commands", commands);
    budgets.put("ahead", ahead);
    budgets.put("kept", kept);
    budgets.put("elements", elements);
    budgets.put("replies", replies);
    budgets.put("from_peers", fromPeers);
    budgets.put("to_peers", toPeers);
    return budgets;
  }

  @Override
  public long expectedBytes(Bytes key) {
    return sizes.expected(key);
  }

  @Override
  public long knownBytes(Bytes key) {
    return sizes.known(key);
  }

  @Override
  public void onRead(Bytes key, long bytes) {
    sizes.saw(key, bytes);
  }

  @Override
  public long mostOpenBytes() {
    return replies.limitBytes() / 2;
  }
}
