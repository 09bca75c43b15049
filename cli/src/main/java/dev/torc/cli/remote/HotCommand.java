package dev.torc.cli.remote;

import dev.torc.cli.ring.HotKeyTable;
import dev.torc.cli.ring.NodeQuery;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Prints the keys that most requests of a node's clients use. */
@Command(name = "hot", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Prints the keys that most requests of a node's clients use.")
public final class HotCommand implements Callable<Integer> {
  @Spec
  private CommandSpec spec;

  @Mixin
  private AskedNode node;

  @Override
  public Integer call() {
    var info = node.answer(NodeQuery.ANSWER_MILLIS, query -> query.text(List.of("INFO", "hotkeys")));
    var out = spec.commandLine().getOut();
    out.print(HotKeyTable.render(info));
    out.flush();
    return 0;
  }
}
