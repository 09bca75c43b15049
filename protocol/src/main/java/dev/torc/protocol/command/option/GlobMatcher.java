package dev.torc.protocol.command.option;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespValue;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Matches the patterns of one command with a limited number of steps. A step reads one byte of a pattern. The limit
 * grows with the names that the command examines, so matching never costs much more than reading them.
 *
 * <p>
 * After a mismatch, only the last star takes one more byte. The earlier stars have taken the shortest text that fits,
 * and a longer one would not help. So a match needs at most pattern × text steps. A recursive matcher needs exponential
 * time for {@code a*a*a*a*b}.
 */
public final class GlobMatcher {
  private static final long FIRST_STEPS = 2_000_000;
  private static final long STEPS_PER_BYTE = 64;
  private static final long MOST_STEPS = 64_000_000;
  /** The cost of beginning a match, so that many short patterns count too. */
  private static final long STEPS_PER_MATCH = 32;
  private static final int NO_MATCH = -1;
  private static final RespValue.Error TOO_MANY_STEPS = RespValue.Error
      .atLimit("ERR matching the pattern takes too many steps; allowed: "
          + FIRST_STEPS + ", and " + STEPS_PER_BYTE + " for each byte of the names, up to " + MOST_STEPS
          + ". Use a shorter pattern, or a smaller COUNT");

  private long steps = FIRST_STEPS;
  private long granted = FIRST_STEPS;

  static GlobMatcher unlimited() {
    var matcher = new GlobMatcher();
    matcher.steps = Long.MAX_VALUE;
    return matcher;
  }

  /** Raises the limit for a name that will be matched, with any number of patterns. */
  public GlobMatcher examining(Bytes name) {
    if (!isExhausted()) {
      long more = Math.min(STEPS_PER_MATCH + STEPS_PER_BYTE * name.size(), MOST_STEPS - granted);
      granted += more;
      steps += more;
    }
    return this;
  }

  /** The items whose names match; all if there is no pattern. The list is incomplete if {@link #isExhausted}. */
  public <T> List<T> filter(Optional<Glob> pattern, List<T> items, Function<T, Bytes> name) {
    if (pattern.isEmpty() || pattern.get().matchesAll()) {
      return items;
    }
    return items.stream().filter(item -> examining(name.apply(item)).matches(pattern.get(), name.apply(item))).toList();
  }

  /** Whether the steps are used up. From then on nothing matches. */
  public boolean isExhausted() { return steps < 0; }

  /** The error if the steps are used up, because the reply is incomplete then. */
  public RespValue orError(RespValue reply) {
    return isExhausted() ? error() : reply;
  }

  public static RespValue.Error error() {
    return TOO_MANY_STEPS;
  }

  public boolean matches(Glob glob, Bytes text) {
    return matches(glob.pattern(), text, false);
  }

  /** Whether a text that begins with the prefix may match. True if the steps are used up. */
  public boolean mayMatchAfter(Glob glob, Bytes prefix) {
    var pattern = glob.pattern();
    int at = 0;
    for (int read = 0; read < prefix.size() && at != NO_MATCH && --steps >= 0; read++) {
      if (at < pattern.size() && pattern.at(at) == '*') {
        return true;
      }
      at = at < pattern.size() ? step(pattern, at, prefix.at(read), false) : NO_MATCH;
    }
    return at != NO_MATCH;
  }

  /** As {@link #matches(Glob, Bytes)}, without regard to the case of ASCII letters. */
  public boolean matchesAnyCase(Glob glob, Bytes text) {
    return matches(glob.pattern(), text, true);
  }

  private boolean matches(Bytes pattern, Bytes text, boolean anyCase) {
    int at = 0;
    int read = 0;
    int afterStar = NO_MATCH;
    int starRead = 0;
    steps -= STEPS_PER_MATCH;
    while (--steps >= 0) {
      if (at < pattern.size() && pattern.at(at) == '*') {
        afterStar = ++at;
        starRead = read;
        if (at == pattern.size()) {
          return true;
        }
        continue;
      }
      if (read == text.size()) {
        return at == pattern.size();
      }
      int next = at < pattern.size() ? step(pattern, at, text.at(read), anyCase) : NO_MATCH;
      if (next != NO_MATCH) {
        at = next;
        read++;
      } else if (afterStar != NO_MATCH) {
        at = afterStar;
        read = ++starRead;
      } else {
        return false;
      }
    }
    return false;
  }

  /** The next place in the pattern if its element at this place matches the byte. */
  private int step(Bytes pattern, int at, byte b, boolean anyCase) {
    byte p = pattern.at(at);
    if (p == '?') {
      return at + 1;
    }
    if (p == '[') {
      return stepClass(pattern, at + 1, b, anyCase);
    }
    if (p == '\\' && at + 1 < pattern.size()) {
      at++;
    }
    return fold(pattern.at(at), anyCase) == fold(b, anyCase) ? at + 1 : NO_MATCH;
  }

  private int stepClass(Bytes pattern, int first, byte b, boolean anyCase) {
    int at = first;
    boolean not = at < pattern.size() && pattern.at(at) == '^';
    if (not) {
      at++;
    }
    int wanted = fold(b, anyCase);
    boolean found = false;
    while (at < pattern.size() && pattern.at(at) != ']') {
      if (pattern.at(at) == '\\' && at + 1 < pattern.size()) {
        found |= fold(pattern.at(at + 1), anyCase) == wanted;
        at += 2;
      } else if (at + 2 < pattern.size() && pattern.at(at + 1) == '-') {
        int from = fold(pattern.at(at), anyCase);
        int to = fold(pattern.at(at + 2), anyCase);
        found |= wanted >= Math.min(from, to) && wanted <= Math.max(from, to);
        at += 3;
      } else {
        found |= fold(pattern.at(at), anyCase) == wanted;
        at++;
      }
    }
    steps -= at - first;
    int next = Math.min(pattern.size(), at + 1);
    return found != not ? next : NO_MATCH;
  }

  private static int fold(byte b, boolean anyCase) {
    int value = b & 0xff;
    return anyCase && value >= 'A' && value <= 'Z' ? value + 32 : value;
  }
}
