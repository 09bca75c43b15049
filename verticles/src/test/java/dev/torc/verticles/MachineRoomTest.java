package dev.torc.verticles;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.message.NodeLoad;
import org.junit.jupiter.api.Test;

class MachineRoomTest {
  private static final long HOUR_MILLIS = 3_600_000;
  private static final long GB = 1_000_000_000;
  private static final long DISK = 100 * GB;

  private final MachineRoom room = new MachineRoom();
  private long millis = 1_000;
  private long idleMillis;

  private NodeLoad.Room look(long used) {
    return room.look(used, DISK - used, idleMillis, new Moment(millis, 0));
  }

  /** The last look of so many hours, in which the disk gains the same each hour. */
  private NodeLoad.Room afterHours(int hours, long from, long eachHour) {
    var latest = look(from);
    for (int hour = 1; hour <= hours; hour++) {
      millis += HOUR_MILLIS;
      idleMillis += HOUR_MILLIS;
      latest = look(from + hour * eachHour);
    }
    return latest;
  }

  @Test
  void theDaysUntilADiskIsNearlyFullFollowFromItsGrowth() {
    assertThat(afterHours(24, 10 * GB, GB / 2).daysLeft()).as("63 GB at 12 GB a day").isEqualTo(6);
  }

  @Test
  void lessThanADayShowsNoTrend() {
    assertThat(afterHours(23, 10 * GB, GB).daysLeft()).isZero();
  }

  @Test
  void aDiskThatDoesNotGrowIsNeverFull() {
    assertThat(afterHours(48, 80 * GB, 0).daysLeft()).isZero();
    assertThat(afterHours(48, 80 * GB, -GB).daysLeft()).isZero();
  }

  @Test
  void aDiskThatIsNearlyFullAlreadyHasOneDay() {
    assertThat(afterHours(24, 80 * GB, GB / 2).daysLeft()).isEqualTo(1);
  }

  @Test
  void storageIsAsBusyAsInTheLastHour() {
    look(GB);
    for (int minute = 0; minute < 300; minute++) {
      millis += 60_000;
      idleMillis += 15_000;
      look(GB);
    }
    assertThat(look(GB).busyPercent()).isBetween(74, 75);
    millis += HOUR_MILLIS;
    idleMillis += HOUR_MILLIS;
    assertThat(look(GB)).isEqualTo(new NodeLoad.Room(DISK - GB, 0, 0));
  }
}
