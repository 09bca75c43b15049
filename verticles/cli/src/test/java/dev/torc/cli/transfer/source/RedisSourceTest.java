package dev.torc.cli.transfer.source;

import static dev.torc.protocol.resp.RespValue.array;
import static dev.torc.protocol.resp.RespValue.bulk;
import static dev.torc.protocol.resp.RespValue.integer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cli.transfer.context.KeySelection;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.rdb.KeySink;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.security.Authority.Use;
import dev.torc.verticles.security.Certificates;
import dev.torc.verticles.security.ClientTls;
import dev.torc.verticles.security.TestAuthority;
import dev.torc.verticles.time.SystemClock;
import dev.torc.verticles.transfer.TransferException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sources that differ from the Redis of the system tests: hosted services, and later versions. */
@Timeout(60)
class RedisSourceTest {
  private final List<String> found = new ArrayList<>();

  @Test
  void aServerWhoseInfoListsNoDatabasesHasAllItsKeysRead() throws IOException {
    try (var server = new MockSource()) {
      server.on("0 INFO", bulk("run_id:0\r\n")).on("0 SELECT 1", RespValue.OK).on("1 SELECT 0", RespValue.OK);
      withKey(server, 0, "cart", "string").on("0 GET", bulk("milk"));
      withKey(server, 1, "order", "string").on("1 GET", bulk("bread"));
      scan(source(server));
    }
    assertThat(found).containsExactly("0 cart", "1 order");
  }

  @Test
  void aRefusedSelectIsNotTakenForTheLastDatabase() throws IOException {
    try (var server = new MockSource()) {
      server.on("0 INFO", bulk("run_id:0\r\n")).on("0 SELECT", RespValue.error("NOPERM select"));
      assertThatThrownBy(() -> scan(source(server))).hasMessageContainingAll("databases", "NOPERM select");
    }
  }

  @ParameterizedTest
  @CsvSource({"-1, 0 guests", "3600000, members of the set expire", "-2, members of the set expire"})
  void aSetIsReadOnlyIfNoMemberExpires(long leftMillis, String expected) throws IOException {
    try (var server = new MockSource()) {
      withKey(server, 0, "guests", "set").on("0 INFO", bulk("db0:keys=1\r\n")).on("0 SCARD", integer(2))
          .on("0 SSCAN", array(bulk("0"), array(bulk("ann"), bulk("bob"))))
          .on("0 SPTTL guests MEMBERS 2 ann bob", array(integer(-1), integer(leftMillis)));
      scan(source(server));
    }
    assertThat(found).singleElement().asString().startsWith(expected);
  }

  @Test
  void librariesThatCannotBeReadEndTheScanWithAMessage() throws IOException {
    try (var server = new MockSource()) {
      server.on("0 INFO", bulk("db0:keys=1\r\n")).on("0 FUNCTION DUMP", bulk("no payload of any version"));
      assertThatThrownBy(() -> scan(source(server))).isInstanceOf(TransferException.class)
          .hasMessageContaining("FUNCTION DUMP");
    }
  }

  @Test
  void aNodeWithoutClusterMyidIsTrustedAndOneWithAnotherIdIsNot() throws IOException {
    try (var server = new MockSource()) {
      var shard = source(asCluster(server)).shards().getFirst();
      shard.connect().close();
      server.on("0 CLUSTER MYID", bulk("stranger"));
      assertThatThrownBy(shard::connect).hasMessageContaining("is not the node shard");
    }
  }

  @Test
  void aNodeOfTheSlotMapMayShowTheCertificateOfTheGivenHostButNoOther(@TempDir Path files) throws Exception {
    new TestAuthority(files, Instant.ofEpochMilli(SystemClock.wallMillis())).replace("n", List.of("cache.example.org"),
        Use.NODE);
    var context = SSLContext.getInstance("TLS");
    context.init(new KeyManager[] {new Certificates(files.resolve("n.pem"),
        files.resolve("n-key.pem"), Optional.empty()).key()}, null, null);
    var tls = Optional.of(ClientTls.sockets(Optional.of(files.resolve("ca.pem")), Optional.empty(), Optional.empty()));

    try (var server = asCluster(new MockSource(context.getServerSocketFactory()))) {
      Function<String, RedisSource> given = host -> new RedisSource("127.0.0.1", server.port(), List.of(), tls,
          Optional.of(host));
      given.apply("cache.example.org").shards().getFirst().connect().close();
      assertThatThrownBy(given.apply("other.example.org")::shards).hasMessageContaining("TLS has failed");
    }
  }

  @Test
  void aDryRunNamesWhatWillNotMove() throws IOException {
    try (var server = new MockSource()) {
      server.on("0 INFO", bulk("maxmemory:1000\r\nmaxmemory_policy:allkeys-lru\r\ncmdstat_get:calls=9\r\n"
          + "cmdstat_config|get:calls=1\r\ncmdstat_psync:calls=1\r\ncmdstat_FT.SEARCH:calls=3\r\n"))
          .on("0 ACL USERS", array(bulk("default"), bulk("shop")))
          .on("0 CONFIG GET", array(bulk("notify-keyspace-events"), bulk("xE")));
      assertThat(source(server).leftBehind()).satisfiesExactly(
          it -> assertThat(it).contains("allkeys-lru"), it -> assertThat(it).endsWith("notify-keyspace-events xE"),
          it -> assertThat(it).contains("imported: shop."), it -> assertThat(it).endsWith("lacks: FT.SEARCH"));

      server.on("0 INFO", bulk("maxmemory:0\r\nmaxmemory_policy:allkeys-lru\r\ncmdstat_get:calls=9\r\n"))
          .on("0 ACL USERS", RespValue.error("NOPERM acl"))
          .on("0 CONFIG GET", array(bulk("notify-keyspace-events"), bulk("")));
      assertThat(source(server).leftBehind()).singleElement().asString().contains("does not name its users");
    }
  }

  private static MockSource asCluster(MockSource server) {
    return server.on("0 INFO", bulk("redis_mode:cluster\r\n")).on("0 CLUSTER SLOTS",
        array(array(integer(0), integer(16_383), array(bulk("127.0.0.1"), integer(server.port()), bulk("shard")))));
  }

  private static MockSource withKey(MockSource server, int database, String name, String type) {
    return server.on(database + " SCAN", array(bulk("0"), array(bulk(name))))
        .on(database + " PEXPIRETIME", integer(-1)).on(database + " TYPE", RespValue.simple(type));
  }

  private static RedisSource source(MockSource server) {
    return RedisSource.of("redis://127.0.0.1:" + server.port(), null, Optional.empty(), Optional.empty(),
        Optional.empty());
  }

  private void scan(RedisSource source) {
    var sink = new KeySink() {
      @Override
      public void onPart(DumpedPart part) {
        found.add(part.head().database() + " " + part.head().name().text());
      }

      @Override
      public void onUnfit(DumpedPart.Head head, String why) {
        found.add(why);
      }
    };
    new SourceScan(source.shards().getFirst(), 1 << 20, KeySelection.of(List.of(), List.of())).run("", sink,
        new AtomicLong(), place -> {});
  }
}
