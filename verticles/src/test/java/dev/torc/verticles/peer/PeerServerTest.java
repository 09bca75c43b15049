package dev.torc.verticles.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.GossipMessage;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberState;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.wire.LinkSignal;
import dev.torc.cluster.network.wire.PeerCodec;
import dev.torc.cluster.network.wire.PeerHello;
import dev.torc.cluster.network.wire.gossip.GossipCodec;
import dev.torc.cluster.network.wire.gossip.JoinRequest;
import dev.torc.cluster.network.wire.gossip.StateRequest;
import dev.torc.protocol.Bytes;
import dev.torc.verticles.OneNode;
import dev.torc.verticles.time.SystemClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a node handles connections of other nodes. The test is the other node. */
class PeerServerTest {
  private static final String LARGE = "0123456789abcdef".repeat(640 << 10);

  @TempDir
  static Path directory;

  private static OneNode node;

  @BeforeAll
  static void start() {
    node = OneNode.start(directory);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void aNodeOfTheSameClusterIsWelcome() throws Exception {
    try (var peer = RawPeer.to(port())) {
      peer.send(new PeerHello("torc", RawPeer.ID, Format.CURRENT).encode());
      assertThat(PeerHello.decode(peer.receiveBytes()).cluster()).isEqualTo("torc");
    }
  }

  /** The first silent connection ends long before its time, because the last one can still send its hello then. */
  @Test
  void silentConnectionsCloseTheOldestOneAndNoLink() throws Exception {
    var silent = new ArrayList<RawPeer>();
    try (var member = RawPeer.welcomedBy(port())) {
      while (silent.size() < 200) {
        silent.add(RawPeer.to(port()));
      }
      for (var early : silent.subList(0, 20)) {
        assertThat(early.isAtEnd()).isTrue();
      }
      silent.getLast().send(new PeerHello("torc", new NodeId(98), Format.CURRENT).encode());
      assertThat(PeerHello.decode(silent.getLast().receiveBytes()).cluster()).isEqualTo("torc");
      assertThat(member.send(fetch(1, "none")).receiveSingle().id()).isEqualTo(1);
    } finally {
      silent.forEach(RawPeer::close);
    }
  }

  @Test
  void aRequestForTheStateIsAnsweredWithAllMembers() throws Exception {
    try (var peer = RawPeer.to(port())) {
      peer.send(new StateRequest("torc", Format.CURRENT).encode());
      var state = (GossipMessage.State) GossipCodec.decode(peer.receiveBytes());
      assertThat(state.cluster()).isEqualTo("torc");
      assertThat(state.entries()).hasSize(1).allMatch(member -> member.state() == MemberState.NORMAL);
    }
  }

  @Test
  void aNodeOfAnotherClusterIsRefusedWithAnEmptyFrame() throws Exception {
    assertRefused(new PeerHello("other", RawPeer.ID, Format.CURRENT).encode());
  }

  @Test
  void aHelloOfAFormatBeforeSixIsRefused() throws Exception {
    assertRefused(new PeerHello("torc", RawPeer.ID, Format.FIRST).encode());
    assertRefused(new PeerHello("torc", RawPeer.ID, Format.FIFTH).encode());
  }

  @Test
  void aHelloIsAnsweredInTheLowerFormatOfBothNodes() throws Exception {
    for (int format : new int[] {Format.SIXTH, Format.CURRENT, 77}) {
      try (var peer = RawPeer.to(port())) {
        peer.send(new PeerHello("torc", RawPeer.ID, format).encode());
        assertThat(PeerHello.decode(peer.receiveBytes()).format()).isEqualTo(Math.min(format, Format.CURRENT));
      }
    }
  }

  @Test
  void aConnectionWithoutAHelloIsRefused() throws Exception {
    assertRefused(new byte[] {1, 2, 3});
    assertRefused(PeerCodec.encode(fetch(1, "a")));
  }

  @Test
  void aNodeThatAsksToJoinIsNoPeerOnThatConnection() throws Exception {
    var newcomer = Member.founding(RawPeer.ID, "n9", 1, "127.0.0.1", 1, 2, "", "", 1);
    try (var stranger = RawPeer.to(port()); var client = node.connect()) {
      stranger.send(new JoinRequest("other", newcomer, "", false).encode());
      assertThat(JoinRequest.Answer.decode(stranger.receiveBytes()).refusal()).isPresent();
      long deadline = SystemClock.now().wallMillis() + 60_000;
      stranger.send(new PeerMessage.Perform(8, deadline, 0, merge("stranger", "x")));
      assertThat(stranger.isAtEnd()).isTrue();
      assertThat(client.ask("GET stranger")).isEqualTo("nil");
    }
  }

  @Test
  void garbageClosesItsOwnConnectionOnly() throws Exception {
    try (var good = RawPeer.welcomedBy(port()); var bad = RawPeer.welcomedBy(port())) {
      bad.sendRaw("GET / HTTP/1.1\r\n\r\n".getBytes(java.nio.charset.StandardCharsets.US_ASCII));
      assertThat(bad.isAtEnd()).isTrue();
      assertThat(good.send(fetch(1, "none")).receiveSingle().id()).isEqualTo(1);
    }
  }

  @Test
  void aReplicasDutyIsPerformedAndAnsweredUnderItsId() throws Exception {
    try (var peer = RawPeer.welcomedBy(port()); var client = node.connect()) {
      client.ask("KV.SET duty 1");
      var answer = peer.send(fetch(7, "duty")).receiveSingle();
      assertThat(answer.id()).isEqualTo(7);
      assertThat(held(answer).latest().orElseThrow().content()).isEqualTo(Content.of(Bytes.of("1")));
    }
  }

  @Test
  void dutiesThatComeTogetherAreAnsweredTogether() throws Exception {
    try (var peer = RawPeer.welcomedBy(port()); var client = node.connect()) {
      client.askAll("KV.SET {t}a 1", "KV.SET {t}b 2");
      var asked = new PeerMessage.Together(List.of(fetch(7, "{t}b"), fetch(8, "{t}none"), fetch(9, "{t}a")));
      var answers = peer.send(asked).receiveTogether().parts();
      assertThat(answers).extracting(PeerMessage.Single::id).containsExactly(7L, 8L, 9L);
      assertThat(answers).extracting(answer -> held(answer).latest().map(sibling -> sibling.content().value().text()))
          .containsExactly(Optional.of("2"), Optional.empty(), Optional.of("1"));
    }
  }

  @Test
  void aDutyWhoseTimeIsOverIsRefused() throws Exception {
    try (var peer = RawPeer.welcomedBy(port()); var client = node.connect()) {
      long now = SystemClock.now().wallMillis();
      var late = new PeerMessage.Perform(8, now - 60_000, 0, merge("late", "x"));
      assertThat(((PeerMessage.Performed) peer.send(late).receive()).answer())
          .isInstanceOfSatisfying(StoreAnswer.Failed.class,
              failed -> assertThat(failed.cause()).isEqualTo(StoreAnswer.Cause.LATE));
      assertThat(client.ask("GET late")).isEqualTo("nil");
    }
  }

  @Test
  void smallAnswersPassALargeOne() throws Exception {
    try (var peer = RawPeer.welcomedBy(port()); var client = node.connect()) {
      client.askAll("KV.SET {p}large " + LARGE, "KV.SET {p}small 1");
      peer.send(fetch(1, "{p}large"), fetch(2, "{p}small"));
      assertThat(peer.receiveSingle().id()).isEqualTo(2);
      var large = peer.receiveSingle();
      assertThat(large.id()).isEqualTo(1);
      assertThat(held(large).latest().orElseThrow().content().value().size()).isEqualTo(LARGE.length());
    }
  }

  @Test
  void smallRequestsPassBetweenThePiecesOfALargeMerge() throws Exception {
    try (var peer = RawPeer.welcomedBy(port()); var client = node.connect()) {
      peer.outgoing.offer(PeerCodec.encode(perform(1, merge("merged", LARGE))));
      for (int id = 2; id < 12; id++) {
        for (int i = 0; i < 8; i++) {
          peer.sendNext();
        }
        peer.send(PeerCodec.encode(fetch(id, "none")));
        assertThat(peer.receiveSingle().id()).isEqualTo(id);
      }
      assertThat(client.ask("GET merged")).isEqualTo("nil");
      var answer = (PeerMessage.Performed) peer.send().receive();
      assertThat(answer.id()).isEqualTo(1);
      assertThat(answer.answer()).isInstanceOf(StoreAnswer.Merged.class);
      assertThat(client.ask("GET merged")).isEqualTo("'" + LARGE + "'");
    }
  }

  @Test
  void aPingIsAnsweredWithoutAStore() throws Exception {
    try (var loop = new LinkFixture(1, 20_000); var peer = RawPeer.welcomedBy(loop.listen())) {
      peer.signal(LinkSignal.PING);
      assertThat(peer.receiveSignal()).isEqualTo(LinkSignal.PONG);
    }
  }

  @Test
  void anAnswerToNoPingEndsTheConnection() throws Exception {
    try (var peer = RawPeer.welcomedBy(port())) {
      peer.signal(LinkSignal.PONG);
      assertThat(peer.isAtEnd()).isTrue();
    }
  }

  @Test
  void aNodeShowsLifeWhileAMessageArrivesSlowly() throws Exception {
    try (var peer = RawPeer.to(port())) {
      peer.send(new PeerHello("torc", RawPeer.ID, Format.CURRENT).encode());
      peer.receiveBytes();
      peer.sendRaw(new byte[] {0, 1, 0, 0, 0});
      var signal = CompletableFuture.supplyAsync(peer::receiveSignal, Thread::startVirtualThread);
      try (var client = node.connect()) {
        for (int i = 0; i < 60_000 && !signal.isDone(); i++) {
          peer.sendRaw(new byte[1]);
          client.ask("PING");
        }
      }
      assertThat(LinkFixture.await(signal)).isEqualTo(LinkSignal.ALIVE);
    }
  }

  @Test
  void aNodeShowsLifeWhileItWaitsForMemory() throws Exception {
    try (var loop = new LinkFixture(1, 20_000); var peer = RawPeer.welcomedBy(loop.listen())) {
      var others = loop.occupyMemory();
      peer.outgoing.offer(PeerCodec.encode(perform(1, merge("half", LARGE))));
      peer.sendNext();
      peer.signal(LinkSignal.PING);
      assertThat(Stream.generate(peer::receiveSignal).filter(LinkSignal.ALIVE::equals).limit(5)).hasSize(5);
      others.close();
      peer.signal(LinkSignal.PING);
      assertThat(Stream.generate(peer::receiveSignal).anyMatch(LinkSignal.PONG::equals)).isTrue();
    }
  }

  /** Like a loss of power: nothing ends the connection. */
  @Test
  void anIncompleteMessageOfALostPeerIsDroppedAndAnIdleConnectionStays() throws Exception {
    try (var loop = new LinkFixture(1, 20_000)) {
      int port = loop.listen();
      try (var vanished = RawPeer.welcomedBy(port); var idle = RawPeer.welcomedBy(port)) {
        vanished.begin(perform(1, merge("half", LARGE)));
        loop.awaitUnfinished(true);
        loop.loseAndHearPeer();
        loop.awaitUnfinished(false);
        assertThat(vanished.isAtEnd()).isTrue();
        idle.begin(perform(1, merge("half", LARGE)));
        loop.awaitUnfinished(true);
      }
    }
  }

  private static void assertRefused(byte[] first) throws Exception {
    try (var peer = RawPeer.to(port())) {
      peer.send(first);
      assertThat(peer.receiveBytes()).isEmpty();
      assertThat(peer.isAtEnd()).isTrue();
    }
  }

  private static int port() {
    return node.config().peer().port();
  }

  private static StoredRecord held(PeerMessage answer) {
    return ((StoreAnswer.Held) ((PeerMessage.Performed) answer).answer()).record();
  }

  private static PeerMessage.Single fetch(long id, String key) {
    return perform(id, new StoreStep.Fetch(Key.of(Bytes.of(key)), StoreStep.Fetch.NO_LIMIT));
  }

  private static PeerMessage.Single perform(long id, StoreStep step) {
    return new PeerMessage.Perform(id, SystemClock.now().wallMillis() + 60_000, 0, step);
  }

  private static StoreStep merge(String key, String value) {
    var dot = new Dot(new NodeId(99).value(), 1);
    return new StoreStep.Merge(Key.of(Bytes.of(key)),
        StoredRecord.EMPTY.update(VersionVector.EMPTY, dot, Content.of(Bytes.of(value))));
  }

  @Test
  void aCertificateForClientsOrHttpDemandsNoTlsOfPeers(@TempDir Path data) throws Exception {
    var keys = Map.of("tls.http", "yes", "tls.cert-file", "src/test/resources/pem/ec-certificate.pem",
        "tls.key-file", "src/test/resources/pem/ec-traditional.pem");
    try (var secure = OneNode.start(data, keys); var peer = RawPeer.to(secure.config().peer().port())) {
      peer.send(new PeerHello("torc", RawPeer.ID, Format.CURRENT).encode());
      assertThat(PeerHello.decode(peer.receiveBytes()).cluster()).isEqualTo("torc");
    }
  }
}
