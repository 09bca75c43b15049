package dev.torc.verticles.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.Holders;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.protocol.Bytes;
import dev.torc.verticles.OneNode;
import dev.torc.verticles.SharedNode;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URLEncoder;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class ConsoleRoutesTest extends SharedNode {
  private static final String HERE = "Host: 127.0.0.1\r\n";

  private record Answer(int status, String head, String body) {
    JsonObject json() {
      assertThat(status).as(body).isEqualTo(200);
      return new JsonObject(body);
    }
  }

  @BeforeAll
  static void start() {
    node = OneNode.start(directory, Map.of("request.timeout", "30 s", "name", "alpha", "users", """
        figures on >pw +info
        shop on >pw %R~cart:* +info +kv.explain +kv.slowlog
        writer on >pw ~* +set"""));
  }

  private static Answer get(String path, String headers) throws IOException {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), node.config().httpPort())) {
      socket.setSoTimeout(60_000);
      socket.getOutputStream()
          .write(("GET " + path + " HTTP/1.1\r\n" + headers + "Connection: close\r\n\r\n").getBytes(UTF_8));
      var parts = new String(socket.getInputStream().readAllBytes(), UTF_8).split("\r\n\r\n", 2);
      return new Answer(Integer.parseInt(parts[0].substring(9, 12)), parts[0], parts[1]);
    }
  }

  private static String as(String user) {
    return HERE + "Authorization: Basic " + Base64.getEncoder().encodeToString((user + ":pw").getBytes(UTF_8)) + "\r\n";
  }

  private static String pathOf(String key) {
    return "/console/key?name=" + URLEncoder.encode(key, UTF_8);
  }

  private static JsonObject latest(String path) throws IOException {
    return get(path, HERE).json().getJsonArray("replicas").getJsonObject(0).getJsonArray("siblings").getJsonObject(0);
  }

  /** Viewers share the answers of the nodes for a second. */
  private static String awaitBody(Callable<Answer> ask, String part) throws Exception {
    long endNanos = System.nanoTime() + 60_000_000_000L;
    var body = ask.call().body();
    while (!body.contains(part)) {
      assertThat(System.nanoTime() - endNanos).as(body).isNegative();
      body = ask.call().body();
    }
    return body;
  }

  @Test
  void thePageAndAllThatItLoadsComeFromTheNode() throws IOException {
    var page = get("/", HERE);
    assertThat(page.head()).contains("text/html", "content-security-policy: default-src 'self'");
    var names = Pattern.compile("(?:\"console|'\\.)/([a-z]+\\.[a-z]+)")
        .matcher(page.body() + get("/console/main.js", HERE).body() + get("/console/charts.js", HERE).body()).results()
        .map(found -> found.group(1)).distinct().toList();
    assertThat(names).contains("uplot.js", "uplot.css", "ring.js");
    for (var name : names) {
      assertThat(get("/console/" + name, HERE).status()).as(name).isEqualTo(200);
    }
    assertThat(get("/console/../reference.conf", HERE).status()).isEqualTo(404);
  }

  @Test
  void theClusterHasItsNodesAndNamesItsRing() throws IOException {
    var cluster = get("/console/cluster", HERE).json();
    var alpha = cluster.getJsonArray("nodes").getJsonObject(0);
    assertThat(alpha.getMap()).containsEntry("name", "alpha").containsEntry("state", "up").containsEntry("address",
        "127.0.0.1:" + node.config().client().port());
    var ring = get("/console/ring", HERE).json();
    assertThat(ring.getString("digest")).isEqualTo(cluster.getString("ring"));
    assertThat(ring.getJsonArray("nodes")).containsExactly(alpha.getString("id"));
    assertThat(ring.getJsonArray("ranges").encode()).isEqualTo("[[0,[0],[]]]");
  }

  @Test
  void aSlotInMotionNamesItsNextOwnerInARingOfManyNodes() {
    var founders = Ring.of(
        IntStream.range(0, 200).mapToObj(i -> new RingMember(new NodeId(i + 1), i, 1, "z" + i % 4, "d")).toList(), 3);
    var owners = founders.preferenceList(0).nodes();
    var next = founders.fallbacks(0).getFirst();
    var moving = new TreeMap<>(Map.of(0, new Holders(List.of(next, owners.get(0), owners.get(1)), 3)));
    var topology = Topology.first(founders).withSlots(new TreeMap<>(), moving, new TreeSet<>(moving.keySet()));
    var ring = ClusterJson.ring(Ring.of(topology, founders));
    assertThat(ring.getJsonArray("nodes")).hasSize(200);
    assertThat(ring.getJsonArray("ranges").getJsonArray(0).toString()).isEqualTo("[0,[%d,%d,%d],[%d]]",
        owners.get(0).value() - 1, owners.get(1).value() - 1, owners.get(2).value() - 1, next.value() - 1);
    assertThat(ring.getJsonArray("ranges").getJsonArray(1).toString()).startsWith("[1,").endsWith(",[]]");
  }

  @Test
  void aKeyShowsItsTypeAndItsValueAsText() throws IOException {
    client.askAll("SET text <b> EX 1000", "HSET hash a 1", "SELECT 2", "SET a\0b x\ny",
        "SET large " + "v".repeat(2_000) + " EX 1000");
    assertThat(latest(pathOf("text")).getMap()).containsEntry("value", "<b>").doesNotContainEntry("ttlMillis", null);
    assertThat(latest(pathOf("hash")).getMap()).containsEntry("type", "hash").containsEntry("value", null);
    assertThat(latest(pathOf("\"a\\x00b\"") + "&db=2").getString("value")).isEqualTo("x\ny");
    assertThat(latest(pathOf("large") + "&db=2").getMap()).containsEntry("type", "string").containsEntry("bytes", 2_000)
        .containsEntry("value", null).doesNotContainEntry("ttlMillis", null);
    assertThat(get(pathOf("large"), HERE).body()).contains("\"siblings\":[]");
  }

  /** The size, and the texts of each row. */
  private static String content(String key, String type) throws IOException {
    var content = get("/console/content?type=" + type + "&name=" + key, HERE).json();
    return content.getLong("size") + " " + content.getJsonArray("rows").stream()
        .map(row -> ((JsonObject) row).getJsonArray("cells").stream().map(JsonObject.class::cast)
            .map(cell -> cell.getString("text") + (cell.getBoolean("isCut") ? "…" : "")).toList())
        .toList();
  }

  @Test
  void aCollectionShowsItsSizeAndItsFirstElements() throws IOException {
    client.askAll("HSET fields f " + "v".repeat(300), "SADD members m", "ZADD scores 2.5 b 1 a",
        "RPUSH items 1 2 3 4 5 6 7 8 9 10 11 12", "XADD entries 1-1 f v");
    assertThat(content("fields", "hash")).isEqualTo("1 [[f, " + "v".repeat(256) + "…]]");
    assertThat(content("members", "set")).isEqualTo("1 [[m]]");
    assertThat(content("scores", "zset")).isEqualTo("2 [[a, 1], [b, 2.5]]");
    assertThat(content("items", "list")).isEqualTo("12 [[1], [2], [3], [4], [5], [6], [7], [8], [9], [10]]");
    assertThat(content("entries", "stream")).isEqualTo("1 [[1-1, f, v]]");
    assertThat(get("/console/content?type=hash&name=items", HERE).body()).startsWith("WRONGTYPE");
    assertThat(get("/console/content?type=other&name=items", HERE).body()).contains("cannot show the content");
  }

  @Test
  void aLargeStringShowsItsBeginning() throws IOException {
    client.askAll("SET whole " + "w".repeat(100_000), "SET segments " + "s".repeat(2_000),
        "SETRANGE segments 999999 x");
    assertThat(content("whole", "string")).isEqualTo("100000 [[" + "w".repeat(1_024) + "…]]");
    assertThat(content("segments", "string")).isEqualTo("1000000 [[" + "s".repeat(1_024) + "…]]");
  }

  @Test
  void aDocumentShowsItsSizeAndTheBeginningOfItsText() throws IOException {
    client.askAll("JSON.SET document $ [" + "1,".repeat(50_000) + "1]");
    assertThat(latest(pathOf("document")).getMap()).containsEntry("type", "ReJSON-RL").containsEntry("value", null);
    assertThat(content("document", "ReJSON-RL")).isEqualTo("100003 [[[" + "1,".repeat(511) + "1…]]");
  }

  @Test
  void theContentOfAStrongPrefixIsShownToo() throws IOException {
    assertThat(client.askAll("KV.POLICY SET strong: MODE STRONG", "HSET strong:1 f v")).containsExactly("+OK", ":1");
    assertThat(content("strong:1", "hash")).isEqualTo("1 [[f, v]]");
  }

  @Test
  void elementsThatAreTooLargeToReadLeaveTheSize() throws IOException {
    for (int i = 0; i < 5; i++) {
      client.ask("RPUSH huge " + "x".repeat(8 << 20));
    }
    var content = get("/console/content?type=list&name=huge", HERE).json();
    assertThat(content.getLong("size")).isEqualTo(5);
    assertThat(content.getString("error")).contains("the console reads at most");
  }

  @Test
  void aTextKeepsItsAccentsBesideOtherBytesAndAtItsCut() {
    var text = Bytes.of("Zoë\nKäse".getBytes(UTF_8));
    assertThat(ShownText.ofValue(text)).isEqualTo("Zoë\nKäse");
    assertThat(ShownText.of(text)).isEqualTo("\"Zoë\\nKäse\"");
    assertThat(ShownText.ofValue(text.slice(0, 7))).isEqualTo("\"Zoë\\nK\\xc3\"");
    assertThat(ShownText.ofValue(ShownText.beginning(text, 7))).isEqualTo("Zoë\nK");
  }

  @Test
  void whatIsShownOfAKeyFindsThatKey() {
    var random = new SplittableRandom(1);
    for (int i = 0; i < 1_000; i++) {
      var key = new byte[random.nextInt(12)];
      random.nextBytes(key);
      assertThat(ShownText.parse(ShownText.of(Bytes.of(key)))).contains(Bytes.of(key));
    }
    for (var text : List.of("plain", "Käse 日本", "", " blank", "\"quoted\"", "a\0b", "a\\x00", "" + (char) 0x202E)) {
      var key = Bytes.of(text.getBytes(UTF_8));
      assertThat(ShownText.parse(ShownText.of(key))).contains(key);
    }
    assertThat(ShownText.of(Bytes.of("Käse".getBytes(UTF_8)))).isEqualTo("Käse");
    assertThat(ShownText.of(Bytes.of(new byte[] {'a', -1}))).isEqualTo("\"a\\xff\"");
  }

  @Test
  void aBadQuestionGetsItsReason() throws IOException {
    var reasons = Map.of("/console/key", "name must be a key", pathOf("\"open"), "name must be a key",
        pathOf("k") + "&db=16", "from 0 to 15", pathOf("k".repeat(1_025)), "client.max-key allows 1024",
        "/console/key?name=%zz", "two hexadecimal digits");
    for (var reason : reasons.entrySet()) {
      var answer = get(reason.getKey(), HERE);
      assertThat(answer.status()).isEqualTo(400);
      assertThat(answer.body()).contains(reason.getValue());
    }
  }

  @Test
  void aUserSeesOnlyWhatItsCommandsWouldShow() throws Exception {
    client.askAll("CONFIG SET slowlog-log-slower-than 0", "SET salary 9", "SET cart:1 milk");
    client.ask("CONFIG SET slowlog-log-slower-than -1");
    assertThat(awaitBody(() -> get("/console/slow", as("shop")), "SET cart:1 milk")).contains("SET (redacted)")
        .doesNotContain("salary");
    assertThat(get(pathOf("cart:1"), as("shop")).body()).contains("milk");
    assertThat(List.of(get(pathOf("salary"), as("shop")), get(pathOf("cart:1"), as("figures")),
        get("/console/content?type=string&name=cart:1", as("shop")),
        get("/console/slow", as("figures")), get("/console/cluster", as("writer")))).extracting(Answer::status)
        .containsOnly(403);
    assertThat(get("/console/ring", as("stranger")).status()).isEqualTo(401);
    assertThat(get("/console/ring", as("stranger") + "X-Requested-With: fetch\r\n").head()).contains(" 401 ")
        .doesNotContain("www-authenticate");
  }

  @Test
  void hotKeysAreShownOnlyToUsersThatMayReadThem() throws Exception {
    var hot = node.state().meters().hotKeys();
    assertThat(awaitBody(() -> {
      List.of("bonus", "bonus", "cart:2", "cart:2").forEach(key -> hot.add(0, Bytes.of(key), SystemClock.wallMillis()));
      return get("/console/cluster", as("shop"));
    }, "cart:2")).doesNotContain("bonus", "\"hiddenHotKeys\":0");
    assertThat(get("/console/cluster", "Host: shop.example\r\n").json().getJsonArray("hotKeys")).isEmpty();
  }

  @Test
  void withoutAPasswordNoKeyIsShownUnderAForeignHostName() throws IOException {
    for (var path : List.of(pathOf("k"), "/console/slow", "/console/content?type=set&name=k")) {
      assertThat(get(path, "Host: shop.example:8001\r\n").status()).isEqualTo(403);
      assertThat(get(path, "Host: localhost:8001\r\n").status()).isEqualTo(200);
      assertThat(get(path, "Host: [::1]:8001\r\n").status()).isEqualTo(200);
    }
  }

  @Test
  void theFiguresOfANodeReachAnotherOneUnchanged() {
    client.ask("PING");
    var figures = NodeFigures.of(node.state());
    assertThat(figures.durations()).isNotEmpty();
    assertThat(NodeFigures.decode(figures.encoded())).isEqualTo(figures);
    var ofFormatSix = new NodeFigures(figures.node(), 1, 2, 3, 4, 5, 6, 7, List.of(), List.of(), List.of("text"), 8,
        List.of(), Optional.empty());
    assertThat(NodeFigures.decode(ofFormatSix.encoded())).isEqualTo(ofFormatSix);
  }
}
