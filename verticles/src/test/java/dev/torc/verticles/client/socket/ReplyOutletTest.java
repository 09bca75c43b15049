package dev.torc.verticles.client.socket;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.resp.RespBuffer;
import dev.torc.protocol.resp.RespEncoder;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import dev.torc.verticles.UnwritableSocket;
import org.junit.jupiter.api.Test;

class ReplyOutletTest {
  @Test
  void aConnectionWhoseReplyCouldNotBeWrittenIsClosed() {
    var unwritable = new UnwritableSocket();
    var socket = unwritable.socket();
    var outlet = new ReplyOutlet(socket, new ClientSocket(socket, new AcceptGate(1)), () -> {});
    assertThat(unwritable.isOpen()).isTrue();
    var replies = new RespBuffer();
    RespEncoder.encode(RespValue.OK, RespVersion.RESP2, replies);
    outlet.write(replies);
    assertThat(unwritable.isOpen()).isFalse();
  }
}
