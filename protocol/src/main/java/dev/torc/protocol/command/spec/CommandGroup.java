package dev.torc.protocol.command.spec;

import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.parse.Parsing;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** Collects the rows of one group, or of one container in the group. */
public final class CommandGroup {
  /** In Redis's order. */
  public static final List<String> CATEGORIES = List.of("@keyspace", "@read", "@write", "@set", "@sortedset", "@list",
      "@hash", "@string", "@bitmap", "@hyperloglog", "@geo", "@stream", "@pubsub", "@admin", "@fast", "@slow",
      "@blocking",
      "@dangerous", "@connection", "@transaction", "@scripting", "@json");
  /** The categories of generic commands that Redis does not count as commands about keys. */
  private static final List<String> OTHER_SUBJECTS = List.of("@connection", "@list");

  private final String group;
  private final String container;
  private final List<CommandSpec> rows = new ArrayList<>();

  public CommandGroup(String group) {
    this(group, "");
  }

  private CommandGroup(String group, String container) {
    this.group = group;
    this.container = container;
  }

  public List<CommandSpec> rows() {
    return List.copyOf(rows);
  }

  /**
   * @param usage the name and its arguments: {@code MGET key [key ...]}
   * @param attributes that do not follow from the group: flags, categories with @, tips with {@code tip:}, the use of
   *   the keys with {@code key:} (see {@link KeySpec}), and {@link Merging merges}
   */
  public void row(String usage, int arity, String attributes, KeyRange keys, String since, String complexity,
      String summary,
      Parsing parsing) {
    add(usage, arity, attributes, keys, since, complexity, summary, parsing, List.of());
  }

  /** A command whose first argument names a subcommand; HELP is added. */
  public void container(String name, String since, String summary, Consumer<CommandGroup> subcommands) {
    Parsing none = words -> new Command.Refused(Errors.wrongArity(name.toLowerCase(Locale.ROOT)));
    container(name, -2, "", since, summary, none, subcommands);
  }

  /** As the method above, for a container that is also a command of its own. */
  public void container(String name, int arity, String attributes, String since, String summary, Parsing parsing,
      Consumer<CommandGroup> subcommands) {
    var inner = new CommandGroup(group, name.toLowerCase(Locale.ROOT));
    subcommands.accept(inner);
    var attributesOfHelp = "loading stale" + (group.equals("scripting") ? " @scripting" : "");
    inner.row("HELP", 2, attributesOfHelp, KeyRange.NONE, since, "O(1)", "Returns helpful text about the subcommands.",
        words -> new Command.Answered(help(name, inner.rows)));
    add(name, arity, attributes, KeyRange.NONE, since, "Depends on subcommand.", summary, parsing, inner.rows());
  }

  private void add(String usage, int arity, String attributes, KeyRange keys, String since, String complexity,
      String summary, Parsing parsing, List<CommandSpec> subcommands) {
    var flags = new ArrayList<String>();
    var categories = new ArrayList<String>();
    var tips = new ArrayList<String>();
    var keyFlags = new ArrayList<String>();
    var merging = Merging.NO;
    for (var attribute : attributes.isEmpty() ? new String[0] : attributes.split(" ")) {
      if (attribute.startsWith("@")) {
        categories.add(attribute);
      } else if (attribute.startsWith("tip:")) {
        tips.add(attribute.substring(4));
      } else if (attribute.startsWith("key:")) {
        keyFlags.add(attribute.substring(4));
      } else if (attribute.equals("merges")) {
        merging = Merging.YES;
      } else if (attribute.startsWith("merges:")) {
        merging = Merging.valueOf(attribute.substring(7).toUpperCase(Locale.ROOT));
      } else {
        flags.add(attribute);
      }
    }
    int space = usage.indexOf(' ');
    var word = (space < 0 ? usage : usage.substring(0, space)).toLowerCase(Locale.ROOT);
    rows.add(new CommandSpec(container.isEmpty() ? word : container + "|" + word, arity, List.copyOf(flags), keys,
        attributes.isEmpty() ? List.of("@slow") : implied(flags, categories), List.copyOf(tips), group, since,
        complexity, summary,
        space < 0 ? "" : usage.substring(space + 1), subcommands,
        KeySpec.of(keyFlags, keys, flags.contains("write")), merging, parsing,
        new NameTable<>(subcommands, CommandSpec::word)));
  }

  /** The categories that Redis derives from the flags and the group. */
  private List<String> implied(List<String> flags, List<String> more) {
    var all = new ArrayList<String>();
    if (List.of("string", "connection", "bitmap", "hash", "set", "sorted-set", "list", "stream", "geo", "hyperloglog",
        "json").contains(group)) {
      all.add("@" + group.replace("-", ""));
    } else if (group.equals("generic") && more.stream().noneMatch(OTHER_SUBJECTS::contains)) {
      all.add("@keyspace");
    }
    if (flags.contains("write")) {
      all.add("@write");
    }
    if (flags.contains("readonly") && !more.contains("@scripting")) {
      all.add("@read");
    }
    if (flags.contains("admin")) {
      all.add("@admin");
      all.add("@dangerous");
    }
    if (flags.contains("pubsub")) {
      all.add("@pubsub");
    }
    all.add(flags.contains("fast") ? "@fast" : "@slow");
    for (var category : more) {
      if (!all.contains(category)) {
        all.add(category);
      }
    }
    all.sort(Comparator.comparingInt(CATEGORIES::indexOf));
    return List.copyOf(all);
  }

  private static RespValue help(String name, List<CommandSpec> rows) {
    var lines = new ArrayList<RespValue>();
    lines.add(RespValue.simple(name + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:"));
    for (var row : rows) {
      var word = row.word().toUpperCase(Locale.ROOT);
      lines.add(RespValue.simple(row.grammar().isEmpty() ? word : word + " " + row.grammar()));
      lines.add(RespValue.simple("    " + row.summary()));
    }
    return RespValue.array(lines);
  }
}
