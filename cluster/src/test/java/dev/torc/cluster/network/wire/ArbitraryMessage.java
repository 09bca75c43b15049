package dev.torc.cluster.network.wire;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.CountWithHashes;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.HintAnswer;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.MigrationAnswer;
import dev.torc.cluster.data.storage.MigrationStep;
import dev.torc.cluster.data.storage.ReapAnswer;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.SlotAnswer;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.storage.element.Survey;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.CounterReplicas;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.ElementWrite;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Terms;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Random messages between nodes from a seed: all kinds, small and extreme numbers, empty and longer lists. */
final class ArbitraryMessage {
  private final SplittableRandom random;

  ArbitraryMessage(SplittableRandom random) {
    this.random = random;
  }

  PeerMessage message() {
    if (random.nextInt(20) == 0) {
      var subjects = PeerMessage.Subject.values();
      return new PeerMessage.Notice(subjects[random.nextInt(subjects.length)], bytes(), bytes());
    }
    return random.nextInt(5) == 0
        ? new PeerMessage.Together(Stream.generate(this::single).limit(2 + random.nextInt(4)).toList())
        : single();
  }

  private PeerMessage.Single single() {
    return switch (random.nextInt(6)) {
      case 5 -> new PeerMessage.Spread(new PeerMessage.Perform(number(), number(), number(), atEpoch()),
          Stream.generate(() -> new PeerMessage.Spread.Further(new NodeId(number()), number()))
              .limit(1 + random.nextInt(3)).toList());
      case 4 -> new PeerMessage.OfTopology(number(), number(), new NodeId(number()),
          new ArbitraryTopology(random).shortMessage());
      case 0 -> new PeerMessage.Perform(number(), number(), number(), random.nextInt(4) == 0 ? atEpoch() : step());
      case 1 -> new PeerMessage.Performed(number(), number(), answer());
      case 2 -> new PeerMessage.Forward(number(), number(), number(), request());
      default -> new PeerMessage.Forwarded(number(), number(), outcome());
    };
  }

  StoredRecord storedRecord() {
    var seen = new TreeMap<Long, Long>();
    for (int actors = random.nextInt(5); actors > 0; actors--) {
      seen.put(number(), 1 + (random.nextLong() >>> 1 + random.nextInt(62)));
    }
    var vector = VersionVector.ofSorted(longs(seen.keySet().stream()), longs(seen.values().stream()));
    var dots = new TreeSet<Dot>();
    for (int i = 0; i < vector.size(); i++) {
      for (int siblings = random.nextInt(3); siblings > 0; siblings--) {
        long own = vector.hlcAt(i);
        dots.add(new Dot(vector.actorAt(i), random.nextBoolean() ? own : 1 + random.nextLong(own)));
      }
    }
    return new StoredRecord(vector, dots.stream().map(dot -> new Sibling(dot, content())).toList());
  }

  /** With elements, as it goes between nodes. */
  private StoredRecord withElements() {
    return random.nextInt(3) > 0
        ? storedRecord()
        : storedRecord().withElements(ids().stream().map(id -> new Element(id, storedRecord())).toList());
  }

  private List<Bytes> ids() {
    return list(this::bytes).stream().sorted().distinct().toList();
  }

  private CollectionState collection() {
    return new CollectionState(oneOf(ValueType.values()), version(), version(), random.nextInt(1_000),
        random.nextBoolean() ? CollectionState.NO_ORIGIN : new Dot(number(), 1 + random.nextInt(1_000)));
  }

  private VersionVector version() {
    return random.nextBoolean()
        ? VersionVector.EMPTY
        : VersionVector.of(new Dot(number(), 1 + (random.nextLong() >>> 1 + random.nextInt(62))));
  }

  private ReapStep reaping() {
    return switch (random.nextInt(4)) {
      case 0 -> new ReapStep.Inspect(key(), number(), number());
      case 1 -> new ReapStep.Reap(key(), storedRecord());
      case 2 -> new ReapStep.Review(key(), number(), number());
      default -> new ReapStep.Settle(key(), number(), storedRecord().past(1 + (number() >>> 1)));
    };
  }

  private ReapAnswer reaped() {
    return switch (random.nextInt(5)) {
      case 3 -> new ReapAnswer.Reported(tally(), number(), number());
      case 0 -> new ReapAnswer.Reaped(random.nextBoolean());
      case 1 -> new ReapAnswer.Reviewed(random.nextBoolean(), storedRecord().past(1 + (number() >>> 1)));
      case 2 -> new ReapAnswer.Settled(random.nextBoolean());
      default -> new ReapAnswer.Inspected(random.nextBoolean(), storedRecord());
    };
  }

  private EpochStep atEpoch() {
    return new EpochStep(2 + (random.nextLong() >>> 2 + random.nextInt(60)), step());
  }

  private SlotStep slotStep() {
    int slot = random.nextInt(Slot.COUNT);
    return switch (random.nextInt(4)) {
      case 0 -> new SlotStep.Records(new SlotRange(slot, slot), point(), random.nextInt(1 << 20));
      case 1 -> new SlotStep.ReportLoss();
      case 2 -> new SlotStep.AcceptLoss(ranges());
      default -> new SlotStep.IsReady(slot, number());
    };
  }

  private StoredRecord counter() {
    return new CounterReplicas(random.nextLong(), random.nextInt(9)).record(0);
  }

  private StoreStep step() {
    return switch (random.nextInt(16)) {
      case 15 -> new StoreStep.Look(key(), selected());
      case 14 -> new StoreStep.FetchRange(key(), new Selected.Range(ValueType.LIST, place(), place(),
          random.nextBoolean(), random.nextInt(99), random.nextInt(99), ids()));
      case 13 -> new StoreStep.Fetch(key(), random.nextInt(1 << 20), random.nextBoolean(), ids());
      case 12 -> new StoreStep.FetchPage(key(),
          new Selected.Page(ValueType.HASH, random.nextInt(Key.LAST_PLACE), 1 + random.nextInt(9_999)),
          random.nextInt(99));
      case 11 -> slotStep();
      case 7 -> hintStep();
      case 9 -> reaping();
      case 8 -> new StoreStep.Leftovers(ranges(), point(), number(), random.nextInt(10_000));
      case 10 -> new ArbitraryTrees(random).step();
      case 0 -> new StoreStep.Fetch(key(), random.nextBoolean() ? StoreStep.Fetch.NO_LIMIT : random.nextInt(1 << 20),
          random.nextBoolean());
      case 1 -> new StoreStep.Merge(key(), withElements());
      case 2 -> new StoreStep.Scan(database(), ranges(), point(), random.nextInt(10_000));
      case 3 -> new StoreStep.Confirm(key(), storedRecord().version(), random.nextBoolean());
      case 4 -> new MigrationStep.ListOpen();
      case 5 -> new MigrationStep.Advance(key(), bytes());
      default -> random.nextBoolean()
          ? new StoreStep.Count(random.nextInt(Key.DATABASES), ranges())
          : new CountWithHashes(random.nextInt(Key.DATABASES), list(() -> random.nextInt(8)), ranges());
    };
  }

  private Optional<Bytes> place() {
    return random.nextBoolean() ? Optional.of(bytes()) : Optional.empty();
  }

  private HintStep hintStep() {
    return switch (random.nextInt(5)) {
      case 4 -> new HintStep.Report();
      case 3 -> new HintStep.ReportMissed();
      case 0 -> new HintStep.Keep(new NodeId(number()), key(), withElements());
      case 1 -> new HintStep.FetchKept(key(),
          Stream.generate(() -> new NodeId(number())).limit(1 + random.nextInt(16)).distinct().toList(),
          random.nextBoolean() ? StoreStep.Fetch.NO_LIMIT : random.nextInt(1 << 20), ids());
      default -> new HintStep.CountKept();
    };
  }

  private HintAnswer.Tally tally() {
    var owners = list(() -> new HintAnswer.Owed(new NodeId(number()), number(), number()));
    return new HintAnswer.Tally(owners, number(),
        list(() -> new HintAnswer.Missed(new NodeId(number()), number())), random.nextInt(100));
  }

  private StoreAnswer answer() {
    return random.nextInt(4) == 0 ? new StoreAnswer.CatchingUp(whole(), random.nextBoolean()) : whole();
  }

  private Selected selected() {
    return switch (random.nextInt(3)) {
      case 0 -> new Selected.Ids(ids());
      case 1 -> new Selected.Page(ValueType.SET, random.nextInt(Key.LAST_PLACE), 1 + random.nextInt(9_999));
      default -> new Selected.Range(ValueType.HASH, place(), place(), random.nextBoolean(), random.nextInt(99),
          random.nextInt(99), ids());
    };
  }

  private StoreAnswer seen() {
    var ranked = StoredRecord.EMPTY.replacedBy(Content.of(bytes()), VersionVector.EMPTY, new Dot(Dot.BATCHES, 99))
        .withRank(number());
    return random.nextBoolean()
        ? new StoreAnswer.Seen(ranked, Summary.NONE)
        : new StoreAnswer.Seen(withElements(), new Summary(1 + random.nextInt(999), number(), number()),
            random.nextInt(Key.LAST_PLACE),
            new Survey(true, 0, 1 + random.nextInt(999), List.of(), place(), List.of()));
  }

  private StoreAnswer whole() {
    return switch (random.nextInt(17)) {
      case 16 -> seen();
      case 12 -> new StoreAnswer.Moved(number());
      case 13 -> random.nextBoolean()
          ? new SlotAnswer.Lost(ranges())
          : new SlotAnswer.Records(list(() -> new SlotAnswer.Kept(key(), bytes())), point());
      case 9 -> tally();
      case 10 -> reaped();
      case 11 -> new ArbitraryTrees(random).answer();
      case 0 -> new StoreAnswer.Held(withElements());
      case 15 -> random.nextBoolean()
          ? new StoreStep.FetchPage(key(), new Selected.Page(ValueType.SET, 0, 1), random.nextInt(3))
              .answer(storedRecord(), withElements().elements(), random.nextInt(Key.LAST_PLACE + 1))
          : new StoreAnswer.HeldRange(withElements(), new Survey(random.nextBoolean(), number(),
              random.nextInt(1 << 30), list(() -> new Element(bytes(), storedRecord())), place(), ids()));
      case 1 -> new StoreAnswer.HeldVersion(storedRecord().version(), random.nextInt(200));
      case 2 -> new StoreAnswer.Merged(
          new StoreAnswer.Before(number(), number(), random.nextBoolean(), random.nextBoolean(), number()), counter());
      case 3 -> new StoreAnswer.Page(list(this::key), point());
      case 4 -> random.nextBoolean()
          ? new StoreAnswer.Counted(number())
          : new StoreAnswer.Counts(
              list(() -> new StoreAnswer.Counts.Part(random.nextInt(1 << 30), list(this::number))));
      case 5 -> new StoreAnswer.Confirmed(random.nextBoolean());
      case 6 -> new MigrationAnswer.Open(list(this::key), random.nextBoolean());
      case 7 -> new MigrationAnswer.Held(bytes(), storedRecord());
      default -> new StoreAnswer.Failed(oneOf(StoreAnswer.Cause.values()), text());
    };
  }

  private Outcome outcome() {
    return switch (random.nextInt(6)) {
      case 4 -> new Outcome.NotIncremented(text());
      case 0 -> new Outcome.Written(new Dot(number(), number()), random.nextBoolean(), context(), random.nextInt(17));
      case 1 -> new Outcome.Found(storedRecord(), random.nextInt(17), number());
      case 2 -> new Outcome.Incremented(number(), storedRecord().version(), random.nextInt(17));
      case 3 -> new Outcome.Refused(oneOf(Outcome.Reason.values()), text());
      default -> new Outcome.Uncertain(text());
    };
  }

  Context context() {
    var version = storedRecord().version();
    var dot = new Dot(number(), number());
    return random.nextBoolean() || version.covers(dot) ? Context.of(version) : new Context(version, Optional.of(dot));
  }

  private Request.ToReplica request() {
    if (random.nextInt(4) == 0) {
      return new Request.Write(key(), content(), false, Causality.BLIND, terms(), Request.Write.NO_LINE, List.of(),
          true);
    }
    var causality = new Causality(random.nextBoolean() ? Optional.of(context()) : Optional.empty(), context(),
        random.nextBoolean());
    return new Request.Write(key(), content(), random.nextBoolean(), causality, terms(), Request.Write.NO_LINE,
        ids().stream().map(id -> new ElementWrite(id, content())).toList());
  }

  private Terms terms() {
    var level = random.nextBoolean()
        ? oneOf(new Level[] {Level.ONE, Level.QUORUM, Level.ALL})
        : new Level.Count(1 + random.nextInt(9_999));
    return new Terms(level, random.nextInt(17), random.nextInt(9_000));
  }

  Content content() {
    return switch (random.nextInt(7)) {
      case 6 -> Content.adding(number());
      case 4 -> Content.of(collection());
      case 5 -> Content.of(collection()).collapsed(version());
      case 0 -> Content.TOMBSTONE;
      case 1 -> Content.of(bytes()).collapsed(VersionVector.EMPTY);
      case 2 -> Content.of(bytes(), 1 + (random.nextLong() >>> 1 + random.nextInt(62)));
      default -> Content.of(bytes());
    };
  }

  Key key() {
    int database = random.nextInt(3) == 0 ? random.nextInt(Key.DATABASES) : 0;
    return random.nextInt(6) == 0
        ? Key.of(database, bytes()).element(Element.id(ValueType.HASH, bytes()))
        : Key.of(random.nextInt(9) == 0 ? Key.LAST_DATABASE : database, bytes());
  }

  private int database() {
    return random.nextInt(StoreStep.EVERY_DATABASE, Key.LAST_DATABASE);
  }

  private ScanPoint point() {
    return random.nextInt(4) == 0
        ? ScanPoint.END
        : new ScanPoint(random.nextInt(Slot.COUNT), random.nextLong(Key.LAST_POSITION + 1));
  }

  private List<SlotRange> ranges() {
    var ranges = new ArrayList<SlotRange>();
    int from = random.nextInt(100);
    while (from < Slot.COUNT && random.nextInt(5) != 0) {
      int to = Math.min(Slot.COUNT - 1, from + random.nextInt(3_000));
      ranges.add(new SlotRange(from, to));
      from = to + 1 + random.nextInt(1_000);
    }
    return ranges;
  }

  private <T> List<T> list(Supplier<T> element) {
    return Stream.generate(element).limit(random.nextInt(6)).toList();
  }

  <T> T oneOf(T[] choices) {
    return choices[random.nextInt(choices.length)];
  }

  Bytes bytes() {
    var bytes = new byte[random.nextInt(10) == 0 ? random.nextInt(300) : random.nextInt(12)];
    random.nextBytes(bytes);
    return Bytes.of(bytes);
  }

  String text() {
    return Stream.generate(() -> oneOf(new String[] {"a", "Z", " ", "é", "…", "\r\n", "😀"})).limit(random.nextInt(20))
        .reduce("", String::concat);
  }

  long number() {
    return random.nextBoolean() ? random.nextLong() : random.nextLong(10);
  }

  private static long[] longs(Stream<Long> numbers) {
    return numbers.mapToLong(Long::longValue).toArray();
  }
}
