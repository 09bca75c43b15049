package dev.torc.client;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** The metrics of one client. Without a registry, it counts nothing. */
final class ClientMeters {
  private final MeterRegistry registry;
  private final String name;
  private final AtomicInteger connections = new AtomicInteger();
  private final List<Meter> gauges = new ArrayList<>();
  private final Map<String, Timer> requests = new HashMap<>();
  private final Map<String, Counter> counters = new HashMap<>();

  ClientMeters(TorcOptions options, AtomicInteger openRequests) {
    this.registry = options.registry;
    this.name = options.name;
    if (registry == null) {
      return;
    }
    for (var outcome : List.of("ok", "rejected", "unavailable", "overloaded", "uncertain")) {
      requests.put(outcome, Timer.builder("torc.client.requests").tags("client", name, "outcome", outcome)
          .description("requests, with all their attempts").register(registry));
    }
    counter("retries", "attempts after a refusal or a lost connection");
    counter("hedges", "second reads, because the first was late");
    counter("cache.hits", "reads that the near cache has answered");
    counter("cache.misses", "cached reads that went to a node");
    gauge("open", "requests without an outcome", openRequests);
    gauge("connections", "open connections to nodes", connections);
  }

  private void counter(String what, String description) {
    counters.put(what,
        Counter.builder("torc.client." + what).tag("client", name).description(description).register(registry));
  }

  private void gauge(String what, String description, AtomicInteger value) {
    gauges.add(Gauge.builder("torc.client." + what, value, AtomicInteger::get).tag("client", name)
        .description(description).register(registry));
  }

  /** @param failure null after a success */
  void onEnd(long startNanos, TorcException failure) {
    if (registry != null) {
      requests.get(switch (failure) {
        case null -> "ok";
        case TorcException.Rejected it -> "rejected";
        case TorcException.Unavailable it -> "unavailable";
        case TorcException.Overloaded it -> "overloaded";
        case TorcException.Uncertain it -> "uncertain";
      }).record(System.nanoTime() - startNanos, TimeUnit.NANOSECONDS);
    }
  }

  void onRetry() {
    count("retries");
  }

  void onHedge() {
    count("hedges");
  }

  void onCache(boolean isHit) {
    count(isHit ? "cache.hits" : "cache.misses");
  }

  private void count(String what) {
    if (registry != null) {
      counters.get(what).increment();
    }
  }

  void onConnections(int count) {
    connections.set(count);
  }

  /** A later client with the same name continues the counters, and has its own gauges. */
  void close() {
    gauges.forEach(gauge -> registry.remove(gauge));
  }
}
