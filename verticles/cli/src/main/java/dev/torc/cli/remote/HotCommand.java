package dev.torc.cli.remote;

import dev.torc.cli.local.Subcommand;
import dev.torc.cli.ring.HotKeyTable;
import dev.torc.cli.ring.NodeQuery;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Prints the keys that most requests of a node's clients use. */
@Command(name = "hot", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Prints the keys that most requests of a node's clients use.")
public final class HotCommand extends Subcommand {
  @Mixin
  private AskedNode node;

  @Override
  public Integer call() {
    var info = node.answer(NodeQuery.ANSWER_MILLIS, query -> query.text(List.of("INFO", "hotkeys")));
    out().print(HotKeyTable.render(info));
    out().flush();
    return 0;
  }
}
