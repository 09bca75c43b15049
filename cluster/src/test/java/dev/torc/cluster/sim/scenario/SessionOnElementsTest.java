package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.quorum.operation.CoordinatorConfig;
import dev.torc.cluster.quorum.session.Session;
import dev.torc.cluster.quorum.session.SessionToken;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimConnection;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A session covers the elements of its collections. It needs no other replica while its own one has them. */
class SessionOnElementsTest {
  private final Schedule schedule = new Schedule() {
    @Override
    public CoordinatorConfig config() {
      return SimConfig.COORDINATOR;
    }
  }.begin(3, false, "a").withQuickDisks();

  private Session session = new Session();

  @AfterEach
  void noInvariantIsBroken() {
    assertThat(schedule.cluster.violations().found()).isEmpty();
  }

  @Test
  void aNodeThatIsCutOffServesItsOwnSession() {
    isolate(0);
    assertThat(at(0, "HSET a f 1 g 2", "HGET a f", "HLEN a", "HDEL a g", "HKEYS a")).containsExactly(":2", "$1 1",
        ":2", ":1", "*1 $1 f");
  }

  @Test
  void anotherReplicaTakesOverByTheFingerprint() {
    at(0, "SADD a admin user");
    schedule.pass(100);
    isolate(2);
    assertThat(at(2, "SCARD a", "SREM a admin", "SMEMBERS a")).containsExactly(":2", ":1", "*1 $4 user");
  }

  @Test
  void aReplicaWithTheKeyButWithoutItsElementsGetsThemFirst() {
    leaveOnlyTheKeyAt(2);
    assertThat(at(2, "SISMEMBER a user", "SREM a admin", "SCARD a")).containsExactly(":1", ":1", ":1");
  }

  @Test
  void withoutAReplicaThatHasTheElementsACommandIsRefused() {
    leaveOnlyTheKeyAt(2);
    isolate(2);
    assertThat(at(2, "SISMEMBER a user").getFirst()).startsWith("-CLUSTERDOWN");
    assertThat(at(2, "SREM a admin").getFirst()).startsWith("-NOREPLICAS");
  }

  @Test
  void anOrderedWriteIsReadAtOneReplicaThatHasIt() {
    schedule.call(schedule.connect(0).in(session), "RPUSH a 1 2");
    schedule.pass(100);
    isolate(1);
    assertThat(at(1, "LRANGE a 0 -1")).containsExactly("*2 $1 1 $1 2");
  }

  @Test
  void aCounterThatMergesAddsToTheSessionsOwnIncrements() {
    var key = SimConnection.COUNTED + "a";
    schedule.cluster.oracle().leaveOut(List.of(Schedule.key(key)));
    var lost = schedule.hold(StoreStep.Merge.class, 0, 2);
    assertThat(at(0, "INCRBY " + key + " 5")).containsExactly(":5");
    lost.drop();
    assertThat(at(2, "INCR " + key)).containsExactly(":6");
  }

  @Test
  void joinedTokensNeedOnlyTheirHolders() {
    at(0, "SADD a here");
    var first = session;
    session = new Session();
    at(1, "SADD a there");
    session.join(first);
    isolate(2);
    assertThat(at(0, "SCARD a")).containsExactly(":2");
  }

  @Test
  void aStringInThePlaceOfACollectionNeedsNoHolder() {
    at(2, "SADD a m");
    schedule.pass(100);
    isolate(2);
    assertThat(schedule.call(schedule.connect(0).in(session), "SET a 1", "INCR a")).containsExactly("+OK", ":2");
  }

  /** The write does not reach the node, and a read of the key then repairs it. */
  private void leaveOnlyTheKeyAt(int node) {
    var lost = schedule.hold((from, effect) -> effect instanceof Effect.Send send
        && schedule.cluster.indexOf(send.to()) == node && SimNode.stepOf(effect)
            .filter(it -> it instanceof StoreStep.Merge merge && !merge.incoming().elements().isEmpty()).isPresent());
    at(0, "SADD a admin user");
    assertThat(schedule.get(node, "a").outcome()).isInstanceOf(Outcome.Found.class);
    schedule.pass(20);
    lost.drop();
  }

  private void isolate(int node) {
    IntStream.range(0, 3).filter(other -> other != node).forEach(other -> schedule.part(node, other));
    schedule.pass(2_000);
  }

  /** Each call continues the session by its token. */
  private List<String> at(int node, String... lines) {
    session = resumed();
    return schedule.call(schedule.connect(node).at(Level.ONE).in(session), lines);
  }

  private Session resumed() {
    long now = schedule.cluster.node(0).moment().wallMillis();
    return ((SessionToken.Good) SessionToken.read(SessionToken.write(session, now), now, 1, 5_000)).session();
  }
}
