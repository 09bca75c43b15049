package dev.torc.compat.transfer;

import dev.torc.commands.CommandForms;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.table.CommandTable;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Random writes on all types that have the same effect on each server, also in a pipeline. The first letter of a key is
 * its usual type: string, hash, set (e), sorted set, list, stream (r), HyperLogLog (p), or hash whose fields expire
 * (x).
 */
final class RepeatableWrites {
  /** All names that the commands use. */
  static final List<String> KEYS = List
      .of("s0 s1 s2 s3 h0 h1 h2 x e0 e1 e2 z0 z1 z2 lex l0 l1 l2 r0 r1 p0 p1 p2 p3".split(" ", -1));
  /** These wait, or read keys that they do not name. */
  private static final Pattern UNFIT = Pattern.compile("B(L|R|Z).*|s\\*|h\\*.*");

  private final CommandForms commands;

  RepeatableWrites(long seed) {
    commands = new CommandForms(seed, CommandForms.ALL);
  }

  /** The keys have no prefix yet. The command may fail. */
  List<String> next() {
    return Stream.generate(commands::next).filter(RepeatableWrites::fits).findFirst().orElseThrow();
  }

  private static boolean fits(List<String> words) {
    var row = CommandTable.find(words.stream().map(Bytes::of).toList());
    return !row.flags().contains("readonly") && words.stream().noneMatch(UNFIT.asMatchPredicate());
  }
}
