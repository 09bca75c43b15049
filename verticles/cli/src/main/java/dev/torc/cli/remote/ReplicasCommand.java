package dev.torc.cli.remote;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Changes how many nodes hold each key, in all or in one data centre. */
@Command(name = "replicas", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Changes how many nodes hold each key (N), in all or in one data centre.")
public final class ReplicasCommand extends ChangeCommand {
  @Parameters(paramLabel = "[DATA-CENTRE] N", arity = "1..2", description = "1 to 16; 0 for none in a data centre.")
  private List<String> replicas;

  @Override
  List<String> words() {
    var words = new ArrayList<>(List.of("REPLICAS"));
    words.addAll(replicas);
    return words;
  }
}
