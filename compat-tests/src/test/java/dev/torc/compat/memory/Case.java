package dev.torc.compat.memory;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/** A form on a shape, and the path on which it runs. The node is a replica of the first key, or is none. */
record Case(Shape shape, Form form, Mode mode, Level level, boolean atReplica) {
  private static final String CALLS = """
      local replies, at = {}, 1
      while at <= #ARGV do
        local words = tonumber(ARGV[at])
        replies[#replies + 1] = redis.%s(unpack(ARGV, at + 1, at + words))
        at = at + words + 1
      end
      return replies""";

  /** {@code CLIENTS} sends the form through all nodes at once. */
  enum Mode {
    ALONE,
    CLIENTS,
    SCRIPT,
    UNDECLARED_SCRIPT,
    TRANSACTION
  }

  /**
   * {@code STRONG} orders all commands, as the default does. {@code SLOPPY} has plain ones, and {@code ONE} merges
   * those that can.
   */
  enum Level {
    SLOPPY,
    STRONG,
    ONE
  }

  static List<Case> onAllPaths(Shape shape, Form form) {
    var all = new ArrayList<Case>();
    for (boolean atReplica : List.of(false, true)) {
      for (var level : Level.values()) {
        all.add(new Case(shape, form, Mode.ALONE, level, atReplica));
      }
      if (form.runsInScripts()) {
        for (var mode : List.of(Mode.SCRIPT, Mode.UNDECLARED_SCRIPT, Mode.TRANSACTION)) {
          all.add(new Case(shape, form, mode, Level.SLOPPY, atReplica));
        }
      }
    }
    if (form.has('c')) {
      all.add(new Case(shape, form, Mode.CLIENTS, Level.SLOPPY, true));
      all.add(new Case(shape, form, Mode.CLIENTS, Level.STRONG, true));
    }
    return all;
  }

  /** One path alone and one in a script, and one for each of the marks m, t and c. */
  static List<Case> onDrawnPaths(Shape shape, Form form) {
    var random = new SplittableRandom(Scale.SEED * 31 + (shape + form.template()).hashCode());
    var all = onAllPaths(shape, form);
    List<Predicate<Case>> groups = List.of(
        it -> it.mode == Mode.ALONE && (form.has('!')
            ? it.isPinned()
            : it.level != Level.ONE || (form.onlyReads() && !form.has('m'))),
        it -> it.mode == Mode.SCRIPT || it.mode == Mode.UNDECLARED_SCRIPT,
        it -> it.level == Level.ONE && form.has('m'),
        it -> it.mode == Mode.TRANSACTION && form.has('t'),
        it -> it.mode == Mode.CLIENTS);
    return groups.stream().map(group -> all.stream().filter(group).toList()).filter(group -> !group.isEmpty())
        .map(group -> group.get(random.nextInt(group.size()))).toList();
  }

  /** Whether each sample with its shape includes it. */
  boolean isPinned() {
    return form.has('!') && mode == Mode.ALONE && level == Level.SLOPPY && !atReplica;
  }

  private boolean isOneBatch() { return mode != Mode.ALONE && mode != Mode.CLIENTS; }

  boolean mayBeRefused() {
    return form.has('l') || (form.has('a') && isOneBatch()) || (form.has('v') && fetchesAll());
  }

  private boolean fetchesAll() {
    boolean isElsewhere = shape.layout() == Shape.Layout.SPREAD || (mode == Mode.UNDECLARED_SCRIPT && !atReplica);
    return form.template().contains("$keys") ? isElsewhere || level == Level.ONE : isElsewhere && isOneBatch();
  }

  /** The requests of a template of the form. A batch has at most one large argument, which a node must accept. */
  List<List<List<String>>> requests(String template) {
    var requests = Form.requests(template, shape);
    if (!isOneBatch()) {
      return requests;
    }
    var commands = requests.stream().limit(template.contains("$large") ? 1 : requests.size()).flatMap(List::stream)
        .toList();
    return List.of(mode == Mode.TRANSACTION ? transaction(commands) : List.of(script(commands)));
  }

  private static List<List<String>> transaction(List<List<String>> commands) {
    var all = new ArrayList<>(commands);
    all.addFirst(List.of("MULTI"));
    all.add(List.of("EXEC"));
    return all;
  }

  private List<String> script(List<List<String>> commands) {
    var keys = mode == Mode.SCRIPT ? shape.keys() : List.<String>of();
    var words = new ArrayList<>(
        List.of("EVAL", CALLS.replace("%s", form.has('e') ? "pcall" : "call"), Integer.toString(keys.size())));
    words.addAll(keys);
    for (var command : commands) {
      words.add(Integer.toString(command.size()));
      words.addAll(command);
    }
    return words;
  }

  String path() {
    return mode.name().toLowerCase(Locale.ROOT) + " " + level + (atReplica ? " at a replica" : " at no replica");
  }

  @Override
  public String toString() {
    return shape + " | " + form.template() + " | " + path();
  }
}
