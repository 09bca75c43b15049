package dev.torc.compat.process;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The nodes of this class have the threads of eight cores on any machine: four event loops and two shards. With the one
 * loop and one shard of two cores, a fault never meets a race between them.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(OnEightCores.Cores.class)
public @interface OnEightCores {

  /** A process runs one class at a time. */
  final class Cores implements BeforeAllCallback, AfterAllCallback {
    private static volatile boolean areEight;

    /** The options of Java for a node. {@code -Dnodes.cores} overrides the annotation, and applies to all classes. */
    static String options() {
      int cores = Integer.getInteger("nodes.cores", areEight ? 8 : 0);
      // A collection waits for each of its threads, so the collector gets only the cores that exist.
      return cores == 0
          ? ""
          : " -XX:ActiveProcessorCount=" + cores + " -XX:ParallelGCThreads="
              + Math.min(cores, Runtime.getRuntime().availableProcessors());
    }

    @Override
    public void beforeAll(ExtensionContext context) {
      areEight = true;
    }

    @Override
    public void afterAll(ExtensionContext context) {
      areEight = false;
    }
  }
}
