package dev.torc.verticles.client.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.message.Format;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.message.Terms;
import dev.torc.cluster.notification.ChangedKeys;
import dev.torc.cluster.notification.KeyEvent;
import dev.torc.cluster.policy.Policy;
import dev.torc.cluster.policy.PolicyTable;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.ring.Ring;
import dev.torc.cluster.ring.RingMember;
import dev.torc.cluster.session.Session;
import dev.torc.cluster.time.Hlc;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.Context;
import dev.torc.cluster.version.Dot;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.cluster.version.VersionVector;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.command.option.Level;
import dev.torc.verticles.client.connection.KeyOrderTest;
import dev.torc.verticles.client.session.ConnectionTerms;
import dev.torc.verticles.loop.ByteBudget;
import dev.torc.verticles.loop.NodeMemory;
import dev.torc.verticles.loop.Requests;
import dev.torc.verticles.loop.ValueSizes;
import dev.torc.verticles.time.SystemClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Three nodes hold each key. */
class PathsTest implements Requests, KeyEvents {
  private static final Bytes A = Bytes.of("a");
  private static final Ring RING = Ring
      .of(IntStream.rangeClosed(1, 3).mapToObj(i -> new RingMember(new NodeId(i), 0, 1, "", "")).toList(), 3);

  private final PolicyTable policies = PolicyTable.EMPTY.with(Bytes.of("merge:"), Optional.of(
      new Policy(Optional.empty(), Optional.empty(), Optional.empty(), OptionalInt.empty(),
          Optional.of(KvCommand.Mode.MERGE))));
  private final ByteBudget budget = new ByteBudget(1 << 20);
  private final KeyRequests requests = new KeyRequests(this,
      new NodeMemory(budget, budget, budget, budget, new ValueSizes(0)),
      new Levels(Level.SLOPPY, Level.SLOPPY, 60_000, () -> policies), () -> RING, 3_600_000, this);
  private final Paths paths = new Paths(requests);
  private final ConnectionTerms by = ConnectionTerms.fresh(1);
  private final Dot dot = new Dot(7, Hlc.atMillis(SystemClock.wallMillis()));
  private final List<Request> sent = new ArrayList<>();
  private final List<Outcome> outcomes = new ArrayList<>();
  private int acknowledged = 1;
  private Outcome read = new Outcome.Found(StoredRecord.EMPTY.replacedBy(Content.of(A), VersionVector.EMPTY, dot), 2,
      0);

  @ParameterizedTest
  @CsvSource({"one, k, true, true, quorum", "1, k, true, true, quorum", "any, k, true, true, quorum",
      "local_quorum, k, true, true, quorum", "sloppy, k, false, true, quorum", "quorum, k, false, false, quorum",
      "2, k, false, false, quorum", "3, k, false, false, 3", "all, k, false, false, all",
      "strong, k, false, false, quorum", "quorum, merge:k, true, false, quorum",
      "strong, merge:k, false, false, quorum"})
  void theLevelAndTheModeChooseThePath(String level, String key, boolean merges, boolean mayLackMajority,
      String ofOrdered) {
    var terms = by.withLevels(Optional.empty(), Optional.of(Level.parse(level)));
    var command = KeyOrderTest.parse("SADD " + key + " m");

    assertThat(paths.prefersMerging(command, terms)).isEqualTo(merges);
    assertThat(paths.mayLackMajority(command, terms)).isEqualTo(mayLackMajority);
    assertThat(paths.level(List.of(Key.of(Bytes.of(key))), false, terms)).hasToString(ofOrdered);
  }

  @Test
  void aWriteBelowAMajorityIsBroughtThereOnceBeforeAnOrderedRequestOnItsKey() {
    write();
    order("other", false);
    order("a", false);
    order("a", false);

    assertThat(kinds()).containsExactly("Write", "Ordered", "Read", "Ordered", "Ordered");
    assertThat(((Request.Read) sent.get(2)).bound().after().covers(dot)).isTrue();
  }

  @Test
  void aWriteOnAMajorityNeedsNoRead() {
    acknowledged = 2;
    write();
    order("a", true);

    assertThat(kinds()).containsExactly("Write", "Ordered");
  }

  @Test
  void ifThatFailsOnlyARequestThatNamesTheKeyIsRefused() {
    read = new Outcome.Refused(Outcome.Reason.READ_LEVEL, "no replica has it");
    write();
    order("other", true);
    order("a", false);

    assertThat(kinds()).containsExactly("Write", "Read", "Ordered", "Read");
    assertThat(outcomes.getLast()).isEqualTo(read);
  }

  @Test
  void theConnectionAndItsSessionLearnWhatABatchHasWritten() {
    var session = new Session();
    requests.ask(ordered("a"), by.withSession(Optional.of(session)), outcomes::add);

    assertThat(session.seen(Key.of(A)).covers(dot)).isTrue();
    assertThat(by.writes().latest()).containsOnly(Map.entry(Key.of(A), dot));
  }

  private void write() {
    requests.ask(requests.put(A, Content.of(A), false, by), by, outcomes::add);
  }

  private static Request ordered(String key) {
    return new Request.Ordered(List.of(Key.of(Bytes.of(key))), Bytes.EMPTY, Terms.of(Level.QUORUM), false, false);
  }

  private void order(String key, boolean usesAnyKey) {
    requests.ask(ordered(key), usesAnyKey, by, outcomes::add);
  }

  private List<String> kinds() {
    return sent.stream().map(request -> request.getClass().getSimpleName()).toList();
  }

  @Override
  public void request(Request request, Consumer<Outcome> outcome) {
    sent.add(request);
    outcome.accept(switch (request) {
      case Request.Write write -> new Outcome.Written(dot, false, Context.NOTHING, acknowledged);
      case Request.Ordered ordered -> new Outcome.Executed(Bytes.EMPTY,
          List.of(new Outcome.Executed.Version(ordered.keys().getFirst(), VersionVector.of(dot), true)), true, 3);
      default -> read;
    });
  }

  @Override
  public void requestAll(List<? extends Request> all, ObjIntConsumer<Outcome> each) {
    IntStream.range(0, all.size()).forEach(place -> request(all.get(place), outcome -> each.accept(outcome, place)));
  }

  @Override
  public void onSeen(long hlc) {
    assertThat(hlc).isNotNegative();
  }

  @Override
  public int format() {
    return Format.CURRENT;
  }

  @Override
  public boolean isOn() { return false; }

  @Override
  public void send(KeyEvent event) {
    throw new AssertionError(event);
  }

  @Override
  public boolean isTracked() { return false; }

  @Override
  public void onChanged(ChangedKeys keys, long client) {}
}
