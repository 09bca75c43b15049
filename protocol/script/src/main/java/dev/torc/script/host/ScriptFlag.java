package dev.torc.script.host;

import java.util.Arrays;
import java.util.Optional;

/**
 * What a script declares in its first line, such as {@code #!lua flags=no-writes}, and a function when it registers.
 */
public enum ScriptFlag {
  NO_WRITES("no-writes"),
  ALLOW_OOM("allow-oom"),
  ALLOW_STALE("allow-stale"),
  NO_CLUSTER("no-cluster"),
  ALLOW_CROSS_SLOT_KEYS("allow-cross-slot-keys");

  private final String word;

  ScriptFlag(String word) {
    this.word = word;
  }

  public String word() {
    return word;
  }

  /** @param isExact whether upper and lower case differ */
  public static Optional<ScriptFlag> find(String word, boolean isExact) {
    return Arrays.stream(values()).filter(flag -> isExact ? flag.word.equals(word) : flag.word.equalsIgnoreCase(word))
        .findFirst();
  }
}
