package dev.torc.verticles.config;

import dev.torc.verticles.config.file.ConfigException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The moment that an operator wants back.
 *
 * @param text as it was written
 * @param millis empty for the latest moment that can be restored
 * @param dependsOnNow whether the same text means another moment later on
 */
public record RestoreTime(String text, OptionalLong millis, boolean dependsOnNow) {
  public static final String FORMS = "2027-01-08T14:30:00Z, a local time such as \"2027-01-08 14:30\" or 14:30:05,"
      + " \"10 minutes ago\", or latest";

  private static final Pattern CLOCK = Pattern.compile("(?:(?<date>\\d{4}-\\d\\d-\\d\\d)[t ])?"
      + "(?<hour>\\d\\d?)(?<rest>:\\d\\d(?::\\d\\d(?:[.,]\\d{1,9})?)?) ?(?<offset>z|utc|[+-]\\d\\d(?::?\\d\\d)?)?");
  private static final Pattern AMOUNT = Pattern
      .compile("(\\d{1,7} ?|an? )((?:second|sec|minute|min|hour|day)s?|[smhd]) ?");
  private static final Pattern AGO = Pattern.compile("(?:" + AMOUNT + "){1,4}(?<= )ago");
  private static final DateTimeFormatter LOCAL = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);

  /**
   * @param key the option or the setting
   * @param now with the zone of local times
   * @throws ConfigException if the text names no time, or two
   */
  public static RestoreTime parse(String key, String text, ZonedDateTime now, String allowed) {
    var words = text.strip().toLowerCase(Locale.ROOT).replaceAll("\\s+", " ");
    var clock = CLOCK.matcher(words);
    if (words.equals("latest") || words.equals("latest moment")) {
      return new RestoreTime(text, OptionalLong.empty(), false);
    } else if (AGO.matcher(words).matches()) {
      long agoMillis = AMOUNT.matcher(words).results().mapToLong(it -> millisOf(it.group(1), it.group(2))).sum();
      return new RestoreTime(text, OptionalLong.of(now.toInstant().toEpochMilli() - agoMillis), true);
    } else if (!clock.matches()) {
      throw new ConfigException(key, text, allowed);
    }
    try {
      return new RestoreTime(text, OptionalLong.of(instantOf(key + " = " + text, clock, now).toEpochMilli()),
          clock.group("date") == null);
    } catch (DateTimeException impossible) {
      throw new ConfigException(key, text, "a date and a time that exist, such as 2027-01-08T14:30:00Z");
    }
  }

  private static long millisOf(String count, String unit) {
    return (count.startsWith("a") ? 1 : Long.parseLong(count.strip())) * switch (unit.charAt(0)) {
      case 's' -> 1_000L;
      case 'm' -> 60_000L;
      case 'h' -> 3_600_000L;
      default -> 86_400_000L;
    };
  }

  private static Instant instantOf(String given, Matcher clock, ZonedDateTime now) {
    var zone = switch (clock.group("offset")) {
      case null -> now.getZone();
      case "z", "utc" -> ZoneOffset.UTC;
      case String offset -> ZoneOffset.of(offset);
    };
    var hour = clock.group("hour");
    var local = LocalDateTime.of(
        clock.group("date") == null ? LocalDate.ofInstant(now.toInstant(), zone) : LocalDate.parse(clock.group("date")),
        LocalTime.parse("0".repeat(2 - hour.length()) + hour + clock.group("rest").replace(',', '.')));
    var offsets = zone.getRules().getValidOffsets(local);
    if (offsets.isEmpty()) {
      throw ConfigException.line(given + " does not exist in " + zone + ", whose clocks have skipped it. Write the time"
          + " in UTC, such as " + local.atZone(zone).toInstant());
    } else if (offsets.size() > 1) {
      throw ConfigException.line(given + " is ambiguous in " + zone + ", whose clocks have shown it twice. Write "
          + offsets.stream().map(it -> local.atOffset(it).toString()).collect(Collectors.joining(" or ")));
    }
    return local.toInstant(offsets.getFirst());
  }

  /** The time in UTC, which can be passed again, and in the zone. */
  public static String describe(long millis, ZoneId zone) {
    var instant = Instant.ofEpochMilli(millis);
    return instant + " (" + LOCAL.format(instant.atZone(zone)) + " local time, " + zone + ")";
  }
}
