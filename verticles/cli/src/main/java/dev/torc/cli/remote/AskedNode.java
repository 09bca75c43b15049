package dev.torc.cli.remote;

import dev.torc.cli.local.ClusterLayout;
import dev.torc.cli.ring.Login;
import dev.torc.cli.ring.NodeQuery;
import dev.torc.verticles.start.StartException;
import java.io.IOException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of a command that asks a running node. */
public final class AskedNode {
  @Option(names = "--port", paramLabel = "PORT", defaultValue = "7001",
      description = "The client port of the node to ask (default ${DEFAULT-VALUE}).")
  private String port;

  @Option(names = "--host", paramLabel = "HOST", defaultValue = "127.0.0.1",
      description = "The host of that node (default ${DEFAULT-VALUE}).")
  private String host;

  @Mixin
  private LoginOptions options;

  /** One of the questions that a {@link NodeQuery} can ask. */
  public interface Question<T> {
    T ask(NodeQuery query) throws IOException;
  }

  public Login login() {
    return options.login();
  }

  /** Returns the node's answer. If it cannot be reached, the command ends with one line that says so. */
  public <T> T answer(int timeoutMillis, Question<T> question) {
    int number = ClusterLayout.count("--port", port, 1, 65_535);
    try {
      return question.ask(new NodeQuery(host, number, timeoutMillis, login()));
    } catch (IOException unreachable) {
      throw new StartException("no answer from " + host + ":" + number + ": " + unreachable.getMessage(), unreachable);
    }
  }
}
