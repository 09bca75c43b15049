package dev.torc.script.library;

import dev.torc.script.machine.Arguments;
import dev.torc.script.machine.NativeFunction;
import dev.torc.script.machine.Operators;
import dev.torc.script.value.LuaFunction;
import dev.torc.script.value.LuaString;
import dev.torc.script.value.LuaTable;
import dev.torc.script.value.NumberScanner;
import dev.torc.script.value.TextBuilder;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;

/** The table {@code string}. */
final class StringLibrary {
  private static final String SPECIAL_CHARS = "^$*+?.([%-";

  private StringLibrary() {}

  static LuaTable table() {
    var iterate = new NativeFunction("string.gmatch", StringLibrary::iterate);
    return new LibraryTable("string", 15)
        .add("byte", StringLibrary::octets)
        .add("char", StringLibrary::ofOctets)
        .add("dump", StringLibrary::dump)
        .add("find", in -> find(in, true))
        .add("format", StringFormat::apply)
        .set("gfind", iterate)
        .set("gmatch", iterate)
        .add("gsub", StringLibrary::replace)
        .add("len", in -> (double) in.text(1).size())
        .add("lower", in -> changed(in, CharClass::toLower))
        .add("match", in -> find(in, false))
        .add("rep", StringLibrary::repeat)
        .add("reverse", StringLibrary::reverse)
        .add("sub", StringLibrary::part)
        .add("upper", in -> changed(in, CharClass::toUpper))
        .build();
  }

  /** Counts a negative place from the end. */
  private static long place(long given, int size) {
    return Math.max(given < 0 ? given + size + 1 : given, 0);
  }

  private static Object part(Arguments in) {
    var text = in.text(1);
    int size = text.size();
    long from = Math.max(place(in.integer(2), size), 1);
    long to = Math.min(place(in.integer(3, -1), size), size);
    if (from > to) {
      return LuaString.EMPTY;
    }
    return from == 1 && to == size ? text : in.string(Arrays.copyOfRange(text.array(), (int) from - 1, (int) to));
  }

  private static Object octets(Arguments in) {
    var text = in.text(1);
    long from = place(in.integer(2, 1), text.size());
    long to = Math.min(place(in.integer(3, from), text.size()), text.size());
    from = Math.max(from, 1);
    if (from > to) {
      return Arguments.results();
    }
    if (to - from + 1 + in.size() > BaseLibrary.MAX_VALUES) {
      throw in.error("stack overflow (string slice too long)");
    }
    var values = new Object[(int) (to - from + 1)];
    for (int i = 0; i < values.length; i++) {
      values[i] = (double) text.at((int) from + i - 1);
    }
    return values;
  }

  private static Object ofOctets(Arguments in) {
    byte[] octets = new byte[in.size()];
    for (int i = 0; i < octets.length; i++) {
      int octet = in.int32(i + 1);
      in.refuseIf((octet & 0xff) != octet, i + 1, "invalid value");
      octets[i] = (byte) octet;
    }
    return in.string(octets);
  }

  private static Object dump(Arguments in) {
    in.function(1);
    throw in.error("unable to dump given function");
  }

  private static Object changed(Arguments in, IntUnaryOperator change) {
    var text = in.text(1);
    in.machine().spendOnBytes(text.size());
    byte[] octets = LuaString.allocate(text.size(), in.memory());
    for (int i = 0; i < octets.length; i++) {
      octets[i] = (byte) change.applyAsInt(text.at(i));
    }
    return LuaString.ofAllocated(octets);
  }

  private static Object reverse(Arguments in) {
    var text = in.text(1);
    in.machine().spendOnBytes(text.size());
    byte[] octets = LuaString.allocate(text.size(), in.memory());
    for (int i = 0; i < octets.length; i++) {
      octets[octets.length - 1 - i] = text.array()[i];
    }
    return LuaString.ofAllocated(octets);
  }

  private static Object repeat(Arguments in) {
    var text = in.text(1);
    int count = in.int32(2);
    if (count <= 0 || text.size() == 0) {
      return LuaString.EMPTY;
    }
    long size = (long) text.size() * count;
    in.machine().spendOnBytes(size);
    byte[] octets = LuaString.allocate(size, in.memory());
    System.arraycopy(text.array(), 0, octets, 0, text.size());
    for (int done = text.size(); done < octets.length; done *= 2) {
      System.arraycopy(octets, 0, octets, done, Math.min(done, octets.length - done));
    }
    return LuaString.ofAllocated(octets);
  }

  // ---- searching

  private static boolean isPlain(LuaString pattern) {
    return pattern.cText().chars().noneMatch(c -> SPECIAL_CHARS.indexOf(c) >= 0);
  }

  private static Object find(Arguments in, boolean wantsPlace) {
    var text = in.text(1);
    var pattern = in.text(2);
    int start = (int) Math.min(Math.max(place(in.integer(3, 1), text.size()) - 1, 0), text.size());
    if (wantsPlace && (Operators.isTrue(in.at(4)) || isPlain(pattern))) {
      int found = indexOf(in, text.array(), pattern.array(), start);
      return found < 0 ? null : Arguments.results((double) (found + 1), (double) (found + pattern.size()));
    }
    var matcher = new Matcher(in, text, pattern);
    int first = matcher.isAnchored() ? 1 : 0;
    for (int s = start; s <= text.size(); s++) {
      int end = matcher.match(s, first);
      if (end >= 0) {
        if (!wantsPlace) {
          return matcher.capturesOrMatch(s, end);
        }
        var captures = matcher.captures();
        var results = new Object[captures.length + 2];
        results[0] = (double) (s + 1);
        results[1] = (double) end;
        System.arraycopy(captures, 0, results, 2, captures.length);
        return results;
      }
      if (first == 1) {
        break;
      }
    }
    return null;
  }

  private static int indexOf(Arguments in, byte[] text, byte[] wanted, int start) {
    if (wanted.length == 0) {
      return start;
    }
    for (int s = start; s <= text.length - wanted.length; s++) {
      if (text[s] == wanted[0]) {
        int same = Arrays.mismatch(text, s, s + wanted.length, wanted, 0, wanted.length);
        if (same < 0) {
          return s;
        }
        in.machine().spendOnBytes(same * 4L + 64);
      }
    }
    in.machine().spendOnBytes(text.length - start);
    return -1;
  }

  private static Object iterate(Arguments in) {
    var text = in.text(1);
    var pattern = in.text(2);
    int[] place = {0};
    return new NativeFunction(in.memory(), call -> {
      var matcher = new Matcher(call, text, pattern);
      for (int s = place[0]; s <= text.size(); s++) {
        int end = matcher.match(s, 0);
        if (end >= 0) {
          place[0] = end == s ? end + 1 : end;
          return matcher.capturesOrMatch(s, end);
        }
      }
      place[0] = text.size() + 1;
      return Arguments.results();
    }, text, pattern);
  }

  // ---- replacing

  private static Object replace(Arguments in) {
    var text = in.text(1);
    var pattern = in.text(2);
    Object replacement = in.at(3);
    int most = in.int32(4, text.size() + 1);
    if (!(replacement instanceof Double || replacement instanceof LuaString || replacement instanceof LuaFunction
        || replacement instanceof LuaTable)) {
      throw in.wrong(3, "string/function/table expected");
    }
    Object by = replacement instanceof Double ? in.text(3) : replacement;
    var matcher = new Matcher(in, text, pattern);
    int first = matcher.isAnchored() ? 1 : 0;
    var result = new TextBuilder(in.memory());
    int count = 0;
    int s = 0;
    while (count < most) {
      int end = matcher.match(s, first);
      if (end >= 0) {
        count++;
        addReplacement(in, matcher, by, result, s, end);
        in.forgetGarbage();
      }
      if (end > s) {
        s = end;
      } else if (s < text.size()) {
        result.add(text.at(s++));
      } else {
        break;
      }
      if (first == 1) {
        break;
      }
    }
    result.add(text.array(), s, text.size());
    return Arguments.results(result.build(), (double) count);
  }

  private static void addReplacement(Arguments in, Matcher matcher, Object by, TextBuilder result, int start, int end) {
    Object value;
    switch (by) {
      case LuaString template -> {
        in.machine().spendOnBytes(template.size() * 8L);
        addTemplate(matcher, template, result, start, end);
        return;
      }
      case LuaTable table -> value = in.machine().operators().index(table, matcher.capture(0, start, end));
      default -> value = in.machine().callForOne(by, matcher.capturesOrMatch(start, end));
    }
    if (!Operators.isTrue(value)) {
      matcher.copy(start, end, result);
      return;
    }
    var text = in.machine().operators().toText(value);
    if (text == null) {
      throw in.error("invalid replacement value (a " + Operators.typeName(value) + ")");
    }
    result.add(text);
  }

  private static void addTemplate(Matcher matcher, LuaString template, TextBuilder result, int start, int end) {
    int at = 0;
    while (at < template.size()) {
      int octet = template.at(at++);
      if (octet != '%') {
        result.add(octet);
        continue;
      }
      int next = at < template.size() ? template.at(at) : 0;
      at++;
      if (!NumberScanner.isDigit(next)) {
        result.add(next);
      } else if (next == '0') {
        matcher.copy(start, end, result);
      } else {
        matcher.copyCapture(next - '1', start, end, result);
      }
    }
  }
}
