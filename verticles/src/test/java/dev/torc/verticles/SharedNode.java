package dev.torc.verticles;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** The tests of a class share one node, which the class starts. Each test has its own client. */
public abstract class SharedNode {
  @TempDir
  protected static Path directory;

  protected static OneNode node;
  protected RespClient client;

  @AfterAll
  static void stop() {
    node.close();
  }

  @BeforeEach
  void connect() {
    client = node.connect();
  }

  @AfterEach
  void disconnect() {
    client.close();
    node.assertNothingIsHeld();
  }
}
