package dev.torc.verticles.backup.archive;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A bucket of S3 and the token service STS, on the loopback address. */
final class MockCloud implements AutoCloseable {
  static final String SESSION_KEY = "key-of-the-session";

  final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
  /** The names of the objects that were sent. */
  final List<String> sent = new CopyOnWriteArrayList<>();
  final List<String> authorizations = new CopyOnWriteArrayList<>();
  final List<String> logins = new CopyOnWriteArrayList<>();
  /** The storage class of each object that has another one than the standard. An upload resets it. */
  final Map<String, String> classes = new ConcurrentHashMap<>();
  volatile boolean refusesUploads;
  volatile boolean refusesDeletions;
  volatile int pageSize = 1_000;
  /** Whether a read of this object gets the status 503. */
  volatile Predicate<String> isUnavailable = name -> false;
  /** Whether a read of this object gets the status 403. */
  volatile Predicate<String> isDenied = name -> false;
  /** Whether the body of this object ends before its last byte. */
  volatile Predicate<String> isCut = name -> false;

  private final HttpServer server;

  MockCloud() throws IOException {
    server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/bucket", this::onBucket);
    server.createContext("/", this::onLogin);
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  private void onLogin(HttpExchange exchange) throws IOException {
    logins.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
    answer(exchange, 200,
        "<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>"
            + SESSION_KEY + "</AccessKeyId><SecretAccessKey>mock</SecretAccessKey><SessionToken>mock</SessionToken>"
            + "<Expiration>2100-01-01T00:00:00Z</Expiration></Credentials><AssumedRoleUser>"
            + "<Arn>arn:aws:sts::000000000000:assumed-role/mock/mock</Arn></AssumedRoleUser>"
            + "</AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>");
  }

  private void onBucket(HttpExchange exchange) throws IOException {
    authorizations.add(exchange.getRequestHeaders().getFirst("Authorization"));
    var name = exchange.getRequestURI().getPath().replaceFirst("/bucket/?", "");
    var method = exchange.getRequestMethod();
    if (method.equals("PUT") && refusesUploads) {
      exchange.getRequestBody().readAllBytes();
      // S3 refuses before it asks for the body, and this server cannot. So it drops the reason as the client would.
      answer(exchange, 403, exchange.getRequestHeaders().containsKey("Expect")
          ? ""
          : "<Error><Code>AccessDenied</Code><Message>the policy demands encryption</Message></Error>");
    } else if (method.equals("PUT")) {
      classes.remove(name);
      objects.put(name, exchange.getRequestBody().readAllBytes());
      answer(exchange, 200, "");
    } else if (method.equals("DELETE") && refusesDeletions) {
      answer(exchange, 403, "<Error><Code>AccessDenied</Code></Error>");
    } else if (method.equals("DELETE")) {
      objects.remove(name);
      answer(exchange, 204, "");
    } else if (name.isEmpty()) {
      answer(exchange, 200, listing(exchange.getRequestURI().getQuery()));
    } else if (isUnavailable.test(name)) {
      answer(exchange, 503, "<Error><Code>ServiceUnavailable</Code></Error>");
    } else if (isDenied.test(name)) {
      answer(exchange, 403, "<Error><Code>AccessDenied</Code></Error>");
    } else if (List.of("GLACIER", "DEEP_ARCHIVE", "INTELLIGENT_TIERING").contains(classes.getOrDefault(name, ""))) {
      answer(exchange, 403, "<Error><Code>InvalidObjectState</Code></Error>");
    } else if (isCut.test(name)) {
      exchange.sendResponseHeaders(200, objects.get(name).length);
      exchange.getResponseBody().write(objects.get(name), 0, objects.get(name).length - 1);
      exchange.getResponseBody().flush();
      throw new IOException("the server closes the connection of a handler that fails");
    } else if (objects.containsKey(name)) {
      sent.add(name);
      answer(exchange, 200, objects.get(name));
    } else {
      answer(exchange, 404, "<Error><Code>NoSuchKey</Code></Error>");
    }
  }

  private String listing(String query) {
    var prefix = query.replaceFirst(".*prefix=([^&]*).*", "$1");
    var from = query.contains("token=") ? query.replaceFirst(".*token=([^&]*).*", "$1") : prefix;
    var rest = objects.subMap(from, prefix + "~");
    var next = rest.keySet().stream().skip(pageSize).findFirst()
        .map(it -> "<IsTruncated>true</IsTruncated><NextContinuationToken>" + it + "</NextContinuationToken>");
    return rest.entrySet().stream().limit(pageSize)
        .map(it -> query.contains("delimiter")
            ? "<CommonPrefixes><Prefix>" + it.getKey().replaceFirst("[^/]*$", "") + "</Prefix></CommonPrefixes>"
            : "<Contents><Key>" + it.getKey() + "</Key><Size>" + it.getValue().length
                + "</Size><LastModified>2020-01-01T00:00:00Z</LastModified><StorageClass>"
                + classes.getOrDefault(it.getKey(), "STANDARD") + "</StorageClass></Contents>")
        .distinct().collect(Collectors.joining("", "<ListBucketResult>" + next.orElse(""), "</ListBucketResult>"));
  }

  private static void answer(HttpExchange exchange, int status, String body) throws IOException {
    answer(exchange, status, body.getBytes(StandardCharsets.UTF_8));
  }

  private static void answer(HttpExchange exchange, int status, byte[] body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
