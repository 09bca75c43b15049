package dev.torc.verticles.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespValue;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RespInputTest {
  @Test
  void eachElementKeepsItsBytes() {
    var elements = List.of("+OK\r\n", ":-7\r\n", "$5\r\na\r\nb\n\r\n", "$-1\r\n", "$0\r\n\r\n", "-ERR no\r\n", "_\r\n",
        "*2\r\n*0\r\n$1\r\n*\r\n", "*-1\r\n", "%1\r\n+k\r\n~2\r\n:1\r\n:2\r\n", "=6\r\ntxt:hi\r\n", "#t\r\n",
        ",1.5\r\n");
    var array = Bytes.of("*" + elements.size() + "\r\n" + String.join("", elements));
    assertThat(RespInput.elements(array).orElseThrow())
        .containsExactlyElementsOf(elements.stream().map(it -> new RespValue.Encoded(Bytes.of(it))).toList());
  }

  @Test
  void anErrorANullAndAnotherReplyHaveNone() {
    assertThat(Stream.of("-ERR no\r\n", "*-1\r\n", "_\r\n", "+OK\r\n", "").map(Bytes::of).map(RespInput::elements))
        .allMatch(elements -> elements.isEmpty());
    assertThat(RespInput.elements(Bytes.of("*0\r\n"))).hasValue(List.of());
  }
}
