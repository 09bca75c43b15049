package dev.torc.verticles.client.socket;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.DefaultChannelId;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class AcceptGateTest {
  private final EmbeddedChannel server = new EmbeddedChannel();
  private final AcceptGate gate = new AcceptGate(3);

  private EmbeddedChannel client() {
    return new EmbeddedChannel(server, DefaultChannelId.newInstance(), true, false);
  }

  @Test
  void aServerAcceptsNothingMoreWhileAsManyAreOpenAsAllowed() {
    var first = client();
    gate.onConnection(first);
    var second = client();
    server.writeInbound(second);
    gate.onConnection(second);
    assertThat(server.config().isAutoRead()).as("each connection counts once").isTrue();
    var third = client();
    server.writeInbound(third);
    assertThat(server.config().isAutoRead()).isFalse();
    first.close();
    assertThat(server.config().isAutoRead()).isTrue();
  }
}
