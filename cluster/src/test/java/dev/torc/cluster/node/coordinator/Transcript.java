package dev.torc.cluster.node.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.LendStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.SiblingLimits;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.link.PeerEstimates;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.ReadBound;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Terms;
import dev.torc.cluster.quorum.operation.CoordinatorConfig;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * One coordinator: a test sends it events and compares all of its effects. Ids count from {@link #FIRST}. Each
 * operation takes one id, then each request to a replica or a store.
 */
public abstract class Transcript {
  public static final NodeId SELF = new NodeId(1);
  public static final NodeId B = new NodeId(2);
  public static final NodeId C = new NodeId(3);
  public static final NodeId D = new NodeId(4);
  public static final NodeId E = new NodeId(5);
  public static final long FIRST = 1_000;
  static final long REQUEST = 77;
  public static final long TIMEOUT = 1_000;
  public static final long LATE = 50;
  public static final long SKEW = 5_000;
  public static final int LARGE = 16;
  public static final Ring THREE = ring(3, SELF, B, C);
  static final Ring FIVE = ring(5, SELF, B, C, D, E);
  public static final Key KEY = Key.of(Bytes.of("key"));
  public static final StoredRecord NOTHING = StoredRecord.EMPTY;

  /** The client has found no value. */
  public static final Causality AFTER_NOTHING = Causality.after(Context.NOTHING);

  public Moment now = new Moment(10_000, 1_000_000);
  public Coordinator coordinator = coordinator(THREE, 100, B, C);

  public static Coordinator coordinator(Ring ring, int maxOpen, NodeId... live) {
    var config = new CoordinatorConfig(TIMEOUT, LATE, LARGE, maxOpen, SKEW);
    var made = new Coordinator(SELF, config, new HybridClock(0, SKEW), ring, () -> FIRST);
    for (var peer : live) {
      made.onPeerUp(peer);
    }
    return made;
  }

  /** A coordinator that extends the timeout of large values up to this limit. */
  public Coordinator coordinator(Ring ring, long maxTimeoutMillis, NodeId... live) {
    var config = new CoordinatorConfig(TIMEOUT, LATE, LARGE, 100, SKEW, SiblingLimits.NONE, TIMEOUT / 2,
        maxTimeoutMillis);
    var made = new Coordinator(SELF, config, new HybridClock(0, SKEW), ring, () -> FIRST);
    for (var peer : live) {
      made.onPeerUp(peer);
    }
    return made;
  }

  public static Ring ring(int replicas, NodeId... nodes) {
    var members = List.of(nodes).stream().map(id -> new RingMember(id, (int) id.value() - 1, 1, "", "")).toList();
    return Ring.of(members, replicas);
  }

  /**
   * A ring of five nodes with three replicas. This node has the given place in the key's preference list; -1: it is no
   * replica.
   */
  public static Ring ringWhereSelfIs(int place) {
    return IntStream.range(0, 200).mapToObj(start -> ringFrom(start))
        .filter(ring -> ring.preferenceList(KEY.slot()).indexOf(SELF) == place).findFirst().orElseThrow();
  }

  private static Ring ringFrom(int start) {
    var members = LongStream.rangeClosed(1, 5)
        .mapToObj(id -> new RingMember(new NodeId(id), start + (int) id, 1, "", "")).toList();
    return Ring.of(members, 3);
  }

  /** Another replica of the key, by its place among them. */
  public static NodeId others(int place) {
    return THREE.preferenceList(KEY.slot()).nodes().stream().filter(node -> !node.equals(SELF)).toList().get(place);
  }

  public static Request.Read read(Level level) {
    return Asked.read(KEY, level);
  }

  /** As many replicas as a quorum of three. Reads at the two levels share nothing. */
  static Request.Read readTwo() {
    return read(new Level.Count(2));
  }

  /** Shares nothing with {@link #readTwo} and a read at QUORUM. */
  static Request.Read readLatest() {
    return new Request.Read(KEY, Asked.terms(Level.QUORUM), new ReadBound(Context.NOTHING, ReadBound.ANY_AGE, true));
  }

  /** It has a context, so a replica stamps it at once. */
  public static Request.Write write(String value, Level level) {
    return write(value, Asked.terms(level));
  }

  public static Request.Write write(String value, Terms terms) {
    return new Request.Write(KEY, Content.of(Bytes.of(value)), false, AFTER_NOTHING, terms);
  }

  /** It has no context, so it asks first. */
  public static Request.Write overwrite(String value, Level level) {
    return Asked.write(KEY, Content.of(Bytes.of(value)), level);
  }

  public static StoreStep lend() {
    return new LendStep(KEY, 0);
  }

  /** The dot of the record's write, from a replica that held nothing. */
  public static StoreAnswer lent(StoredRecord record) {
    return new StoreAnswer.Lent(record.latest().orElseThrow().dot(), VersionVector.EMPTY);
  }

  public static StoreStep put(String value) {
    return new StoreStep.Put(KEY, Content.of(Bytes.of(value)), AFTER_NOTHING, 0);
  }

  public static StoreStep fetch() {
    return new StoreStep.Fetch(KEY, StoreStep.Fetch.NO_LIMIT, true);
  }

  /** For a level without a majority. */
  public static StoreStep fetchWeakly() {
    return new StoreStep.Fetch(KEY, StoreStep.Fetch.NO_LIMIT);
  }

  public static StoreStep fetchIfSmall() {
    return new StoreStep.Fetch(KEY, LARGE, true);
  }

  public static StoreStep fetchWeaklyIfSmall() {
    return new StoreStep.Fetch(KEY, LARGE);
  }

  public static StoreStep merge(StoredRecord record) {
    return new StoreStep.Merge(KEY, record);
  }

  public static StoreStep keep(NodeId owner, StoredRecord record) {
    return new HintStep.Keep(owner, KEY, record);
  }

  /** A record with one write. */
  public static StoredRecord record(String value, long actor, long hlc) {
    return then(NOTHING, value, actor, hlc);
  }

  /** The record after a write that has seen it. */
  public static StoredRecord then(StoredRecord record, String value, long actor, long hlc) {
    return record.update(record.version(), new Dot(actor, hlc), Content.of(Bytes.of(value)));
  }

  public static StoreAnswer held(StoredRecord record) {
    return new StoreAnswer.Held(record);
  }

  static StoreAnswer heldVersion(VersionVector version) {
    return new StoreAnswer.HeldVersion(version, 1);
  }

  public static StoreAnswer stored(StoredRecord record) {
    return new StoreAnswer.Stored(record.latest().orElseThrow().dot(), record, StoreAnswer.Before.NOTHING);
  }

  public static StoreAnswer merged() {
    return new StoreAnswer.Merged(StoreAnswer.Before.NOTHING);
  }

  public static StoreAnswer failed(StoreAnswer.Cause cause, String reason) {
    return new StoreAnswer.Failed(cause, reason);
  }

  public static Effect store(long id, StoreStep step) {
    return new Effect.Store(FIRST + id, step);
  }

  /** With the deadline of a request that is made now. The coordinator's clock has seen nothing. */
  public Effect send(NodeId to, long id, StoreStep step) {
    return send(to, id, 0, step);
  }

  public Effect send(NodeId to, long id, long seenHlc, StoreStep step) {
    return new Effect.Send(to, new PeerMessage.Perform(FIRST + id, now.wallMillis() + TIMEOUT, seenHlc, step));
  }

  public static Effect announce(Effect.Event event) {
    return new Effect.Announce(event);
  }

  public static Effect reply(Outcome outcome) {
    return new Effect.Reply(REQUEST, outcome);
  }

  public static Outcome found(StoredRecord record) {
    return found(record, 2);
  }

  static Outcome found(StoredRecord record, int replicas) {
    return new Outcome.Found(record, replicas, replicas > 1 ? 0 : Outcome.Found.UNKNOWN_AGE);
  }

  public static Outcome written(StoredRecord record) {
    return written(record, 2);
  }

  public static Outcome written(StoredRecord record, int replicas) {
    return new Outcome.Written(record.latest().orElseThrow().dot(), false, Context.of(record.version()), replicas);
  }

  public List<Effect> ask(Request request) {
    return coordinator.onRequest(REQUEST, request, now);
  }

  public List<Effect> stores(long id, StoreAnswer answer) {
    return coordinator.onStored(new long[] {FIRST + id}, List.of(answer), now);
  }

  /** A replica answers. The id says which one it is. */
  public List<Effect> answers(long id, StoreAnswer answer) {
    return coordinator.onPeerMessage(0, new PeerMessage.Performed(FIRST + id, 0, answer), now);
  }

  /** A replica that got a whole request returns its outcome. */
  public List<Effect> forwarded(long id, Outcome outcome) {
    return coordinator.onPeerMessage(0, new PeerMessage.Forwarded(FIRST + id, 0, outcome), now);
  }

  public List<Effect> undelivered(long id) {
    return coordinator.onUndelivered(FIRST + id, now);
  }

  public List<Effect> afterMillis(long millis) {
    now = now.plus(millis);
    return coordinator.onTick(now);
  }

  /** The same at a node that was not paused meanwhile. So its peers have been silent. */
  public List<Effect> afterSilence(long millis) {
    for (long passed = 0; passed < millis; passed += PeerEstimates.PAUSED_MILLIS) {
      coordinator.estimates().onAwake(now.plus(passed));
    }
    return afterMillis(millis);
  }

  /** The same while the peers answer pings. */
  public List<Effect> afterPings(long millis, NodeId... peers) {
    List.of(peers).forEach(peer -> coordinator.estimates().onBytes(peer, now.steadyMillis() + millis));
    return afterSilence(millis);
  }

  /** The peer's pings have taken this time for long. */
  public void isAway(NodeId peer, long millis) {
    IntStream.range(0, 64).forEach(i -> coordinator.estimates().onRoundTrip(peer, 1_000 * millis));
  }

  public List<Effect> timeOut() {
    return afterMillis(TIMEOUT + 8);
  }

  public void nothingIsOpen() {
    assertThat(coordinator.open()).isZero();
    assertThat(coordinator.openCalls()).isZero();
  }

  public void says(List<Effect> effects, Effect... expected) {
    assertThat(effects).containsExactly(expected);
  }
}
