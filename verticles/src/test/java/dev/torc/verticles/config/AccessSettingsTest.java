package dev.torc.verticles.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.UserChange;
import dev.torc.protocol.acl.UserTable;
import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.config.file.ConfigSources;
import dev.torc.verticles.security.Credential;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessSettingsTest {
  private static final String SECRET = "hunter2";

  @TempDir
  Path directory;

  @Test
  void withoutSettingsEveryClientOfThisMachineMayDoEverything() {
    assertThat(NodeConfig.of(Map.of()).access())
        .isEqualTo(new AccessSettings(List.of(), true, Credential.configured(UserTable.OPEN, List.of())));
  }

  @Test
  void aPasswordComesFromAFileWithoutItsLineEnd() throws IOException {
    var file = Files.writeString(directory.resolve("secret"), SECRET + "\n");
    var users = users("torc.requirepass-file", file.toString());
    assertThat(users.isOpen()).isFalse();
    assertThat(users.login(Bytes.of("default"), Bytes.of(SECRET))).isPresent();
  }

  @Test
  void usersComeFromTheConfigurationAndFromAFileInTheFormOfRedis() throws IOException {
    var file = Files.writeString(directory.resolve("users.acl"),
        "user ann on >" + SECRET + " ~a* (+get ~b*)\n\n# a comment\nuser default off\n");
    var users = users("torc.users-file", file.toString(), "torc.users", "bob on >b +@read\nuser cid off");
    assertThat(users.users().keySet()).containsExactly(Stream.of("ann", "bob", "cid", "default").map(Bytes::of)
        .toArray(Bytes[]::new));
    assertThat(users.login(Bytes.of("ann"), Bytes.of(SECRET))).isPresent();
    assertThat(users.isOpen()).isFalse();
  }

  @Test
  void aListOfUsersMayNameTheDefaultUserBesideItsPassword() {
    var users = users("torc.requirepass", SECRET, "torc.users", "default on nopass ~only* +@all");
    assertThat(users.isOpen()).isFalse();
    assertThat(users.login(Bytes.of("default"), Bytes.of(SECRET))).get()
        .satisfies(user -> assertThat(user.isUnrestricted()).isFalse());
  }

  @ParameterizedTest
  @CsvSource(delimiter = ';', value = {"ann on hunter2 ~*;torc.users: the user ann has a word that is no rule",
      "ann on #hunter2;torc.users: the user ann has a word that is no rule",
      "ann on >hunter2 +nosuch;torc.users: the user ann has the rule +nosuch, which is not allowed",
      "ann on (>hunter2;torc.users: the user ann has a word that is no rule"})
  void aWrongRuleIsNamedButNoPassword(String line, String message) {
    assertThatThrownBy(() -> users("torc.users", line)).isInstanceOf(ConfigException.class)
        .hasMessageStartingWith(message).message().doesNotContain(SECRET);
  }

  @Test
  void aValueOfTheWrongTypeIsNotRepeated() throws IOException {
    var file = Files.writeString(directory.resolve("torc.conf"), "torc.requirepass = [" + SECRET + "]");
    assertThatThrownBy(() -> NodeConfig.from(
        new ConfigSources(Map.of(), Map.of(), Optional.of(file))))
        .isInstanceOf(ConfigException.class).hasMessageStartingWith("torc.requirepass = (hidden)").message()
        .doesNotContain(SECRET);
  }

  /** The users of a cluster that only this configuration has changed. */
  private static UserTable users(String... keysAndValues) {
    var keys = new HashMap<String, String>();
    for (int i = 0; i < keysAndValues.length; i += 2) {
      keys.put(keysAndValues[i], keysAndValues[i + 1]);
    }
    var users = UserTable.OPEN;
    for (UserChange change : NodeConfig.of(keys).access().users()) {
      users = change.on(users);
    }
    return users;
  }
}
