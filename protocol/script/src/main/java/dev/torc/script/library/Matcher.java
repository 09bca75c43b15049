package dev.torc.script.library;

import dev.torc.script.machine.Arguments;
import dev.torc.script.value.LuaString;
import dev.torc.script.value.NumberScanner;
import dev.torc.script.value.TextBuilder;
import java.util.Arrays;

/**
 * Compares a pattern with a text at one place after the other. A pattern has no alternatives, so a simple search with
 * backtracking is enough. As in C, a zero byte ends the pattern.
 */
final class Matcher {
  private static final int NO_MATCH = -1;
  private static final int MAX_CAPTURES = 32;
  private static final int MAX_DEPTH = 200;
  /** Instead of the length of a capture. */
  private static final int OPEN = -1;
  private static final int POSITION = -2;

  private final Arguments in;
  private final byte[] text;
  private final byte[] pattern;
  private final int[] starts = new int[MAX_CAPTURES];
  private final int[] lengths = new int[MAX_CAPTURES];
  private int captures;
  private int depth;

  Matcher(Arguments in, LuaString text, LuaString pattern) {
    this.in = in;
    this.text = text.array();
    this.pattern = pattern.array();
  }

  private int text(int index) {
    return index < text.length ? text[index] & 0xff : 0;
  }

  private int pattern(int index) {
    return index < pattern.length ? pattern[index] & 0xff : 0;
  }

  boolean isAnchored() { return pattern(0) == '^'; }

  /** The place after a match that begins at {@code start}, or -1. */
  int match(int start, int patternStart) {
    captures = 0;
    depth = 0;
    return matchHere(start, patternStart);
  }

  private int matchHere(int start, int patternStart) {
    if (++depth > MAX_DEPTH) {
      throw in.error("pattern too complex");
    }
    int end = matchItems(start, patternStart);
    depth--;
    return end;
  }

  private int matchItems(int start, int patternStart) {
    int s = start;
    int p = patternStart;
    while (true) {
      in.machine().spend(1);
      switch (pattern(p)) {
        case 0 -> {
          return s;
        }
        case '(' -> {
          return pattern(p + 1) == ')' ? openCapture(s, p + 2, POSITION) : openCapture(s, p + 1, OPEN);
        }
        case ')' -> {
          return closeCapture(s, p + 1);
        }
        case '$' -> {
          if (pattern(p + 1) == 0) {
            return s == text.length ? s : NO_MATCH;
          }
        }
        case '%' -> {
          int next = pattern(p + 1);
          if (next == 'b' || next == 'f' || NumberScanner.isDigit(next)) {
            s = next == 'b' ? matchBalance(s, p + 2) : next == 'f' ? matchFrontier(s, p + 2) : matchCapture(s, next);
            if (s == NO_MATCH) {
              return NO_MATCH;
            }
            p = next == 'b' ? p + 4 : next == 'f' ? classEnd(p + 2) : p + 2;
            continue;
          }
        }
        default -> {
          // A single char or class.
        }
      }
      int end = classEnd(p);
      boolean isMatch = s < text.length && matchesOne(text(s), p, end);
      switch (pattern(end)) {
        case '?' -> {
          if (isMatch) {
            int rest = matchHere(s + 1, end + 1);
            if (rest != NO_MATCH) {
              return rest;
            }
          }
          p = end + 1;
        }
        case '*' -> {
          return matchMost(s, p, end);
        }
        case '+' -> {
          return isMatch ? matchMost(s + 1, p, end) : NO_MATCH;
        }
        case '-' -> {
          return matchLeast(s, p, end);
        }
        default -> {
          if (!isMatch) {
            return NO_MATCH;
          }
          s++;
          p = end;
        }
      }
    }
  }

  // ---- single chars

  private int classEnd(int start) {
    int p = start;
    int first = pattern(p++);
    if (first == '%') {
      if (pattern(p) == 0) {
        throw in.error("malformed pattern (ends with '%')");
      }
      return p + 1;
    }
    if (first == '[') {
      if (pattern(p) == '^') {
        p++;
      }
      do {
        if (pattern(p) == 0) {
          throw in.error("malformed pattern (missing ']')");
        }
        if (pattern(p++) == '%' && pattern(p) != 0) {
          p++;
        }
      } while (pattern(p) != ']');
      in.machine().spendOnBytes((p - start) * 8L);
      return p + 1;
    }
    return p;
  }

  private boolean matchesOne(int c, int p, int end) {
    return switch (pattern(p)) {
      case '.' -> true;
      case '%' -> CharClass.matches(c, pattern(p + 1));
      case '[' -> matchesSet(c, p, end - 1);
      default -> pattern(p) == c;
    };
  }

  /** @param end the place of the closing bracket */
  private boolean matchesSet(int c, int start, int end) {
    in.machine().spendOnBytes((end - start) * 8L);
    int p = start;
    boolean isIn = pattern(p + 1) != '^';
    if (!isIn) {
      p++;
    }
    while (++p < end) {
      if (pattern(p) == '%') {
        if (CharClass.matches(c, pattern(++p))) {
          return isIn;
        }
      } else if (pattern(p + 1) == '-' && p + 2 < end) {
        p += 2;
        if (pattern(p - 2) <= c && c <= pattern(p)) {
          return isIn;
        }
      } else if (pattern(p) == c) {
        return isIn;
      }
    }
    return !isIn;
  }

  // ---- repetitions

  private int matchMost(int start, int p, int end) {
    int count = 0;
    while (start + count < text.length && matchesOne(text(start + count), p, end)) {
      count++;
    }
    in.machine().spendOnBytes(count * 8L);
    for (; count >= 0; count--) {
      int rest = matchHere(start + count, end + 1);
      if (rest != NO_MATCH) {
        return rest;
      }
    }
    return NO_MATCH;
  }

  private int matchLeast(int start, int p, int end) {
    for (int s = start;; s++) {
      int rest = matchHere(s, end + 1);
      if (rest != NO_MATCH) {
        return rest;
      }
      if (s >= text.length || !matchesOne(text(s), p, end)) {
        return NO_MATCH;
      }
    }
  }

  // ---- special items

  private int matchBalance(int start, int p) {
    int open = pattern(p);
    int close = pattern(p + 1);
    if (open == 0 || close == 0) {
      throw in.error("unbalanced pattern");
    }
    if (text(start) != open) {
      return NO_MATCH;
    }
    int level = 1;
    for (int s = start + 1; s < text.length; s++) {
      if (text(s) == close) {
        if (--level == 0) {
          in.machine().spendOnBytes((s - start) * 8L);
          return s + 1;
        }
      } else if (text(s) == open) {
        level++;
      }
    }
    in.machine().spendOnBytes((text.length - start) * 8L);
    return NO_MATCH;
  }

  /** {@code %f[set]}: the char before is outside of the set, and the next one is inside. */
  private int matchFrontier(int s, int p) {
    if (pattern(p) != '[') {
      throw in.error("missing '[' after '%f' in pattern");
    }
    int end = classEnd(p) - 1;
    int before = s == 0 ? 0 : text(s - 1);
    return !matchesSet(before, p, end) && matchesSet(text(s), p, end) ? s : NO_MATCH;
  }

  private int openCapture(int s, int p, int kind) {
    if (captures >= MAX_CAPTURES) {
      throw in.error("too many captures");
    }
    starts[captures] = s;
    lengths[captures] = kind;
    captures++;
    int end = matchHere(s, p);
    if (end == NO_MATCH) {
      captures--;
    }
    return end;
  }

  private int closeCapture(int s, int p) {
    int index = captures - 1;
    while (index >= 0 && lengths[index] != OPEN) {
      index--;
    }
    if (index < 0) {
      throw in.error("invalid pattern capture");
    }
    lengths[index] = s - starts[index];
    int end = matchHere(s, p);
    if (end == NO_MATCH) {
      lengths[index] = OPEN;
    }
    return end;
  }

  /** {@code %1}: the same bytes as the first capture. */
  private int matchCapture(int s, int digit) {
    int index = digit - '1';
    if (index < 0 || index >= captures || lengths[index] == OPEN) {
      throw in.error("invalid capture index");
    }
    int length = lengths[index];
    if (length < 0 || text.length - s < length) {
      return NO_MATCH;
    }
    in.machine().spendOnBytes(length);
    return Arrays.equals(text, starts[index], starts[index] + length, text, s, s + length)
        ? s + length
        : NO_MATCH;
  }

  // ---- results

  /** The value of a capture. Without any, the first one is the whole match. */
  Object capture(int index, int start, int end) {
    if (index >= captures) {
      if (index > 0) {
        throw in.error("invalid capture index");
      }
      return part(start, end);
    }
    int length = lengths[index];
    if (length == OPEN) {
      throw in.error("unfinished capture");
    }
    return length == POSITION ? (Object) (double) (starts[index] + 1) : part(starts[index], starts[index] + length);
  }

  void copy(int from, int to, TextBuilder target) {
    target.add(text, from, to);
  }

  private LuaString part(int from, int to) {
    return in.string(Arrays.copyOfRange(text, from, to));
  }

  void copyCapture(int index, int start, int end, TextBuilder target) {
    if (index < captures && lengths[index] >= 0) {
      copy(starts[index], starts[index] + lengths[index], target);
    } else {
      target.add(in.machine().operators().toText(capture(index, start, end)));
    }
  }

  /** The captures, without the whole match. */
  Object[] captures() {
    var all = new Object[captures];
    for (int i = 0; i < captures; i++) {
      all[i] = capture(i, 0, 0);
    }
    return all;
  }

  /** The captures, or the whole match if the pattern has none. */
  Object[] capturesOrMatch(int start, int end) {
    return captures == 0 ? new Object[] {part(start, end)} : captures();
  }
}
