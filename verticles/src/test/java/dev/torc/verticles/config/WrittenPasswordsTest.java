package dev.torc.verticles.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.protocol.Bytes;
import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.config.file.ConfigSources;
import dev.torc.verticles.config.file.Settings;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node reads the password that was meant, or refuses to start and names the cause. */
class WrittenPasswordsTest {

  private final List<String> warnings = new ArrayList<>();

  @TempDir
  Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"Tr0ub%sdor", "%sTr0ubdor", "Tr0ubdor%s", "Tr0ub%1$sdor%1$s3", "Tr0ub%1$s%1$sdor"})
  @Tag("long")
  void eachCharacterWithoutQuotationMarksIsReadAsItIsOrRefusedWithoutThePassword(String form) throws IOException {
    for (char character = '!'; character <= '~'; character++) {
      var password = form.formatted(character);
      try {
        var read = password("torc {\n  requirepass = " + password + "\n  name = a\n}\n");
        // A comma may end any line of HOCON.
        assertThat(read).as(password).contains(password.replaceFirst(",$", ""));
      } catch (ConfigException refused) {
        assertThat(refused.getMessage()).as(password).contains(": 2: ", "quotation mark").doesNotContain("Tr0ub",
            "dor");
      }
    }
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      torc.requirepass = Tr0ub#dor                      | has # outside of quotation marks
      torc { requirepass: Tr0ub//dor }                  | has // outside of quotation marks
      torc.requirepass = Tr0ub$dor                      | has the character $ outside
      torc.requirepass = Tr0ub${dor}                    | there is no variable of that name
      torc.requirepass = "Tr0ub\\tdor"                  | has a single backslash
      torc.requirepass = "Tr0ub"dor"3"                  | has quotation marks in its middle
      torc { requirepass Tr0ub dor }                    | cannot be read
      torc.cluster.secret = Tr0ub-0123456789abcdef#dor  | the value of secret has #
      torc.cluster { secret = ["a", Tr0ub#dor ] }       | the value of secret has #
      torc.users = user ann on >Tr0ub#dor               | the value of users has #
      """)
  void theRefusalNamesTheCause(String line, String cause) {
    assertThatThrownBy(() -> password(line)).isInstanceOf(ConfigException.class).hasMessageContaining(cause).message()
        .doesNotContain("Tr0ub", "dor");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      torc.requirepass = "Tr0ub#dor $ // \\\\ \\"" # a comment   | Tr0ub#dor $ // \\ "
      torc { requirepass = 007, name = a }                    | 007
      torc { requirepass = 1.50e3 }                           | 1.50e3
      torc { requirepass = \"""a\\b#c\""" }                   | a\\b#c
      {"torc": {"requirepass": "a#b"}}                        | a#b
      torc { name = a, requirepass = "b#"${torc.name} }       | b#a
      """)
  void aPasswordThatHoconReadsAsItStandsIsTaken(String line, String password) throws IOException {
    assertThat(password(line)).contains(password);
    assertThat(warnings).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      torc.requirepass = horse #1              | ends before #
      torc.requirepass = "${PASSWORD}"         | is taken literally
      torc.requirepass = ${?NO_SUCH_VARIABLE}  | is empty, although the file gives it a value
      """)
  void whatMayBeMeantOtherwiseGetsAWarning(String line, String warning) throws IOException {
    password(line);
    assertThat(warnings).singleElement().asString().contains(warning);
  }

  @Test
  void anIncludedFileIsCheckedToo() throws IOException {
    Files.writeString(directory.resolve("secrets.conf"), "torc.requirepass = Tr0ub#dor");
    assertThatThrownBy(() -> password("include \"secrets.conf\"")).hasMessageContaining("secrets.conf: 1: the value");
    Files.writeString(directory.resolve("secrets.conf"), "torc.requirepass = Tr0ub$dor");
    assertThatThrownBy(() -> password("include \"secrets.conf\"")).hasMessageContaining("secrets.conf: 1: the value");
  }

  @ParameterizedTest
  @ValueSource(strings = {"%s", "%s\n", "\ufeff%s\r\n", "%s\r", "\n%s\n\n \n"})
  void aByteOrderMarkAndLineEndsAreNoPartOfThePasswordInAFile(String form) throws IOException {
    assertThat(ofFile(form.formatted("Tr0ub#d\u00f6r"), UTF_8)).contains("Tr0ub#d\u00f6r");
  }

  @ParameterizedTest
  @ValueSource(strings = {"'Tr0ubdor'", "\u201cTr0ubdor\u201d"})
  void otherQuotationMarksDoNotBecomeAPartOfThePassword(String written) {
    assertThatThrownBy(() -> password("torc.requirepass = " + written))
        .hasMessageContaining("has the character " + written.charAt(0) + " outside of quotation marks");
  }

  @Test
  void aFileThatDoesNotHoldOnePasswordIsRefused() {
    Map.of("", "holds no password", "\n", "holds no password", "\ufeff \r\n", "holds no password", "one\ntwo\n",
        "has 2 lines", "horse \r\n", "a space before or after", "horse\u200b", "invisible character U+200B")
        .forEach((text, cause) -> assertThatThrownBy(() -> ofFile(text, UTF_8)).hasMessageContaining(cause));
    assertThatThrownBy(() -> ofFile("Tr0ubad\u00f6r", ISO_8859_1)).hasMessageContaining("is not in UTF-8");
    assertThatThrownBy(() -> ofFile("Tr0ubador", UTF_16LE)).hasMessageContaining("is not in UTF-8");
    assertThatThrownBy(() -> ofFile("x".repeat((1 << 20) + 1), UTF_8)).hasMessageEndingWith("is larger than 1 MiB");
    assertThatThrownBy(() -> NodeConfig.of(Map.of("requirepass", "\n"))).hasMessageContaining("holds no password");
  }

  @Test
  void aByteOrderMarkIsNoPartOfTheFirstUser() throws IOException {
    var file = Files.writeString(directory.resolve("users"), "\ufeffdefault off\r\n");
    assertThat(NodeConfig.of(Map.of("users-file", file.toString())).access().users()).singleElement()
        .satisfies(user -> assertThat(user.name()).isEqualTo(Bytes.of("default")));
  }

  private Optional<String> password(String text) throws IOException {
    return AccessSettings.password(settings(text));
  }

  private Settings settings(String text) throws IOException {
    var file = Files.writeString(directory.resolve("torc.conf"), text);
    return new ConfigSources(Map.of(), Map.of(), Optional.of(file), warnings::add).settings();
  }

  private Optional<String> ofFile(String text, Charset encoding) throws IOException {
    var file = Files.writeString(directory.resolve("password"), text, encoding);
    return password("torc.requirepass-file = \"" + file + "\"");
  }
}
