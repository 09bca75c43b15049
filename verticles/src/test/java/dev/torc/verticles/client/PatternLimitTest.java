package dev.torc.verticles.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.verticles.OneNode;
import dev.torc.verticles.SharedNode;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client that owns a costly pattern bears the consequences, and no other client does. */
class PatternLimitTest extends SharedNode {
  private static final String NAME = "a".repeat(1_000);
  private static final String COSTLY = "*[" + "b".repeat(50_000) + "]";

  @BeforeAll
  static void start() {
    node = OneNode.start(directory);
  }

  @Test
  void aListenerWithACostlyPatternIsDisconnectedAndOthersGetTheMessage() {
    var channel = "a".repeat(60_000);
    try (var costly = node.connect(); var publisher = node.connect()) {
      costly.ask("PSUBSCRIBE *" + "a".repeat(30_000) + "b");
      client.ask("PSUBSCRIBE *aa");
      assertThat(publisher.ask("PUBLISH " + channel + " m")).isEqualTo(":1");
      assertThat(client.read()).startsWith("['pmessage', '*aa'");
      assertThat(costly.isAtEnd()).isTrue();
    }
  }

  @Test
  void aLongChannelIsRefusedWithItsLimit() {
    client.sendRaw("*3\r\n$7\r\nPUBLISH\r\n$65537\r\n" + "a".repeat(65_537) + "\r\n$1\r\nm\r\n");
    assertThat(client.read()).isEqualTo("-ERR the channel has 65537 bytes; allowed: 65536");
  }

  @ParameterizedTest
  @ValueSource(strings = {"KEYS", "SCAN 0 COUNT 1000 MATCH", "HSCAN h 0 MATCH", "SSCAN s 0 MATCH", "ZSCAN z 0 MATCH",
      "PUBSUB CHANNELS", "CONFIG GET", "COMMAND LIST FILTERBY PATTERN"})
  void aCommandWithACostlyPatternIsRefused(String command) {
    client.askAll("SET " + NAME + " 1", "HSET h " + NAME + " 1", "SADD s " + NAME, "ZADD z 1 " + NAME);
    try (var listener = node.connect()) {
      listener.ask("SUBSCRIBE " + NAME);
      assertThat(client.ask(command + " " + COSTLY)).startsWith("-ERR matching the pattern takes too many steps");
    }
  }
}
