package dev.torc.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import io.vertx.core.json.Json;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZonedDateTime;
import java.util.Date;
import org.junit.jupiter.api.Test;

class JsonCodecTest {
  record Order(LocalDate dueDay, ZonedDateTime placed, Duration lease) {}

  record Earlier(Instant at, Date day, byte[] bytes) {}

  @Test
  void timesAreTextsAndKeepTheirZone() {
    var order = new Order(LocalDate.of(2026, 1, 2), ZonedDateTime.parse("2026-01-01T10:00+01:00[Europe/Paris]"),
        Duration.ofSeconds(90));
    var bytes = Codec.json(Order.class).encode(order);
    assertThat(bytes).asString().contains("\"2026-01-02\"", "\"PT1M30S\"");
    assertThat(Codec.json(Order.class).decode(bytes)).isEqualTo(order);
  }

  @Test
  void aFieldOfALaterVersionIsIgnored() {
    assertThat(Codec.json(Order.class).decode(TorcCommand.word("{\"gift\":true}")))
        .isEqualTo(new Order(null, null, null));
  }

  @Test
  void valuesKeepTheFormThatVertxGivesThem() {
    var value = new Earlier(Instant.ofEpochMilli(1_234_567), Date.from(Instant.ofEpochMilli(99)), new byte[] {-1, -2});
    assertThat(Codec.json(Earlier.class).encode(value)).asString().isEqualTo(Json.encode(value));
  }

  @Test
  void theMapperOfTheApplicationDecides() {
    var mapper = new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);
    assertThat(Codec.json(Order.class, mapper).encode(new Order(null, null, null))).asString().contains("due_day");
  }
}
