package dev.torc.protocol.acl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.table.CommandTable;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UserTest {
  private static final Bytes ANN = Bytes.of("ann");

  @ParameterizedTest
  @CsvSource({"get a1,", "get b1,key 1", "set a1 v,", "set r1 v,key 1", "get r1,", "set r1 v GET,key 1", "get w1,key 1",
      "set w1 v,", "set w1 v GET,key 1", "del a1,command", "mget a1 r1,", "mget a1 b1 r1,key 2", "exists w1,",
      "bitop not w1 r1,", "bitop not r1 w1,key 2", "rename a1 w1,", "rename w1 a1,key 1", "bitfield r1 get u8 0,",
      "bitfield r1 get u8 0 set u8 0 1,key 1", "sort a1 store w1,", "sort a1 by x get store store r1,key 7",
      "kv.get r1,", "kv.set r1 v,key 1", "kv.mset 2 a1 v w1 v,", "kv.mset 2 a1 v r1 v,key 4", "ping,", "quit,",
      "config get port,", "config set port 1,command", "select 0,", "select 1,command", "client id,",
      "client kill 1,command"})
  void aUserMayDoWhatTheRulesSay(String command, String refusal) {
    var user = user("~a* %R~r* %W~w* +@read +@write -del +config|get +select|0 +ping +client -client|kill -flushall");
    var words = words(command);
    var denial = user.denial(CommandTable.find(words), words);
    assertThat(denial.map(it -> it.subject() == Denial.Subject.KEY ? "key " + it.at() : "command").orElse(null))
        .isEqualTo(refusal);
  }

  @Test
  void sortReadsKeysByAPatternOnlyForAUserThatMayReadAllKeys() {
    var patterns = List.of("sort a1 get secret:*", "sort_ro a1 by secret:*", "sort a1 get # get a*->field");
    assertThat(patterns).noneMatch(command -> may(user("+@all ~a*"), command));
    assertThat(patterns).allMatch(command -> may(user("+@all %R~*"), command));
    assertThat(may(user("+@all ~a*"), "sort a1 by nosort get #")).isTrue();
  }

  @Test
  void aCommandNeedsOneSelectorThatAllowsAllOfIt() {
    var user = user("+get ~a (+set ~b) (+mget %R~c %R~d)");
    assertThat(List.of("get a", "set b 1", "mget c d")).allMatch(command -> may(user, command));
    assertThat(List.of("get b", "set a 1", "mget a c", "del a")).noneMatch(command -> may(user, command));
  }

  @Test
  void aLaterRuleReplacesAnEarlierOneOnTheSameCommand() {
    var user = user("+client|id -client +client +get -@read +get");
    assertThat(user.permissions().commands()).hasToString("-@all +client -@read +get");
    assertThat(may(user, "client kill 1")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "on", "on nopass ~* &* +@all", "on >a >b ~a* %R~b &c resetchannels &d +@all -get",
      "+@read -keys +xinfo|stream +select|0 (~x +get) (+@all allkeys)"})
  void theRulesOfAUserMakeTheSameUser(String rules) {
    var user = user(rules);
    assertThat(User.fresh(ANN).with(user.rules())).isEqualTo(user);
    assertThat(User.fresh(ANN).withStored(user.rules())).isEqualTo(user);
  }

  @Test
  void aRuleOnACommandOfALaterReleaseIsKept() {
    var later = words("on -@all +get +latercommand -later|sub");
    assertThat(User.fresh(ANN).withStored(later).rules()).containsAll(later);
    assertThatThrownBy(() -> User.fresh(ANN).with(later)).isInstanceOf(RuleException.class);
  }

  @Test
  void aChangeThatIsMadeTwiceHasItsEffectOnce() {
    var change = UserChange.Set.of(ANN, words("on >new <old +get (+set ~b) ~a"), false);
    var before = UserTable.OPEN.with(user(">old ~a"));
    assertThat(change.on(change.on(before))).isEqualTo(change.on(before)).isNotEqualTo(before);
  }

  @Test
  void aNodesFirstStartMakesUsersButChangesNone() {
    var first = new UserChange.Set(ANN, words("on +get"), true);
    assertThat(first.on(UserTable.OPEN).find(ANN)).isPresent();
    var present = UserTable.OPEN.with(user("off"));
    assertThat(first.on(UserTable.OPEN.with(user(">a")))).isEqualTo(UserTable.OPEN.with(user(">a")));
    assertThat(first.on(present)).isNotEqualTo(present);
    var secret = new UserChange.Set(User.DEFAULT, words("resetpass #" + "a".repeat(64)), true);
    var closed = secret.on(UserTable.OPEN);
    assertThat(closed.isOpen()).isFalse();
    assertThat(new UserChange.Set(User.DEFAULT, words("nopass"), true).on(closed)).isEqualTo(closed);
  }

  @Test
  void onlyTheRightPasswordOfAUserThatIsOnIsAccepted() {
    var table = UserTable.OPEN.with(user("on >a >b"));
    assertThat(table.login(ANN, Bytes.of("b"))).isPresent();
    assertThat(table.login(ANN, Bytes.of("c"))).isEmpty();
    assertThat(table.login(Bytes.of("bob"), Bytes.of("b"))).isEmpty();
    assertThat(table.with(user("off >a")).login(ANN, Bytes.of("a"))).isEmpty();
    assertThat(table.with(user("on")).login(ANN, Bytes.EMPTY)).isEmpty();
  }

  @Test
  void noRuleIsShownWithItsPassword() {
    assertThat(Passwords.hidden(words("on >secret <secret #x")).toString()).doesNotContain("secret");
    assertThat(user("on >secret").rules().toString()).doesNotContain("secret");
  }

  private static boolean may(User user, String command) {
    var words = words(command);
    return user.denial(CommandTable.find(words), words).isEmpty();
  }

  private static User user(String rules) {
    return User.fresh(ANN).with(words(rules));
  }

  private static List<Bytes> words(String text) {
    return Arrays.stream(text.split(" ")).map(Bytes::of).toList();
  }
}
