package dev.torc.verticles.client.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.Ring;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.AclCommand;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.OneNode;
import dev.torc.verticles.SharedNode;
import dev.torc.verticles.StateFixture;
import dev.torc.verticles.gossip.ClusterView;
import dev.torc.verticles.gossip.SharedView;
import dev.torc.verticles.security.ClusterKey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AclCommandsTest extends SharedNode {
  private static final String PASSWORD = "correct-horse";

  @BeforeAll
  static void start() {
    node = OneNode.start(directory, Map.of("requirepass", PASSWORD, "users", "user eve on >eve ~eve* +@all -@admin"));
  }

  @BeforeEach
  void login() {
    assertThat(client.ask("AUTH " + PASSWORD)).isEqualTo("+OK");
  }

  @Test
  void aClientThatHasNotLoggedInMayDoNothingElse() {
    try (var stranger = node.connect()) {
      assertThat(
          stranger.askAll("PING", "GET a", "MULTI", "CONFIG GET *", "KV.GET a", "FOO", "AUTH " + PASSWORD, "PING"))
          .containsExactly("-NOAUTH Authentication required.", "-NOAUTH Authentication required.",
              "-NOAUTH Authentication required.", "-NOAUTH Authentication required.",
              "-NOAUTH Authentication required.", "-ERR unknown command 'FOO', with args beginning with: ", "+OK",
              "+PONG");
    }
  }

  @Test
  void aClientThatHasNotLoggedInMaySendOnlySmallCommands() {
    try (var stranger = node.connect()) {
      assertThat(stranger.refusal("*11\r\n")).isEqualTo("-ERR Protocol error: unauthenticated multibulk length");
    }
    try (var stranger = node.connect()) {
      assertThat(stranger.refusal("*2\r\n$4\r\nAUTH\r\n$16385\r\n"))
          .isEqualTo("-ERR Protocol error: unauthenticated bulk length");
    }
    assertThat(client.ask("ECHO " + "x".repeat(20_000))).hasSize(20_002);
  }

  @Test
  void aUserThatIsDeletedOrOffLosesItsConnectionsAndOthersKeepTheirs() {
    client.ask("ACL SETUSER bob on >b ~b* +@all");
    client.ask("ACL SETUSER cid on >c ~c* +@all");
    try (var bob = node.connect(); var cid = node.connect(); var eve = node.connect()) {
      assertThat(bob.ask("AUTH bob b")).isEqualTo("+OK");
      assertThat(cid.ask("HELLO 3 AUTH cid c")).startsWith("{'server'");
      assertThat(eve.ask("AUTH eve eve")).isEqualTo("+OK");
      assertThat(client.ask("ACL DELUSER bob nosuch")).isEqualTo(":1");
      assertThat(client.ask("ACL SETUSER cid off")).isEqualTo("+OK");
      assertThat(bob.isAtEnd()).isTrue();
      assertThat(cid.isAtEnd()).isTrue();
      assertThat(eve.ask("ACL WHOAMI")).isEqualTo("'eve'");
    }
  }

  @Test
  void aUserThatSwitchesItselfOffGetsTheAnswerBeforeTheConnectionEnds() {
    client.ask("ACL SETUSER dan on >d +@all");
    try (var dan = node.connect()) {
      assertThat(dan.askAll("AUTH dan d", "ACL DELUSER dan")).containsExactly("+OK", ":1");
      assertThat(dan.isAtEnd()).isTrue();
    }
  }

  @Test
  void newRulesHoldForOpenConnections() {
    client.ask("ACL SETUSER fay on >f ~f* +get");
    try (var fay = node.connect()) {
      assertThat(fay.askAll("AUTH fay f", "GET f1", "GET g1", "SET f1 1")).containsExactly("+OK", "nil",
          "-NOPERM this user has no permissions to access one of the keys used as arguments",
          "-NOPERM this user has no permissions to run the 'set' command");
      assertThat(client.ask("ACL SETUSER fay +set ~g*")).isEqualTo("+OK");
      assertThat(fay.askAll("GET g1", "SET f1 1")).containsExactly("nil", "+OK");
    }
  }

  @ParameterizedTest
  @CsvSource({"DELUSER joe, nil", "SETUSER joe off, nil", "SETUSER joe resetkeys, -NOPERM",
      "SETUSER joe -blpop, -NOPERM"})
  void aBlockedClientThatLosesItsRightsTakesNoElement(String change, String reply) {
    client.ask("ACL SETUSER joe reset on >j ~jobs +@all");
    try (var joe = node.connect()) {
      joe.ask("AUTH joe j");
      joe.send("BLPOP jobs 0");
      node.awaitBlocked(1);
      client.ask("ACL " + change);
      assertThat(joe.read()).startsWith(reply);
      assertThat(client.askAll("RPUSH jobs one", "LPOP jobs")).containsExactly(":1", "'one'");
    }
  }

  @Test
  void rightsAreCheckedAgainWhenATransactionRuns() {
    client.ask("ACL SETUSER hal on >h ~h* +@all");
    try (var hal = node.connect()) {
      hal.askAll("AUTH hal h", "MULTI", "SET h1 1", "APPEND h1 2", "GET h1");
      client.ask("ACL SETUSER hal -set");
      assertThat(hal.ask("EXEC")).isEqualTo("[-NOPERM ACLs rules changed between the moment the transaction was "
          + "accumulated and the EXEC call. This command is no longer allowed for the following reason: no permission "
          + "to execute the command or subcommand, :1, '2']");
      assertThat(client.ask("ACL LOG 1")).contains("'context', 'multi', 'object', 'set', 'username', 'hal'");
      hal.askAll("MULTI", "GET h1");
      client.ask("ACL SETUSER hal resetkeys");
      assertThat(hal.ask("EXEC")).startsWith("[-NOPERM ").endsWith(": no permission to touch the specified keys]");
    }
  }

  @Test
  void aPipelinedLoginWaitsForTheUserOfATransaction() {
    client.send("MULTI", "SET m 1", "ACL SETUSER ida on >i +@all", "EXEC", "AUTH ida i", "ACL WHOAMI");
    assertThat(client.read(6)).endsWith("[+OK, +OK]", "+OK", "'ida'");
  }

  @Test
  void anotherPasswordConcernsOnlyLaterClients() {
    assertThat(client.ask("CONFIG SET requirepass other maxclients 5000")).isEqualTo("+OK");
    assertThat(client.ask("CONFIG GET requirepass")).isEqualTo("['requirepass', '(hidden)']");
    try (var later = node.connect()) {
      assertThat(later.ask("AUTH " + PASSWORD))
          .isEqualTo("-WRONGPASS invalid username-password pair or user is disabled.");
      assertThat(later.ask("AUTH other")).isEqualTo("+OK");
      assertThat(later.ask("CONFIG GET maxclients")).isEqualTo("['maxclients', '5000']");
    }
    assertThat(client.ask("CONFIG SET requirepass " + PASSWORD)).isEqualTo("+OK");
  }

  @Test
  void aPipelinedLoginWaitsForTheUser() {
    client.send("ACL SETUSER gus on >g +@all", "AUTH gus g", "ACL WHOAMI", "ACL SETUSER gus >h", "AUTH gus h");
    assertThat(client.read(5)).containsExactly("+OK", "+OK", "'gus'", "+OK", "+OK");
  }

  @Test
  void aResetConnectionHasToLogInAgain() {
    assertThat(client.askAll("RESET", "PING")).containsExactly("+RESET", "-NOAUTH Authentication required.");
  }

  @Test
  void clientsAreListedAndKilledByTheirUser() {
    try (var eve = node.connect()) {
      eve.ask("AUTH eve eve");
      assertThat(client.ask("CLIENT LIST")).contains("user=eve ", "user=default ");
      assertThat(client.ask("CLIENT KILL USER nosuch")).isEqualTo("-ERR No such user 'nosuch'");
      assertThat(client.ask("CLIENT KILL USER eve")).isEqualTo(":1");
      assertThat(eve.isAtEnd()).isTrue();
    }
  }

  @Test
  void whatWasRefusedIsLoggedOnce() {
    client.ask("ACL LOG RESET");
    try (var eve = node.connect()) {
      eve.askAll("AUTH eve wrong", "AUTH eve eve", "GET a", "GET a", "CONFIG GET port");
    }
    assertThat(client.ask("ACL LOG")).matches("\\[\\['count', :1, 'reason', 'command', .* 'object', 'config\\|get', "
        + "'username', 'eve', .*\\['count', :2, 'reason', 'key', .* 'object', 'a', .*"
        + "\\['count', :1, 'reason', 'auth', .* 'object', 'AUTH', 'username', 'eve', .*");
    assertThat(client.ask("INFO stats")).containsPattern("acl_access_denied_auth:[1-9]")
        .containsPattern("acl_access_denied_key:[1-9]");
  }

  @Test
  void usersCannotChangeWhileTheClusterIsForming(@TempDir Path data) {
    try (var fixture = new StateFixture(data)) {
      var formed = fixture.state.view();
      var forming = new ClusterView(formed.self(), formed.members(), Ring.empty(), formed.alive(), true,
          formed.policies(), formed.health());

      assertThat(refusal(forming, fixture)).isEqualTo("ERR the users cannot change yet: the cluster is forming");
    }
  }

  private static String refusal(ClusterView view, StateFixture fixture) {
    var replies = new ArrayList<RespValue>();
    new AclCommands(new SharedView(view, ClusterKey.none(Optional.empty())), null, fixture.state.clients().denials())
        .run(
            new AclCommand.SetUser(Bytes.of("ann"), List.of(Bytes.of("on"))), null, replies::add);
    return replies.getFirst() instanceof RespValue.Error error ? error.text() : replies.toString();
  }
}
