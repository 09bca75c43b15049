package dev.torc.commands.json;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.torc.commands.run.CommandError;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.json.JsonValue;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The regular expressions of one search. RE2 takes time in proportion to the text and to its program. */
final class Patterns {
  /** RE2/J recurses over the parts of a pattern, and has no limit of its own for the size of a program. */
  private static final int MAX_PATTERN_BYTES = 1_000;
  private static final long MAX_EXPANDED_BYTES = 100_000;
  private static final int STEPS_PER_INSTRUCTION = 4;
  private static final int COMPILING_STEPS = 256;
  private static final int INSTRUCTION_BYTES = 64;
  private static final int MAX_KEPT = 16;

  private final Navigator navigator;

  /** Empty for an invalid pattern. */
  private final Map<Bytes, Optional<Pattern>> compiled = new TreeMap<>();

  Patterns(Navigator navigator) {
    this.navigator = navigator;
  }

  /** Whether a part of the string matches. As in Redis, an invalid pattern matches nothing. */
  boolean finds(JsonValue pattern, JsonValue string) {
    navigator.spend(pattern.size());
    var source = pattern.string();
    if (compiled.size() == MAX_KEPT && !compiled.containsKey(source)) {
      compiled.clear();
    }
    return compiled.computeIfAbsent(source, this::compile).filter(it -> {
      navigator.spend((long) STEPS_PER_INSTRUCTION * it.programSize() * string.size());
      return it.matcher(string.string().text()).find();
    }).isPresent();
  }

  private Optional<Pattern> compile(Bytes source) {
    CommandError.unlessWithinLimit(source.size() <= MAX_PATTERN_BYTES,
        "ERR a regular expression has " + source.size() + " bytes; allowed: " + MAX_PATTERN_BYTES);
    long expanded = expandedBytes(source);
    CommandError.unlessWithinLimit(expanded <= MAX_EXPANDED_BYTES,
        "ERR the repetitions of a regular expression expand it to more than " + MAX_EXPANDED_BYTES + " bytes");
    navigator.spend(COMPILING_STEPS * expanded);
    if (expanded > MAX_PATTERN_BYTES) {
      navigator.hold(INSTRUCTION_BYTES * expanded);
    }
    try {
      return Optional.of(Pattern.compile(source.text()));
    } catch (PatternSyntaxException invalid) {
      return Optional.empty();
    }
  }

  /**
   * At least the size of the pattern if each {@code x{n,m}} were written out. A repetition that follows a group or
   * another repetition may repeat all that stands before it.
   */
  private static long expandedBytes(Bytes source) {
    long bytes = 0;
    for (int at = 0; at < source.size() && bytes <= MAX_EXPANDED_BYTES; at++) {
      long times = at > 0 && source.at(at) == '{' ? greatestCount(source, at + 1) : 1;
      boolean isOfGroup = at > 0 && ")}*+?E".indexOf(source.at(at - 1)) >= 0;
      bytes = isOfGroup ? bytes * times + 1 : bytes + times;
    }
    return bytes;
  }

  private static long greatestCount(Bytes source, int from) {
    long greatest = 1;
    long count = 0;
    for (int at = from; at < source.size() && (source.at(at) == ',' || Character.isDigit(source.at(at))); at++) {
      count = source.at(at) == ',' ? 0 : Math.min(MAX_EXPANDED_BYTES, 10 * count + source.at(at) - '0');
      greatest = Math.max(greatest, count);
    }
    return greatest;
  }
}
