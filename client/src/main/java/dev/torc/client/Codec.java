package dev.torc.client;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.function.Function;

/**
 * Turns values into bytes, and back. An exception of a codec fails the future of its request.
 *
 * @param <V> the type of the values
 */
public interface Codec<V> {
  /** The bytes that are stored for a value. The caller keeps the array. */
  byte[] encode(V value);

  /** The value of stored bytes. The codec may keep the array. */
  V decode(byte[] bytes);

  /** Stores arrays as they are. */
  static Codec<byte[]> bytes() {
    return of(byte[]::clone, bytes -> bytes);
  }

  /** Stores texts in UTF-8. */
  static Codec<String> text() {
    return of(text -> text.getBytes(StandardCharsets.UTF_8), bytes -> new String(bytes, StandardCharsets.UTF_8));
  }

  /** Stores objects as JSON. The types of {@code java.time} are ISO 8601 texts, and unknown fields are ignored. */
  static <V> Codec<V> json(Class<V> type) {
    return new JsonCodec<>(type, JsonCodec::usualMapper);
  }

  /** Stores objects as JSON, with the application's mapper. */
  static <V> Codec<V> json(Class<V> type, ObjectMapper mapper) {
    Objects.requireNonNull(mapper, "mapper");
    return new JsonCodec<>(type, () -> mapper);
  }

  /** A codec of two functions. */
  static <V> Codec<V> of(Function<? super V, byte[]> encoder, Function<byte[], ? extends V> decoder) {
    return new Codec<>() {
      @Override
      public byte[] encode(V value) {
        return encoder.apply(value);
      }

      @Override
      public V decode(byte[] bytes) {
        return decoder.apply(bytes);
      }
    };
  }
}
