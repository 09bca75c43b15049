package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.sim.cluster.SimReply;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One client has read a string in segments, and writes with that context. Another one changes the string in place. */
class WriteBesideSegmentsTest {
  private Schedule test;

  @BeforeEach
  void makeSegments() {
    makeSegmentsOn(3);
  }

  private void makeSegmentsOn(int nodes) {
    test = new Schedule();
    test.begin(nodes, false, "a").withQuickDisks().cluster.useSegments();
    test.call(test.connect(0), "SET a aaaaaaaa", "SETRANGE a 0 b");
    test.pass(500);
  }

  @Test
  void aWriteThatHasSeenAllReplacesTheString() {
    assertThat(call(1, "KV.SET a new CONTEXT " + context("QUORUM"))).contains("context");
    assertThat(values()).containsExactly("new");
  }

  /** Two of the nodes are no replicas of the key. They borrow dots for other writes. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4})
  void eachOfFiveNodesKeepsAChangeAndReplacesWhatWasSeen(int node) {
    makeSegmentsOn(5);
    var outdated = context("QUORUM");
    assertThat(call(0, "SETRANGE a 7 c")).isEqualTo(":8");
    assertThat(call(node, "KV.SET a new CONTEXT " + outdated)).doesNotContain("BADCONTEXT");
    assertThat(values()).containsExactly("new", "baaaaaac");
    call(node, "KV.SET a both CONTEXT " + context("QUORUM"));
    assertThat(values()).containsExactly("both");

    call(0, "SETRANGE a 7 d");
    assertThat(call(node, "KV.DEL a CONTEXT " + context("QUORUM"))).contains("deleted :1");
    assertThat(values()).isEmpty();
  }

  @Test
  void aDeletionThatHasSeenAllRemovesIt() {
    assertThat(call(1, "KV.DEL a CONTEXT " + context("QUORUM"))).contains("deleted :1");
    assertThat(values()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ONE", "QUORUM", "STRONG"})
  void anAcknowledgedChangeStaysIfItsOutcomeIsStillOnItsWay(String level) {
    var context = context(level);
    var outcome = test.hold(BatchStep.End.class, Schedule.ANY, 2);
    assertThat(call(0, "SETRANGE a 7 c")).isEqualTo(":8");
    var written = test.pipe(test.connect(2), "KV.SET a new CONTEXT " + context);
    test.pass(20);
    outcome.release();
    test.passUntil(() -> !written.isEmpty());

    assertThat(values()).containsExactly("new", "baaaaaac");
  }

  @Test
  void theContextOfAFailedSwapKeepsAChangeToo() {
    var outdated = context("QUORUM");
    call(0, "SETRANGE a 1 b");
    var context = new SimReply(call(2, "KV.CAS a " + outdated + " lost")).strings().getLast();
    var outcome = test.hold(BatchStep.End.class, Schedule.ANY, 2);
    assertThat(call(0, "SETRANGE a 7 c")).isEqualTo(":8");
    var written = test.pipe(test.connect(2), "KV.SET a new CONTEXT " + context);
    test.pass(20);
    outcome.release();
    test.passUntil(() -> !written.isEmpty());

    assertThat(values()).containsExactly("new", "bbaaaaac");
  }

  @Test
  void bothSidesOfAPartitionKeepTheirWritesUntilAClientResolvesThem() {
    var context = context("QUORUM");
    test.part(2, 0);
    test.part(2, 1);
    test.pass(2_000);
    assertThat(call(0, "SETRANGE a 7 c")).isEqualTo(":8");
    assertThat(call(2, "KV.SET a new CONTEXT " + context + " LEVEL ONE")).contains("context");
    for (int other : new int[] {0, 1}) {
      test.cluster.network().mend(2, other);
      test.cluster.network().mend(other, 2);
    }
    test.pass(5_000);
    assertThat(values()).containsExactly("new", "baaaaaac");

    call(2, "KV.SET a both CONTEXT " + context("ALL"));
    assertThat(values()).containsExactly("both");
  }

  @Test
  void theContextServesAReadAndASwap() {
    var context = context("QUORUM");
    assertThat(call(1, "KV.GET a AFTER " + context)).contains("baaaaaaa");
    assertThat(call(2, "KV.CAS a " + context + " new")).contains("swapped :1");
  }

  private String call(int node, String line) {
    return test.call(test.connect(node), line).getFirst();
  }

  private String context(String level) {
    return new SimReply(call(2, "KV.GET a LEVEL " + level)).strings().get(3);
  }

  /** Of the siblings, the latest first. */
  private List<String> values() {
    test.pass(500);
    var reply = call(1, "KV.GET a LEVEL ALL");
    var words = new SimReply(reply.substring(reply.indexOf("siblings"))).strings();
    return IntStream.range(1, words.size()).filter(i -> words.get(i - 1).equals("value")).mapToObj(words::get).toList();
  }
}
