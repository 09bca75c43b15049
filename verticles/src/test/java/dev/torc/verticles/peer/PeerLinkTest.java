package dev.torc.verticles.peer;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.wire.LinkSignal;
import dev.torc.cluster.network.wire.PeerCodec;
import dev.torc.cluster.network.wire.PeerHello;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.option.Level;
import dev.torc.verticles.OneNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** A node's link to a peer; the test is the peer. */
class PeerLinkTest {
  private static final long LONG = 500_000;
  /** Takes most of the 1 MiB that may wait for a peer. The rest has room for four messages of 15 KiB. */
  private static final int ALMOST_THE_QUEUE = (1 << 20) - (70 << 10);

  private ServerSocket server;
  private int largeReads;

  @BeforeEach
  void listen() throws IOException {
    // The node tries to connect also while the test does not listen. No outgoing connection may get this port then.
    server = new ServerSocket(OneNode.freePorts(1)[0], 10, InetAddress.getLoopbackAddress());
    server.setSoTimeout(60_000);
  }

  @AfterEach
  void close() throws IOException {
    server.close();
  }

  @Test
  void aLinkIsReadyOnceThePeerHasSentItsHello() throws Exception {
    try (var node = new LinkFixture(server.getLocalPort(), LONG); var peer = new RawPeer(server.accept())) {
      assertThat(PeerHello.decode(peer.receiveBytes())).isEqualTo(new PeerHello("torc", new NodeId(1), Format.CURRENT));
      assertThat(node.ready()).isZero();
      welcome(peer);
      node.awaitReady(1);
      var outcome = node.request(read());
      answer(peer);
      assertThat(LinkFixture.await(outcome))
          .isEqualTo(new Outcome.Found(StoredRecord.EMPTY, 1, 0));
    }
  }

  @Test
  void whatGossipHearsAgainIsConnectedToAtOnceWhateverPauseIsDue() throws Exception {
    try (var node = new LinkFixture(server.getLocalPort(), LONG, 60_000)) {
      server.accept().close();
      node.loseAndHearPeer();
      try (var peer = new RawPeer(server.accept())) {
        peer.receiveBytes();
        welcome(peer);
        node.awaitReady(1);
      }
    }
  }

  /** All nodes were stopped, so each one's last news of the others is that they are stopping. */
  @Test
  void aPeerThatWasStoppingIsAskedAgainOnceItServes() throws Exception {
    try (var node = new LinkFixture(server.getLocalPort(), LONG)) {
      node.hear(Member.Service.STOPPING);
      try (var peer = connected(node)) {
        assertRefused(LinkFixture.await(node.request(read())), Outcome.Reason.READ_LEVEL);
        node.hear(Member.Service.STARTING);
        var outcome = node.request(read());
        answer(peer);
        assertThat(LinkFixture.await(outcome)).isInstanceOf(Outcome.Found.class);
      }
    }
  }

  @Test
  void withoutALinkARequestIsRefusedAtOnce() throws Exception {
    server.close();
    try (var node = new LinkFixture(server.getLocalPort(), LONG)) {
      assertRefused(LinkFixture.await(node.request(read())), Outcome.Reason.READ_LEVEL);
      assertRefused(LinkFixture.await(node.request(write(1))), Outcome.Reason.WRITE_LEVEL);
    }
  }

  @Test
  void aRequestWaitsForALinkThatIsBeingOpened() throws Exception {
    try (var node = new LinkFixture(server.getLocalPort(), LONG)) {
      var outcome = node.request(read());
      try (var peer = connected(node)) {
        answer(peer);
        assertThat(LinkFixture.await(outcome)).isInstanceOf(Outcome.Found.class);
      }
    }
  }

  @Test
  void aWriteThatHasWaitedInVainIsRefusedAndNotUncertain() throws Exception {
    try (var node = new LinkFixture(server.getLocalPort(), LONG)) {
      var outcome = node.request(write(1));
      assertThat(outcome).isNotDone();
      server.accept().close();
      assertRefused(LinkFixture.await(outcome), Outcome.Reason.WRITE_LEVEL);
    }
  }

  /** The peer reads nothing, so the node cannot end the connection behind its last byte. */
  @Test
  void aSilentLinkIsReplacedAndRequestsWaitForTheNewOne() throws Exception {
    try (var node = new LinkFixture(server.getLocalPort(), LONG); var silent = new RawPeer(server.accept())) {
      welcome(silent);
      node.awaitReady(1);
      var lost = node.request(read());
      IntStream.range(0, 200).forEach(i -> node.onLinks(links -> links.send(RawPeer.ID, message(i, 60 << 10))));
      assertRefused(LinkFixture.await(lost), Outcome.Reason.READ_LEVEL);

      var outcome = node.request(read());
      try (var peer = connected(node)) {
        answer(peer);
        assertThat(LinkFixture.await(outcome)).isInstanceOf(Outcome.Found.class);
      }
    }
  }

  @Test
  void aLargeValueWaitsInTheNodeWhileThePeerConfirmsNoChunk() throws Exception {
    try (var node = new LinkFixture(server.getLocalPort(), LONG); var peer = connected(node)) {
      node.request(large(900 << 10));
      node.onLinks(links -> links.send(RawPeer.ID, message(0, 1)));
      var first = Stream.generate(peer::receiveAny).filter(it -> LinkSignal.in(it).isEmpty());
      assertThat(first.map(PeerCodec::decode).findFirst()).containsInstanceOf(PeerMessage.Notice.class);
      assertThat(peer.unfinishedBytes()).isBetween(1L, 64L << 10);
    }
  }

  @Test
  void requestsPassBackgroundWorkThatIsSmallerThanAChunk() throws Exception {
    try (var node = new LinkFixture(server.getLocalPort(), LONG); var peer = connected(node)) {
      node.onLinks(links -> {
        LongStream.of(1, 2)
            .forEach(
                id -> links.sendBehind(RawPeer.ID, new PeerMessage.Forward(id, 0, 0, write(50 << 10)), lost -> {}));
        return links.send(RawPeer.ID, new PeerMessage.Forward(3, 0, 0, write(1)));
      });
      assertThat(Stream.generate(peer::receiveSingle).limit(3).map(PeerMessage.Single::id)).containsExactly(3L, 1L, 2L);
    }
  }

  @Test
  void whatNoLongerFitsTheQueueCountsAsUndelivered() throws Exception {
    try (var node = new LinkFixture(server.getLocalPort(), LONG); var peer = connected(node)) {
      assertRefused(LinkFixture.await(node.request(large(2 << 20))), Outcome.Reason.READ_LEVEL);
      assertThat(node.request(read())).isNotDone();
      assertThat(peer.receive()).isInstanceOf(PeerMessage.Perform.class);
    }
  }

  /** All begin in one turn, so nothing leaves the queue between them. */
  @Test
  void largeRequestsWaitForRoomInTheQueue() throws Exception {
    try (var node = new LinkFixture(server.getLocalPort(), LONG); var peer = connected(node)) {
      var outcomes = node.requestAll(Stream.generate(() -> large(400 << 10)).limit(8).toArray(Request[]::new));
      assertThat(outcomes).noneMatch(outcome -> outcome.isDone());
      assertThat(outcomes.stream().map(outcome -> peer.receiveSingle().id()).toList()).isSorted()
          .doesNotHaveDuplicates();
    }
  }

  private static PeerMessage.Notice message(int number, int bytes) {
    return new PeerMessage.Notice(PeerMessage.Subject.CHANNEL, Bytes.of("c" + number), Bytes.of(new byte[bytes]));
  }

  @Test
  void messagesWaitForRoomBesideLargeRequestsAndKeepTheirOrder() throws Exception {
    try (var node = new LinkFixture(server.getLocalPort(), LONG); var peer = connected(node)) {
      var messages = IntStream.range(0, 12).mapToObj(i -> message(i, i % 2 == 0 ? 400 << 10 : 1)).toList();
      node.onLinks(links -> {
        for (long id = 1; id <= 3; id++) {
          links.send(RawPeer.ID, new PeerMessage.Forward(id, 0, 0, write(600 << 10)), lost -> {}, any -> true);
        }
        return messages.stream().map(message -> links.send(RawPeer.ID, message)).toList();
      });

      assertThat(Stream.generate(peer::receive).filter(PeerMessage.Notice.class::isInstance).limit(messages.size())
          .map(it -> ((PeerMessage.Notice) it).name())).isEqualTo(messages.stream().map(it -> it.name()).toList());
    }
  }

  @Test
  void aHeldRequestDoesNotWaitForAFloodOfLargeMessages() throws Exception {
    try (var node = new LinkFixture(server.getLocalPort(), LONG); var peer = connected(node)) {
      var large = message(0, 400 << 10);
      node.onLinks(links -> {
        IntStream.range(0, 2).forEach(i -> links.send(RawPeer.ID, large));
        links.send(RawPeer.ID, new PeerMessage.Forward(1, 0, 0, write(700 << 10)), lost -> {}, any -> true);
        return IntStream.range(0, 20).filter(i -> links.send(RawPeer.ID, large)).count();
      });

      assertThat(Stream.generate(peer::receive).takeWhile(PeerMessage.Notice.class::isInstance).count()).isLessThan(8);
    }
  }

  @Test
  void aPeerThatReadsNothingPausesPublishersOnlyForAWhile() throws Exception {
    try (var node = new LinkFixture(server.getLocalPort(), LONG); var peer = connected(node)) {
      var large = message(0, 400 << 10);
      node.onLinks(links -> IntStream.range(0, 120).filter(i -> links.send(RawPeer.ID, large)).count());

      node.awaitPublishers(true);
      node.awaitPublishers(false);
      assertThat(peer.receive()).isInstanceOf(PeerMessage.Notice.class);
    }
  }

  @Test
  void aHeldRequestIsUndeliveredOnceNoOutcomeDependsOnIt() throws Exception {
    try (var node = new LinkFixture(server.getLocalPort(), LONG); var peer = connected(node)) {
      var steps = node.onLinks(links -> {
        var undelivered = new ArrayList<Long>();
        var awaited = new HashSet<>(List.of(1L, 2L, 3L));
        for (long id = 1; id <= 4; id++) {
          links.send(RawPeer.ID, new PeerMessage.Forward(id, 0, 0, write(600 << 10)), undelivered::add,
              awaited::contains);
        }
        var atOnce = List.copyOf(undelivered);
        awaited.remove(2L);
        links.onTick();
        return List.of(atOnce, List.copyOf(undelivered));
      });
      assertThat(steps).containsExactly(List.of(4L), List.of(4L, 2L));
      assertThat(List.of(peer.receiveSingle().id(), peer.receiveSingle().id())).containsExactly(1L, 3L);
    }
  }

  @Test
  void aHeldRequestEndsWhenItsLinkBreaks() throws Exception {
    try (var node = new LinkFixture(server.getLocalPort(), LONG); var peer = connected(node)) {
      var outcomes = node.requestAll(Stream.generate(() -> large(400 << 10)).limit(64).toArray(Request[]::new));
      peer.hangUp();
      assertThat(outcomes).allSatisfy(
          outcome -> assertRefused(LinkFixture.await(outcome), Outcome.Reason.READ_LEVEL));
      try (var again = connected(node)) {
        node.request(read());
        assertThat(again.receive()).isInstanceOf(PeerMessage.Perform.class);
      }
    }
  }

  @Test
  void requestsOfOneCommandLeaveInOneMessageAndEachHasItsOutcome() throws Exception {
    try (var node = new LinkFixture(server.getLocalPort(), LONG); var peer = connected(node)) {
      var outcomes = node.command(IntStream.range(0, 50).mapToObj(number -> read("k" + number)).toList());
      var answers = new ArrayList<PeerMessage.Single>();
      for (var asked : peer.receiveTogether().parts()) {
        answers.add(new PeerMessage.Performed(asked.id(), 0, new StoreAnswer.Held(StoredRecord.EMPTY)));
      }
      peer.send(new PeerMessage.Together(answers.subList(1, 50)));
      assertThat(outcomes.subList(1, 50)).allSatisfy(
          outcome -> assertThat(LinkFixture.await(outcome)).isInstanceOf(Outcome.Found.class));
      assertThat(outcomes.getFirst()).isNotDone();
      peer.send(answers.getFirst());
      assertThat(LinkFixture.await(outcomes.getFirst())).isInstanceOf(Outcome.Found.class);
    }
  }

  @Test
  void whatFindsNoRoomTogetherLeavesOneByOneWhileThereIsSome() throws Exception {
    try (var node = new LinkFixture(server.getLocalPort(), LONG); var peer = connected(node)) {
      var requests = new ArrayList<Request>(List.of(large(ALMOST_THE_QUEUE)));
      requests.addAll(Stream.generate(() -> large(15 << 10)).limit(8).toList());
      var outcomes = node.command(requests);
      for (int i = 0; i < 4; i++) {
        assertThat(peer.receive()).isInstanceOf(PeerMessage.Perform.class);
      }
      assertThat(outcomes.subList(5, 9)).allSatisfy(
          outcome -> assertRefused(LinkFixture.await(outcome), Outcome.Reason.READ_LEVEL));
      assertThat(outcomes.subList(0, 5)).noneMatch(outcome -> outcome.isDone());
    }
  }

  @Test
  void aPeerThatNeverAnswersCostsItsTimeoutsAndNothingElse() throws Exception {
    try (var node = new LinkFixture(server.getLocalPort(), 50); var peer = connected(node)) {
      for (int i = 0; i < 3; i++) {
        assertRefused(LinkFixture.await(node.request(read())), Outcome.Reason.READ_LEVEL);
        peer.receive();
      }
      assertThat(node.ready()).isOne();
    }
  }

  @Test
  void aRequestUnderWayFailsWhenItsLinkBreaks() throws Exception {
    try (var node = new LinkFixture(server.getLocalPort(), LONG); var peer = connected(node)) {
      var read = node.request(read());
      peer.receive();
      peer.hangUp();
      assertRefused(LinkFixture.await(read), Outcome.Reason.READ_LEVEL);
    }
  }

  @Test
  void aWriteThatStillAsksIsRefusedWhenItsLinkBreaks() throws Exception {
    try (var node = new LinkFixture(server.getLocalPort(), LONG); var peer = connected(node)) {
      var write = node.request(write(1));
      peer.receive();
      peer.hangUp();
      assertRefused(LinkFixture.await(write), Outcome.Reason.WRITE_LEVEL);
    }
  }

  @Test
  void aLinkIsMadeAgainWhenThePeerIsBack() throws Exception {
    try (var node = new LinkFixture(server.getLocalPort(), LONG)) {
      for (int life = 0; life < 3; life++) {
        try (var peer = connected(node)) {
          var outcome = node.request(read());
          answer(peer);
          assertThat(LinkFixture.await(outcome)).isInstanceOf(Outcome.Found.class);
          server.close();
        }
        node.awaitReady(0);
        server = new ServerSocket(server.getLocalPort(), 10, InetAddress.getLoopbackAddress());
        server.setSoTimeout(60_000);
      }
    }
  }

  @Test
  void smallRequestsPassALargeOne() throws Exception {
    try (var node = new LinkFixture(server.getLocalPort(), LONG); var peer = connected(node)) {
      var outcomes = node.requestAll(large(900 << 10), read());
      assertThat(Stream.generate(peer::receiveSingle).limit(2).map(PeerMessage.Single::id).toList())
          .isSortedAccordingTo(Comparator.reverseOrder());
      assertThat(outcomes).noneMatch(outcome -> outcome.isDone());
    }
  }

  @Test
  void aPeerThatRefusesIsNamedInTheLogOnceAndTriedAgain() throws Exception {
    var log = new ListAppender<ILoggingEvent>();
    var logger = (Logger) LoggerFactory.getLogger(PeerLink.class);
    log.start();
    logger.addAppender(log);
    try (var node = new LinkFixture(server.getLocalPort(), LONG)) {
      for (int attempt = 0; attempt < 4; attempt++) {
        try (var peer = new RawPeer(server.accept())) {
          peer.receiveBytes();
          peer.send(new byte[0]);
          assertThat(peer.isAtEnd()).isTrue();
        }
      }
      assertThat(node.ready()).isZero();
    } finally {
      logger.detachAppender(log);
    }
    assertThat(log.list).extracting(ILoggingEvent::getFormattedMessage)
        .containsExactly("peer at 127.0.0.1:" + server.getLocalPort()
            + " refuses this node: it has another cluster or format, or this node has left");
  }

  @Test
  void anotherNodeAtThePeersAddressIsNotTakenForIt() throws Exception {
    try (var node = new LinkFixture(server.getLocalPort(), LONG); var peer = new RawPeer(server.accept())) {
      peer.receiveBytes();
      peer.send(new PeerHello("torc", new NodeId(5), Format.CURRENT).encode());
      assertThat(peer.isAtEnd()).isTrue();
      assertThat(node.ready()).isZero();
    }
  }

  private RawPeer connected(LinkFixture node) throws IOException {
    var peer = new RawPeer(server.accept());
    peer.receiveBytes();
    welcome(peer);
    node.awaitReady(1);
    return peer.showingLife();
  }

  private static void welcome(RawPeer peer) {
    peer.send(new PeerHello("torc", RawPeer.ID, Format.CURRENT).encode());
  }

  private static void answer(RawPeer peer) {
    var asked = peer.receiveSingle();
    peer.send(new PeerMessage.Performed(asked.id(), 0, new StoreAnswer.Held(StoredRecord.EMPTY)));
  }

  private static void assertRefused(Outcome outcome, Outcome.Reason reason) {
    assertThat(outcome).isInstanceOfSatisfying(Outcome.Refused.class,
        refused -> assertThat(refused.reason()).isEqualTo(reason));
  }

  private static Request read() {
    return read("k");
  }

  private static Request read(String key) {
    return Asked.read(Key.of(Bytes.of(key)), Level.QUORUM);
  }

  /** A read whose message has this size. It shares its operation with no other one. */
  private Request large(int sizeBytes) {
    var id = Element.id(ValueType.HASH, Bytes.of(new byte[sizeBytes]));
    return new Request.Read(Key.of(Bytes.of("large" + largeReads++)), Asked.terms(Level.QUORUM), Asked.ANY_ANSWER,
        new Selected.Ids(List.of(id)));
  }

  private static Request.Write write(int sizeBytes) {
    return Asked.write(Key.of(Bytes.of("k")), Content.of(Bytes.of(new byte[sizeBytes])), Level.QUORUM);
  }
}
