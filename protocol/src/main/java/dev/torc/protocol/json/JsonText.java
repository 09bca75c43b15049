package dev.torc.protocol.json;

import dev.torc.protocol.Bytes;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongConsumer;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;

/** Makes the canonical text of any JSON, in one pass from Jackson's parser to its generator. */
public final class JsonText {
  /** Redis takes so many nested arrays and objects. */
  public static final int MAX_DEPTH = 127;

  /** The memory of a member in a map, beside its name. */
  public static final int MEMBER_BYTES = 128;

  private static final int MAX_SAFE_DIGITS = 18;
  private static final int MAX_INTEGER_CHARS = 20;

  /** A table of the names that it has seen would keep those of all clients in memory. */
  private static final JsonFactory JACKSON = JsonFactory.builder()
      .disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
      .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE, JsonWriteFeature.ESCAPE_FORWARD_SLASHES)
      .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
      .streamReadConstraints(StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE)
          .maxNameLength(Integer.MAX_VALUE).maxNumberLength(Integer.MAX_VALUE).build())
      .build();

  private final JsonParser in;
  private final JsonGenerator out;
  private final int maxDepth;

  /** The hashes of the names in all open objects. They take far less memory than a set of the names. */
  private long[] hashes = new long[32];
  private int names;
  private int depth;
  private boolean mayRepeatName;

  private JsonText(JsonParser in, JsonGenerator out, int maxDepth) {
    this.in = in;
    this.out = out;
    this.maxDepth = maxDepth;
  }

  /**
   * Of members with one name, the last value stays, in the place of the first one.
   *
   * @param maxBytes of the result
   * @param onMemory gets the bytes that it is about to hold beside the texts
   * @throws JsonException if the text is invalid, too deep or too long
   */
  public static JsonValue parse(Bytes text, int maxDepth, int maxBytes, LongConsumer onMemory) {
    var buffer = new JsonBuffer(text.size(), maxBytes);
    boolean mayRepeatName;
    try (var in = JACKSON.createParser(ObjectReadContext.empty(), decode(text));
        var out = JACKSON.createGenerator(ObjectWriteContext.empty(), buffer)) {
      var copy = new JsonText(in, out, maxDepth);
      copy.copyRoot();
      mayRepeatName = copy.mayRepeatName;
    }
    var value = JsonValue.of(buffer.toBytes());
    return mayRepeatName
        ? JsonValue.of(withoutRepeatedNames(value, new JsonBuffer(value.size(), maxBytes), onMemory).toBytes())
        : value;
  }

  /** @throws JsonException if the bytes are no UTF-8 */
  public static String decode(Bytes bytes) {
    var text = bytes.text();
    if (text.indexOf('\ufffd') >= 0 && !Bytes.of(text).equals(bytes)) {
      throw new JsonException("Couldn't parse as UTF-8 string");
    }
    return text;
  }

  public static JsonValue quote(String content) {
    var buffer = new JsonBuffer(content.length() + 2, Integer.MAX_VALUE);
    try (var out = JACKSON.createGenerator(ObjectWriteContext.empty(), buffer)) {
      out.writeString(content);
    }
    return JsonValue.of(buffer.toBytes());
  }

  static Bytes unquote(Bytes string) {
    try (var in = JACKSON.createParser(ObjectReadContext.empty(), string.text())) {
      in.nextToken();
      return Bytes.of(in.getString());
    }
  }

  private void copyRoot() {
    try {
      copy(in.nextToken());
    } catch (JacksonException invalid) {
      throw SyntaxErrors.of(invalid, in);
    }
    try {
      if (in.nextToken() != null) {
        throw SyntaxErrors.atToken(SyntaxErrors.TRAILING, in);
      }
    } catch (JacksonException invalid) {
      throw SyntaxErrors.atToken(SyntaxErrors.TRAILING, in);
    }
  }

  private void copy(JsonToken token) {
    switch (token) {
      case null -> throw SyntaxErrors.behindToken("EOF while parsing a value", in);
      case START_OBJECT, START_ARRAY -> {
        if (++depth > maxDepth) {
          throw SyntaxErrors.atToken("recursion limit exceeded", in);
        }
        if (token == JsonToken.START_OBJECT) {
          copyObject();
        } else {
          copyArray();
        }
        depth--;
      }
      case VALUE_STRING -> out.writeString(checked(in.getString()));
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> out.writeNumber(number(token == JsonToken.VALUE_NUMBER_INT));
      case VALUE_NULL -> out.writeNull();
      default -> out.writeBoolean(token == JsonToken.VALUE_TRUE);
    }
  }

  private void copyArray() {
    out.writeStartArray();
    for (var token = in.nextToken(); token != JsonToken.END_ARRAY; token = in.nextToken()) {
      copy(token);
    }
    out.writeEndArray();
  }

  private void copyObject() {
    int first = names;
    out.writeStartObject();
    for (var name = in.nextName(); name != null; name = in.nextName()) {
      out.writeName(checked(name));
      hashes = names < hashes.length ? hashes : Arrays.copyOf(hashes, 2 * names);
      hashes[names++] = hash(name);
      copy(in.nextToken());
    }
    out.writeEndObject();
    Arrays.sort(hashes, first, names);
    for (int i = first + 1; i < names; i++) {
      mayRepeatName |= hashes[i] == hashes[i - 1];
    }
    names = first;
  }

  private static long hash(String name) {
    long hash = 0;
    for (int i = 0; i < name.length(); i++) {
      hash = (hash + name.charAt(i) + 1) * 0x9e3779b97f4a7c15L;
    }
    return hash;
  }

  /** An escape may name half of a surrogate pair, which UTF-8 cannot hold. */
  private String checked(String text) {
    int at = 0;
    while (at < text.length()) {
      if (!Character.isSurrogate(text.charAt(at))) {
        at++;
      } else if (Character.isSupplementaryCodePoint(text.codePointAt(at))) {
        at += 2;
      } else {
        throw SyntaxErrors.behindToken("lone leading surrogate in hex escape", in);
      }
    }
    return text;
  }

  /** An integer stays one if it has 64 bits, with or without a sign. */
  private String number(boolean isInteger) {
    var text = in.getString();
    if (isInteger && !text.equals("-0") && (text.length() <= MAX_SAFE_DIGITS || (text.length() <= MAX_INTEGER_CHARS
        && new BigInteger(text).bitLength() <= (text.startsWith("-") ? Long.SIZE - 1 : Long.SIZE)))) {
      return text;
    }
    double number = Double.parseDouble(text);
    if (Double.isInfinite(number)) {
      throw SyntaxErrors.behindToken("number out of range", in);
    }
    return FloatType.FP64.text(number);
  }

  private static JsonBuffer withoutRepeatedNames(JsonValue value, JsonBuffer out, LongConsumer onMemory) {
    if (value.isObject()) {
      out.add('{');
      members(value, onMemory).values().forEach(it -> withoutRepeatedNames(it, out.separate().addName(it), onMemory));
      return out.add('}');
    } else if (value.isArray()) {
      out.add('[');
      for (var item = value.first(); item != null; item = value.after(item)) {
        withoutRepeatedNames(item, out.separate(), onMemory);
      }
      return out.add(']');
    }
    return out.add(value);
  }

  /** The members of an object by their quoted names. */
  public static Map<Bytes, JsonValue> members(JsonValue object, LongConsumer onMemory) {
    var members = new LinkedHashMap<Bytes, JsonValue>();
    for (var member = object.first(); member != null; member = object.after(member)) {
      onMemory.accept(MEMBER_BYTES);
      members.put(member.name().bytes(), member);
    }
    return members;
  }
}
