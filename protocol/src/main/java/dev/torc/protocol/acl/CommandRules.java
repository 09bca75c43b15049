package dev.torc.protocol.acl;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.table.CommandTable;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/**
 * Which commands are allowed: at first all or none, and then what the rules say in their order.
 *
 * <p>
 * The rules are kept as text, and each node applies them to its own table of commands. So {@code +@read} includes the
 * reads that a later release brings, and a node of an earlier release keeps a rule about a command that it lacks.
 */
final class CommandRules {
  private static final List<CommandSpec> COMMANDS = CommandTable.withSubcommands();
  private static final LinkedHashMap<String, Integer> PLACES = new LinkedHashMap<>();
  /** The commands of each category. A container includes its subcommands. */
  private static final TreeMap<String, BitSet> CATEGORIES = new TreeMap<>();

  static {
    COMMANDS.forEach(spec -> PLACES.put(spec.name(), PLACES.size()));
    for (var category : CommandTable.categories()) {
      var commands = new BitSet();
      COMMANDS.stream().filter(spec -> spec.categories().contains(category)).forEach(spec -> commands.or(bits(spec)));
      CATEGORIES.put(category, commands);
    }
  }

  static final CommandRules NONE = new CommandRules(false, List.of(), new BitSet(), List.of());
  static final CommandRules ALL = new CommandRules(true, List.of(), all(), List.of());

  private final boolean beginsWithAll;
  private final List<String> rules;
  /** By their places in the table. */
  private final BitSet allowed;
  /** Such as {@code select|0}: the command is allowed if its first argument is this one. */
  private final List<String> firstArguments;

  private CommandRules(boolean beginsWithAll, List<String> rules, BitSet allowed, List<String> firstArguments) {
    this.beginsWithAll = beginsWithAll;
    this.rules = rules;
    this.allowed = allowed;
    this.firstArguments = firstArguments;
  }

  private static BitSet all() {
    var all = new BitSet();
    all.set(0, COMMANDS.size());
    return all;
  }

  private static BitSet bits(CommandSpec spec) {
    var bits = new BitSet();
    bits.set(PLACES.get(spec.name()));
    spec.subcommands().forEach(subcommand -> bits.set(PLACES.get(subcommand.name())));
    return bits;
  }

  private static CommandSpec find(String name) {
    return CommandTable.findFullName(Bytes.of(name));
  }

  /**
   * These rules with one more. It replaces earlier rules about the same command.
   *
   * @param rule begins with + or -
   * @throws RuleException if there is no such command or category, neither in Torc nor in Redis
   */
  CommandRules with(Bytes rule) {
    var text = rule.text().toLowerCase(Locale.ROOT);
    var refusal = refusal(text.substring(1), text.charAt(0) == '+');
    if (refusal != null) {
      throw new RuleException(rule, refusal);
    }
    return withKnown(text);
  }

  /** As {@link #with}, for a rule that some node has accepted. */
  CommandRules withKnown(String text) {
    var rule = text.toLowerCase(Locale.ROOT);
    var name = rule.substring(1);
    if (name.equals("@all")) {
      return rule.charAt(0) == '+' ? ALL : NONE;
    }
    var next = new ArrayList<>(rules);
    next.removeIf(earlier -> earlier.startsWith(name, 1)
        && (earlier.length() == rule.length() || earlier.charAt(rule.length()) == '|'));
    next.add(rule);
    var spec = name.startsWith("@") ? null : find(name);
    var concerned = spec == null ? CATEGORIES.getOrDefault(name, new BitSet()) : bits(spec);
    var bits = (BitSet) allowed.clone();
    var arguments = new ArrayList<>(firstArguments);
    if (!concerned.isEmpty()) {
      arguments.removeIf(argument -> concerned.get(PLACES.get(argument.substring(0, argument.indexOf('|')))));
    }
    if (rule.charAt(0) == '-') {
      bits.andNot(concerned);
    } else {
      bits.or(concerned);
      if (spec == null && name.contains("|") && find(name.substring(0, name.indexOf('|'))) != null) {
        arguments.add(name);
      }
    }
    return new CommandRules(beginsWithAll, List.copyOf(next), bits, List.copyOf(arguments));
  }

  private static String refusal(String name, boolean allows) {
    if (name.startsWith("@")) {
      return name.equals("@all") || CommandTable.categories().contains(name) ? null : RuleException.UNKNOWN;
    }
    if (isKnown(name)) {
      return null;
    }
    int bar = name.lastIndexOf('|');
    if (!allows || bar < 0 || !isKnown(name.substring(0, bar))) {
      return RuleException.UNKNOWN;
    }
    if (name.indexOf('|') < bar) {
      return RuleException.FIRST_ARGUMENT;
    }
    if (bar == name.length() - 1) {
      return RuleException.SYNTAX;
    }
    return isContainer(name.substring(0, bar)) ? RuleException.UNKNOWN : null;
  }

  private static boolean isContainer(String name) {
    var spec = find(name);
    return spec != null && spec.isContainer()
        || RedisCommands.NAMES.stream().anyMatch(known -> known.startsWith(name + "|"));
  }

  private static boolean isKnown(String name) {
    return find(name) != null || RedisCommands.NAMES.contains(name);
  }

  boolean allow(CommandSpec spec, List<Bytes> words) {
    return allowed.get(PLACES.get(spec.name())) || spec.flags().contains("no_auth") || !firstArguments.isEmpty()
        && words.size() > 1
        && firstArguments.contains(spec.name() + "|" + words.get(1).text().toLowerCase(Locale.ROOT));
  }

  /** Whether every command is allowed, those of later releases included. */
  boolean allowAll() {
    return beginsWithAll && rules.stream().allMatch(rule -> rule.startsWith("+"));
  }

  /** The rules as words, which make the same rules again. */
  List<String> words() {
    var words = new ArrayList<String>(rules.size() + 1);
    words.add(beginsWithAll ? "+@all" : "-@all");
    words.addAll(rules);
    return words;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof CommandRules that && beginsWithAll == that.beginsWithAll && rules.equals(that.rules);
  }

  @Override
  public int hashCode() {
    return rules.hashCode() * 2 + (beginsWithAll ? 1 : 0);
  }

  @Override
  public String toString() {
    return String.join(" ", words());
  }
}
