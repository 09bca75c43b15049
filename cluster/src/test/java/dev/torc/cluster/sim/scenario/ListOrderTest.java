package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.commit.execution.MergedRun;
import dev.torc.cluster.commit.execution.ValueBlocks;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.sim.Simulation;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.commands.CommandInterpreter;
import dev.torc.commands.run.CommandInput;
import dev.torc.commands.run.CommandLimits;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.ListCommand;
import dev.torc.protocol.command.ListCommand.Side;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Items that are pushed one after the other are in that order, whatever the clocks of the nodes say. */
class ListOrderTest {
  private static final Key KEY = Key.of(Bytes.of("queue"));
  /** Two clocks differ by twice this. */
  private static final long OFFSET_MILLIS = SimConfig.SKEW_MILLIS * 4 / 10;

  private final CommandInterpreter interpreter = new CommandInterpreter(new CommandLimits(1 << 20, 1 << 20));
  private SimCluster cluster;
  private int pushed;

  @BeforeEach
  void begin() {
    cluster = new SimCluster(new SimKernel(18, false), SimConfig.calm(3, SimConfig.Sync.ALWAYS, 60_000), Mutant.NONE);
    cluster.oracle().of(KEY);
    cluster.oracle().rest();
    cluster.compare();
    for (int i = 0; i < 3; i++) {
      cluster.node(i).setClock((i - 1) * OFFSET_MILLIS);
    }
    cluster.nodes().forEach(SimNode::start);
    cluster.nodes().forEach(node -> node.disk().take(1));
    cluster.links().look(1);
    Simulation.keepTime(cluster);
    pass(100);
  }

  @Test
  void aNodeWithASlowClockPushesBehindTheItemsOfOneWithAFastClock() {
    for (int node : new int[] {2, 0, 1, 0, 2, 0}) {
      push(node, Side.RIGHT);
    }
    assertThat(items()).containsExactly("0", "1", "2", "3", "4", "5");
  }

  @Test
  void theSameHoldsOnTheLeft() {
    for (int node : new int[] {2, 0, 1, 0, 2, 0}) {
      push(node, Side.LEFT);
    }
    assertThat(items()).containsExactly("5", "4", "3", "2", "1", "0");
  }

  @Test
  void aReplicaThatMissedThePushesIsBehindThemAllTheSame() {
    push(2, Side.RIGHT);
    part(true);
    push(2, Side.RIGHT);
    push(1, Side.RIGHT);
    part(false);
    push(0, Side.RIGHT);
    push(0, Side.LEFT);
    assertThat(items()).containsExactly("4", "0", "1", "2", "3");
  }

  /** A reader can find the version of a push without its item, and take the list for empty. */
  @Test
  void anItemKeepsItsPlaceIfTheListWasTakenForEmpty() {
    push(0, Side.RIGHT);
    var key = ((Outcome.Found) ask(1, read(Selected.NONE))).record();
    var emptied = Content.emptied(ValueType.LIST, cluster.node(1).moment().wallMillis());
    ask(1, new Request.Write(KEY, key.superseding(emptied), false, Causality.after(Context.of(key.version())),
        Asked.terms(Level.QUORUM)));
    var first = (Outcome.Found) ask(2, read(Selected.Range.count(ValueType.LIST).atMost(1)));
    assertThat(first.surveys().getFirst().listed()).hasSize(1);
    push(2, Side.RIGHT);
    assertThat(items()).containsExactly("0", "1");
  }

  private static Request read(Selected selected) {
    return new Request.Read(KEY, Asked.terms(Level.QUORUM), Asked.ANY_ANSWER, selected);
  }

  /** As on the merged path: the command runs on what reads have found, and its writes are plain ones. */
  private void push(int node, Side side) {
    var command = new ListCommand.Push(KEY.bytes(), side, List.of(Bytes.of("" + pushed)), false);
    long wall = cluster.node(node).moment().wallMillis();
    var input = new CommandInput(0, wall, new SplittableRandom(pushed), false);
    var run = new MergedRun(wall, -pushed, new ValueBlocks(0));
    while (run.run(keyspace -> interpreter.execute(command, keyspace, input)).isEmpty()) {
      for (var look : run.needs()) {
        // The length is only for the reply.
        if (look.isCount()) {
          run.onUncounted(look);
        } else {
          run.onFound(look, (Outcome.Found) ask(node, read(look.selected())));
        }
      }
    }
    cluster.node(node).onSeen(run.greatestHlc());
    var write = (MergedRun.OfElements) run.writes().getFirst();
    ask(node, new Request.WriteElements(KEY, ValueType.LIST, write.writes(), write.replaces(),
        Asked.terms(Level.QUORUM), Asked.ANY_ANSWER));
    pushed++;
  }

  private List<String> items() {
    var record = ((Outcome.Found) ask(1, read(new Selected.Page(ValueType.LIST, 0, 100)))).record();
    long wall = cluster.node(1).moment().wallMillis();
    var deleted = record.deleted(wall);
    return record.liveElements(wall).stream().sorted(Comparator.comparing(Element::name))
        .map(it -> it.live(deleted, wall).orElseThrow().content().value().text()).toList();
  }

  private Outcome ask(int node, Request request) {
    var outcomes = new ArrayList<Outcome>();
    cluster.clients().ask(node, request, -1, false, outcomes::add);
    pass(60);
    assertThat(outcomes).hasSize(1).noneMatch(it -> it instanceof Outcome.Uncertain || it instanceof Outcome.Refused);
    return outcomes.getFirst();
  }

  /** Cuts the node with the slow clock off from the others, or ends this. */
  private void part(boolean isCut) {
    for (int peer = 1; peer < 3; peer++) {
      if (isCut) {
        cluster.network().cut(0, peer);
        cluster.network().cut(peer, 0);
      } else {
        cluster.network().mend(0, peer);
        cluster.network().mend(peer, 0);
      }
    }
  }

  private void pass(long millis) {
    cluster.kernel().runUntil(cluster.kernel().now() + millis);
  }
}
