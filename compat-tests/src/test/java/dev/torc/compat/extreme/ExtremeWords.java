package dev.torc.compat.extreme;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.rdb.DumpPayload;
import dev.torc.protocol.rdb.DumpedElement;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.random.RandomGenerator;

/** Draws the words of one command. They follow its syntax, and its counts, sizes and numbers are extreme. */
final class ExtremeWords {
  private static final int MOST_BYTES = 12_000_000;
  private static final int MOST_WORDS = 1_000_000;
  private static final List<Integer> COUNTS = List.of(1, 1, 2, 200, 200, 5_000, 30_000, 80_000, 240_000, 1_000_000);
  private static final List<Integer> SIZES = List.of(0, 0, 0, 0, 0, 1_000, 60_000, 1_000_000, 10_000_000);
  private static final List<Long> NUMBERS = List.of(0L, 0L, 1L, -1L, -1L, 1_000L, -1_000L, 1_000_000L, -1_000_000L,
      9_999_999L, 79_999_999L, (long) Integer.MAX_VALUE, (long) Integer.MIN_VALUE, Long.MAX_VALUE, Long.MIN_VALUE);
  private static final List<String> PATTERNS = List.of("*", "#", "large:*", "fat-hash->*", "*->0", "*a*a*a*a*a*a*b");
  static final List<String> SCRIPTS = List.of("return {KEYS, ARGV}",
      "local t={1} for i=1,40 do t={t,t} end return t",
      "local s,t=string.rep('x',1e6),{} for i=1,1e4 do t[i]={ok=s} end return t",
      "local t={} for i,k in ipairs(KEYS) do t[i]=redis.pcall('get',k) end return t",
      "for i,k in ipairs(KEYS) do redis.pcall('setrange',k..'x',1e7,'x') end",
      "for i=1,1e9 do redis.call('publish','c','') end", "local a=1 " + "a=a+a ".repeat(1_000_000));

  private final RandomGenerator random;
  private final String group;
  private final List<String> words = new ArrayList<>();
  private long bytes;
  /** The place of a number that counts the next repeated argument; -1 if there is none. */
  private int counter = -1;

  private ExtremeWords(String group, RandomGenerator random) {
    this.group = group;
    this.random = random;
  }

  static List<String> of(Syntax command, RandomGenerator random) {
    var drawn = new ExtremeWords(command.type(), random);
    drawn.words.addAll(List.of(command.token().split(" ")));
    command.parts().forEach(part -> drawn.draw(part).accept(0));
    return drawn.words;
  }

  /** Makes all choices for an argument once. The result adds it, with the number of the repetition around it. */
  private IntConsumer draw(Syntax argument) {
    if (argument.is("optional") && random.nextInt(argument.type().equals("integer") ? 4 : 2) == 0) {
      return place -> {};
    }
    var value = value(argument);
    int count = argument.is("multiple") ? oneOf(COUNTS) : 1;
    int step = random.nextInt(4) == 0 ? 0 : 1;
    return place -> {
      int done = 0;
      for (; done < count && (done == 0 || bytes < MOST_BYTES && words.size() < MOST_WORDS); done++) {
        if (!argument.token().isEmpty() && (done == 0 || argument.is("multiple_token"))) {
          add(argument.token());
        }
        value.accept(place + step * done);
      }
      if (argument.is("multiple") && counter >= 0) {
        words.set(counter, "" + done);
        counter = -1;
      }
    };
  }

  private IntConsumer value(Syntax argument) {
    return switch (argument.type()) {
      case "pure-token" -> place -> {};
      case "oneof" -> draw(oneOf(argument.parts()));
      case "block" -> argument.parts().stream().map(this::draw).reduce(IntConsumer::andThen).orElseThrow();
      case "key" -> {
        var key = Stock.key(group, random);
        yield place -> add(key.endsWith(":") ? key + place : key);
      }
      case "integer" -> List.of("numkeys", "numfields").contains(argument.name()) ? place -> {
        counter = words.size();
        add("0");
      } : number(argument.name());
      case "double", "unix-time" -> number(argument.name());
      case "pattern" -> random.nextInt(4) == 0 ? text() : always(oneOf(PATTERNS));
      default -> named(argument.name());
    };
  }

  /** Most commands refuse a negative time or offset at once. */
  private IntConsumer number(String name) {
    long number = oneOf(NUMBERS);
    boolean mayBeNegative = List.of("count", "start", "end", "stop", "index", "rank").contains(name);
    return always("" + (number < 0 && !mayBeNegative && random.nextInt(4) > 0 ? -1 - number : number));
  }

  /** Some texts have a syntax of their own. */
  private IntConsumer named(String name) {
    return switch (name) {
      case "script" -> always(oneOf(SCRIPTS));
      case "function-code" -> always("#!lua name=l\nredis.register_function('0', function(KEYS, ARGV) "
          + oneOf(SCRIPTS) + " end)");
      case "command-name" -> always(oneOf(List.of("client", "set")));
      case "section" -> always("everything");
      case "rule" -> {
        var sign = oneOf(List.of("~", ">", "&"));
        yield place -> add(sign + place);
      }
      case "serialized-value" -> always(dump(oneOf(COUNTS)));
      case "min" -> always(oneOf(List.of("-inf", "-", "0")));
      case "max" -> always(oneOf(List.of("+inf", "+", "-1")));
      case "encoding", "type" -> always(oneOf(List.of("i64", "string")));
      default -> text();
    };
  }

  /** A list of empty items. */
  private static String dump(int items) {
    var list = new DumpPayload.Content.Elements(ValueType.LIST,
        Collections.nCopies(items, new DumpedElement(Bytes.EMPTY, Bytes.EMPTY, Long.MAX_VALUE)));
    return new String(DumpPayload.of(list).array(), StandardCharsets.ISO_8859_1);
  }

  /** The short ones are the names of elements in the stock. */
  private IntConsumer text() {
    var rest = "0".repeat(oneOf(SIZES));
    return place -> add(place + rest);
  }

  private IntConsumer always(String word) {
    return place -> add(word);
  }

  private void add(String word) {
    words.add(word);
    bytes += word.length();
  }

  private <T> T oneOf(List<T> choice) {
    return choice.get(random.nextInt(choice.size()));
  }
}
