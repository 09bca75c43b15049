package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.environment.TestSize;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.sim.Simulation;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.cluster.sim.mutant.CollectionMutants;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The source has several pages of members, so the copy takes many steps. Other clients use both keys meanwhile. */
@Tag("system")
class LargeCopyTest {
  private static final Key FROM = Key.of(Bytes.of("board:new"));
  private static final Key TO = Key.of(Bytes.of("board"));
  private static final int MEMBERS = 1_500;
  private static final ValueType TYPE = ValueType.HASH;

  private SimCluster cluster;
  private final List<Outcome> moved = new ArrayList<>();

  @Test
  void readersSeeTheOldMembersOrAllNewOnes() {
    assertThat(seenDuringCopy(Mutant.NONE, 1)).containsExactly("3 [old]", MEMBERS + " [new]");
    assertThat(done()).isTrue();
    assertThat(members(FROM)).isEmpty();
  }

  /** Under some seeds, one slow read lasts as long as the copy. */
  @Test
  void readersOfACopyThatHidesNothingSeeAPart() {
    assertThat(IntStream.rangeClosed(1, 10)
        .anyMatch(seed -> seenDuringCopy(new CollectionMutants.HidesNothing(), seed).size() > 2)).isTrue();
  }

  @Test
  void aPageThatFindsNoRoomIsReadAgain() {
    copyWithoutRoomFor(10);
    assertThat(done()).isTrue();
    assertThat(members(TO)).hasSize(MEMBERS);
  }

  @Test
  void aCopyThatNeverFindsRoomNamesTheLimit() {
    copyWithoutRoomFor(Integer.MAX_VALUE);
    assertThat(((Outcome.Refused) moved.getFirst()).detail()).contains("engine.queue-limit");
  }

  private void copyWithoutRoomFor(int pages) {
    var refused = new AtomicInteger();
    begin(new Mutant() {
      @Override
      public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
        return step instanceof StoreStep.FetchPage && refused.getAndDecrement() > 0
            ? StoreAnswer.Failed.withoutRoom("engine.queue-limit")
            : super.perform(store, step, now);
      }
    }, 1);
    write(FROM, IntStream.range(0, MEMBERS), "new");
    refused.set(pages);
    transfer(true, false);
    awaitEnd();
  }

  /** How many members readers see, and with which values. */
  private Set<String> seenDuringCopy(Mutant mutant, long seed) {
    begin(mutant, seed);
    write(TO, IntStream.of(-1, 1, 2), "old");
    write(FROM, IntStream.range(0, MEMBERS), "new");
    moved.clear();
    transfer(true, false);
    var seen = new LinkedHashSet<String>();
    while (moved.isEmpty()) {
      var found = members(TO);
      seen.add(found.size() + " " + new TreeSet<>(found.values()));
    }
    var found = members(TO);
    seen.add(found.size() + " " + new TreeSet<>(found.values()));
    return seen;
  }

  @Test
  void whatChangesInTheSourceMeanwhileIsMovedToo() {
    for (int seed = 1; seed <= TestSize.of(1, 5); seed++) {
      begin(Mutant.NONE, seed);
      write(TO, IntStream.of(-1, 1, 2), "old");
      write(FROM, IntStream.range(0, MEMBERS), "new");
      var expected = members(FROM);
      moved.clear();
      transfer(true, false);
      // Each write adds a member that counts it, so the source shows which writes came after the move.
      int writes = 0;
      for (; moved.isEmpty(); writes++) {
        write(FROM, IntStream.of(3 * writes, MEMBERS + writes), "late");
        write(FROM, IntStream.of(3 * writes + 1), null);
      }
      assertThat(done()).as("seed %d", seed).isTrue();
      var left = members(FROM);
      var found = members(TO);
      for (int i = 0; i < writes && !left.containsKey(name(MEMBERS + i)); i++) {
        expected.putAll(Map.of(name(3 * i), "late", name(MEMBERS + i), "late"));
        boolean isLast = i + 1 == writes || left.containsKey(name(MEMBERS + i + 1));
        if (!isLast || !found.containsKey(name(3 * i + 1))) {
          expected.remove(name(3 * i + 1));
        }
      }
      assertThat(found).as("seed %d", seed).containsValue("late").containsExactlyInAnyOrderEntriesOf(expected);
      ask(SimPrograms.request("DEL " + TO.bytes()));
      write(TO, IntStream.of(0), "later");
      assertThat(members(TO)).isEqualTo(Map.of(name(0), "later"));
    }
  }

  @Test
  void aSourceThatIsReplacedMeanwhileIsNotMoved() {
    begin();
    write(FROM, IntStream.range(0, MEMBERS), "new");
    transfer(true, false);
    pass(20);
    ask(SimPrograms.request("DEL " + FROM.bytes()));
    write(FROM, IntStream.of(MEMBERS), "late");
    awaitEnd();
    assertThat(((Outcome.Refused) moved.getFirst()).reason()).isEqualTo(Outcome.Reason.CONTENTION);
    assertThat(members(FROM)).hasSize(1);
    assertThat(members(TO)).isEmpty();
  }

  @Test
  void whatChangesInAStreamMeanwhileIsMovedToo() {
    beginToMoveAStream();
    run("XADD # 2-0 f late", "XDEL # 1-700", "XREADGROUP GROUP g late COUNT 2 STREAMS # >", "XACK # g 1-0");
    var expected = run("XINFO STREAM # FULL COUNT 0");
    assertThat(moved).isEmpty();
    awaitEnd();
    assertThat(done()).isTrue();
    assertThat(run("XINFO STREAM board FULL COUNT 0")).isEqualTo(expected).contains("late");
    run("XADD board 3-0 f later", "XADD board MAXLEN 1 4-0 f last");
    assertThat(run("XRANGE board - +")).contains("last").doesNotContain("late");
  }

  /** A trimming leaves no tombstones, so the difference would not show it. */
  @Test
  void aStreamThatIsTrimmedMeanwhileIsNotMoved() {
    beginToMoveAStream();
    run("XADD # MAXLEN " + MEMBERS + " 2-0 f late");
    awaitEnd();
    assertThat(((Outcome.Refused) moved.getFirst()).reason()).isEqualTo(Outcome.Reason.CONTENTION);
    assertThat(run("XLEN #")).isEqualTo(":" + MEMBERS);
    assertThat(run("EXISTS board")).isEqualTo(":0");
  }

  private void beginToMoveAStream() {
    begin();
    for (int i = 0; i < MEMBERS / 100; i++) {
      run(Collections.nCopies(100, "XADD # 1-* f v").toArray(String[]::new));
    }
    run("XGROUP CREATE # g 0", "XREADGROUP GROUP g early COUNT 2 STREAMS # >");
    transfer(true, false);
    pass(10);
  }

  /** @param lines have # for the source */
  private String run(String... lines) {
    return SimPrograms.text(ask(SimPrograms
        .request(Stream.of(lines).map(line -> line.replace("#", FROM.bytes().text())).toArray(String[]::new))));
  }

  @Test
  void aWriteToTheDestinationMeanwhileDoesNotRemoveANewMember() {
    begin();
    write(TO, IntStream.of(1, 2), "old");
    write(FROM, IntStream.range(0, MEMBERS), "new");
    for (int delay : new int[] {5, 11, 17}) {
      moved.clear();
      transfer(false, false);
      pass(delay);
      write(TO, IntStream.range(0, 20), "old");
      boolean isLast = !moved.isEmpty();
      awaitEnd();
      assertThat(members(TO)).as("delay %d", delay).hasSize(MEMBERS);
      if (!isLast) {
        assertThat(members(TO)).containsValue("new");
      }
    }
  }

  @Test
  void aCopyKeepsTheSourceAndMayRequireThatThereIsNoValue() {
    begin();
    write(FROM, IntStream.range(0, 10), "new");
    transfer(false, true);
    awaitEnd();
    assertThat(done()).isTrue();
    assertThat(members(TO)).isEqualTo(members(FROM)).hasSize(10);
    write(FROM, IntStream.of(11), "new");
    moved.clear();
    transfer(false, true);
    awaitEnd();
    assertThat(done()).isFalse();
    assertThat(members(TO)).hasSize(10);
  }

  @Test
  void theDeletionOfTheDestinationRemovesWhatWasCopied() {
    begin();
    write(FROM, IntStream.range(0, 10), "new");
    transfer(true, false);
    awaitEnd();
    write(TO, IntStream.of(1), null);
    assertThat(members(TO)).hasSize(9).doesNotContainKey(name(1));
    ask(Asked.write(TO, Content.TOMBSTONE, Level.QUORUM));
    write(TO, IntStream.of(20), "later");
    assertThat(members(TO)).isEqualTo(Map.of(name(20), "later"));
  }

  /** Two pairs of actors take turns. */
  @Test
  void aKeyThatIsReplacedAgainAndAgainDoesNotGrow() {
    begin();
    var sizes = new TreeSet<Integer>();
    for (int round = 0; round < 12; round++) {
      write(FROM, IntStream.of(0, 1 + round % 3), "value" + round);
      moved.clear();
      transfer(true, false);
      awaitEnd();
      assertThat(members(TO)).isEqualTo(Map.of(name(0), "value" + round, name(1 + round % 3), "value" + round));
      var records = cluster.node(0).disk().store().records();
      var element = records.get(TO.element(Element.id(TYPE, Bytes.of(name(0)))));
      sizes.add(Math.max(element.siblings().size(), element.version().size()));
      sizes.add(records.get(TO).written().size() / 2);
    }
    assertThat(sizes.last()).isEqualTo(2);
  }

  /** Each node has actors of its own. The versions of the members keep those of a copy that was moved away. */
  @Test
  void aCollectionThatMovesToAndFroKeepsItsMembers() {
    begin();
    write(FROM, IntStream.range(0, 100), "v");
    for (int move = 0; move < 6; move++) {
      var from = move % 2 == 0 ? FROM : TO;
      var to = move % 2 == 0 ? TO : FROM;
      moved.clear();
      var request = new Request.Publish(from, to, true, false, false, 10L + move,
          ChosenLevels.MAJORITY);
      cluster.clients().ask(move % 3, request, -1, false, moved::add);
      awaitEnd();

      assertThat(done()).isTrue();
      assertThat(members(to).size()).as("move %d", move).isEqualTo(100);
    }
  }

  private void begin() {
    begin(Mutant.NONE, 1);
  }

  private void begin(Mutant mutant, long seed) {
    cluster = new SimCluster(new SimKernel(seed, false), SimConfig.calm(3, SimConfig.Sync.ALWAYS, 600_000), mutant);
    cluster.oracle().of(TO);
    cluster.oracle().rest();
    cluster.nodes().forEach(SimNode::start);
    cluster.links().look(1);
    Simulation.keepTime(cluster);
    pass(100);
  }

  private void transfer(boolean moves, boolean onlyIfAbsent) {
    var request = new Request.Publish(FROM, TO, moves, onlyIfAbsent, false,
        cluster.kernel().nextStream("copy").between(1, 1L << 60), ChosenLevels.MAJORITY);
    cluster.clients().ask(0, request, -1, false, moved::add);
  }

  private void awaitEnd() {
    while (moved.isEmpty()) {
      pass(10);
    }
  }

  private boolean done() {
    return ((Outcome.Swapped) moved.getFirst()).isDone();
  }

  /** @param value null deletes the members */
  private void write(Key key, IntStream members, String value) {
    ask(SimPrograms.request(members.mapToObj(it -> " " + name(it) + (value == null ? "" : " " + value))
        .collect(Collectors.joining("", (value == null ? "HDEL " : "HSET ") + key.bytes(), ""))));
  }

  private static String name(int member) {
    return "m" + member;
  }

  private Map<String, String> members(Key key) {
    var read = new Request.Read(key, Asked.terms(Level.QUORUM), Asked.ANY_ANSWER,
        new Selected.Page(TYPE, 0, 2 * MEMBERS));
    var record = ((Outcome.Found) ask(read)).record();
    long wall = cluster.node(1).moment().wallMillis();
    var deleted = record.deleted(wall);
    var members = new TreeMap<String, String>();
    record.elements().forEach(element -> element.live(deleted, wall)
        .ifPresent(it -> members.put(element.name().text(), it.content().value().text())));
    return members;
  }

  private Outcome ask(Request request) {
    var outcomes = new ArrayList<Outcome>();
    cluster.clients().ask(1, request, -1, false, outcomes::add);
    while (outcomes.isEmpty()) {
      pass(1);
    }
    assertThat(outcomes).noneMatch(it -> it instanceof Outcome.Uncertain || it instanceof Outcome.Refused);
    return outcomes.getFirst();
  }

  private void pass(long millis) {
    cluster.kernel().runUntil(cluster.kernel().now() + millis);
  }
}
