package dev.torc.cli.node;

import dev.torc.cli.local.PortCheck;
import dev.torc.engine.config.EngineException;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.start.StartException;
import java.net.BindException;
import java.net.UnknownHostException;
import java.nio.file.FileSystemException;
import java.util.Optional;

/** The one line that explains why a start failed, if an operator can correct the cause. */
final class StartFailure {

  private StartFailure() {}

  /** Empty if the failure is unexpected. The caller then prints the stack trace. */
  static Optional<String> line(Throwable failure, NodeConfig config) {
    int depth = 0;
    for (Throwable cause = failure; cause != null && depth < 20; cause = cause.getCause(), depth++) {
      String line = expected(cause, config);
      if (line != null) {
        return Optional.of(line);
      }
    }
    return Optional.empty();
  }

  private static String expected(Throwable cause, NodeConfig config) {
    String message = String.valueOf(cause.getMessage());
    if (cause instanceof StartException || cause instanceof ConfigException
        || cause instanceof EngineException) {
      return message;
    }
    if (message.contains("Address already in use")) {
      return PortCheck.of(config).inUse().orElse("a port of " + PortCheck.of(config) + " is in use by another process");
    }
    if (cause instanceof BindException || cause instanceof UnknownHostException
        || message.contains("Cannot assign requested address")) {
      return "cannot listen on " + PortCheck.of(config) + ": " + message;
    }
    if (message.contains("LOCK") && message.contains("Resource temporarily unavailable")) {
      return "data directory " + config.data() + " is in use by another process";
    }
    if (cause instanceof FileSystemException) {
      return "data directory " + config.data() + " cannot be used: " + cause;
    }
    return null;
  }
}
