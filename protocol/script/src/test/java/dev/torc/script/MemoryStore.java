package dev.torc.script;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import dev.torc.script.host.ScriptHost;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A few commands on strings in a map, and a clock that stands still. */
class MemoryStore implements ScriptHost {
  private static final int PERSISTENT = -1;
  private static final int MISSING = -2;

  private record Entry(String value, long ttlMillis) {}

  final List<String> log = new ArrayList<>();
  private final Map<String, Entry> entries = new TreeMap<>();
  /** How often the run may ask for the time; then it is over. */
  private int turns;

  MemoryStore(int turns) {
    this.turns = turns;
  }

  MemoryStore() {
    this(Integer.MAX_VALUE);
  }

  @Override
  public RespValue call(List<Bytes> words, RespVersion version) {
    var texts = words.stream().map(Bytes::text).toList();
    var key = texts.size() > 1 ? texts.get(1) : "";
    var entry = entries.get(key);
    return switch (texts.getFirst().toLowerCase(Locale.ROOT)) {
      case "get" -> entry == null ? RespValue.NIL : RespValue.bulk(entry.value);
      case "exists" -> RespValue.integer(entry == null ? 0 : 1);
      case "del" -> RespValue.integer(entries.remove(key) == null ? 0 : 1);
      case "pttl" -> RespValue.integer(entry == null ? MISSING : entry.ttlMillis);
      case "pexpire" -> expire(key, Long.parseLong(texts.get(2)));
      case "expire" -> expire(key, 1000 * Long.parseLong(texts.get(2)));
      case "incr" -> add(key, 1);
      case "incrby" -> add(key, Long.parseLong(texts.get(2)));
      case "set" -> set(texts);
      default -> RespValue.error("ERR Unknown Redis command called from script");
    };
  }

  private RespValue expire(String key, long millis) {
    return RespValue
        .integer(entries.computeIfPresent(key, (k, entry) -> new Entry(entry.value, millis)) == null ? 0 : 1);
  }

  private RespValue add(String key, long summand) {
    var entry = entries.getOrDefault(key, new Entry("0", PERSISTENT));
    long sum = Long.parseLong(entry.value) + summand;
    entries.put(key, new Entry(Long.toString(sum), entry.ttlMillis));
    return RespValue.integer(sum);
  }

  private RespValue set(List<String> words) {
    var options = words.subList(3, words.size()).stream().map(word -> word.toUpperCase(Locale.ROOT)).toList();
    if (options.contains("NX") && entries.containsKey(words.get(1))) {
      return RespValue.NIL;
    }
    int millis = options.indexOf("PX");
    int seconds = options.indexOf("EX");
    long ttl = millis >= 0
        ? Long.parseLong(options.get(millis + 1))
        : seconds >= 0 ? 1000 * Long.parseLong(options.get(seconds + 1)) : PERSISTENT;
    entries.put(words.get(1), new Entry(words.get(2), ttl));
    return RespValue.OK;
  }

  @Override
  public Optional<Boolean> mayCall(List<Bytes> words) {
    return Optional.of(!words.getFirst().isWord("FLUSHALL"));
  }

  @Override
  public void log(int level, Bytes message) {
    log.add(level + " " + message.text());
  }

  @Override
  public long nanos() {
    return System.nanoTime();
  }

  @Override
  public boolean isOver() { return --turns < 0; }
}
