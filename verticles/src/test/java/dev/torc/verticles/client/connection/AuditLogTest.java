package dev.torc.verticles.client.connection;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.torc.verticles.OneNode;
import dev.torc.verticles.SharedNode;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class AuditLogTest extends SharedNode {
  private final Logger logger = (Logger) LoggerFactory.getLogger(AuditLog.class);
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
    @Override
    protected void append(ILoggingEvent event) {
      lines.add(event.getFormattedMessage());
    }
  };

  @BeforeAll
  static void start() {
    node = OneNode.start(directory.resolve("node"), Map.of("request.timeout", "30 s", "client.standalone", "yes"));
  }

  @BeforeEach
  void listen() {
    appender.start();
    logger.addAppender(appender);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(appender);
  }

  /** The lines about this test's client, without their time and address. */
  private List<String> logged() {
    var address = " address=127.0.0.1:" + client.localPort() + " ";
    return lines.stream().filter(line -> line.contains(address))
        .map(line -> line.replaceFirst("^time=\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}Z ", "")
            .replace(address, " "))
        .toList();
  }

  private List<String> commands() {
    return logged().stream().map(line -> line.substring(line.indexOf("db="))).toList();
  }

  @Test
  void eachFlushLeavesOneLineWithItsUserAndDatabase() {
    client.ask("ACL SETUSER ann on >hunter2 +@all ~*");
    client.ask("AUTH ann hunter2");
    lines.clear();
    client.askAll("flushall", "SELECT 3", "FlushDb ASYNC", "script flush", "FUNCTION FLUSH");
    assertThat(logged()).containsExactly("user=\"ann\" db=0 command=FLUSHALL",
        "user=\"ann\" db=3 command=FLUSHDB \"ASYNC\"", "user=\"ann\" db=3 command=SCRIPT FLUSH",
        "user=\"ann\" db=3 command=FUNCTION FLUSH");
  }

  @Test
  void aFlushInATransactionLeavesItsLineAtExec() {
    client.askAll("MULTI", "FLUSHALL", "DISCARD", "MULTI", "SET a 1", "SELECT 2", "FLUSHDB");
    assertThat(commands()).isEmpty();
    assertThat(client.ask("EXEC")).isEqualTo("[+OK, +OK, +OK]");
    client.askAll("MULTI", "FLUSHALL", "EXEC");
    assertThat(commands()).containsExactly("db=2 command=FLUSHDB", "db=2 command=FLUSHALL");
  }

  @Test
  void aFlushInAScriptLeavesOneLineUnlessTheScriptFails() {
    assertThat(client.ask("EVAL redis.call('flushall');error('no') 0")).startsWith("-ERR");
    client.ask("EVAL redis.call('select',4);redis.call('flushdb');redis.call('FLUSHDB','SYNC') 0");
    client.askAll("MULTI", "EVAL redis.call('flushdb');error('no') 0", "EVAL redis.call('flushall') 0", "EXEC");
    assertThat(commands()).containsExactly("db=4 command=FLUSHDB (in a script)", "db=0 command=FLUSHALL (in a script)");
  }

  /** The line of a script is written after its commit. */
  @Test
  void theTimeOfALineIsNotAfterThatOfItsCommand() {
    long before = millis(client.ask("TIME"));
    long within = millis(client.ask("EVAL redis.call('flushall');return(redis.call('time')) 0"));
    var line = lines.stream().filter(it -> it.contains(":" + client.localPort() + " ")).findFirst().orElseThrow();
    assertThat(Instant.parse(line.split("[= ]", -1)[1]).toEpochMilli()).isBetween(before - 1_000, within);
  }

  private static long millis(String time) {
    var parts = Pattern.compile("\\d+").matcher(time).results().map(it -> Long.parseLong(it.group())).toList();
    return 1_000 * parts.getFirst() + parts.getLast() / 1_000;
  }

  @Test
  void changesOfUsersLeaveLinesWithoutPasswordsOrHashes() {
    client.askAll("ACL SETUSER bob on >hunter2 #" + "ab".repeat(32), "ACL SETUSER bob hunter2", "ACL DELUSER bob eve",
        "CONFIG SET requirepass correct horse battery", "CONFIG SET REQUIREPASS hunter2",
        "ACL SETUSER default nopass");
    assertThat(commands()).containsExactly("db=0 command=ACL SETUSER \"bob\"", "db=0 command=ACL SETUSER \"bob\"",
        "db=0 command=ACL DELUSER \"bob\" \"eve\"", "db=0 command=CONFIG SET \"requirepass\"",
        "db=0 command=CONFIG SET \"requirepass\"", "db=0 command=ACL SETUSER \"default\"");
  }

  @Test
  void changesOfPoliciesAndMembersLeaveLines() {
    List.of("KV.POLICY SET cart: CONFLICT LATEST", "KV.POLICY DEL cart:", "KV.TOPOLOGY PACE 0", "KV.TOPOLOGY LEAVE n9")
        .forEach(client::ask);
    assertThat(commands()).containsExactly("db=0 command=KV.POLICY SET \"cart:\" \"CONFLICT\" \"LATEST\"",
        "db=0 command=KV.POLICY DEL \"cart:\"", "db=0 command=KV.TOPOLOGY \"PACE\" \"0\"",
        "db=0 command=KV.TOPOLOGY \"LEAVE\" \"n9\"");
  }

  @Test
  void readsOrdinaryWritesAndDeniedCommandsLeaveNoLine() {
    client.ask("ACL SETUSER shop on >pw +@all -flushall ~*");
    lines.clear();
    client.askAll("AUTH shop pw", "SET a 1", "DEL a", "ACL LIST", "KV.POLICY LIST", "KV.TOPOLOGY",
        "KV.TOPOLOGY ACCEPTLOSS", "CONFIG SET slowlog-max-len 7", "FLUSHALL", "EVAL redis.pcall('flushall') 0");
    assertThat(commands()).isEmpty();
  }

  @Test
  void theTextOfAClientIsQuotedAndShortened() {
    client.ask("ACL DELUSER a\"\r\ntime=0 " + "x".repeat(300));
    assertThat(commands()).containsExactly(
        "db=0 command=ACL DELUSER \"a\\\"\\r\\ntime=0\" \"" + "x".repeat(256) + "... (44 more bytes)\"");
  }

  @Test
  void noLevelOfTheLogHidesALine() {
    var level = client.ask("CONFIG GET loglevel").replaceAll(".*'(\\w+)'.*", "$1");
    client.askAll("CONFIG SET loglevel error", "FLUSHALL");
    assertThat(client.ask("CONFIG SET loglevel " + level)).isEqualTo("+OK");
    assertThat(commands()).containsExactly("db=0 command=FLUSHALL");
  }
}
