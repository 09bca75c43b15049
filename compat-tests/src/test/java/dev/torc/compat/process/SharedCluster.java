package dev.torc.compat.process;

import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Three nodes for all tests that leave them as they were. The first test that needs them starts them, and they are
 * stopped after the last. Each class begins without keys.
 */
public final class SharedCluster implements BeforeAllCallback, AfterAllCallback {
  private static final ExtensionContext.Namespace SPACE = ExtensionContext.Namespace.create(SharedCluster.class);
  /** None of these tests is about time, and other tests use the machine too. */
  private static final String[] PATIENCE = {"request.timeout=10s", "client.unread-timeout=10m",
      "request.script-timeout=1s"};
  private static volatile Cluster cluster;

  @Override
  public void beforeAll(ExtensionContext context) {
    context.getRoot().getStore(SPACE).computeIfAbsent("cluster", key -> {
      cluster = Cluster.start("shared", 3, PATIENCE);
      return (AutoCloseable) cluster::close;
    });
    try (var node = cluster.connect(0)) {
      Assertions.assertEquals("OK", node.call("FLUSHALL"));
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    if (cluster != null) {
      Budgets.assertZero(cluster.ports());
    }
  }

  public static Cluster get() {
    return cluster;
  }
}
