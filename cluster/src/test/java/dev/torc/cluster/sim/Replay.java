package dev.torc.cluster.sim;

import dev.torc.cluster.sim.kernel.SimConfig;
import java.util.Locale;

/** Prints the trace of one seed with a legend, the faults and the verdict. {@code deploy/torc sim SEED} runs it. */
final class Replay {
  static final String LEGEND = """
      Each line of the trace begins with the time in milliseconds since the start. Then it has one of these forms:

        SimConfig[...]            the settings of the seed: nodes, clients, allowed faults
        client -> 1 #5 REQUEST    a client sends request 5 to node 1
        client: COMMANDS -> ...   a client sends these commands; after the arrow it has their outcome
        1 Reply[request=5, ...]   node 1 answers request 5; a negative number is a request without a client
        1 Begin[...]              node 1 starts a request of its own
        1 Send[to=...1002, ...]   node 1 sends a message to node 2
        1 <- 2 MESSAGE            node 1 receives a message from node 2
        1 Answer[origin=2, ...]   node 1 answers a message of node 2; 1002 is its second event loop
        1 Store[...]              node 1 passes a step to its disk
        1 Execute[...]            node 1 begins a round of ordered requests
        1 Announce[event=...]     node 1 counts an event
        1 peer up 2               node 1 reaches node 2; "peer down": it no longer does
        1 closes its dead link    node 1 has had no answer to a ping, and connects again
        1 starts with ...         the disk of node 1 was replaced by an empty one or by an older copy
        topology epoch 5, ...     a majority has chosen this topology
        1 Topology ...1002 Invite node 1 sends node 2 a message about the next topology
        1 left the cluster        node 1 is no member any more. Its machine joins as another node
        1 throws ...              the code of node 1 throws an exception: always an error
        FAULT ...                 a fault of the plan begins, with its node and duration
        HEAL                      all faults end, and the cluster has to recover
        VIOLATION ...             an invariant does not hold
      """;
  private static final String FAULT = " FAULT ";

  private Replay() {}

  public static void main(String[] arguments) {
    long seed = Long.parseLong(arguments[0]);
    var result = Simulation.run(seed, true);
    System.out.println(LEGEND);
    result.trace().stream().map(Replay::printable).forEach(System.out::println);
    System.out.println("\n" + faults(SimConfig.of(seed)));
    result.trace().stream().filter(line -> line.contains(FAULT)).forEach(System.out::println);
    System.out.println("\n" + result.verdict());
    System.exit(result.broken().isEmpty() ? 0 : 1);
  }

  /** Without control characters, which keys may contain. Other programs would treat the output as binary. */
  private static String printable(String line) {
    return line.replaceAll("\\p{Cntrl}", ".");
  }

  private static String faults(SimConfig config) {
    return String.format(Locale.ROOT,
        "Of all messages, %.0f %% are lost, %.0f %% arrive twice and %.0f %% arrive late. "
            + "The other faults, with their times:",
        100 * config.loss(), 100 * config.doubled(), 100 * config.tail());
  }
}
