package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.ElementWrite;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.sim.Simulation;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.cluster.sim.mutant.CollectionMutants;
import dev.torc.cluster.sim.mutant.LendingMutants;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Node 0 is cut off from the other two while one side adds fields to a hash and the other deletes. A deletion removes
 * what a quorum had acknowledged before, and no field that it has not seen. With a mutant that lacks the mechanism, the
 * result is another one.
 */
class CollectionBesideDeletionTest {
  private static final Key KEY = Key.of(Bytes.of("cart"));
  private static final int APART = 0;
  private static final int OTHER = 1;
  private static final long SETTLE_MILLIS = 10_000;

  private SimCluster cluster;

  @Test
  void theDeletionOfAKeyCoversFieldsThatItsCoordinatorMissed() {
    assertThat(deletedBehind(Mutant.NONE)).isEmpty();
    assertThat(deletedBehind(new LendingMutants.AsksOnlyItself())).containsExactly("a=1");
  }

  private List<String> deletedBehind(Mutant mutant) {
    begin(mutant);
    part(true);
    write(OTHER, "a", "1", Level.QUORUM);
    part(false);
    ask(APART, Asked.write(KEY, Content.TOMBSTONE, Level.QUORUM));
    return fields();
  }

  @Test
  void theDeletionOfAFieldCoversAValueThatItsCoordinatorMissed() {
    begin(Mutant.NONE);
    part(true);
    write(OTHER, "a", "1", Level.QUORUM);
    part(false);
    write(APART, "a", null, Level.QUORUM);
    assertThat(fields()).isEmpty();
  }

  /** The replica that acknowledges the second deletion has no field any more. Another one still has. */
  @Test
  void aDeletionRemovesWhatAnUnconfirmedOneHasHidden() {
    begin(Mutant.NONE);
    part(true);
    write(OTHER, "a", "1", Level.QUORUM);
    cluster.network().cut(OTHER, 2);
    cluster.network().cut(2, OTHER);
    ask(OTHER, Asked.write(KEY, Content.TOMBSTONE, Level.ONE));
    cluster.network().mend(APART, OTHER);
    cluster.network().mend(OTHER, APART);
    ask(APART, Asked.write(KEY, Content.TOMBSTONE, Level.QUORUM));
    part(false);
    assertThat(fields()).isEmpty();
  }

  @Test
  void aFieldStaysBesideADeletionOfTheKeyThatHasNotSeenIt() {
    begin(Mutant.NONE);
    write(OTHER, "a", "1", Level.ALL);
    part(true);
    write(APART, "b", "2", Level.ONE);
    ask(OTHER, Asked.write(KEY, Content.TOMBSTONE, Level.QUORUM));
    part(false);
    pass(SETTLE_MILLIS);
    assertThat(fields()).containsExactly("b=2");
  }

  @Test
  void aFieldStaysBesideALaterDeletionThatHasNotSeenItsValue() {
    assertThat(setBesideRemoval(Mutant.NONE)).containsExactly("a=2");
    assertThat(setBesideRemoval(new CollectionMutants.LatestDecides())).isEmpty();
  }

  private List<String> setBesideRemoval(Mutant mutant) {
    begin(mutant);
    write(OTHER, "a", "1", Level.ALL);
    part(true);
    write(APART, "a", "2", Level.ONE);
    write(OTHER, "a", null, Level.QUORUM);
    part(false);
    pass(SETTLE_MILLIS);
    return fields();
  }

  private void begin(Mutant mutant) {
    cluster = new SimCluster(new SimKernel(1, false), SimConfig.calm(3, SimConfig.Sync.ALWAYS, 60_000), mutant);
    cluster.oracle().of(KEY);
    cluster.oracle().rest();
    cluster.compare();
    cluster.nodes().forEach(SimNode::start);
    cluster.nodes().forEach(node -> node.disk().take(1));
    cluster.links().look(1);
    Simulation.keepTime(cluster);
    pass(100);
  }

  /** @param value null deletes the field */
  private void write(int node, String field, String value, Level level) {
    var content = value == null ? Content.TOMBSTONE : Content.of(Bytes.of(value));
    ask(node, new Request.WriteElements(KEY, ValueType.HASH, List.of(new ElementWrite(id(field), content)), false,
        Asked.terms(level), Asked.ANY_ANSWER));
  }

  /** What a client reads through a third node. */
  private List<String> fields() {
    var read = new Request.Read(KEY, Asked.terms(Level.QUORUM), Asked.ANY_ANSWER,
        new Selected.Ids(Stream.of("a", "b").map(CollectionBesideDeletionTest::id).toList()));
    var record = ((Outcome.Found) ask(2, read)).record();
    long wall = cluster.node(2).moment().wallMillis();
    var deleted = record.deleted(wall);
    return record.liveElements(wall).stream().map(
        element -> element.name() + "=" + element.live(deleted, wall).orElseThrow().content().value()).toList();
  }

  private Outcome ask(int node, Request request) {
    var outcomes = new ArrayList<Outcome>();
    cluster.clients().ask(node, request, -1, false, outcomes::add);
    pass(100);
    assertThat(outcomes).hasSize(1).noneMatch(it -> it instanceof Outcome.Uncertain || it instanceof Outcome.Refused);
    return outcomes.getFirst();
  }

  /** Cuts the node off from the others, or ends this. */
  private void part(boolean isCut) {
    for (int peer = 1; peer < 3; peer++) {
      if (isCut) {
        cluster.network().cut(APART, peer);
        cluster.network().cut(peer, APART);
      } else {
        cluster.network().mend(APART, peer);
        cluster.network().mend(peer, APART);
      }
    }
  }

  private void pass(long millis) {
    cluster.kernel().runUntil(cluster.kernel().now() + millis);
  }

  private static Bytes id(String field) {
    return Element.id(ValueType.HASH, Bytes.of(field));
  }
}
