package dev.torc.verticles.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import dev.torc.verticles.OneNode;
import dev.torc.verticles.SharedNode;
import dev.torc.verticles.client.connection.ClientSession;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A command keeps what its connection had at the command's place in the pipeline, however long it waits. */
class PlaceInPipelineTest extends SharedNode {
  private static final String READ_SECRET = "EVAL return(redis.call('get','secret')) 0";

  @BeforeAll
  static void start() {
    node = OneNode.start(directory);
    try (var admin = node.connect()) {
      assertThat(admin.askAll("SET secret hidden", "ACL SETUSER shop on >word ~cart:* +@all")).containsOnly("+OK");
    }
  }

  /** Only commands that run at once, and EXEC, which the next command awaits, may see the present state. */
  @Test
  void noOtherCommandReadsTheTermsFromItsConnection() {
    var readers = new ClassFileImporter().withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
        .importPackages("dev.torc.verticles.client").stream()
        .filter(type -> type.getPackageName().matches(".*\\.client(\\.command|\\.script)?"))
        .flatMap(type -> type.getMethodCallsFromSelf().stream())
        .filter(call -> call.getTargetOwner().isEquivalentTo(ClientSession.class)
            && List.of("identity", "version", "watched", "terms").contains(call.getName()))
        .map(call -> call.getOriginOwner().getName().replaceAll(".*\\.|\\$.*", "") + "." + call.getName());
    assertThat(readers).isNotEmpty()
        .allMatch(reader -> reader.matches("(Connection|Session)Commands\\..*|Transactions\\.terms"));
  }

  @Test
  void aScriptHasTheRightsOfItsSenderBeforeReset() {
    assertThat(client.askAll("AUTH shop word", "SET cart:1 x", READ_SECRET, "RESET").get(2)).startsWith("-")
        .doesNotContain("hidden");
  }

  @Test
  void aTransactionHasTheRightsOfItsSenderBeforeAuth() {
    assertThat(client.askAll("AUTH shop word", "SET cart:1 x", "MULTI", READ_SECRET, "GET cart:1", "EXEC",
        "AUTH default any").get(5)).startsWith("[-").doesNotContain("hidden");
  }

  @Test
  void aTransactionDoesNotLoseRightsToALaterUser() {
    assertThat(client.askAll("SET a 1", "MULTI", "GET secret", "GET a", "EXEC", "AUTH shop word").get(4))
        .isEqualTo("['hidden', '1']");
  }

  @Test
  void whoAmINamesTheUserOfItsPlace() {
    assertThat(client.askAll("AUTH shop word", "SET cart:1 x", "PUBLISH c m", "ACL WHOAMI", "RESET").get(3))
        .isEqualTo("'shop'");
  }

  @Test
  void theRepliesOfProgramsHaveTheVersionOfTheirPlace() {
    assertThat(client.askAll("SET a 1", "EVAL return(nil) 0", "HELLO 3").get(1)).isEqualTo("nil");
    assertThat(client.askAll("SET a 1", "MULTI", "GET none", "GET none", "EXEC", "HELLO 2").get(4))
        .isEqualTo("[null, null]");
  }

  @Test
  void aLaterResetDoesNotTakeTheWatchedKeysFromExec() {
    assertThat(client.askAll("WATCH w", "SET w changed")).containsOnly("+OK");
    assertThat(client.askAll("SET a 1", "MULTI", "SET w 2", "EXEC", "RESET").get(3)).isEqualTo("nil[]");
  }

  @Test
  void aWatchBeforeResetDoesNotOutliveIt() {
    assertThat(client.askAll("WATCH w", "RESET", "SET w 1", "MULTI", "SET w 2", "EXEC").getLast()).isEqualTo("[+OK]");
  }

  @Test
  void anAbortedTransactionEndsTheWatch() {
    assertThat(client.askAll("WATCH w", "MULTI", "NOSUCH", "EXEC", "SET w 1", "MULTI", "SET w 2", "EXEC").getLast())
        .isEqualTo("[+OK]");
  }

  @Test
  void aLevelFromATransactionDoesNotReplaceALaterOne() {
    var replies = client.askAll("SET a 1", "MULTI", "READONLY", "EXEC", "READWRITE", "GET a");
    assertThat(replies.get(3)).isEqualTo("[+OK]");
    assertThat(client.ask("CLIENT INFO")).contains("flags=N");
  }

  /** As redis-server 7.0 answers. */
  @Test
  void confirmationsOfChannelsComeWithoutReplies() {
    client.send("CLIENT REPLY OFF", "SUBSCRIBE c", "PING", "UNSUBSCRIBE", "MULTI", "PSUBSCRIBE p", "EXEC", "RESET",
        "CLIENT REPLY SKIP", "SSUBSCRIBE s", "PING");
    assertThat(client.read(6)).containsExactly("['subscribe', 'c', :1]", "['unsubscribe', 'c', :0]",
        "['psubscribe', 'p', :1]", "+RESET", "['ssubscribe', 's', :1]", "['pong', '']");
  }
}
