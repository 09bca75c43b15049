package dev.torc.cluster.node.coordinator;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Outcome.Reason;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Terms;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which replicas each level counts, and the timeouts of requests. */
class LevelTranscriptTest extends Transcript {
  private static final long HLC = 5 << 16;
  private static final StoredRecord MINE = record("v", 9, HLC);
  private static final NodeId SECOND = THREE.preferenceList(KEY.slot()).nodes().stream().filter(n -> !n.equals(SELF))
      .toList().get(0);
  private static final NodeId THIRD = THREE.preferenceList(KEY.slot()).nodes().stream().filter(n -> !n.equals(SELF))
      .toList().get(1);

  @Test
  void aRequestsTimeoutIsTheDeadlineOfItsMessages() {
    says(ask(readWithin(Level.QUORUM, 48)), store(1, fetch()), within(SECOND, 2, 48));
    stores(1, held(MINE));
    says(afterMillis(56),
        reply(new Outcome.Refused(Reason.READ_LEVEL, "read level quorum needs 2 replicas, 1 answered in 48 ms")));
    nothingIsOpen();
  }

  @Test
  void aWriteEndsAtItsOwnTimeout() {
    ask(write("v", new Terms(Level.QUORUM, 0, 40)));
    stores(1, stored(MINE));
    says(afterMillis(32), store(4, keep(SECOND, MINE)), store(5, keep(THIRD, MINE)));
    says(afterMillis(16), reply(new Outcome.Uncertain("1 of 2 acknowledged in 40 ms, the write may be applied")));
    nothingIsOpen();
  }

  @Test
  void aLevelAboveNIsABadLevel() {
    says(ask(read(new Level.Count(9))),
        reply(new Outcome.Refused(Reason.BAD_LEVEL, "R 9 is more than the key's 3 replicas")));
    says(ask(write("v", new Level.Count(4))),
        reply(new Outcome.Refused(Reason.BAD_LEVEL, "W 4 is more than the key's 3 replicas")));
    says(ask(new Request.Read(KEY, new Terms(new Level.Count(2), 1, 0), Asked.ANY_ANSWER)),
        reply(new Outcome.Refused(Reason.BAD_LEVEL, "R 2 is more than the key's 1 replicas")));
    coordinator = coordinator(ring(1, B, C), 100, B, C);
    says(ask(write("v", new Level.Count(2))),
        reply(new Outcome.Refused(Reason.BAD_LEVEL, "W 2 is more than the key's 1 replicas")));
    nothingIsOpen();
  }

  @Test
  void anyIsOneReplicaForAWriteAndNoLevelForARead() {
    ask(write("v", Level.ANY));
    says(stores(1, stored(MINE)), send(SECOND, 2, HLC, merge(MINE)), send(THIRD, 3, HLC, merge(MINE)),
        reply(written(MINE, 1)));
    says(ask(read(Level.ANY)), reply(
        new Outcome.Refused(Reason.BAD_LEVEL, "any is a level of writes; a read asks one replica at least")));
    answers(2, merged());
    answers(3, merged());
    nothingIsOpen();
  }

  @Test
  void aLocalQuorumReadUsesOnlyItsOwnDataCenter() {
    coordinator = coordinator(split(5, SELF, B, C), 100, B, C, D, E);
    var order = split(5, SELF, B, C).preferenceList(KEY.slot()).nodes().stream()
        .filter(node -> node.equals(B) || node.equals(C)).toList();
    says(ask(read(Level.LOCAL_QUORUM)), store(1, fetchWeakly()), send(order.get(0), 2, fetchWeaklyIfSmall()));
    stores(1, held(MINE));
    says(answers(2, held(MINE)), reply(new Outcome.Found(MINE, 2, Outcome.Found.UNKNOWN_AGE)));
    nothingIsOpen();
  }

  @Test
  void aLocalQuorumWriteGoesToAllAndCountsItsOwnDataCenter() {
    var ring = split(5, SELF, B, C);
    coordinator = coordinator(ring, 100, B, C, D, E);
    ask(write("v", Level.LOCAL_QUORUM));
    var far = new PeerMessage.Spread(new PeerMessage.Perform(FIRST + 4, now.wallMillis() + TIMEOUT, HLC, merge(MINE)),
        List.of(new PeerMessage.Spread.Further(E, FIRST + 5)));
    says(stores(1, stored(MINE)), send(B, 2, HLC, merge(MINE)), send(C, 3, HLC, merge(MINE)), new Effect.Send(D, far));
    says(answers(4, merged()));
    says(answers(5, merged()));
    says(answers(3, merged()), reply(written(MINE, 2)));
  }

  @Test
  void replicasElsewhereDoNotReplaceALocalQuorum() {
    coordinator = coordinator(split(5, SELF, B, C), 100, D, E);
    says(ask(write("v", Level.LOCAL_QUORUM)), reply(new Outcome.Refused(Reason.WRITE_LEVEL,
        "write level local_quorum needs 2 of the key's 3 replicas, 1 can be reached")));
    says(ask(read(Level.LOCAL_QUORUM)), reply(new Outcome.Refused(Reason.READ_LEVEL,
        "read level local_quorum needs 2 of the key's 3 replicas, 1 can be reached")));
    nothingIsOpen();
  }

  @Test
  void withoutALocalReplicaLocalQuorumIsRefused() {
    coordinator = coordinator(elsewhere(), 100, B, C);
    var text = "level local_quorum: the key has no replica in the data centre 'here'";
    says(ask(read(Level.LOCAL_QUORUM)), reply(new Outcome.Refused(Reason.READ_LEVEL, text)));
    says(ask(write("v", Level.LOCAL_QUORUM)), reply(new Outcome.Refused(Reason.WRITE_LEVEL, text)));
    nothingIsOpen();
  }

  /** The given nodes are in the data centre "here", the others of the five in "there". */
  private static Ring split(int replicas, NodeId... here) {
    return Ring.of(List.of(SELF, B, C, D, E).stream()
        .map(id -> new RingMember(id, (int) id.value() - 1, 1, "", List.of(here).contains(id) ? "here" : "there"))
        .toList(), replicas);
  }

  /** A ring in which this node is alone in its data centre and no replica of the key. */
  private static Ring elsewhere() {
    for (int position = 0; position < 64; position++) {
      var ring = Ring.of(List.of(new RingMember(SELF, position, 1, "", "here"),
          new RingMember(B, 100, 1, "", "there"), new RingMember(C, 101, 1, "", "there")), 1);
      if (!ring.preferenceList(KEY.slot()).contains(SELF)) {
        return ring;
      }
    }
    throw new AssertionError();
  }

  private static Request.Read readWithin(Level level, long millis) {
    return new Request.Read(KEY, new Terms(level, 0, millis), Asked.ANY_ANSWER);
  }

  private Effect within(NodeId to, long id, long millis) {
    return new Effect.Send(to, new PeerMessage.Perform(FIRST + id, now.wallMillis() + millis, 0, fetchIfSmall()));
  }
}
