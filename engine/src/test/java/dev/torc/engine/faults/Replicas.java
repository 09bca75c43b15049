package dev.torc.engine.faults;

import dev.torc.cluster.commit.decision.LedgerWatch;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.DiskStep;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.slot.SlotStates;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.repair.recovery.CatchUp;
import dev.torc.cluster.repair.recovery.CatchUpConfig;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.upkeep.Upkeep;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.Scratch;
import dev.torc.engine.StepBatch;
import dev.torc.engine.config.Boot;
import dev.torc.engine.config.EngineHost;
import dev.torc.engine.config.WriteSync;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * One or three real engines in one process, with the real catching up and the real recovery of batches. Their messages
 * are calls, and the test moves their clock. Only the slots that have keys catch up, which saves most of the time.
 */
final class Replicas implements AutoCloseable {
  static final String BOOT = "the first boot";
  static final String NEXT_BOOT = "the boot after a power cut";

  private static final long TICK_MILLIS = 500;
  private static final long PATIENCE_SECONDS = 60;

  private record Node(NodeId id, RocksEngine engine, Upkeep upkeep) {}

  private record Asked(Node by, long id, CompletableFuture<StoreAnswer> answer) {}

  private final Path homes;
  private final Ring ring;
  private final Map<NodeId, Node> nodes = new TreeMap<>();
  private final List<Asked> asked = new ArrayList<>();
  private volatile Moment now;
  private volatile Throwable broken;

  /** @param sinceMillis the time since the first write of the test */
  Replicas(Path homes, int count, long sinceMillis) {
    this.homes = homes;
    this.ring = Ring.of(Topology.first(Ring.of(
        IntStream.range(0, count).mapToObj(i -> new RingMember(id(i), i, 1, "", "")).toList(), count)), Ring.empty());
    this.now = Scratch.NOW.plus(sinceMillis);
  }

  static NodeId id(int node) {
    return new NodeId(node + 1L);
  }

  static Path data(Path homes, int node) {
    return homes.resolve("n" + node).resolve("data");
  }

  Ring ring() {
    return ring;
  }

  int count() {
    return ring.members().size();
  }

  Moment now() {
    return now;
  }

  RocksEngine engine(int node) {
    return nodes.get(id(node)).engine;
  }

  void open(int node, String boot, WriteSync sync) throws IOException {
    var memory = Files.createDirectories(data(homes, node).resolveSibling("memory"));
    var host = new EngineHost(() -> now, new SecureRandom(), new Boot(boot, memory), cause -> broken = cause);
    var engine = RocksEngine.open(Scratch.config(data(homes, node)).withWriteSync(sync), host);
    engine.onRing(ring, id(node));
    engine.onFormat(Format.CURRENT);
    var catchUp = new CatchUp(CatchUpConfig.of(16 << 20, 1_000, 1_000, 1L << 40, 1L << 40), withKeys(engine.slots()),
        engine.trees(), () -> List.of(0), engine.disks()::known, state -> {});
    var upkeep = new Upkeep(id(node), new HybridClock(0, 5_000), new SplittableRandom(node),
        List.of(catchUp, new LedgerWatch(engine.ledger())));
    upkeep.onRing(ring, now);
    ring.members().stream().filter(it -> !it.id().equals(id(node))).forEach(it -> upkeep.onPeerUp(it.id(), now));
    nodes.put(id(node), new Node(id(node), engine, upkeep));
  }

  void openAll(String boot, WriteSync sync) throws IOException {
    for (int node = 0; node < count(); node++) {
      open(node, boot, sync);
    }
  }

  /** The answers, with the locks of their keys. */
  List<StoreAnswer> perform(int node, List<StoreStep> steps) {
    return join(submit(engine(node), steps));
  }

  StoreAnswer ask(int node, BatchStep step) {
    return join(ask(engine(node), step));
  }

  /** The engine does the work of a second, and its shard reads all that it wants to read. */
  void awaitReading(int node) {
    var engine = engine(node);
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    Scratch.onSecond(engine);
    while (engine.refusal().isEmpty() && (engine.figures().slotsToSalvage() > 0 || engine.liveKeys().isEmpty())) {
      if (broken != null || System.nanoTime() > end) {
        throw new AssertionError("the shard does not finish its reading", broken);
      }
      Scratch.onSecond(engine);
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
    }
  }

  /** Half a second passes. */
  void tick() {
    now = now.plus(TICK_MILLIS);
    for (int node = 0; node < count(); node++) {
      awaitReading(node);
    }
    nodes.values().forEach(node -> send(node, node.upkeep.onTick(now)));
    for (var done = takeAnswered(); done.isPresent(); done = takeAnswered()) {
      var it = done.get();
      send(it.by, it.by.upkeep.onStored(new long[] {it.id}, List.of(it.answer.join()), now));
    }
  }

  /** Whether no batch is open, and each slot is whole or cannot become so. */
  boolean isSettled() {
    return nodes.values().stream().allMatch(node -> !hasLocks(node.engine) && Stock.SLOTS.stream().allMatch(
        slot -> node.engine.slots().wholeness(slot).isWhole() || count() == 1 && node.engine.slots().needsProof(slot)));
  }

  @Override
  public void close() {
    nodes.values().forEach(node -> node.engine.close());
    nodes.clear();
  }

  private Optional<Asked> takeAnswered() {
    var done = asked.stream().filter(it -> it.answer.isDone()).findFirst();
    done.ifPresent(asked::remove);
    return done;
  }

  private void send(Node by, List<Effect> effects) {
    for (var effect : effects) {
      if (effect instanceof Effect.Store store) {
        send(by, by, store.ticket(), store.step());
      } else if (effect instanceof Effect.Send send) {
        var parts = send.message() instanceof PeerMessage.Together all ? all.parts() : List.of(send.message());
        parts.stream().map(PeerMessage.Perform.class::cast)
            .forEach(it -> send(by, nodes.get(send.to()), it.id(), it.step()));
      }
    }
  }

  /** Only a fence beside a lock is answered in a later tick. */
  private void send(Node by, Node to, long id, StoreStep step) {
    boolean waits = EpochStep.within(step) instanceof BatchStep.Fence && hasLocks(to.engine);
    var answer = switch (EpochStep.within(step)) {
      case BatchStep ofLedger -> ask(to.engine, ofLedger);
      case DiskStep ofDisks -> {
        var witnessed = new CompletableFuture<StoreAnswer>();
        to.engine.disks().submit(ofDisks, witnessed::complete);
        yield witnessed;
      }
      // A node's coordinator fills in the shared slots. Without them, each tree looks empty.
      case TreeStep.Compare it -> submit(to.engine, List.of(it.among(SlotSet.ALL))).thenApply(List::getFirst);
      default -> submit(to.engine, List.of(step)).thenApply(List::getFirst);
    };
    if (!waits) {
      join(answer);
    }
    asked.add(new Asked(by, id, answer));
  }

  private static boolean hasLocks(RocksEngine engine) {
    return engine.ledger().overdueAtMillis() != Long.MAX_VALUE;
  }

  private static CompletableFuture<StoreAnswer> ask(RocksEngine engine, BatchStep step) {
    var answer = new CompletableFuture<StoreAnswer>();
    engine.ledger().add(step, 1, (tickets, answers) -> answer.complete(answers.getFirst()));
    engine.ledger().wake();
    return answer;
  }

  private static CompletableFuture<List<StoreAnswer>> submit(RocksEngine engine, List<StoreStep> steps) {
    var answers = new CompletableFuture<List<StoreAnswer>>();
    if (!engine.shards().getFirst().submit(new StepBatch(steps, answers::complete))) {
      throw new AssertionError("the shard takes no steps");
    }
    return answers;
  }

  private static <T> T join(CompletableFuture<T> answer) {
    return answer.orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).join();
  }

  private static SlotStates withKeys(SlotStates all) {
    return new SlotStates() {
      @Override
      public Wholeness wholeness(int slot) {
        return Stock.SLOTS.contains(slot) ? all.wholeness(slot) : Wholeness.WHOLE;
      }

      @Override
      public boolean awaitsSalvage(int slot) {
        return all.awaitsSalvage(slot);
      }

      @Override
      public boolean isLossAccepted(int slot) {
        return all.isLossAccepted(slot);
      }

      @Override
      public boolean isCatchingUp() { return Stock.SLOTS.stream().anyMatch(slot -> !all.wholeness(slot).isWhole()); }
    };
  }
}
