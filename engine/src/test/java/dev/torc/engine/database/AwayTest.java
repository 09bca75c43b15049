package dev.torc.engine.database;

import static dev.torc.engine.Scratch.BOOT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.cluster.data.time.Moment;
import dev.torc.engine.Rot;
import dev.torc.engine.Scratch;
import dev.torc.engine.config.EngineHost;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.MalformedException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that was absent for longer than the others keep hints, whether or not its process ran meanwhile. */
class AwayTest {
  private static final long HOUR = 3_600_000;
  private static final Wholeness LACKING = new Wholeness(2, true, false, true);
  private static final int SLOT = Key.of(Bytes.of("a")).slot();

  @TempDir
  private Path directory;
  private Moment now = Scratch.NOW;

  @Test
  void whoWasOffForLongerThanHintsLastCatchesUp() {
    beThere();
    now = now.plus(HOUR + 1);
    try (var database = database()) {
      assertThat(database.book().wholeness(SLOT)).isEqualTo(LACKING);
    }
  }

  @Test
  void whoWasOffForLessDoesNot() {
    beThere();
    now = now.plus(HOUR);
    try (var database = database()) {
      assertThat(database.book().wholeness(SLOT)).isEqualTo(Wholeness.WHOLE);
    }
  }

  @Test
  void aClockThatWasSetBackSaysNothing() {
    beThere();
    now = new Moment(now.steadyMillis(), now.wallMillis() - 5 * HOUR);
    try (var database = database()) {
      assertThat(database.book().wholeness(SLOT)).isEqualTo(Wholeness.WHOLE);
    }
  }

  /**
   * A paused or isolated node detects its absence when it is in contact again. Before that no other node could tell it
   * what it missed.
   */
  @Test
  void whoReachedNobodyForLongerThanHintsLastCatchesUpWhenItIsBack() {
    try (var database = database()) {
      var store = Scratch.store(database, 1);
      var actor = Scratch.write(store, "a", "1").dot().actor();
      beInTouch(database);
      now = now.plus(HOUR + 1);
      database.onSecond();
      assertThat(database.book().wholeness(SLOT)).isEqualTo(Wholeness.WHOLE);
      beInTouch(database);
      assertThat(database.book().wholeness(SLOT)).isEqualTo(LACKING);
      assertThat(Scratch.one(store, Scratch.fetch("a"))).isInstanceOf(StoreAnswer.CatchingUp.class);
      assertThat(Scratch.write(store, "a", "2").dot().actor()).isNotEqualTo(actor);
      beInTouch(database);
      assertThat(database.book().wholeness(SLOT)).isEqualTo(LACKING);
    }
  }

  @Test
  void whoIsOutOfTouchForLessDoesNot() {
    try (var database = database()) {
      beInTouch(database);
      for (int i = 0; i < 5; i++) {
        now = now.plus(HOUR);
        beInTouch(database);
      }
      assertThat(database.book().isCatchingUp()).isFalse();
    }
  }

  /** An isolated node must not record contact, because that would hide its absence. */
  @Test
  void whoRanAloneAndWasStartedAgainWasAwayAllTheTime() {
    beThere();
    for (int hours = 0; hours < 2; hours++) {
      now = now.plus(HOUR - 1_000);
      try (var database = database()) {
        database.onSecond();
        assertThat(database.book().isCatchingUp()).isEqualTo(hours > 0);
      }
    }
  }

  @Test
  void whoWasOffAndThenCutOffWasAwayAllTheTime() {
    beThere();
    now = now.plus(HOUR / 2);
    try (var database = database()) {
      now = now.plus(HOUR / 2 + 1);
      database.onSecond();
      beInTouch(database);
      assertThat(database.book().wholeness(SLOT)).isEqualTo(LACKING);
    }
  }

  /** The readable records of the old database are from before the absence too. */
  @ParameterizedTest
  @ValueSource(longs = {HOUR / 2, HOUR + 1})
  void whoHealsFromDamageWhileItIsAwayMissesAsMuch(long beforeMillis) {
    try (var database = database()) {
      beInTouch(database);
      now = now.plus(beforeMillis);
      database.damage().note("a record", new MalformedException("no record"));
      database.onSecond();
      assertThat(database.book().awaitsSalvage(SLOT)).isTrue();
      now = now.plus(HOUR + 1 - beforeMillis);
      beInTouch(database);
      database.onSecond();
      Rot.readAll(Scratch.store(database, 1));
      assertThat(database.book().awaiting()).isZero();
      assertThat(database.book().wholeness(SLOT).isCatchingUp()).isTrue();
    }
  }

  private void beThere() {
    try (var database = database()) {
      beInTouch(database);
    }
  }

  private static void beInTouch(Database database) {
    database.attendance().onContact();
    database.onSecond();
  }

  private Database database() {
    var host = new EngineHost(() -> now, new SplittableRandom(1), Scratch.boot(BOOT), broken -> {});
    return Database.open(Scratch.config(directory).withMaxAbsenceMillis(HOUR), host);
  }
}
