package dev.torc.cli.transfer.context;

import dev.torc.protocol.rdb.DumpedPart;
import java.io.PrintWriter;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** What an import or an export prints: its progress, and each key that is missing. Any thread may use it. */
public final class TransferReport implements AutoCloseable {
  private static final int INCOMPLETE = 2;
  private static final int EACH_SECONDS = 2;
  /** The time left follows the speed of so many lines. */
  private static final int RECENT_LINES = 10;
  private static final int MOST_REMEMBERED = 10_000;

  private final PrintWriter out;
  private final PrintWriter err;
  private final ScheduledExecutorService timer = Executors
      .newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());
  private final Set<String> printed = new HashSet<>();
  private Consumer<String> keeper = line -> {};
  private Supplier<String> progress = () -> "";
  private long problems;

  @SuppressWarnings("FutureReturnValueIgnored")
  public TransferReport(PrintWriter out, PrintWriter err) {
    this.out = out;
    this.err = err;
    timer.scheduleWithFixedDelay(this::printProgress, EACH_SECONDS, EACH_SECONDS, TimeUnit.SECONDS);
  }

  /** Begins a step, and returns the counter of its progress. */
  public AtomicLong begin(String step, String unit, long total) {
    var done = new AtomicLong();
    var recent = new ArrayDeque<>(List.of(0L));
    show(() -> {
      long now = Math.max(0, done.get());
      long perSecond = (now - recent.getFirst()) / ((long) recent.size() * EACH_SECONDS);
      recent.add(now);
      if (recent.size() > RECENT_LINES) {
        recent.remove();
      }
      return text("%s: %,d%s %s, %,d a second", step, now, total < 0 ? "" : text(" of %,d", total), unit, perSecond)
          + (perSecond == 0 || now > total ? "" : ", " + time((total - now) / perSecond + 1) + " left");
    });
    return done;
  }

  private static String time(long seconds) {
    return seconds < 120 ? seconds + " s" : seconds / 60 + " minutes";
  }

  /** @param line is printed again and again, unless it is empty */
  public synchronized void show(Supplier<String> line) {
    progress = line;
  }

  private synchronized void printProgress() {
    var line = progress.get();
    if (!line.isEmpty()) {
      say("%s", line);
    }
  }

  @SuppressWarnings("AnnotateFormatMethod")
  public static String text(String format, Object... values) {
    return String.format(Locale.ROOT, format, values);
  }

  public synchronized void say(String format, Object... values) {
    out.println(text(format, values));
    out.flush();
  }

  /** Ends the step with its result. */
  public synchronized void end(String format, Object... values) {
    show(() -> "");
    say(format, values);
  }

  /** Prints the line once. It does not change the exit code. */
  public synchronized void warn(String line) {
    print(line);
  }

  public void skip(DumpedPart.Head key, String why) {
    problem("skipped " + key + ": " + why);
  }

  /** Something is missing or different. */
  public synchronized void problem(String line) {
    if (print(line)) {
      problems++;
      keeper.accept(line);
    }
  }

  /** @param lines gets each further problem */
  synchronized void keepProblems(Consumer<String> lines) {
    keeper = lines;
  }

  private boolean print(String line) {
    boolean isNew = printed.size() < MOST_REMEMBERED ? printed.add(line) : !printed.contains(line);
    if (isNew) {
      err.println("torc: " + line);
      err.flush();
    }
    return isNew;
  }

  public synchronized long problems() {
    return problems;
  }

  public int exitCode() {
    return problems() == 0 ? 0 : INCOMPLETE;
  }

  @Override
  public void close() {
    show(() -> "");
    timer.shutdownNow();
  }
}
