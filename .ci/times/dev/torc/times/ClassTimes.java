package dev.torc.times;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Appends the wall and CPU seconds of each test class to target/test-times.txt. Each module compiles it with its tests.
 *
 * <p>
 * The CPU time includes the processes that the tests start. They are sampled, because a detached node outlives its
 * parent, and the system then adds its time to no process of the tests. Classes that run at once in one process get
 * equal shares.
 */
public final class ClassTimes implements BeforeAllCallback, AfterAllCallback {
  private static final Path FILE = Path.of("target", "test-times.txt");
  private static final long SAMPLE_MILLIS = 500;

  private static final Map<ProcessHandle, Long> SEEN_CPU_NANOS = new HashMap<>(Map.of(ProcessHandle.current(), 0L));
  private static final Map<String, Times> RUNNING = new ConcurrentHashMap<>();

  private record Times(long startNanos, long cpuNanos) {}

  static {
    new Timer("class-times", true).schedule(new TimerTask() {
      @Override
      public void run() {
        sample();
      }
    }, SAMPLE_MILLIS, SAMPLE_MILLIS);
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    if (!context.getRequiredTestClass().isMemberClass()) {
      sample();
      RUNNING.put(context.getUniqueId(), new Times(System.nanoTime(), 0));
    }
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    sample();
    var times = RUNNING.remove(context.getUniqueId());
    if (times != null) {
      Files.writeString(FILE, String.format(Locale.ROOT, "%.1f %.1f %s%n", (System.nanoTime() - times.startNanos) / 1e9,
          times.cpuNanos / 1e9, context.getRequiredTestClass().getName()), CREATE, APPEND);
    }
  }

  private static synchronized void sample() {
    ProcessHandle.current().descendants().forEach(process -> SEEN_CPU_NANOS.putIfAbsent(process, 0L));
    SEEN_CPU_NANOS.keySet().removeIf(process -> !process.isAlive());
    long usedNanos = 0;
    for (var seen : SEEN_CPU_NANOS.entrySet()) {
      long nanos = seen.getKey().info().totalCpuDuration().map(time -> time.toNanos()).orElse(seen.getValue());
      usedNanos += nanos - seen.setValue(nanos);
    }
    long shareNanos = usedNanos / Math.max(1, RUNNING.size());
    RUNNING.replaceAll((id, times) -> new Times(times.startNanos, times.cpuNanos + shareNanos));
  }
}
