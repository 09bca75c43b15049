package dev.torc.cli.remote;

import dev.torc.cli.local.ProgramName;
import dev.torc.cli.local.Subcommand;
import dev.torc.cli.ring.NodeQuery;
import dev.torc.cli.ring.Repairs;
import dev.torc.cli.ring.RingJson;
import dev.torc.cli.ring.RingTable;
import dev.torc.cli.ring.RingView;
import dev.torc.cli.ring.RoundTrips;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints the ring as one node sees it, and the repairs that the nodes have still to do. */
@Command(name = "status", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Prints the ring as one node sees it, and the repairs that are still to do.",
    footer = {"", "The exit code is 1 if the node does not answer, or if the cluster has not formed."})
public final class StatusCommand extends Subcommand {
  @Mixin
  private AskedNode node;

  @Option(names = "--json", description = "Prints one JSON object, for scripts.")
  private boolean isJson;

  @Override
  public Integer call() {
    var view = node.answer(NodeQuery.ANSWER_MILLIS, NodeQuery::ask);
    if (isJson) {
      out().println(RingJson.render(view, Repairs.ask(view, node.login())));
    } else {
      printTable(view);
    }
    out().flush();
    return view.ready() ? 0 : 1;
  }

  private void printTable(RingView view) {
    if (!view.ready()) {
      out().println("This node is not ready: it has not met the other nodes that form the cluster.");
    }
    var repairs = Repairs.ask(view, node.login());
    out().print(RingTable.render(repairs.views(), node.login().tls().isPresent()));
    RingTable.versions(repairs.views()).forEach(out()::println);
    out().print(RoundTrips.render(repairs.views()));
    view.tolerance().forEach(out()::println);
    repairs.lines().forEach(out()::println);
    if (view.slotsLeft() > 0) {
      out().println(view.slotsLeft() + " of 16384 slots are moving to other nodes: " + ProgramName.with("topology"));
    }
    view.advice().forEach(line -> out().println("Advice: " + line));
    repairs.warnings().forEach(line -> out().println("Warning: " + line));
  }
}
