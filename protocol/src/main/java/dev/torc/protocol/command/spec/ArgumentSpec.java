package dev.torc.protocol.command.spec;

import dev.torc.protocol.resp.RespMap;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * One argument of a command, as in the reply of COMMAND DOCS. redis-cli shows it as a hint.
 *
 * @param type key, string, integer, double, pattern, unix-time, pure-token, oneof or block
 * @param token the literal word before the argument, or empty
 * @param parts of a oneof or a block; otherwise empty
 */
public record ArgumentSpec(String name, String type, String token, boolean optional, Repetition repetition,
    List<ArgumentSpec> parts) {

  /** Whether the argument may be repeated. */
  enum Repetition {
    NONE,
    /** {@code WEIGHTS weight [weight ...]}. */
    WITHOUT_TOKEN,
    /** {@code GET pattern [GET pattern ...]}. */
    WITH_TOKEN
  }

  private static final List<String> INTEGERS = List.of("seconds", "milliseconds", "start", "end", "stop", "count",
      "cursor",
      "index", "protover", "numreplicas", "timeout", "slot", "client-id", "maxage", "offset",
      "increment", "decrement", "numkeys", "numfields", "weight", "limit", "rank", "num-matches", "len",
      "numlocal", "n", "destination-db");
  private static final List<String> KEYS = List.of("key", "newkey", "source", "destination", "destkey", "key1", "key2",
      "dst", "src");

  static ArgumentSpec token(String token) {
    return new ArgumentSpec(token.toLowerCase(Locale.ROOT), "pure-token", token, false, Repetition.NONE, List.of());
  }

  /** @param word the name, with {@code =} and the type if the type does not follow from the name */
  static ArgumentSpec value(String word) {
    int end = word.indexOf('=');
    return end < 0
        ? new ArgumentSpec(word, type(word), "", false, Repetition.NONE, List.of())
        : new ArgumentSpec(word.substring(0, end), word.substring(end + 1), "", false, Repetition.NONE, List.of());
  }

  static ArgumentSpec block(List<ArgumentSpec> parts) {
    return parts.size() == 1 ? parts.get(0) : new ArgumentSpec("data", "block", "", false, Repetition.NONE, parts);
  }

  static ArgumentSpec oneOf(List<ArgumentSpec> parts) {
    return parts.size() == 1 ? parts.get(0) : new ArgumentSpec("choice", "oneof", "", false, Repetition.NONE, parts);
  }

  ArgumentSpec behind(String word) {
    return new ArgumentSpec(name, type, word, optional, repetition, parts);
  }

  ArgumentSpec asOptional() {
    return new ArgumentSpec(name, type, token, true, repetition, parts);
  }

  ArgumentSpec repeated(Repetition how) {
    return new ArgumentSpec(name, type, token, optional, how, parts);
  }

  private static String type(String name) {
    if (KEYS.contains(name)) {
      return "key";
    }
    if (name.equals("pattern") || name.equals("double")) {
      return name;
    }
    return name.startsWith("unix-time") ? "unix-time" : INTEGERS.contains(name) ? "integer" : "string";
  }

  public RespValue reply() {
    var fields = new RespMap();
    fields.put("name", name);
    fields.put("type", type);
    if (parts.isEmpty()) {
      fields.put("display_text", name);
    }
    if (type.equals("key")) {
      fields.put("key_spec_index", RespValue.ZERO);
    }
    if (!token.isEmpty()) {
      fields.put("token", token);
    }
    if (optional || repetition != Repetition.NONE) {
      var flags = new ArrayList<RespValue>();
      if (optional) {
        flags.add(RespValue.simple("optional"));
      }
      if (repetition != Repetition.NONE) {
        flags.add(RespValue.simple("multiple"));
      }
      if (repetition == Repetition.WITH_TOKEN) {
        flags.add(RespValue.simple("multiple_token"));
      }
      fields.put("flags", RespValue.array(flags));
    }
    if (!parts.isEmpty()) {
      fields.put("arguments", RespValue.array(parts.stream().map(ArgumentSpec::reply).toList()));
    }
    return fields.build();
  }
}
