package dev.torc.protocol.command.table;

import dev.torc.protocol.command.JsonCommand;
import dev.torc.protocol.command.JsonCommand.Compute.Operator;
import dev.torc.protocol.command.JsonCommand.Describe.Fact;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.command.parse.data.JsonParsing;
import dev.torc.protocol.command.spec.CommandGroup;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.spec.KeyRange;
import java.util.List;
import java.util.OptionalLong;

/** The table's group {@code json}. The versions are those of the module RedisJSON. */
final class JsonSpecs {
  private static final String READ = "readonly merges";
  private static final String GROW = "write denyoom";
  private static final String LINEAR = "O(N) where N is the size of the document.";

  private JsonSpecs() {}

  static List<CommandSpec> rows() {
    var group = new CommandGroup("json");
    reads(group);
    writes(group);
    scalars(group);
    arrays(group);
    group.container("JSON.DEBUG", "1.0.0", "A container for commands that examine a document.",
        debug -> debug.row("MEMORY key [path]", -3, READ, KeyRange.SECOND, "1.0.0", LINEAR,
            "Returns the bytes that values take in a document.",
            words -> new JsonCommand.Describe(words.get(2), JsonParsing.path(words, 3), Fact.MEMORY)));
    return group.rows();
  }

  private static void reads(CommandGroup group) {
    group.row("JSON.GET key [INDENT indent] [NEWLINE newline] [SPACE space] [FORMAT <STRING | EXPAND1 | EXPAND>] "
        + "[path [path ...]]", -2, READ, KeyRange.ONE, "1.0.0", LINEAR, "Returns values of a document as JSON.",
        JsonParsing::get);
    group.row("JSON.MGET key [key ...] path", -3, READ, KeyRange.ALL_BUT_LAST, "1.0.0",
        "O(N) where N is the size of all documents.", "Returns the values at a path in several documents.",
        words -> new JsonCommand.MGet(List.copyOf(words.subList(1, words.size() - 1)), words.getLast()));
    describe(group, Fact.TYPE, "Returns the types of values.");
    describe(group, Fact.STRLEN, "Returns the lengths of strings, in bytes.");
    describe(group, Fact.ARRLEN, "Returns the lengths of arrays.");
    describe(group, Fact.OBJLEN, "Returns the numbers of members of objects.");
    describe(group, Fact.OBJKEYS, "Returns the names of the members of objects.");
    describe(group, Fact.RESP, "Returns values as nested replies.");
  }

  private static void describe(CommandGroup group, Fact fact, String summary) {
    group.row("JSON." + fact + " key [path]", -2, READ, KeyRange.ONE, "1.0.0", LINEAR, summary,
        words -> new JsonCommand.Describe(words.get(1), JsonParsing.path(words, 2), fact));
  }

  private static void writes(CommandGroup group) {
    group.row("JSON.SET key path value [NX | XX] [FPHA <BF16 | FP16 | FP32 | FP64>]", -4, GROW, KeyRange.ONE, "1.0.0",
        LINEAR, "Creates a document, replaces values in it, or adds a member.", JsonParsing::set);
    group.row("JSON.MSET key path value [key path value ...]", -4, GROW, KeyRange.TRIPLES, "2.6.0",
        "O(N) where N is the size of all documents.", "Sets values in several documents at once.", JsonParsing::setAll);
    group.row("JSON.MERGE key path value", -4, GROW, KeyRange.ONE, "2.6.0", LINEAR,
        "Applies a merge patch to values.", JsonParsing::merge);
    for (var name : List.of("JSON.DEL", "JSON.FORGET")) {
      group.row(name + " key [path]", -2, "write", KeyRange.ONE, "1.0.0", LINEAR, "Deletes values, or the document.",
          words -> new JsonCommand.Del(words.get(1), JsonParsing.path(words, 2)));
    }
    group.row("JSON.CLEAR key [path]", -2, "write", KeyRange.ONE, "2.0.0", LINEAR,
        "Empties arrays and objects, and sets numbers to 0.", JsonParsing::clear);
  }

  private static void scalars(CommandGroup group) {
    compute(group, Operator.INCR, "Adds to numbers.");
    compute(group, Operator.MULT, "Multiplies numbers.");
    compute(group, Operator.POW, "Raises numbers to a power.");
    group.row("JSON.TOGGLE key path", 3, "write", KeyRange.ONE, "2.0.0", LINEAR, "Negates truth values.",
        words -> new JsonCommand.Toggle(words.get(1), words.get(2)));
    group.row("JSON.STRAPPEND key [path] value", -3, GROW, KeyRange.ONE, "1.0.0", LINEAR, "Appends to strings.",
        JsonParsing::appendString);
  }

  private static void compute(CommandGroup group, Operator operator, String summary) {
    group.row("JSON.NUM" + operator + "BY key path value=double", 4, "write", KeyRange.ONE, "1.0.0", LINEAR, summary,
        words -> new JsonCommand.Compute(words.get(1), words.get(2), operator, words.get(3)));
  }

  private static void arrays(CommandGroup group) {
    group.row("JSON.ARRAPPEND key path value [value ...]", -4, GROW, KeyRange.ONE, "1.0.0", LINEAR,
        "Appends items to arrays.",
        words -> new JsonCommand.ArrInsert(words.get(1), words.get(2), OptionalLong.empty(), Words.from(words, 3)));
    group.row("JSON.ARRINSERT key path index value [value ...]", -5, GROW, KeyRange.ONE, "1.0.0", LINEAR,
        "Inserts items into arrays, before an index.", JsonParsing::insert);
    group.row("JSON.ARRINDEX key path value [start [stop]]", -4, READ, KeyRange.ONE, "1.0.0", LINEAR,
        "Returns the first index of a value in arrays.", JsonParsing::index);
    group.row("JSON.ARRPOP key [FORMAT <STRINGS | EXPAND1 | EXPAND>] [path [index]]", -2, "write", KeyRange.ONE,
        "1.0.0", LINEAR, "Removes an item from arrays, and returns it.", JsonParsing::pop);
    group.row("JSON.ARRTRIM key path start stop", 5, "write", KeyRange.ONE, "1.0.0", LINEAR,
        "Keeps only a range of the items of arrays.", JsonParsing::trim);
  }
}
