package dev.torc.client;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.EncodeException;
import io.vertx.core.json.jackson.DatabindCodec;
import java.io.IOException;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** JSON by Jackson. */
record JsonCodec<V>(Class<V> type, Supplier<ObjectMapper> mapper) implements Codec<V> {
  /**
   * A copy of the mapper of Vert.x at the first use. So it has the application's modules, and stored values keep their
   * form.
   */
  private static final class Usual {
    private static final ObjectMapper MAPPER = DatabindCodec.mapper().copy()
        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    static {
      var time = new JavaTimeModule();
      if (!MAPPER.getRegisteredModuleIds().contains(time.getTypeId())) {
        if (MAPPER.isEnabled(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)) {
          List.of(Date.class, Calendar.class)
              .forEach(old -> MAPPER.configOverride(old).setFormat(JsonFormat.Value.forShape(JsonFormat.Shape.NUMBER)));
        }
        MAPPER.registerModule(time)
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS, SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
            .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
            .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE);
      }
    }
  }

  JsonCodec {
    Objects.requireNonNull(type, "type");
  }

  static ObjectMapper usualMapper() {
    return Usual.MAPPER;
  }

  @Override
  public byte[] encode(V value) {
    try {
      return mapper.get().writeValueAsBytes(value);
    } catch (IOException failed) {
      throw new EncodeException("a " + type.getName() + " cannot be written as JSON: " + failed.getMessage(), failed);
    }
  }

  @Override
  public V decode(byte[] bytes) {
    try {
      return mapper.get().readerFor(type).with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).readValue(bytes);
    } catch (IOException failed) {
      throw new DecodeException("the value is no JSON of a " + type.getName() + ": " + failed.getMessage(), failed);
    }
  }
}
