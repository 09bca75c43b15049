package dev.torc.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplyParserTest {
  private static final String ALL_TYPES = "+OK\r\n:-12\r\n$4\r\na\r\nb\r\n$0\r\n\r\n_\r\n$-1\r\n*-1\r\n,-inf\r\n#t\r\n"
      + "(123456789012345678901\r\n=7\r\ntxt:abc\r\n-ERR no\r\n>2\r\n+invalidate\r\n*1\r\n$1\r\nk\r\n*0\r\n"
      + "%1\r\n+a\r\n*2\r\n~1\r\n:1\r\n*0\r\n";

  private final List<TorcReply> replies = new ArrayList<>();
  private final List<TorcReply> pushes = new ArrayList<>();
  private final ReplyParser parser = new ReplyParser(replies::add, pushes::add);

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 7, 1_000})
  void theRepliesDoNotDependOnHowTheBytesArrive(int step) throws IOException {
    for (int at = 0; at < ALL_TYPES.length(); at += step) {
      parser.feed(Buffer.buffer(ALL_TYPES.substring(at, Math.min(ALL_TYPES.length(), at + step))));
    }
    assertThat(replies).map(reply -> reply.kind() + " " + reply).containsExactly("STRING OK", "INTEGER -12",
        "STRING a\r\nb", "STRING ", "NIL nil", "NIL nil", "NIL nil", "DOUBLE -inf", "INTEGER 1",
        "STRING 123456789012345678901", "STRING abc", "ERROR ERR no", "ARRAY []", "MAP [a, [[1], []]]");
    assertThat(pushes).hasToString("[[invalidate, [k]]]");
    assertThat(replies.get(7).asDouble()).isEqualTo(Double.NEGATIVE_INFINITY);
  }

  @Test
  void anAnnouncedLengthTakesNoMemory() throws IOException {
    parser.feed(Buffer.buffer("*2000000000\r\n$500000000\r\nab"));
    assertThat(replies).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"HTTP/1.1 400 Bad Request\r\n", ":1x\r\n", "$-2\r\n", "$999999999999\r\n", "=2\r\nab\r\n"})
  void otherBytesAreRefused(String bytes) {
    assertThatThrownBy(() -> parser.feed(Buffer.buffer(bytes))).isInstanceOf(IOException.class);
  }
}
