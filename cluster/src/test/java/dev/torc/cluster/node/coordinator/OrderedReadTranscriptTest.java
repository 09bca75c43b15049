package dev.torc.cluster.node.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An ordered read at a node that is no replica of its key. */
class OrderedReadTranscriptTest extends Transcript {
  private static final Outcome LOST = new Outcome.Uncertain("the command may be applied");

  @Test
  void aReadThatTwoExecutorsHaveLostIsRefused() {
    coordinator = coordinator(ringWhereSelfIs(-1), 100, B, C, D, E);
    var first = ask(read(Level.STRONG));
    var second = forwarded(idOfForward(first), LOST);
    assertThat(forwarded(idOfForward(second), LOST))
        .containsExactly(reply(new Outcome.Refused(Outcome.Reason.READ_LEVEL, "the executor gave no answer")));
    nothingIsOpen();
  }

  private static long idOfForward(List<Effect> effects) {
    return effects.stream().<Long>mapMulti((effect, ids) -> {
      if (effect instanceof Effect.Send send && send.message() instanceof PeerMessage.Forward forward) {
        ids.accept(forward.id() - FIRST);
      }
    }).findFirst().orElseThrow();
  }
}
