package dev.torc.verticles.client.meter;

import dev.torc.commands.run.Lookups;
import dev.torc.protocol.command.AclCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.time.SystemClock;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * Commands by name and outcome, and how long they took. Shared by all event loops.
 *
 * <p>
 * {@code torc.calls} has the names that clients type. {@code torc.commands} is older and has the names of operations:
 * INCR and DECR are both {@code add}. Dashboards read it, so its names stay.
 */
public final class CommandMeters {
  private static final Duration[] BUCKETS = {Duration.ofNanos(250_000), Duration.ofMillis(1), Duration.ofMillis(2),
      Duration.ofMillis(5),
      Duration.ofMillis(10), Duration.ofMillis(20), Duration.ofMillis(50), Duration.ofMillis(100),
      Duration.ofMillis(500), Duration.ofSeconds(2)};

  /** Scripts choose their own codes of errors. */
  private static final int MOST_ERROR_CODES = 128;
  private static final int MOST_CODE_LENGTH = 32;

  private record Meter(Timer ok, Timer failed) {}

  /** The calls of one command, by its name in the table. */
  public static final class Calls {
    private final String name;
    private final LongAdder done = new LongAdder();
    private final LongAdder doneNanos = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final LongAdder failedNanos = new LongAdder();
    /** The failed calls that were refused before they ran. */
    private final LongAdder rejected = new LongAdder();
    private final Durations durations = new Durations();

    private Calls(String name) {
      this.name = name;
    }

    /** The name that CLIENT LIST shows: {@code get}, {@code client|list}. */
    public String name() {
      return name;
    }

    private void record(boolean hasFailed, boolean wasRun, long nanos) {
      (hasFailed ? failed : done).increment();
      (hasFailed ? failedNanos : doneNanos).add(nanos);
      if (wasRun) {
        durations.add(nanos);
      } else {
        rejected.increment();
      }
    }

    private CallFigures figures() {
      long notRun = rejected.sum();
      return new CallFigures(done.sum() + failed.sum() - notRun,
          TimeUnit.NANOSECONDS.toMicros(doneNanos.sum() + failedNanos.sum()), notRun, failed.sum() - notRun);
    }
  }

  /** A line of INFO commandstats. */
  public record CallFigures(long calls, long micros, long rejected, long failed) {
    private static final CallFigures NONE = new CallFigures(0, 0, 0, 0);

    private CallFigures since(CallFigures before) {
      return new CallFigures(calls - before.calls, micros - before.micros, rejected - before.rejected,
          failed - before.failed);
    }
  }

  private final LongAdder errors = new LongAdder();
  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();
  private final LongAdder keyspaceHits = new LongAdder();
  private final LongAdder keyspaceMisses = new LongAdder();
  private final HotKeys hotKeys = new HotKeys();
  private final HotKeySession hotKeySession = new HotKeySession(hotKeys);
  private final SlowLog slowLog = new SlowLog();
  private final Traffic traffic = new Traffic();
  private final ProcessFigures process = new ProcessFigures();
  private final Map<String, LongAdder> errorsByCode = new ConcurrentHashMap<>();
  private final MeterRegistry registry;
  private final ClassValue<Meter> byOperation;
  private final Calls unknown;
  private final Map<String, Calls> byName = new ConcurrentHashMap<>();
  private volatile Map<String, CallFigures> atReset = Map.of();
  private volatile Map<String, Long> countersAtReset = Map.of();

  public CommandMeters(MeterRegistry registry) {
    this.registry = registry;
    this.unknown = calls("unknown");
    byOperation = new ClassValue<>() {
      @Override
      protected Meter computeValue(Class<?> type) {
        var family = KvCommand.class.isAssignableFrom(type)
            ? "kv"
            : AclCommand.class.isAssignableFrom(type) ? "acl" : "";
        var name = family + type.getSimpleName().toLowerCase(Locale.ROOT);
        return new Meter(timer(registry, name, "ok"), timer(registry, name, "error"));
      }
    };
    FunctionCounter.builder("torc.gets", hits, LongAdder::sum).tag("result", "hit")
        .description("GETs that found a value").register(registry);
    FunctionCounter.builder("torc.gets", misses, LongAdder::sum).tag("result", "miss")
        .description("GETs that found none").register(registry);
  }

  private static Timer timer(MeterRegistry registry, String operation, String outcome) {
    return Timer.builder("torc.commands").tag("command", operation).tag("outcome", outcome)
        .serviceLevelObjectives(BUCKETS)
        .description("operations by outcome, from being read to being answered").register(registry);
  }

  private Calls calls(String name) {
    var calls = new Calls(name);
    FunctionTimer.builder("torc.calls", calls, of -> of.done.sum(), of -> of.doneNanos.sum(), TimeUnit.NANOSECONDS)
        .tag("command", name).tag("outcome", "ok").description("commands as clients name them").register(registry);
    FunctionTimer.builder("torc.calls", calls, of -> of.failed.sum(), of -> of.failedNanos.sum(), TimeUnit.NANOSECONDS)
        .tag("command", name).tag("outcome", "error").description("commands as clients name them").register(registry);
    return calls;
  }

  public long start() {
    return SystemClock.nanos();
  }

  /** @param spec null if the table has no such command */
  public Calls of(CommandSpec spec) {
    var known = spec == null ? unknown : byName.get(spec.name());
    return known == null ? byName.computeIfAbsent(spec.name(), this::calls) : known;
  }

  /** Returns the nanoseconds that the command has taken. */
  public long record(Calls calls, Command command, RespValue reply, long startNanos) {
    long nanos = SystemClock.nanos() - startNanos;
    var meter = byOperation.get(command.getClass());
    boolean failed = reply instanceof RespValue.Error;
    (failed ? meter.failed() : meter.ok()).record(nanos, TimeUnit.NANOSECONDS);
    calls.record(failed, !(command instanceof Command.Refused), nanos);
    if (reply instanceof RespValue.Error error) {
      errors.increment();
      count(error.text());
    } else if (command instanceof DataCommand.Get) {
      (reply instanceof RespValue.Nil ? misses : hits).increment();
    }
    return nanos;
  }

  /** An error that begins with no word counts as ERR. */
  private void count(String error) {
    int end = 0;
    while (end < Math.min(error.length(), MOST_CODE_LENGTH)
        && (Character.isLetterOrDigit(error.charAt(end)) || error.charAt(end) == '_')) {
      end++;
    }
    var code = end == error.length() || error.charAt(end) == ' ' ? error.substring(0, end) : "";
    code = code.isEmpty() ? "ERR" : code;
    if (errorsByCode.size() < MOST_ERROR_CODES || errorsByCode.containsKey(code)) {
      errorsByCode.computeIfAbsent(code, first -> new LongAdder()).increment();
    }
  }

  /** Since the last {@link #reset}. */
  public Map<String, Long> errorsByCode() {
    var counts = new TreeMap<String, Long>();
    errorsByCode.forEach((code, count) -> counts.put(code, count.sum()));
    return counts;
  }

  /** By the name of the command, since the last {@link #reset}. */
  public Map<String, Durations> durations() {
    var durations = new TreeMap<String, Durations>();
    figures().forEach((name, figures) -> {
      if (figures.calls() > 0) {
        durations.put(name, byName.get(name).durations);
      }
    });
    return durations;
  }

  /** The calls of all commands since the start of the node, by the microseconds that they took at most. */
  public Map<Long, Long> allDurations() {
    var calls = new TreeMap<Long, Long>();
    byName.values().forEach(command -> command.durations.addTo(calls));
    return calls;
  }

  /** By name, since the last {@link #reset}. */
  public Map<String, CallFigures> figures() {
    var before = atReset;
    var figures = new TreeMap<String, CallFigures>();
    byName.forEach((name, calls) -> {
      var since = calls.figures().since(before.getOrDefault(name, CallFigures.NONE));
      if (since.calls() + since.rejected() > 0) {
        figures.put(name, since);
      }
    });
    return figures;
  }

  /** The value of an INFO counter since the last {@link #reset}. */
  public long sinceReset(String name, long count) {
    return count - countersAtReset.getOrDefault(name, 0L);
  }

  /**
   * CONFIG RESETSTAT: INFO counts from here on. Metrics continue, as Prometheus expects.
   *
   * @param counters the present counters of INFO, by name
   */
  public void reset(Map<String, Long> counters) {
    countersAtReset = Map.copyOf(counters);
    var now = new TreeMap<String, CallFigures>();
    byName.forEach((name, calls) -> now.put(name, calls.figures()));
    atReset = now;
    byName.values().forEach(calls -> calls.durations.reset());
    errorsByCode.clear();
  }

  public HotKeySession hotKeySession() {
    return hotKeySession;
  }

  public HotKeys hotKeys() {
    return hotKeys;
  }

  public SlowLog slowLog() {
    return slowLog;
  }

  public Traffic traffic() {
    return traffic;
  }

  public ProcessFigures process() {
    return process;
  }

  public long processed() {
    return Stream.concat(Stream.of(unknown), byName.values().stream())
        .mapToLong(calls -> calls.done.sum() + calls.failed.sum()).sum();
  }

  public long errors() {
    return errors.sum();
  }

  public void add(Lookups lookups) {
    if (!lookups.isEmpty()) {
      keyspaceHits.add(lookups.hits());
      keyspaceMisses.add(lookups.misses());
    }
  }

  /** The keys that reads of any kind have found. */
  public long hits() {
    return keyspaceHits.sum();
  }

  public long misses() {
    return keyspaceMisses.sum();
  }
}
