package dev.torc.cli.node;

import java.util.Map;

/** Runs a new node that becomes a member of a running cluster. */
abstract class NewNodeCommand extends NodeCommand {
  static final String ANY_MEMBER = "Any node of the cluster, with its client port.";

  NewNodeCommand(NodeStarter starter, Map<String, String> environment) {
    super(starter, environment);
  }

  /** @param member the address of {@link #ANY_MEMBER} */
  final void joinThrough(String member) {
    set("torc.cluster.seeds", member);
    set("torc.topology.join", "yes");
  }
}
