package dev.torc.verticles.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.engine.config.WriteSync;
import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.config.file.ConfigSources;
import dev.torc.verticles.config.file.RedisConf;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Files and variables as people, editors and other systems write them. A setting has its effect, or one line names the
 * cause.
 */
class ConfigFileTest {
  private static final String CLEAN = "# N\u00b0 1\ntorc {\n  engine.fsync = always\n  data = \"/srv/B\u00fcro\"\n}\n";

  @TempDir
  private Path directory;
  private final List<String> warnings = new ArrayList<>();

  @Test
  void aByteOrderMarkAndWindowsLineEndsChangeNothing() throws Exception {
    for (var lineEnd : List.of("\n", "\r\n")) {
      for (var start : List.of("", "\ufeff", "\ufefftorc.zone = a\n")) {
        var config = read((start + CLEAN).replace("\n", lineEnd));
        assertThat(config.engine().fsync()).isEqualTo(WriteSync.ALWAYS);
        assertThat(config.data()).isEqualTo(Path.of("/srv/B\u00fcro"));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ISO-8859-1", "UTF-16", "UTF-16LE", "UTF-16BE", "UTF-32"})
  void anotherEncodingIsRefused(String encoding) {
    assertThatThrownBy(() -> read(CLEAN.getBytes(Charset.forName(encoding))))
        .hasMessage(file() + " is not in UTF-8; save the file in UTF-8");
  }

  @Test
  void aCommentThatEndsWithCrAloneHidesNoPassword() {
    assertThatThrownBy(() -> read("torc.name = n1 # first\rtorc.requirepass = x\r"))
        .hasMessage(file() + " has a line that ends with CR alone; allowed: LF, or CR and LF");
  }

  @Test
  void aDirectoryIsRefusedWithTheCause() {
    assertThatThrownBy(() -> NodeConfig.from(new ConfigSources(Map.of(), Map.of(), Optional.of(directory))))
        .hasMessage(directory + " cannot be read: it is no regular file");
  }

  @Test
  void stringsAndPathsMayHoldAnyQuotationMark() throws Exception {
    assertThat(read("torc.data = \"\u201cx\u201d\" // 'x'").data()).isEqualTo(Path.of("\u201cx\u201d"));
    assertThat(read("torc.data = /srv/bob's").data()).isEqualTo(Path.of("/srv/bob's"));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"Torc { engine.fsync = always } | Torc", "requirepass = x | requirepass",
      "trc { requirepass = x } | trc", "pasword = x | pasword", "engine { fsync = always } | engine",
      "port = ${torc.name} | port", "akka { remote = on } | akka"})
  void aKeyOutsideOfTheBlockIsRefusedWithItsLine(String line, String key) {
    assertThatThrownBy(() -> read("torc.name = n1\n" + line)).isInstanceOf(ConfigException.class)
        .hasMessage(key + " (" + file() + ": 2) is not a key of Torc; write each setting in the block torc { }");
  }

  @Test
  void aKeyThatASubstitutionUsesIsAllowed() throws Exception {
    var config = read("port = 7100\nhosts { a = h1 }\ntorc.client.port = ${port}\ntorc.bind = ${?hosts.a}");
    assertThat(config.client().port()).isEqualTo(7100);
    assertThat(config.bind()).isEqualTo("h1");
    assertThat(warnings).isEmpty();
  }

  @Test
  void aFileWithoutSettingsIsAWarning() throws Exception {
    read("");
    assertThat(warnings).containsExactly(file() + " holds no settings");
  }

  @Test
  void aRedisConfIsRefusedWithTheKeysOfItsLines() {
    assertThatThrownBy(() -> read("# Redis\nbind 127.0.0.1 -::1\nsave 3600 1\n\nappendfsync always\nbind ::1\n"))
        .hasMessage(file() + " is a redis.conf, and is not allowed; allowed: torc { key = value }. Of its lines, "
            + "bind (line 2) is torc.bind, appendfsync (line 5) is torc.engine.fsync");
    assertThatThrownBy(() -> read("requirepass x")).hasMessageContaining("is a redis.conf");
    assertThatThrownBy(() -> read("torc { client.port 7001 }")).hasMessageNotContaining("redis.conf");
  }

  @Test
  void everyKeyThatRedisNamesStandForExists() {
    assertThat(ConfigSources.keys()).containsAll(RedisConf.keys());
  }

  @ParameterizedTest
  @CsvSource({"2mb, 2097152", "2Mb, 2097152", "3KB, 3072", "2 MiB, 2097152", "2m, 2097152", "2MB, 2000000",
      "3kB, 3000"})
  void sizesMeanWhatTheyMeanInRedisUnlessHoconGivesThemAnotherMeaning(String written, int bytes) throws Exception {
    assertThat(read("torc.client.max-bulk = " + written).client().maxBulkBytes()).isEqualTo(bytes);
    assertThat(warnings).hasSize(written.matches("2MB|3kB") ? 1 : 0);
  }

  @Test
  void aSizeThatRedisCountsOtherwiseIsAWarningThatSaysHowToWriteIt() throws Exception {
    read("torc.engine.memtable = 64MB");
    assertThat(warnings).containsExactly("torc.engine.memtable = 64MB (" + file()
        + ": 1) is 64000000 bytes; 64 MiB is 67108864, as 64MB is in a redis.conf");
  }

  @ParameterizedTest
  @CsvSource({"YES, true", "Yes, true", "on, true", "NO, false", "False, false"})
  void yesAndNoMayHaveAnyLetterCase(String written, boolean is) throws Exception {
    assertThat(read("torc.cluster.cross-slot = " + written).cluster().crossSlot()).isEqualTo(is);
  }

  @Test
  void aFileWithAByteOrderMarkIncludesItsNeighbours() throws Exception {
    Files.writeString(directory.resolve("more.conf"), "\ufefftorc.engine.fsync = no\r\n");
    assertThat(read("\ufeffinclude \"more.conf\"\r\n").engine().fsync()).isEqualTo(WriteSync.NO);
  }

  @ParameterizedTest
  @ValueSource(strings = {"torc.properties", "TORC.PROPERTIES"})
  void aFileOfPropertiesMayHaveAByteOrderMarkAndWindowsLineEnds(String name) throws Exception {
    for (var lineEnd : List.of("\n", "\r\n")) {
      var text = "\ufefftorc.engine.fsync=always\ntorc.cluster.seeds=a:7001,b:7001\n".replace("\n", lineEnd);
      var file = Files.writeString(directory.resolve(name), text);
      var config = NodeConfig.from(new ConfigSources(Map.of(), Map.of(), Optional.of(file)));
      assertThat(config.engine().fsync()).isEqualTo(WriteSync.ALWAYS);
      assertThat(config.cluster().seeds()).hasSize(2);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"~/torc", "\"${HOME}/torc\""})
  void aPathThatOnlyAShellExpandsIsAWarning(String path) throws Exception {
    assertThat(read("torc.data = " + path).data()).isEqualTo(Path.of(path.replace("\"", "")));
    assertThat(warnings)
        .containsExactly("torc.data = " + path.replace("\"", "") + " is taken literally; write the whole"
            + " path, or ${HOME}\"/...\" with ${HOME} outside of the quotation marks");
  }

  @Test
  void aPathStartsWithTheHomeDirectoryOfTheEnvironment() throws Exception {
    assertThat(read("torc.data = ${HOME}\"/torc\"").data()).isEqualTo(Path.of(System.getenv("HOME"), "torc"));
    assertThat(warnings).isEmpty();
  }

  @Test
  void aMisspeltVariableIsRefusedAndOthersAreWarnings() {
    assertThatThrownBy(() -> variables(Map.of("TORC_ENGINE_FSNYC", "always")))
        .hasMessage("TORC_ENGINE_FSNYC (environment variable) is not a key of Torc; the nearest is TORC_ENGINE_FSYNC");
    assertThatThrownBy(() -> variables(Map.of("TORC_CLIENT_MAXKEY", "9"))).hasMessageEndingWith("TORC_CLIENT_MAX_KEY");
    variables(
        Map.of("TORC_HOST", "n1", "TORC_COLOUR", "red", "TORC_JAVA_OPTS", "-Xmx1g", "TORC_SERVICE_HOST", "10.0.0.1",
            "TORC_PORT", "tcp://10.0.0.1:7001", "TORC_PORT_7001_TCP_PROTO", "tcp"));
    assertThat(warnings).containsExactly("TORC_COLOUR (environment variable) is not a key of Torc and has no effect",
        "TORC_HOST (environment variable) is not a key of Torc and has no effect; the nearest is TORC_ANNOUNCE_HOST");
  }

  @Test
  void whatKubernetesSaysOfAServiceIsNoSetting() {
    var config = NodeConfig.from(
        new ConfigSources(Map.of(), Map.of("TORC_CLIENT_PORT", "tcp://10.0.0.1:6379"), Optional.empty(),
            warnings::add));
    assertThat(config.client().port()).isEqualTo(7001);
    assertThat(warnings).isEmpty();
  }

  private void variables(Map<String, String> environment) {
    NodeConfig.from(new ConfigSources(Map.of(), environment, Optional.empty(), warnings::add));
  }

  private Path file() {
    return directory.resolve("torc.conf");
  }

  private NodeConfig read(String text) throws Exception {
    return read(text.getBytes(StandardCharsets.UTF_8));
  }

  private NodeConfig read(byte[] bytes) throws Exception {
    return NodeConfig
        .from(new ConfigSources(Map.of(), Map.of(), Optional.of(Files.write(file(), bytes)), warnings::add));
  }
}
