package dev.torc.client;

import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.TrustOptions;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;

/** The settings of a client. They are immutable: each method returns changed settings. */
public final class TorcOptions {
  private static final Duration LONGEST = Duration.ofDays(365);

  // Only copy() and the method that has called it write these fields.
  Duration timeout = Duration.ofSeconds(10);
  String name = "torc-client";
  String zone = "";
  String user = "";
  String password = "";
  /** Null without TLS. */
  ClientSSLOptions tls;
  int maxOpenRequests = 10_000;
  long maxOpenBytes = 128L << 20;
  boolean isSeedsOnly;
  long cacheBytes;
  Duration cacheAge = Duration.ZERO;
  /** Null without metrics. */
  MeterRegistry registry;

  private TorcOptions() {}

  /** The default settings. */
  public static TorcOptions defaults() {
    return new TorcOptions();
  }

  /** How long a request may take, with all its repetitions. The default is 10 s. */
  public TorcOptions withTimeout(Duration newTimeout) {
    return copy(it -> it.timeout = checked("timeout", newTimeout));
  }

  /** The name in {@code CLIENT LIST}, and the tag {@code client} of the metrics. The default is torc-client. */
  public TorcOptions withName(String newName) {
    if (!newName.matches("[!-~]{1,200}")) {
      throw new IllegalArgumentException(
          "name = " + newName + " is not allowed; allowed: 1 to 200 visible ASCII characters");
    }
    return copy(it -> it.name = newName);
  }

  /** The client prefers replicas with this {@code zone}. */
  public TorcOptions withZone(String newZone) {
    return copy(it -> it.zone = Objects.requireNonNull(newZone, "zone"));
  }

  /** The user for the login. It takes precedence over one in the address. */
  public TorcOptions withUser(String newUser, String newPassword) {
    return copy(it -> {
      it.user = Objects.requireNonNull(newUser, "user");
      it.password = Objects.requireNonNull(newPassword, "password");
    });
  }

  /** All connections use TLS. A node's certificate must name its host, unless the settings say otherwise. */
  public TorcOptions withTls(ClientSSLOptions settings) {
    return copy(it -> it.tls = settings.copy());
  }

  /**
   * All connections use TLS, with the types of the JDK. A node's certificate must name its host.
   *
   * @param trust null for the authorities of the system
   * @param keys null if the client shows no certificate
   */
  public TorcOptions withTls(TrustManagerFactory trust, KeyManagerFactory keys) {
    return withTls(new ClientSSLOptions().setTrustOptions(trust == null ? null : TrustOptions.wrap(trust))
        .setKeyCertOptions(keys == null ? null : KeyCertOptions.wrap(keys)));
  }

  /** Above one of these limits, a request fails at once. The defaults are 10,000 requests and 128 MiB of arguments. */
  public TorcOptions withMaxOpen(int requests, long bytes) {
    return copy(it -> {
      it.maxOpenRequests = (int) positive("requests", requests);
      it.maxOpenBytes = positive("bytes", bytes);
    });
  }

  /** The client uses only the hosts of its address, such as that of a load balancer. */
  public TorcOptions withSeedsOnly() {
    return copy(it -> it.isSeedsOnly = true);
  }

  /**
   * Gives the client a cache for {@link TorcKeys#cached}.
   *
   * @param maxBytes the memory that it may take
   * @param maxAge after this time, a value is read again even if no node has reported a change
   */
  public TorcOptions withNearCache(long maxBytes, Duration maxAge) {
    return copy(it -> {
      it.cacheBytes = positive("maxBytes", maxBytes);
      it.cacheAge = checked("maxAge", maxAge);
    });
  }

  /** The client registers its metrics there. */
  public TorcOptions withMetrics(MeterRegistry newRegistry) {
    return copy(it -> it.registry = Objects.requireNonNull(newRegistry, "registry"));
  }

  private TorcOptions copy(Consumer<TorcOptions> change) {
    var copy = new TorcOptions();
    copy.timeout = timeout;
    copy.name = name;
    copy.zone = zone;
    copy.user = user;
    copy.password = password;
    copy.tls = tls;
    copy.maxOpenRequests = maxOpenRequests;
    copy.maxOpenBytes = maxOpenBytes;
    copy.isSeedsOnly = isSeedsOnly;
    copy.cacheBytes = cacheBytes;
    copy.cacheAge = cacheAge;
    copy.registry = registry;
    change.accept(copy);
    return copy;
  }

  static Duration checked(String what, Duration time) {
    if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException(what + " = " + time + " is not allowed; allowed: 1 ms to 365 days");
    }
    return time;
  }

  private static long positive(String what, long number) {
    if (number < 1) {
      throw new IllegalArgumentException(what + " = " + number + " is not allowed; allowed: 1 and more");
    }
    return number;
  }
}
