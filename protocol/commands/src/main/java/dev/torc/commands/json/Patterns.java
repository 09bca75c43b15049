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
    long expanded = PatternExpansion.size(source.text(), MAX_EXPANDED_BYTES);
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
}
