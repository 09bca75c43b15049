package dev.torc.verticles.config;

import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.config.file.ConfigSources;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * All that is wrong in a configuration file. Reading a configuration ends at its first error. So the file is read again
 * without the wrong key, until no error is left. After an error in the syntax, nothing more can be read.
 *
 * @param errors one line each; with any of them, a node does not start
 * @param warnings one line each
 */
public record FileCheck(List<String> errors, Set<String> warnings) {
  private static final String NO_PASSWORD = "this file has no password, and torc.protected-mode is on. Unless the"
      + " cluster has a password, the node refuses the clients and the new nodes of other machines. Before an upgrade,"
      + " give the clients a password, and set it by CONFIG SET requirepass PASSWORD and as torc.requirepass. If every"
      + " machine may use the cluster, set torc.protected-mode = no";

  public static FileCheck of(Path file) {
    var errors = new ArrayList<String>();
    var warnings = new LinkedHashSet<String>();
    var omitted = new TreeSet<String>();
    while (true) {
      try {
        var config = NodeConfig.from(new ConfigSources(Map.of(), Map.of(), Optional.of(file), omitted, warnings::add));
        if (config.machine().isExposed() && config.access().isProtected() && config.access().table().isOpen()) {
          warnings.add(NO_PASSWORD);
        }
        return new FileCheck(errors, warnings);
      } catch (ConfigException wrong) {
        if (errors.contains(wrong.getMessage())) {
          // The value comes from the defaults, and contradicts that of another key.
          return new FileCheck(errors, warnings);
        }
        errors.add(wrong.getMessage());
        if (wrong.key().isEmpty()) {
          return new FileCheck(errors, warnings);
        }
        omitted.add(wrong.key());
      }
    }
  }
}
