package dev.torc.verticles.client.script;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.table.CommandTable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Which programs use elements of collections. Of a script, this is known after its first run. Otherwise each run would
 * be tried without them before.
 */
final class CollectionPrograms {
  private static final int MOST = 1_000;
  private static final List<String> GROUPS = List.of("hash", "set", "sorted-set", "list");

  private final Map<Bytes, Boolean> scripts = new LinkedHashMap<>(16, 0.75f, true) {
    private static final long serialVersionUID = 1L;

    @Override
    protected boolean removeEldestEntry(Map.Entry<Bytes, Boolean> eldest) {
      return size() > MOST;
    }
  };

  boolean uses(Program program) {
    return program.watched().values().stream().anyMatch(seen -> seen.sum().isPresent())
        || program.steps().stream().anyMatch(step -> switch (step) {
          case Program.Words command -> GROUPS.contains(CommandTable.find(command.words()).group());
          case Program.Script script -> scripts.get(script.text()) != null;
          case Program.Later later -> false;
        });
  }

  void learn(Program program) {
    for (var step : program.steps()) {
      if (step instanceof Program.Script script) {
        scripts.put(script.text(), true);
      }
    }
  }
}
