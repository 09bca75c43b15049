package dev.torc.cluster.pubsub.broadcast;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.time.Moment;
import dev.torc.commands.keyspace.KeyLink;
import dev.torc.protocol.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three nodes with links that take no time. Only the last one has a subscriber, for a channel. */
class BroadcastScheduleTest {
  private static final long TICK_MILLIS = 20;
  private static final long MAX_BYTES = 1_000;
  private static final long DOWN_MILLIS = 4_000;
  private static final int LISTENER = 2;

  private final Deque<Runnable> wire = new ArrayDeque<>();
  private final List<Broadcast> nodes = new ArrayList<>();
  private final List<String> received = new ArrayList<>();
  private Moment now = new Moment(0, 1_800_000_000_000L);
  private final long hlc = Hlc.atMillis(now.wallMillis() + 1_000);
  private int mute = -1;
  private int connections = 1;

  @BeforeEach
  void start() {
    IntStream.range(0, 3).forEach(self -> nodes.add(new Broadcast(new NodeId(self), self + 1,
        new Broadcast.Limits(2_000, MAX_BYTES, DOWN_MILLIS), new Client(self == LISTENER), (to, envelope) -> {
          if (self != mute) {
            wire.add(() -> nodes.get((int) to.value()).onEnvelope(envelope, now));
          }
        }, now)));
    IntStream.range(0, 3).forEach(self -> nodes.get(self).onMembers(IntStream.range(0, 3).filter(it -> it != self)
        .mapToObj(it -> new Broadcast.Member(new NodeId(it), true, false, 0)).toList(), now));
    nodes.get(LISTENER).listen(Message.Kind.CHANNEL.bit(), isCertain -> {}, now);
    pass(1_000);
  }

  @Test
  void aLostEventDisconnectsNoSubscriberOfAChannel() {
    mute = 0;
    announce(0, Message.Kind.EVENT, "expired");
    mute = -1;
    pass(2_000);
    assertThat(received).isEmpty();
  }

  @Test
  void aLostMessageWhosePublisherGotAnErrorDisconnectsNoSubscriber() {
    mute = 0;
    var failed = announce(0, Message.Kind.CHANNEL, "lost");
    pass(3_000);
    mute = -1;
    pass(2_000);
    assertThat(failed.getFirst().isCertain()).isFalse();
    assertThat(received).isEmpty();
  }

  @Test
  void aSkippedCommitIsRefusedAlsoMuchLater() {
    announce(1, Message.Kind.CHANNEL, "second", new KeyLink(7, hlc, hlc + 1));
    pass(15_000);
    announce(1, Message.Kind.EVENT, "of another key", new KeyLink(8, 0, hlc));
    pass(100);
    var late = announce(0, Message.Kind.CHANNEL, "first", new KeyLink(7, 0, hlc));
    pass(100);
    assertThat(late.getFirst().isCertain()).isFalse();
    assertThat(received).containsExactly("second");
  }

  @Test
  void aRepeatedRequestDeliversItsMessageOnce() {
    announce(0, Message.Kind.CHANNEL, "once", new KeyLink(7, 0, hlc));
    var repeated = announce(1, Message.Kind.CHANNEL, "once", new KeyLink(7, 0, hlc));
    pass(100);
    assertThat(repeated.getFirst().isCertain()).isTrue();
    assertThat(received).containsExactly("once");
  }

  @Test
  void aMarkerFollowsTheMessagesThatWait() {
    announce(1, Message.Kind.CHANNEL, "second", new KeyLink(7, hlc, hlc + 1));
    pass(100);
    assertThat(nodes.get(LISTENER).deliversLater(() -> received.add("marker"), now)).isTrue();
    announce(0, Message.Kind.CHANNEL, "first", new KeyLink(7, 0, hlc));
    pass(100);
    assertThat(received).containsExactly("first", "second", "marker");
  }

  @Test
  void aBurstAboveTheLimitOfMemoryIsNoFailure() {
    var text = "x".repeat(2 * (int) MAX_BYTES);
    var sent = announce(LISTENER, Message.Kind.CHANNEL, text);
    pass(100);
    assertThat(sent.getFirst().isCertain()).isTrue();
    assertThat(received).containsExactly(text);
  }

  @Test
  void aNodeThatMayHaveCountedAsDownDisconnectsBeforeALaterMessage() {
    now = now.plus(DOWN_MILLIS - 1);
    announce(1, Message.Kind.CHANNEL, "after a short pause");
    pass(100);
    now = now.plus(DOWN_MILLIS);
    announce(1, Message.Kind.CHANNEL, "after a long pause");
    pass(100);
    assertThat(received).containsExactly("after a short pause", "disconnected", "after a long pause");
  }

  @Test
  void aQuestionThatHasEndedInAnOwnPauseMakesNoNodeLate() {
    var listener = new NodeId(LISTENER);
    var asked = now;
    now = now.plus(2_500);
    nodes.getFirst().onSilent(List.of(listener), asked, now);
    assertThat(nodes.getFirst().isLate(listener)).isFalse();
    asked = now;
    now = now.plus(nodes.getFirst().lateMillis());
    nodes.getFirst().onSilent(List.of(listener), asked, now);
    assertThat(nodes.getFirst().isLate(listener)).isTrue();
  }

  @Test
  void theReceiversOfWaitingMessagesCountAgainstTheLimitOfMemory() {
    connections = 100;
    announce(1, Message.Kind.CHANNEL, "second", new KeyLink(7, hlc, hlc + 1));
    pass(100);
    assertThat(received).containsExactly("second");
  }

  private List<Reception> announce(int node, Message.Kind kind, String text, KeyLink... links) {
    var result = new ArrayList<Reception>();
    var message = new Message(kind, Bytes.EMPTY, Bytes.of(text));
    nodes.get(node).announce(new Announcement(List.of(message), List.of(links), false), result::add, now);
    nodes.get(node).flush(now);
    return result;
  }

  private void pass(long millis) {
    for (long passed = 0; passed < millis; passed += TICK_MILLIS) {
      while (!wire.isEmpty()) {
        wire.remove().run();
      }
      now = now.plus(TICK_MILLIS);
      nodes.forEach(node -> node.onTick(now));
    }
  }

  private final class Client implements Subscribers {
    private final boolean listens;

    private Client(boolean listens) {
      this.listens = listens;
    }

    @Override
    public Parcel address(Message message, boolean isOwn) {
      return !listens || message.kind() != Message.Kind.CHANNEL ? Parcel.EMPTY : new Parcel() {
        @Override
        public int receivers() {
          return connections;
        }

        @Override
        public void deliver() {
          received.add(message.text().text());
        }
      };
    }

    @Override
    public void disconnect(int kinds, String reason) {
      if (listens && (kinds & Message.Kind.CHANNEL.bit()) != 0) {
        received.add("disconnected");
      }
    }
  }
}
