package dev.torc.cluster.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.repair.migration.Decisions;
import dev.torc.cluster.repair.migration.FormerState;
import dev.torc.cluster.repair.migration.FormerStateBytes;
import dev.torc.protocol.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

class DecisionsTest {
  private static final Key PRIMARY = Key.of(Bytes.of("a"));
  private static final Key OTHER = Key.of(Bytes.of("b"));
  private static final Dot LOCK = FormerStateBytes.LOCK;
  private static final StoredRecord OLD = write(StoredRecord.EMPTY, "old", new Dot(2, 10));

  private final Decisions decisions = new Decisions();

  @Test
  void theLatestRoundIsMergedWithAllRecords() {
    var copies = new KeyCopies();
    copies.add(OLD);
    copies.add(FormerStateBytes.accepted(2, write(OLD, "second", new Dot(5, 20))));
    copies.add(FormerStateBytes.accepted(1, write(OLD, "first", new Dot(5, 15))));
    copies.add(write(StoredRecord.EMPTY, "beside", new Dot(3, 12)));
    assertThat(values(copies.settled(OTHER, decisions))).containsExactlyInAnyOrder("second", "beside");
  }

  @Test
  void aDecidedTransactionIsCompletedAtAllOfItsKeys() {
    decisions.learn(committed(Format.SECOND).latest());
    assertThat(values(locked(OLD, Format.SECOND).settled(OTHER, decisions))).containsExactly("new");
  }

  @Test
  void anUndecidedTransactionChangesNothing() {
    decisions.learn(locked(OLD, Format.SECOND).latest());
    assertThat(locked(OLD, Format.SECOND).settled(OTHER, decisions)).isEqualTo(OLD);
  }

  @Test
  void aKeyThatIsUnlockedAlreadyKeepsWhatWasWrittenSince() {
    decisions.learn(committed(Format.SECOND).latest());
    var copies = new KeyCopies();
    var later = write(write(OLD, "new", LOCK), "later", new Dot(2, 200));
    copies.add(later);
    copies.add(FormerStateBytes.accepted(3, later));
    assertThat(copies.settled(OTHER, decisions)).isEqualTo(later);
  }

  @Test
  void anOrdinaryWriteThatTheTransactionHasNotSeenStaysBesideItsWrite() {
    decisions.learn(committed(Format.SECOND).latest());
    var since = write(OLD, "since", new Dot(2, 150));
    assertThat(values(locked(since, Format.SECOND).settled(OTHER, decisions))).containsExactlyInAnyOrder("new",
        "since");
  }

  @Test
  void aWriteOfTheFirstFormatSupersedesWhatItFinds() {
    decisions.learn(committed(Format.FIRST).latest());
    var settled = locked(OLD, Format.FIRST).settled(OTHER, decisions);
    assertThat(values(settled)).containsExactly("new");
    assertThat(settled.version().covers(OLD.version())).isTrue();
  }

  @Test
  void aStateThatTheMigrationHasFinishedCountsBeforeALaterRound() {
    var copies = new KeyCopies();
    copies.add(OLD);
    copies.add(FormerStateBytes.accepted(1, OLD).in(FormerState.Stage.FINISHED));
    copies.add(FormerStateBytes.accepted(2, write(OLD, "never chosen", new Dot(5, 20))));
    assertThat(copies.settled(OTHER, decisions)).isEqualTo(OLD);
  }

  /** What the transaction has left at its primary key. */
  private static KeyCopies committed(int format) {
    var copies = new KeyCopies();
    copies.add(FormerStateBytes.committed(2, OLD, OTHER, "new", format));
    return copies;
  }

  /** The other key, which the transaction locked when it held the old value. */
  private static KeyCopies locked(StoredRecord record, int format) {
    var copies = new KeyCopies();
    copies.add(record);
    copies.add(FormerStateBytes.locked(1, OLD, PRIMARY, format));
    return copies;
  }

  private static StoredRecord write(StoredRecord over, String value, Dot dot) {
    return over.update(over.version(), dot, Content.of(Bytes.of(value)));
  }

  private static List<String> values(StoredRecord record) {
    return record.siblings().stream().map(sibling -> sibling.content().value().text()).toList();
  }
}
