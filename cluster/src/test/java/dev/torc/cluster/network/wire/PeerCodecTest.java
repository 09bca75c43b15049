package dev.torc.cluster.network.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.data.batch.Batch;
import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.batch.Bid;
import dev.torc.cluster.data.batch.Conflict;
import dev.torc.cluster.data.batch.Place;
import dev.torc.cluster.data.batch.Work;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.LendStep;
import dev.torc.cluster.data.storage.LoanStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Steering;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class PeerCodecTest {
  /**
   * Bytes of memory for each byte of input, at most. An empty key is one byte of input, but needs an object and a place
   * in a list.
   */
  private static final int HEAP_PER_BYTE = 100;
  private static final Key KEY = Key.of(Bytes.of("key"));

  @Test
  void whatIsWrittenIsRead() {
    var kinds = new TreeSet<String>();
    for (int seed = 0; seed < 15_000; seed++) {
      var message = new ArbitraryMessage(new SplittableRandom(seed)).message();
      assertThat(PeerCodec.decode(PeerCodec.encode(message))).isEqualTo(message);
      kinds.add(kind(message));
    }
    assertThat(kinds).containsExactly("Forward Write", "Forwarded Found", "Forwarded Incremented",
        "Forwarded NotIncremented", "Forwarded Refused", "Forwarded Uncertain", "Forwarded Written", "Notice",
        "OfTopology Accepted", "OfTopology Behind", "OfTopology Invite", "OfTopology Prepare", "OfTopology Promised",
        "OfTopology Refused", "OfTopology Seated", "OfTopology Wanted", "Perform AcceptLoss",
        "Perform Advance", "Perform Compare",
        "Perform Confirm", "Perform Count", "Perform CountKept", "Perform CountWithHashes", "Perform Digests",
        "Perform Divide",
        "Perform Fetch",
        "Perform FetchKept", "Perform FetchPage", "Perform FetchRange", "Perform Inspect", "Perform IsReady",
        "Perform Keep", "Perform Leftovers", "Perform ListOpen", "Perform Look", "Perform Merge", "Perform Reap",
        "Perform Records", "Perform Report",
        "Perform ReportLoss",
        "Perform ReportMissed", "Perform Review", "Perform Scan", "Perform Settle", "Perform of an epoch",
        "Performed CatchingUp", "Performed Compared", "Performed Confirmed", "Performed Counted", "Performed Counts",
        "Performed Digested", "Performed Divided",
        "Performed Failed", "Performed Held", "Performed HeldPage", "Performed HeldPageSum",
        "Performed HeldRange", "Performed HeldVersion", "Performed Inspected", "Performed Lost",
        "Performed Merged", "Performed Moved",
        "Performed Open", "Performed Page", "Performed Reaped", "Performed Records", "Performed Reported",
        "Performed Reviewed",
        "Performed Seen", "Performed Settled", "Performed Tally", "Spread", "Together");
  }

  @Test
  void relayedWatermarksTravel() {
    var ask = new PeerMessage.Perform(1, 2, 3, new BatchStep.AskWatermark(List.of(new NodeId(4))));
    var answer = new PeerMessage.Performed(1, 2, new BatchAnswer.Watermarks(new BatchAnswer.Watermark(5, List.of(), 0),
        Map.of(new NodeId(4), new BatchAnswer.Watermark(6, List.of(7L), 8))));

    assertThat(PeerCodec.decode(PeerCodec.encode(ask))).isEqualTo(ask);
    assertThat(PeerCodec.decode(PeerCodec.encode(answer))).isEqualTo(answer);
  }

  @Test
  void bidsAndHoldersTravel() {
    var node = new NodeId(4);
    var key = Key.of(Bytes.of("key"));
    var place = new Place(key.slot(), 0, new PreferenceList(List.of(node)));
    var batch = Batch.of(new BatchHeader(1, 2, 3, 4, 5, 6, List.of(place), List.of(node)));
    var prepare = new BatchStep.Prepare(batch, false, true, Optional.of(new Bid(node, true, 150)));
    var refusal = new BatchAnswer.Conflicting(List.of(new Conflict(key, Conflict.Kind.BUSY, 7, Optional.of(node)),
        new Conflict(key, Conflict.Kind.DIFFERS, 8)));
    var redirected = new Outcome.Redirected(List.of(key), 7,
        Optional.of(new Outcome.Redirected.Holder(node, List.of(new NodeId(5)))), true);
    var request = new Request.Execute(1, 2, List.of(key), Work.NOTHING, false, false, 7, Request.Sending.AGAIN, 3,
        false,
        ChosenLevels.MAJORITY, true, new Steering(Steering.Reason.NAMED, Optional.of(node)), Request.Extension.NONE, 4);

    assertThat(List.of(new PeerMessage.Perform(1, 2, 3, prepare), new PeerMessage.Performed(1, 2, refusal),
        new PeerMessage.Forwarded(1, 2, redirected), new PeerMessage.Forward(1, 2, 3, request)))
        .allSatisfy(message -> assertThat(PeerCodec.decode(PeerCodec.encode(message))).isEqualTo(message));
  }

  @Test
  void aRequestThatAnExecutorOfFormatSixHasPassedOnIsKnownAsSuch() {
    var request = new Request.Execute(1, 2, List.of(), Work.NOTHING, false, false, 7, Request.Sending.AGAIN, 3, false,
        ChosenLevels.MAJORITY, true, Steering.NONE, Request.Extension.NONE, 4);
    var out = new ByteWriter(64);
    OrderedCodec.write(request, out);
    byte[] bytes = out.toArray();
    var passedOn = new ArrayList<Boolean>();
    for (byte passing = 0; passing <= 3; passing++) {
      // The extension and the time follow.
      bytes[bytes.length - 3] = passing;
      passedOn.add(OrderedCodec.readRequest(new ByteReader(bytes)).steering().isPassedOn());
    }
    assertThat(passedOn).containsExactly(false, false, true, true);
  }

  @Test
  void theAnswerToAMergeCarriesTheTimeOfABatch() {
    var merged = new PeerMessage.Performed(1, 2,
        new StoreAnswer.Merged(new StoreAnswer.Before(5, Dot.BATCHES, true, false, 7)));
    assertThat(PeerCodec.decode(PeerCodec.encode(merged, Format.SIXTH), Format.SIXTH)).isEqualTo(merged);
  }

  @Test
  void loansTravel() {
    var record = new ArbitraryMessage(new SplittableRandom(1)).storedRecord();
    var parts = List.<PeerMessage.Single>of(new PeerMessage.Perform(1, 2, 3, new LendStep(KEY, 4)),
        new PeerMessage.Perform(1, 2, 3, new LoanStep.Take(KEY, -4, List.of(Bytes.of("a"), Bytes.of("b")))),
        new PeerMessage.Perform(1, 2, 3, new LoanStep.Return(KEY, -4)),
        new PeerMessage.Performed(1, 2, new StoreAnswer.Lent(new Dot(3, 4), record.version())),
        new PeerMessage.Performed(1, 2, new StoreAnswer.LentActor(-3, record)));
    var all = new PeerMessage.Together(parts);
    assertThat(PeerCodec.decode(PeerCodec.encode(all))).isEqualTo(all);
  }

  @Test
  void partsAreTwoAtLeastAndBoundedAndHaveNoPartsThemselves() {
    var part = new PeerMessage.Performed(7, 8, new StoreAnswer.Counted(9));
    int most = PeerMessage.Together.MAX_PARTS;
    var largest = new PeerMessage.Together(Collections.nCopies(most, part));
    assertThat(PeerCodec.decode(PeerCodec.encode(largest))).isEqualTo(largest);
    for (int parts : new int[] {0, 1, most + 1}) {
      var out = new ByteWriter(64).u8(5).varint(parts);
      for (int i = 0; i < parts; i++) {
        performed(out).u8(5).i64(9);
      }
      assertMalformed(out.toArray());
    }
    byte[] nested = new ByteWriter(64).u8(5).varint(2).u8(5).varint(2).raw(new byte[200], 0, 200).toArray();
    assertThatThrownBy(() -> PeerCodec.decode(nested)).isInstanceOf(MalformedException.class)
        .hasMessage("a message of kind 5");
  }

  @Test
  void oneMessageHasOneForm() {
    for (int seed = 0; seed < 1_000; seed++) {
      byte[] bytes = PeerCodec.encode(new ArbitraryMessage(new SplittableRandom(seed)).message());
      assertThat(PeerCodec.encode(PeerCodec.decode(bytes))).isEqualTo(bytes);
    }
  }

  @Test
  void aPutNeverTravelsForOnlyAReplicaMintsDots() {
    var put = new StoreStep.Put(KEY, Content.TOMBSTONE, Causality.BLIND, 0);
    var stored = new StoreAnswer.Stored(new Dot(1, 1), StoredRecord.EMPTY, StoreAnswer.Before.NOTHING);
    assertThatThrownBy(() -> PeerCodec.encode(new PeerMessage.Perform(1, 1, 1, put)))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> PeerCodec.encode(new PeerMessage.Performed(1, 1, stored)))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void onlyTheOutcomesOfWhatIsForwardedTravel() {
    for (var outcome : List.of(new Outcome.Listed(List.of(), ScanPoint.END), new Outcome.Counted(1),
        new Outcome.Flushed())) {
      assertThatThrownBy(() -> PeerCodec.encode(new PeerMessage.Forwarded(1, 1, outcome)))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void everyTruncationAndAByteTooManyAreMalformed() {
    for (int seed = 0; seed < 200; seed++) {
      byte[] bytes = PeerCodec.encode(new ArbitraryMessage(new SplittableRandom(seed)).message());
      for (int length = 0; length < bytes.length; length++) {
        assertMalformed(Arrays.copyOf(bytes, length));
      }
      assertMalformed(Arrays.copyOf(bytes, bytes.length + 1));
    }
  }

  @Test
  void mutatedBytesAreMalformedOrAMessage() {
    int refused = 0;
    for (int seed = 0; seed < 100_000; seed++) {
      var random = new SplittableRandom(seed);
      byte[] bytes = seed % 3 == 0
          ? garbage(random)
          : mutated(random, PeerCodec.encode(new ArbitraryMessage(random).message()));
      refused += isRefused(bytes) ? 1 : 0;
    }
    assertThat(refused).isBetween(30_000, 99_000);
  }

  @Test
  void forgedCountsAndLengthsAllocateNothing() {
    for (long forged : new long[] {1L << 20, Integer.MAX_VALUE, 1L << 32, 1L << 60, Long.MAX_VALUE, -1}) {
      List<Consumer<ByteWriter>> bodies = List.of(
          out -> perform(out).u8(1).varint(forged),
          out -> perform(out).u8(2).bytes(KEY.bytes()).u8(1).varint(forged),
          out -> perform(out).u8(2).bytes(KEY.bytes()).u8(1).varint(0).varint(forged),
          out -> perform(out).u8(3).varint(forged),
          out -> perform(out).u8(4).varint(forged),
          out -> out.u8(5).varint(forged),
          out -> performed(out.u8(5).varint(2)).u8(4).varint(forged),
          out -> performed(out).u8(2).varint(forged),
          out -> performed(out).u8(4).varint(forged),
          out -> performed(out).u8(6).u8(0).varint(forged));
      for (var body : bodies) {
        var out = new ByteWriter(64);
        body.accept(out);
        byte[] bytes = out.raw(new byte[64], 0, 64).toArray();
        Allocation.assertBounded(bytes.length, HEAP_PER_BYTE, () -> assertMalformed(bytes));
      }
    }
  }

  /** As many messages as in the tests, because some kinds only appear in one of thousands of mutations. */
  @BeforeAll
  static void loadClassesBeforeTheirMemoryIsCounted() {
    for (int seed = 0; seed < 20_000; seed++) {
      var random = new SplittableRandom(seed);
      decodeOrRefuse(mutated(random, PeerCodec.encode(new ArbitraryMessage(random).message())));
      decodeOrRefuse(new byte[] {9});
    }
    assertMalformed(new byte[] {9});
  }

  @Test
  void memoryFollowsTheBytesThatCame() {
    for (int seed = 0; seed < 20_000; seed++) {
      var random = new SplittableRandom(seed);
      byte[] bytes = mutated(random, PeerCodec.encode(new ArbitraryMessage(random).message()));
      Allocation.assertBounded(bytes.length, HEAP_PER_BYTE, () -> decodeOrRefuse(bytes));
    }
  }

  /** Whether these bytes are refused. A message that is accepted can be encoded and decoded again. */
  private static boolean isRefused(byte[] bytes) {
    PeerMessage message;
    try {
      message = PeerCodec.decode(bytes);
    } catch (MalformedException expected) {
      return true;
    }
    assertThat(PeerCodec.decode(PeerCodec.encode(message))).isEqualTo(message);
    return false;
  }

  private static void decodeOrRefuse(byte[] bytes) {
    try {
      PeerCodec.decode(bytes);
    } catch (MalformedException expected) {
      assertThat(expected).hasMessageNotContaining("null");
    }
  }

  private static byte[] garbage(SplittableRandom random) {
    var bytes = new byte[random.nextInt(120)];
    random.nextBytes(bytes);
    if (bytes.length > 25) {
      bytes[0] = (byte) (1 + random.nextInt(5));
      bytes[random.nextBoolean() ? 17 : 25] = (byte) (1 + random.nextInt(6));
    }
    return bytes;
  }

  private static byte[] mutated(SplittableRandom random, byte[] bytes) {
    byte[] mutated = Arrays.copyOf(bytes, random.nextInt(4) == 0 ? random.nextInt(bytes.length + 5) : bytes.length);
    for (int flips = 1 + random.nextInt(3); flips > 0 && mutated.length > 0; flips--) {
      mutated[random.nextInt(mutated.length)] = (byte) random.nextInt();
    }
    return mutated;
  }

  private static ByteWriter perform(ByteWriter out) {
    return out.u8(1).i64(7).i64(8).i64(9);
  }

  private static ByteWriter performed(ByteWriter out) {
    return out.u8(2).i64(7).i64(8);
  }

  private static String kind(PeerMessage message) {
    return switch (message) {
      case PeerMessage.Perform perform when perform.step() instanceof EpochStep -> "Perform of an epoch";
      case PeerMessage.Perform perform -> "Perform " + perform.step().getClass().getSimpleName();
      case PeerMessage.Spread spread -> "Spread";
      case PeerMessage.Performed performed -> "Performed " + performed.answer().getClass().getSimpleName();
      case PeerMessage.Forward forward -> "Forward " + forward.request().getClass().getSimpleName();
      case PeerMessage.Forwarded forwarded -> "Forwarded " + forwarded.outcome().getClass().getSimpleName();
      case PeerMessage.OfTopology it -> "OfTopology " + it.message().getClass().getSimpleName();
      case PeerMessage.Together together -> "Together";
      case PeerMessage.Notice it -> "Notice";
    };
  }

  private static void assertMalformed(byte[] bytes) {
    assertThatThrownBy(() -> PeerCodec.decode(bytes)).isInstanceOf(MalformedException.class);
  }
}
