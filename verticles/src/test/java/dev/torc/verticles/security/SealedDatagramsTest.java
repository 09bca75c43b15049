package dev.torc.verticles.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.protocol.binary.MalformedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SealedDatagramsTest {
  private static final String SECRET = "a-secret-of-the-cluster";
  private static final String OTHER = "another-secret-of-the-cluster";
  private static final byte[] GOSSIP = "n1 is up".getBytes(StandardCharsets.UTF_8);
  private static final long NOW = 1_800_000_000_000L;

  @TempDir
  Path directory;

  private static SealedDatagrams node(String... secrets) {
    return new SealedDatagrams(new Secrets(List.of(secrets), Optional.empty())::current, new SecureRandom());
  }

  @Test
  void aNodeReadsWhatAnotherOneWithTheSecretHasSent() {
    var sender = node(SECRET);
    var receiver = node(SECRET);
    for (int i = 0; i < 3; i++) {
      var sealed = sender.sealed(GOSSIP, NOW).orElseThrow();
      assertThat(sealed).hasSize(GOSSIP.length + SealedDatagrams.EXTRA_BYTES);
      assertThat(new String(sealed, StandardCharsets.ISO_8859_1)).doesNotContain("n1");
      assertThat(receiver.open(sealed, NOW)).isEqualTo(GOSSIP);
    }
  }

  @Test
  void aStrangerAndAChangedByteAreRefused() {
    var sealed = node(SECRET).sealed(GOSSIP, NOW).orElseThrow();
    assertThatThrownBy(() -> node(OTHER).open(sealed, NOW)).isInstanceOf(MalformedException.class);
    assertThatThrownBy(() -> node(SECRET).open(GOSSIP, NOW)).isInstanceOf(MalformedException.class);
    assertThatThrownBy(() -> node(SECRET).open(new byte[0], NOW)).isInstanceOf(MalformedException.class);
    for (int i = 0; i < sealed.length; i++) {
      var changed = sealed.clone();
      changed[i] ^= 1;
      var receiver = node(SECRET);
      assertThatThrownBy(() -> receiver.open(changed, NOW)).as("byte %d", i).isInstanceOf(MalformedException.class);
      assertThat(receiver.open(sealed, NOW)).isEqualTo(GOSSIP);
    }
  }

  @Test
  void aDatagramIsAcceptedOnceAlsoAfterARestartOfItsReceiver() {
    var sealed = node(SECRET).sealed(GOSSIP, NOW).orElseThrow();
    var receiver = node(SECRET);
    assertThat(receiver.open(sealed, NOW)).isEqualTo(GOSSIP);
    assertThatThrownBy(() -> receiver.open(sealed, NOW)).hasMessageContaining("arrived before");
    long later = NOW + SealedDatagrams.OLDEST_MILLIS + 1;
    assertThatThrownBy(() -> receiver.open(sealed, later)).hasMessageContaining("recorded");
    assertThatThrownBy(() -> node(SECRET).open(sealed, later)).hasMessageContaining("recorded");
  }

  @Test
  void aSecretIsReplacedInThreeStepsWithoutALostDatagram() throws IOException {
    var files = List.of(directory.resolve("a"), directory.resolve("b"));
    for (var file : files) {
      Files.writeString(file, SECRET + "\n");
    }
    var secrets = files.stream().map(file -> new Secrets(List.of(), Optional.of(file))).toList();
    var nodes = secrets.stream().map(it -> new SealedDatagrams(it::current, new SecureRandom())).toList();
    for (var step : List.of(SECRET + "\n" + OTHER, OTHER + "\n" + SECRET + "\n", "# the new one\r\n" + OTHER)) {
      for (int changed = 0; changed < 2; changed++) {
        Files.writeString(files.get(changed), step);
        secrets.get(changed).refresh();
        assertThat(nodes.get(1).open(nodes.get(0).sealed(GOSSIP, NOW).orElseThrow(), NOW)).isEqualTo(GOSSIP);
        assertThat(nodes.get(0).open(nodes.get(1).sealed(GOSSIP, NOW).orElseThrow(), NOW)).isEqualTo(GOSSIP);
      }
    }
    var stranger = node(SECRET).sealed(GOSSIP, NOW).orElseThrow();
    assertThatThrownBy(() -> nodes.get(0).open(stranger, NOW)).isInstanceOf(MalformedException.class);
  }

  @Test
  void aFileWithoutAValidSecretLeavesTheLastOneInUse() throws IOException {
    var file = Files.writeString(directory.resolve("secret"), SECRET);
    var secrets = new Secrets(List.of(), Optional.of(file));
    for (var wrong : List.of("", "short", (SECRET + "\n").repeat(5))) {
      Files.writeString(file, wrong);
      secrets.refresh();
      assertThat(secrets.current()).containsExactly(SECRET);
      assertThatThrownBy(() -> new Secrets(List.of(), Optional.of(file))).hasMessageContaining(file.toString())
          .hasMessageNotContaining(SECRET);
    }
  }

  /** Test case 1 of RFC 5869, whose output is longer. */
  @Test
  void keysAreDerivedAsTheStandardSays() {
    var hex = HexFormat.of();
    assertThat(SealedDatagrams.derived(hex.parseHex("0b".repeat(22)), hex.parseHex("000102030405060708090a0b0c"),
        hex.parseHex("f0f1f2f3f4f5f6f7f8f9"))).isEqualTo(
            hex.parseHex("3cb25f25faacd57a90434f64d0362f2a2d2d0a90cf1a5a4c5db02d56ecc4c5bf"));
  }

  /** The code of version 0.6.0 has sealed this datagram. Any other derived key fails its tag. */
  @Test
  void keysAreDerivedAsInFormatSix() {
    var sealed = HexFormat.of().parseHex("00af10c332df14659c066acb06f09747eb0000000000000000"
        + "c88533647a7776a361f5d5f0f317fbffb529cf2727c38987a69f1090edbf");
    assertThat(node("a secret of the cl\u00fcster").open(sealed, 1_000_000)).asString(StandardCharsets.UTF_8)
        .isEqualTo("gossip");
  }
}
