package dev.torc.verticles.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RestoreTimeTest {
  private static final ZonedDateTime NOW = ZonedDateTime.parse("2027-01-08T16:00:00+01:00[Europe/Berlin]");

  private static RestoreTime parse(String text) {
    return RestoreTime.parse("--at", text, NOW, RestoreTime.FORMS);
  }

  private static Optional<RestoreTime> ofSetting(String text) {
    return NodeConfig.of(Map.of("torc.backup.target", "/backups", "torc.backup.restore", text)).backup().restoreTime();
  }

  @ParameterizedTest
  @CsvSource({"2027-01-08T14:30:00Z, 14:30:00", "2027-01-08T15:30:00.124+01:00, 14:30:00.124",
      "2027-01-08 14:30 UTC, 14:30:00", "2027-01-08 09:30:00 -0500, 14:30:00", "2027-01-08 14:30, 13:30:00",
      "2027-01-08T14:30:05, 13:30:05", "14:30:05, 13:30:05", "9:05, 08:05:00", "10 minutes ago, 14:50:00",
      "An  hour ago, 14:00:00", "1h 30m ago, 13:30:00", "1 minute 5 seconds ago, 14:58:55", "45s ago, 14:59:15"})
  void eachFormNamesOneMoment(String text, String utc) {
    assertThat(parse(text).millis()).hasValue(Instant.parse("2027-01-08T" + utc + "Z").toEpochMilli());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "yesterday", "2027-01-08", "1799418600", "10 minutes", "10 months ago", "5 ms ago",
      "-5 minutes ago", "1.5 hours ago", "99999999999999999999 days ago", "2027-02-30 10:00", "25:00", "2:30 pm",
      "2027-01-08 14:30 CET", "14:30+25:00"})
  void anyOtherTextIsRefusedWithAnExample(String text) {
    assertThatThrownBy(() -> parse(text)).hasMessageContainingAll("--at", text, "2027-01-08T14:30:00Z");
  }

  @Test
  void aLocalTimeThatWasSkippedOrShownTwiceIsRefused() {
    assertThatThrownBy(() -> parse("2026-03-29 02:30")).hasMessageContaining("does not exist in Europe/Berlin");
    assertThatThrownBy(() -> parse("2026-10-25 02:30"))
        .hasMessageContaining("Write 2026-10-25T02:30+02:00 or 2026-10-25T02:30+01:00");
    assertThat(parse("2026-10-25T02:30+02:00").millis()).isPresent();
  }

  @Test
  void aTimeIsDescribedInUtcAndInTheZone() {
    assertThat(RestoreTime.describe(parse("14:30").millis().getAsLong(), NOW.getZone()))
        .isEqualTo("2027-01-08T13:30:00Z (2027-01-08 14:30:00 local time, Europe/Berlin)");
  }

  @Test
  void theSettingTakesOnlyWhatMeansTheSameAtEachStart() {
    assertThat(ofSetting("latest")).isEmpty();
    assertThat(ofSetting("2026-12-23")).as("the name of a backup").isEmpty();
    assertThat(ofSetting("latest moment").orElseThrow().millis()).isEmpty();
    assertThat(ofSetting("2027-01-08 14:30").orElseThrow().millis()).isPresent();
    assertThatThrownBy(() -> ofSetting("10 minutes ago")).hasMessageContaining("another moment at each start");
    assertThatThrownBy(() -> ofSetting("14:30")).hasMessageContaining("another moment at each start");
  }
}
