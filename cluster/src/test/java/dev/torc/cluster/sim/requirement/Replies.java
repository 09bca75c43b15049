package dev.torc.cluster.sim.requirement;

import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.SegmentedValues;
import dev.torc.cluster.network.wire.record.ContextText;
import dev.torc.cluster.sim.cluster.SimReply;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.command.table.CommandTable;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares the replies of the cluster with those of the model. */
final class Replies {
  private static final Pattern BAD_LEVEL = Pattern
      .compile("is more than the key's|level strong|the key has no replica in the data centre");
  private static final Pattern FAILED_PART = Pattern.compile(" -(?!WRONGTYPE)[A-Z]{3,} ");
  private static final Pattern VALUE = Pattern.compile("\\*12 \\$5 value (.*?) \\$7 context ", Pattern.DOTALL);
  private static final Pattern CONTEXT = Pattern.compile("\\$7 context \\$\\d+ (\\S*)");
  private static final Pattern TIME = Pattern.compile(":\\d{10,}");
  private static final Pattern NUMBER = Pattern.compile(":\\d+");

  private Replies() {}

  /** Whether no number of live nodes can reach the level. */
  static boolean isBadLevel(SimReply reply) {
    return reply.text().contains("-") && BAD_LEVEL.matcher(reply.text()).find();
  }

  /** KV.MGET and KV.MSET have an error for each key. */
  static boolean hasFailedPart(Issued issued, SimReply reply) {
    return issued.first() instanceof KvCommand && FAILED_PART.matcher(reply.text()).find();
  }

  static Optional<Bytes> context(SimReply reply) {
    return CONTEXT.matcher(reply.text()).results().findFirst().map(it -> Bytes.of(it.group(1)));
  }

  static Context parsed(Bytes context, KeyModel key) {
    return SegmentedValues.unmarked(((ContextText.Good) ContextText.read(context, key.key)).context());
  }

  static boolean isSwapped(SimReply reply) {
    return reply.text().contains("swapped :1");
  }

  /** @param right the reply of the model to {@link Issued#work} */
  static boolean agree(Issued issued, String right, SimReply reply) {
    var given = reply.text();
    if (right.equals(given) || right.startsWith("-") || given.startsWith("-")) {
      return right.equals(given);
    }
    return switch (issued.first()) {
      case KvCommand.Get it -> right.equals(values(given));
      case KvCommand.MGet it -> given.contains("-WRONGTYPE") || right.equals("*2 " + values(given));
      case KvCommand.Del it -> given.contains("deleted " + right);
      case KvCommand it -> true;
      default -> comparable(issued, right).equals(comparable(issued, given));
    };
  }

  private static String values(String reply) {
    return VALUE.matcher(reply).results().map(it -> it.group(1)).collect(Collectors.joining(" "));
  }

  /** Without what depends on a clock or on the store. The command table says for which commands that is more. */
  private static List<String> comparable(Issued issued, String reply) {
    var rows = issued.commands().stream().map(CommandTable::find).toList();
    var tips = rows.stream().flatMap(row -> row.tips().stream()).toList();
    var words = Stream.of(TIME.matcher(reply).replaceAll(":time").split(" ", -1));
    if (rows.stream().anyMatch(row -> row.name().equals("dump") || row.name().equals("kv.lrange"))) {
      return List.of(reply.startsWith("$") ? String.valueOf(reply.equals("$-1")) : words.findFirst().orElseThrow());
    }
    if (rows.stream().anyMatch(row -> row.name().equals("object|encoding"))) {
      // The model has no segments, and a string with segments is raw.
      words = Stream.of(reply.replace("$6 embstr", "$3 raw").split(" ", -1));
    }
    if (tips.contains("nondeterministic_output") || rows.stream().anyMatch(row -> row.name().equals("memory|usage"))) {
      return words.map(word -> NUMBER.matcher(word).replaceAll(":number")).sorted().toList();
    }
    return (tips.contains("nondeterministic_output_order") ? words.sorted() : words).toList();
  }
}
