package dev.torc.cluster.sim.oneserver;

import dev.torc.cluster.sim.workload.RandomCommands;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Four to eight keys, the commands on them, and their history. Two are strings, and the others have drawn types. */
final class KeyGroup {
  /** All groups use the slots of these hash tags, because a simulated node moves and repairs only slots with keys. */
  static final List<String> TAGS = List.of("{a}", "{b}", "{c}", "{d}", "{e}", "{f}", "{g}", "{h}");
  /** The types beside strings, as {@link RandomCommands} names them. */
  static final String KINDS = "nlhezxbp";

  /** The commands that programs send most. At a level below STRONG, they do not take the ordered path. */
  private static final List<String> COMMON_FORMS = List.of("GET $s", "GET $s", "GET $s", "SET $s $v", "SET $s $v",
      "SET $s $v", "MSET s0 $v s1 $v", "MGET s0 s1", "MGET $k $k $k", "DEL $k $k", "UNLINK $k", "EXISTS $k $k",
      "RENAME $k $k", "EVAL showData 2 $k $k");
  /** The replies of these forms depend on the time. */
  private static final Pattern TIMED = Pattern.compile("\\$[ty]|XINFO|XPENDING .* - |EVAL show");
  private static final Pattern NAME = Pattern.compile("\\b[s" + KINDS + "][01]\\b");
  private static final int ELEMENT_NAMES = 4;
  private static final int ONE_SLOT_EVERY = 4;
  private static final int LARGE_EVERY = 40;
  private static final int TRANSACTION_EVERY = 8;

  private final int number;
  private final RandomGenerator random;
  private final RandomCommands commands;
  private final List<String> forms;
  private final String largeForm;
  /** By their names in the forms. */
  private final Map<String, String> keys = new LinkedHashMap<>();
  private final List<Exchange> history = new ArrayList<>();

  /** @param padding makes a value large */
  KeyGroup(int number, RandomGenerator random, String padding) {
    this.number = number;
    this.random = random;
    var kinds = new StringBuilder("s").append(KINDS.charAt(number % KINDS.length()));
    random.ints(random.nextInt(3), 0, KINDS.length()).mapToObj(kind -> KINDS.substring(kind, kind + 1))
        .filter(kind -> kinds.indexOf(kind) < 0).forEachOrdered(kinds::append);
    this.commands = new RandomCommands(random, kinds.toString(), ELEMENT_NAMES);
    this.forms = commands.forms().stream().filter(form -> !TIMED.matcher(form).find()).toList();
    this.largeForm = "SET $s $v" + padding;
    int first = random.nextInt(TAGS.size());
    int step = random.nextInt(ONE_SLOT_EVERY) == 0 ? 0 : 1;
    for (var name : commands.keys()) {
      keys.put(name, TAGS.get((first + step * keys.size()) % TAGS.size()) + name + ":" + number);
    }
  }

  List<String> keys() {
    return List.copyOf(keys.values());
  }

  /** It matches only the keys of this group. */
  String pattern() {
    return "*:" + number;
  }

  List<Exchange> history() {
    return history;
  }

  /** The writes that wait for their replies, and the uncertain ones. */
  long openWrites() {
    return history.stream().filter(Exchange::isOpenWrite).count();
  }

  /** One command, or those of a transaction. */
  List<String> anyLines() {
    return lines(() -> {
      if (random.nextInt(LARGE_EVERY) == 0) {
        return largeForm;
      }
      var from = random.nextInt(5) < 2 ? COMMON_FORMS : forms;
      return from.get(random.nextInt(from.size()));
    });
  }

  /** The same for commands that only read. */
  List<String> readLines() {
    var reads = List.of("GET $s", "MGET s0 s1", "EVAL showData 2 $k $k");
    return lines(() -> reads.get(random.nextInt(reads.size())));
  }

  /** They show all that the keys hold. */
  List<List<String>> finalLines() {
    return Stream.of("MGET s0 s1", "EVAL showData " + keys.size() + " " + String.join(" ", keys.keySet()))
        .map(form -> List.of(filled(form))).toList();
  }

  private List<String> lines(Supplier<String> form) {
    int count = random.nextInt(TRANSACTION_EVERY) == 0 ? random.nextInt(2, 5) : 1;
    return IntStream.range(0, count).mapToObj(line -> filled(form.get())).toList();
  }

  private String filled(String form) {
    return NAME.matcher(commands.filled(form)).replaceAll(name -> keys.get(name.group()));
  }
}
