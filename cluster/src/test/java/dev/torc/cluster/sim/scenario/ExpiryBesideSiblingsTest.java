package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.sim.cluster.SimConnection;
import dev.torc.cluster.sim.cluster.SimReply;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that write no new value, on keys and fields with siblings. A star marks a sibling that has an expiry. */
class ExpiryBesideSiblingsTest {
  private static final Pattern SIBLING = Pattern.compile("value \\$\\d+ (\\S+) \\$3 ttl :(-?\\d+)");
  private static final int APART = 2;

  /** Each is a key or a field, with the commands that set and remove its expiry. */
  enum Cart {
    KEY("", "PEXPIRE a %d", "PERSIST a"),
    READ_KEY("", "GETEX a PX %d", "GETEX a PERSIST"),
    FIELD(" FIELD f", "HPEXPIRE a %d FIELDS 1 f", "HPERSIST a FIELDS 1 f"),
    READ_FIELD(" FIELD f", "HGETEX a PX %d FIELDS 1 f", "HGETEX a PERSIST FIELDS 1 f");

    final String field;
    final String expire;
    final String persist;

    Cart(String field, String expire, String persist) {
      this.field = field;
      this.expire = expire;
      this.persist = persist;
    }
  }

  private Schedule test;
  private Cart cart = Cart.KEY;
  /** The context of the cart before its first write. */
  private String empty;

  @BeforeEach
  void begin() {
    test = new Schedule().begin(3, false, "a", "b", SimConnection.COUNTED + "a").withQuickDisks();
  }

  @ParameterizedTest
  @EnumSource
  void allSiblingsStayAndAnEarlierContextSupersedesThem(Cart kind) {
    fill(kind, "milk", "bread");
    var earlier = context();
    expire(900_000);
    assertThat(siblings()).containsExactly("bread*", "milk*");
    call(1, cart.persist);
    assertThat(siblings()).containsExactly("bread", "milk");
    expire(900_000);

    write(1, "both", earlier, "QUORUM");
    assertThat(siblings()).containsExactly("both");
  }

  @ParameterizedTest
  @EnumSource
  void anEarlierContextSupersedesASingleValue(Cart kind) {
    fill(kind);
    call(0, cart.field.isEmpty() ? "SET a milk" : "HSET a f milk");
    var earlier = context();
    expire(900_000);
    write(1, "more", earlier, "QUORUM");
    assertThat(siblings()).containsExactly("more");
  }

  @ParameterizedTest
  @EnumSource(names = {"KEY", "FIELD"})
  void aWriteWithTheEarlierContextSupersedesThemAcrossAPartition(Cart kind) {
    fill(kind, "milk", "bread");
    var earlier = context();
    partition();
    write(APART, "both", earlier, "ONE");
    expire(900_000);
    heal();
    assertThat(siblings()).containsExactly("both");
  }

  @ParameterizedTest
  @EnumSource(names = {"KEY", "FIELD"})
  void anUnseenSiblingOutlivesTheOthers(Cart kind) {
    fill(kind);
    partition();
    write(APART, "eggs", empty, "ONE");
    test.pass(2_000);
    write(0, "milk", empty, "QUORUM");
    expire(20_000);
    heal();
    assertThat(siblings()).containsExactly("milk*", "eggs");

    test.pass(20_000);
    expire(900_000);
    assertThat(siblings()).containsExactly(cart == Cart.KEY ? "eggs" : "eggs*");
  }

  /** The sweep of that replica has replaced the values by tombstones. */
  @ParameterizedTest
  @EnumSource(names = {"KEY", "FIELD"})
  void valuesReturnToAReplicaThatHasMissedTheLaterExpiry(Cart kind) {
    fill(kind, "milk", "bread");
    expire(6_000);
    test.pass(100);
    partition();
    expire(900_000);
    test.pass(6_000);
    var apart = test.cluster.node(APART);
    apart.disk().store().sweepExpired(10, apart.moment());
    assertThat(call(APART, "KV.GET a" + cart.field + " LEVEL ONE")).doesNotContain("milk", "bread");
    heal();
    assertThat(siblings()).containsExactly("bread*", "milk*");
    assertThat(siblings(call(APART, "KV.GET a" + cart.field + " LEVEL ONE"))).containsExactly("bread*", "milk*");
  }

  @Test
  void allSiblingsExpireTogether() {
    fill(Cart.KEY, "milk", "bread");
    expire(1_000);
    test.pass(3_000);
    assertThat(call(0, "PERSIST a")).isEqualTo(":0");
    assertThat(siblings()).isEmpty();
  }

  @Test
  void aSiblingThatHasExpiredDoesNotReturn() {
    fill(Cart.KEY);
    call(0, "KV.SET a milk PX 100 CONTEXT " + empty);
    write(0, "bread", empty, "ALL");
    test.pass(2_000);
    expire(900_000);
    assertThat(siblings()).containsExactly("bread*");
  }

  @Test
  void aScriptAndABatchOfSeveralCommandsKeepThemToo() {
    fill(Cart.KEY, "milk", "bread");
    test.send(0, "EXPIRE a 900", "PERSIST a", "EVAL call 1 a EXPIRE a 900", "GET a").reply();
    assertThat(siblings()).containsExactly("bread*", "milk*");
    test.send(0, "PERSIST a", "APPEND a s", "EXPIRE a 900").reply();
    assertThat(siblings()).containsExactly("breads*");
  }

  @ParameterizedTest
  @ValueSource(strings = {"DEL a", "MULTI; DEL a; EXEC"})
  void aDeletionRemovesTheSiblingsOfAnExpiredValue(String commands) {
    fill(Cart.KEY, "milk");
    write(0, "bread PX 300", empty, "ALL");
    test.pass(400);
    assertThat(siblings()).containsExactly("milk");
    test.call(test.connect(1), commands.split("; "));
    assertThat(siblings()).isEmpty();
  }

  @Test
  void aSwapFailsAfterAChangeOfTheExpiry() {
    fill(Cart.KEY, "milk");
    var earlier = context();
    expire(900_000);
    assertThat(call(1, "KV.CAS a " + earlier + " more")).contains("swapped :0");
    assertThat(call(1, "KV.CAS a " + context() + " more")).contains("swapped :1");
  }

  @Test
  void aStringInSegmentsKeepsItsSiblingAndItsContext() {
    test.cluster.useSegments();
    fill(Cart.KEY);
    partition();
    write(APART, "eggs", empty, "ONE");
    test.pass(2_000);
    test.call(test.connect(0), "SET a aaaaaaaa", "SETRANGE a 0 b");
    heal();
    var before = siblings();
    var earlier = context();
    expire(900_000);
    assertThat(siblings()).hasSize(2).isEqualTo(before.stream().map(it -> it + "*").toList());
    write(1, "both", earlier, "QUORUM");
    assertThat(siblings()).containsExactly("both");
  }

  @Test
  void anUnseenSiblingOutlivesAStringInSegments() {
    test.cluster.useSegments();
    fill(Cart.KEY);
    partition();
    write(APART, "eggs", empty, "ONE");
    test.pass(2_000);
    test.call(test.connect(0), "SET a aaaaaaaa", "SETRANGE a 0 b", "PEXPIRE a 10000");
    heal();
    assertThat(siblings()).containsExactly("baaaaaaa*", "eggs");

    test.pass(10_000);
    assertThat(call(0, "PERSIST a")).isEqualTo(":0");
    assertThat(siblings()).containsExactly("eggs");
    assertThat(test.call(test.connect(0), "SETRANGE a 7 c", "BITCOUNT a 0 6")).containsExactly(":8", ":0");
  }

  @ParameterizedTest
  @CsvSource({"RENAME a b, 0", "RENAMENX a b, 0", "COPY a b, 2"})
  void aCopyHasAllSiblings(String command, int left) {
    fill(Cart.KEY, "milk", "bread");
    expire(900_000);
    call(1, command);
    assertThat(siblings(call(0, "KV.GET b LEVEL ALL"))).containsExactly("bread*", "milk*");
    assertThat(call(0, "GET b")).endsWith("bread");
    assertThat(siblings()).hasSize(left);
  }

  /** The increment supersedes the value that it has seen. */
  @ParameterizedTest
  @ValueSource(strings = {"SET %s 5", "INCRBY %s 5"})
  void theExpiryOfACounterHoldsBesideAnIncrement(String first) {
    var key = SimConnection.COUNTED + "a";
    call(0, first.formatted(key));
    test.pass(500);
    partition();
    assertThat(call(0, "EXPIRE " + key + " 900")).isEqualTo(":1");
    assertThat(test.call(test.connect(APART).at(Level.ONE, Level.ONE), "INCR " + key)).containsExactly(":6");
    heal();
    assertThat(siblings(call(0, "KV.GET " + key + " LEVEL ALL"))).containsExactly("6*");
  }

  @ParameterizedTest
  @EnumSource
  void besideFormatSixTheyStayInTheOldForm(Cart kind) {
    test.cluster.nodes().forEach(node -> node.coordinators().forEach(loop -> loop.onFormat(Format.SIXTH)));
    fill(kind, "milk", "bread");
    expire(900_000);
    assertThat(siblings()).containsExactly("bread*", "milk*");
    call(1, cart.persist);
    assertThat(siblings()).containsExactly("bread", "milk");
    assertThat(test.cluster.node(0).disk().store().records().values()).isNotEmpty()
        .allMatch(record -> record.siblings().stream().allMatch(it -> it.expiryHlc() == Sibling.AS_WRITTEN));
  }

  private void fill(Cart kind, String... values) {
    cart = kind;
    empty = context();
    for (var value : values) {
      write(0, value, empty, "ALL");
    }
  }

  private void write(int node, String value, String context, String level) {
    assertThat(call(node, "KV.SET a " + value + cart.field + " CONTEXT " + context + " LEVEL " + level))
        .contains("context");
  }

  private void expire(long millis) {
    assertThat(call(0, cart.expire.formatted(millis))).doesNotStartWith("-");
  }

  private void partition() {
    test.part(APART, 0);
    test.part(APART, 1);
    test.pass(2_000);
  }

  private void heal() {
    for (int other = 0; other < APART; other++) {
      test.cluster.network().mend(APART, other);
      test.cluster.network().mend(other, APART);
    }
    test.pass(5_000);
  }

  private String call(int node, String line) {
    return test.call(test.connect(node), line).getFirst();
  }

  private String read() {
    return call(1, "KV.GET a" + cart.field + " LEVEL ALL");
  }

  private String context() {
    var words = new SimReply(read()).strings();
    return words.get(words.indexOf("context") + 1);
  }

  /** The values, the latest first. */
  private List<String> siblings() {
    return siblings(read());
  }

  private static List<String> siblings(String reply) {
    assertThat(reply).contains("siblings");
    return SIBLING.matcher(reply).results().map(it -> it.group(1) + (it.group(2).equals("-1") ? "" : "*")).toList();
  }
}
