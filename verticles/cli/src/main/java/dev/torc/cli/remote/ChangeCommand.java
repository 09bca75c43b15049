package dev.torc.cli.remote;

import dev.torc.cli.local.Patience;
import dev.torc.cli.local.ProgramName;
import dev.torc.cli.local.Subcommand;
import dev.torc.verticles.start.StartException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * A change of the topology. It asks a node for the change, and prints the progress until all slots have moved. The
 * change continues if this program is stopped.
 */
abstract class ChangeCommand extends Subcommand {
  private static final int TIMEOUT_MILLIS = 15_000;
  private static final Duration LONGEST = Duration.ofDays(30);
  private static final String DONE = "all slots are where they belong";

  @Mixin
  private AskedNode asked;

  @Option(names = "--force", description = "Make the change although it may risk data.")
  private boolean force;

  @Option(names = "--detach", description = "Return at once. ${ROOT-COMMAND-NAME} topology shows the progress.")
  private boolean detach;

  /** The words behind KV.TOPOLOGY; empty if nothing is to change. */
  abstract List<String> words();

  /** Whether slots move after the change. */
  boolean movesSlots() {
    return true;
  }

  @Override
  public final Integer call() {
    var words = new ArrayList<>(List.of("KV.TOPOLOGY"));
    words.addAll(words());
    if (force && words.size() > 1) {
      words.add("FORCE");
    }
    var answer = ask(words);
    if (!answer.equals("OK")) {
      out().println(answer.stripTrailing());
    } else if (detach || !movesSlots()) {
      out().println("The cluster has agreed.");
    } else {
      follow();
    }
    return 0;
  }

  private void follow() {
    out().println("The cluster has agreed. Ctrl-C ends this program, but not the change: "
        + ProgramName.with("topology") + " shows the rest.");
    var last = new String[] {""};
    new Patience().until(() -> {
      var lines = ask(List.of("KV.TOPOLOGY")).lines().skip(1).filter(line -> !line.startsWith("advice")).toList();
      var progress = String.join("; ", lines);
      if (!progress.equals(last[0])) {
        out().println(progress);
      }
      last[0] = progress;
      return progress.equals(DONE) || new Patience().rest(900);
    }, LONGEST);
  }

  private String ask(List<String> words) {
    try {
      return asked.answer(TIMEOUT_MILLIS, query -> query.text(words));
    } catch (StartException refused) {
      throw new StartException(refused.getMessage().replace("With FORCE", "With --force"), refused);
    }
  }
}
