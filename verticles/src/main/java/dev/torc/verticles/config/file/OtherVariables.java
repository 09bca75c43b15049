package dev.torc.verticles.config.file;

import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Environment variables that begin with {@code TORC_} and are no key. A misspelt key is refused, because the node would
 * start without it. Clients may have variables of such names too.
 */
record OtherVariables(KnownKeys known, Map<String, String> environment) {
  private static final String PREFIX = "TORC_";
  /** The variables of deploy/torc. */
  private static final Set<String> OF_SCRIPTS = Set.of("TORC_JAVA", "TORC_JAVA_OPTS", "TORC_SKIP_BUILD");

  void check(Consumer<String> warnings) {
    Set<String> variables = known.keys().stream().map(KnownKeys::variable).collect(Collectors.toSet());
    environment.keySet().stream().sorted().filter(name -> name.toUpperCase(Locale.ROOT).startsWith(PREFIX))
        .filter(name -> !variables.contains(name) && !OF_SCRIPTS.contains(name) && !isOfKubernetes(name))
        .forEach(name -> check(name, warnings));
  }

  private void check(String variable, Consumer<String> warnings) {
    String name = variable.substring(PREFIX.length()).replace('_', '-');
    known.misspelt(name).ifPresent(key -> {
      throw ConfigException.unknown(variable, "environment variable", KnownKeys.variable(key));
    });
    warnings.accept(variable + " (environment variable) is not a key of Torc and has no effect"
        + known.shortened(name).map(key -> "; the nearest is " + KnownKeys.variable(key)).orElse(""));
  }

  /**
   * Kubernetes describes each service to all containers. For a service named torc it sets TORC_SERVICE_HOST and more.
   */
  private boolean isOfKubernetes(String name) {
    return name.contains("SERVICE_") || name.matches(".*_PORT_\\d+_(TCP|UDP|SCTP).*")
        || isServiceLink(environment.get(name));
  }

  /** For a service named torc-client, Kubernetes sets TORC_CLIENT_PORT to such a value. It is not meant for the key. */
  static boolean isServiceLink(String value) {
    return value.matches("(tcp|udp|sctp)://.*");
  }
}
