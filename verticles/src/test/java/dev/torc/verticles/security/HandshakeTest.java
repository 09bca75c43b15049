package dev.torc.verticles.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.network.wire.gossip.JoinRequest;
import dev.torc.protocol.binary.MalformedException;
import dev.torc.verticles.security.Handshake.Callee;
import dev.torc.verticles.security.Handshake.Caller;
import dev.torc.verticles.security.Handshake.Purpose;
import dev.torc.verticles.security.Handshake.Session.Part;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class HandshakeTest {
  private static final String SECRET = "the secret of both";

  private final Caller caller = new Caller(Purpose.LINK, "n2", SECRET);
  private final Callee callee = new Callee(caller.opening());

  /** The vector of draft-irtf-cfrg-cpace for X25519, whose lowest byte comes first. */
  @Test
  void theGeneratorIsThatOfTheSpecification() {
    var channel = Cpace.withLengths("A_initiator".getBytes(ISO_8859_1), "B_responder".getBytes(ISO_8859_1));
    var bytes = HexFormat.of().parseHex("d04bf6d41f6a289632a2e929fa29bebd51092512a7829fdde7d314b62f05a73f");
    var expected = BigInteger.ZERO;
    for (int i = bytes.length - 1; i >= 0; i--) {
      expected = expected.shiftLeft(8).add(BigInteger.valueOf(bytes[i] & 0xff));
    }

    assertThat(Cpace.generator("Password".getBytes(ISO_8859_1), channel,
        HexFormat.of().parseHex("7e4b4791d6a8ef019b936c79fb7f2c57"))).isEqualTo(expected);
  }

  @Test
  void twoEndsWithOneSecretInCommonExchangeSealedMessages() {
    var calling = caller.onReply(callee.reply(List.of("a newer secret", SECRET))).orElseThrow();
    var called = callee.onConfirmation(calling.confirmation());
    var question = calling.seal(Part.QUESTION, "password".getBytes(ISO_8859_1));

    assertThat(new String(question, ISO_8859_1)).doesNotContain("password");
    assertThat(called.open(Part.QUESTION, question)).asString().isEqualTo("password");
    assertThatThrownBy(() -> calling.open(Part.ANSWER, question)).isInstanceOf(MalformedException.class);
    assertThatThrownBy(() -> calling.open(Part.ANSWER, new byte[3])).isInstanceOf(MalformedException.class);
  }

  @Test
  void aCallerSendsNothingMoreToAnImpostor() {
    assertThat(caller.onReply(callee.reply(List.of("another secret")))).isEmpty();
  }

  @Test
  void aCalleeWithoutASecretAnswersLikeOneWithASecret() {
    var reply = callee.reply(List.of());

    assertThat(reply).hasSameSizeAs(new Callee(caller.opening()).reply(List.of(SECRET)));
    assertThat(new Caller(Purpose.LINK, "n2", "").onReply(reply)).isEmpty();
  }

  @Test
  void aRecordedHandshakeProvesNothingToEitherEnd() {
    var reply = callee.reply(List.of(SECRET));
    var confirmation = caller.onReply(reply).orElseThrow().confirmation();
    var later = new Callee(caller.opening());
    later.reply(List.of(SECRET));

    assertThatThrownBy(() -> later.onConfirmation(confirmation)).hasMessage("a wrong proof");
    assertThat(new Caller(Purpose.LINK, "n2", SECRET).onReply(reply)).isEmpty();
  }

  @Test
  void theTagOfACalleeIsNoProofIfItIsSentBack() {
    var reply = callee.reply(List.of(SECRET));
    var reflected = caller.onReply(reply).orElseThrow().confirmation();
    System.arraycopy(reply, reply.length - 32, reflected, reflected.length - 32, 32);

    assertThatThrownBy(() -> callee.onConfirmation(reflected)).hasMessage("a wrong proof");
  }

  @Test
  void aRelayCannotChangeThePurposeOrTheSubject() {
    for (int place : new int[] {5, caller.opening().length - 33}) {
      var changed = caller.opening();
      changed[place] ^= 1;

      assertThat(caller.onReply(new Callee(changed).reply(List.of(SECRET)))).isEmpty();
    }
  }

  @Test
  void aShareOfLowOrderIsRefused() {
    var opening = caller.opening();
    Arrays.fill(opening, opening.length - 32, opening.length, (byte) 0);

    assertThatThrownBy(() -> new Callee(opening).reply(List.of(SECRET))).isInstanceOf(MalformedException.class);
  }

  @Test
  void eachFrameThatIsCutShortIsMalformed() {
    var reply = callee.reply(List.of(SECRET));
    var confirmation = caller.onReply(reply).orElseThrow().confirmation();
    for (int cut = 1; cut <= confirmation.length; cut++) {
      int less = cut;
      assertThatThrownBy(() -> new Callee(Arrays.copyOf(caller.opening(), caller.opening().length - less)))
          .isInstanceOf(MalformedException.class);
      assertThatThrownBy(() -> caller.onReply(Arrays.copyOf(reply, reply.length - less)))
          .isInstanceOf(MalformedException.class);
      assertThatThrownBy(() -> callee.onConfirmation(Arrays.copyOf(confirmation, confirmation.length - less)))
          .isInstanceOf(MalformedException.class);
    }
  }

  @Test
  void aNewNodeOfTheFormerReleaseReadsTheDemandAsARefusal() {
    assertThat(JoinRequest.Answer.decode(Handshake.Demand.OF_MEMBER.encode()).refusal().orElseThrow())
        .contains("prove its key");
  }
}
