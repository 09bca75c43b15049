package dev.torc.protocol.command.spec;

import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * How a command uses some of its keys, as <a href="https://redis.io/docs/latest/develop/reference/key-specs/">COMMAND
 * INFO</a> describes it.
 *
 * @param flags such as RO and access
 * @param keys their positions; empty if they depend on more than the position of a word
 */
public record KeySpec(List<String> flags, Optional<KeyRange> keys) {
  private static final String UNKNOWN = "?";

  /**
   * The specifications of a row. Each is an attribute behind {@code key:}, such as {@code RW+access+update}. Each of
   * them describes one key, and the last one describes all remaining keys. A question mark at the start means that the
   * keys can be anywhere. {@code ?STORE:6:OW} stands for the key behind that word, from position 6 on. Without such
   * attributes, all keys are read, and also written if the command writes.
   */
  static List<KeySpec> of(List<String> attributes, KeyRange keys, boolean writes) {
    if (keys.isNone()) {
      return List.of();
    }
    var known = attributes.stream().filter(flags -> !flags.startsWith(UNKNOWN)).toList();
    var specs = new ArrayList<KeySpec>();
    if (known.isEmpty()) {
      specs.add(new KeySpec(writes ? List.of("RW", "access", "update") : List.of("RO", "access"), Optional.of(keys)));
    }
    for (int i = 0; i < known.size(); i++) {
      var range = known.size() == 1 ? keys : keys.part(i, i == known.size() - 1);
      specs.add(new KeySpec(flags(known.get(i)), Optional.of(range)));
    }
    attributes.stream().filter(flags -> flags.startsWith(UNKNOWN))
        .forEach(flags -> specs.add(unplaced(flags.substring(1).split(":", -1))));
    return List.copyOf(specs);
  }

  private static KeySpec unplaced(String[] parts) {
    return new KeySpec(flags(parts[parts.length - 1]),
        parts.length == 1 ? Optional.empty() : Optional.of(KeyRange.behind(parts[0], Integer.parseInt(parts[1]))));
  }

  private static List<String> flags(String joined) {
    return Arrays.asList(joined.split("\\+"));
  }

  public RespValue reply() {
    return RespValue.map(RespValue.bulk("flags"),
        new RespValue.SetReply(flags.stream().map(RespValue::simple).toList()), RespValue.bulk("begin_search"),
        keys.map(KeySpec::begin).orElseGet(KeySpec::unknown), RespValue.bulk("find_keys"),
        keys.map(KeySpec::find).orElseGet(KeySpec::unknown));
  }

  private static RespValue begin(KeyRange keys) {
    if (!keys.keyword().isEmpty()) {
      return typed("keyword", RespValue.map(RespValue.bulk("keyword"), RespValue.bulk(keys.keyword()),
          RespValue.bulk("startfrom"), RespValue.integer(keys.first())));
    }
    int index = keys.isCounted() ? keys.countAt() : keys.first();
    return typed("index", RespValue.map(RespValue.bulk("index"), RespValue.integer(index)));
  }

  private static RespValue find(KeyRange keys) {
    if (keys.isCounted()) {
      return typed("keynum", RespValue.map(RespValue.bulk("keynumidx"), RespValue.ZERO, RespValue.bulk("firstkey"),
          RespValue.integer(keys.first() - keys.countAt()), RespValue.bulk("keystep"),
          RespValue.integer(keys.step())));
    }
    int last = keys.last() < 0 ? keys.last() : keys.last() - keys.first();
    return typed("range", RespValue.map(RespValue.bulk("lastkey"), RespValue.integer(last), RespValue.bulk("keystep"),
        RespValue.integer(keys.step()), RespValue.bulk("limit"), RespValue.integer(keys.followsStreams() ? 2 : 0)));
  }

  private static RespValue unknown() {
    return typed("unknown", new RespValue.MapReply(List.of()));
  }

  private static RespValue typed(String type, RespValue spec) {
    return RespValue.map(RespValue.bulk("type"), RespValue.bulk(type), RespValue.bulk("spec"), spec);
  }
}
