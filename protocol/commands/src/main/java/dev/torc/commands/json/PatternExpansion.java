package dev.torc.commands.json;

import com.google.re2j.Pattern;
import java.util.ArrayDeque;

/**
 * The size of a regular expression if each {@code x{n,m}} were written out. It splits the text exactly as RE2 does,
 * because a parenthesis within a class or a quotation would otherwise hide the size of a group.
 */
final class PatternExpansion {
  private static final String CHARACTER = "(?:\\\\(?:x\\{[^}]*}|x..|[0-7]{1,3}|.)|[^]])";
  private static final String NAMED_CLASS = "\\\\[pP](?:\\{[^}]*}|.)|\\\\[dDsSwW]";
  private static final String RANGE_END = "(?:-" + CHARACTER + ")?";
  private static final String CLASS = "\\[\\^?(?:]" + RANGE_END + ")?(?:\\[:\\^?[a-z]+:]|" + NAMED_CLASS + "|"
      + CHARACTER + RANGE_END + ")*(?:]|\\z)";
  private static final String QUOTATION = "\\\\Q.*?(?:\\\\E|\\z)";
  private static final String REPETITION = "\\{(?P<min>\\d{1,9})(?:,(?P<max>\\d{1,9})?)?}";

  /** A repetition behind flags or an empty quotation applies to the operand before them. */
  private static final String MODIFIER = "(?P<modifier>[*+?]|\\(\\?[a-zA-Z-]*\\)|\\\\Q\\\\E)";

  private static final Pattern TOKEN = Pattern
      .compile(String.join("|", MODIFIER, REPETITION, QUOTATION, CLASS, NAMED_CLASS, CHARACTER, "]"), Pattern.DOTALL);

  private PatternExpansion() {}

  /** A further copy of a class or an escape counts as 1. The count ends when it has exceeded the limit. */
  static long size(String pattern, long limit) {
    var groupStarts = new ArrayDeque<Long>();
    long size = 0;
    long operand = 0;
    for (var token = TOKEN.matcher(pattern); size <= limit && token.find();) {
      var text = token.group();
      size += text.length();
      if (token.group("min") != null) {
        long times = Math.max(1, Long.parseLong(token.group(token.group("max") == null ? "min" : "max")));
        size += operand * (times - 1);
        operand = operand * times + 1;
      } else if (token.group("modifier") != null) {
        operand++;
      } else if (text.equals("(")) {
        groupStarts.push(size - 1);
        operand = 0;
      } else {
        operand = text.equals(")") && !groupStarts.isEmpty() ? size - groupStarts.pop() : 1;
      }
    }
    return size;
  }
}
