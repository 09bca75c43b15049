package dev.torc.cluster.runtime.upkeep;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.ByteTime;
import dev.torc.cluster.data.time.DeadlineQueue;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.network.link.PeerEstimates;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.runtime.effect.Bundles;
import dev.torc.cluster.runtime.effect.Effect;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;

/**
 * Runs the background tasks of a node, sends their requests to stores and delivers each answer exactly once.
 *
 * <p>
 * A request is answered as lost when its connection breaks or its time is over, so no task waits forever. A peer
 * refuses a request that arrives after its deadline. So a step whose request was lost long ago will not be performed
 * any more.
 *
 * <p>
 * A task chooses its timeouts for small messages. A large step gets the {@link ByteTime} of all open large steps in
 * addition. The size of an answer is not known, so a timeout begins again while a large answer of the peer is arriving.
 *
 * <p>
 * The messages are the same as those of a coordinator, and a peer's coordinator answers them. On one connection both
 * this class and the coordinator send requests. Their ids start at random numbers, and each ignores answers to the
 * other's requests.
 */
public final class Upkeep {
  /**
   * @param largeBytes what it sends to a peer; 0 if that is little
   * @param latestMillis until then it may wait for an answer that is arriving
   */
  private record OpenRequest(NodeId to, long largeBytes, long timeoutMillis, long latestMillis, AnswerHandler then) {}

  private final NodeId self;
  private final HybridClock clock;
  private final RandomGenerator random;
  private final List<BackgroundTask> tasks;
  private final Map<Long, OpenRequest> openRequests = new LinkedHashMap<>();
  private final TreeMap<Long, BiConsumer<Outcome, TaskContext>> begun = new TreeMap<>();
  private final DeadlineQueue deadlines = new DeadlineQueue();
  private final TreeSet<NodeId> live = new TreeSet<>();
  private Ring ring = Ring.empty();
  private ToLongFunction<List<NodeId>> farthestMillis = nodes -> 0;
  private LongSupplier slackMillis = () -> 0;
  private BooleanSupplier isIdle = () -> true;
  private ToLongFunction<NodeId> receivingBytes = node -> 0;
  private long maxTimeoutMillis;
  private long openLargeBytes;
  private long nextId;

  /** @param clock the clock of this node's coordinator; its readings go with the messages */
  public Upkeep(NodeId self, HybridClock clock, RandomGenerator random, List<BackgroundTask> tasks) {
    this.self = self;
    this.clock = clock;
    this.random = random;
    this.tasks = List.copyOf(tasks);
    this.nextId = random.nextLong();
  }

  /**
   * Until this is called, no node has a distance, and large values get no further time.
   *
   * @param estimates of the same event loop
   * @param maxMillis no timeout grows beyond this, because reaping relies on it
   */
  public void follow(PeerEstimates estimates, long maxMillis) {
    maxTimeoutMillis = maxMillis;
    receivingBytes = estimates::receivingBytes;
    farthestMillis = estimates::farthestMillis;
    slackMillis = estimates::slackMillis;
  }

  /** @param areShardsIdle answers {@link TaskContext#isIdle}. Until this is called, the node is idle */
  public void followLoad(BooleanSupplier areShardsIdle) {
    isIdle = areShardsIdle;
  }

  public List<Effect> onTick(Moment now) {
    var event = new Event(now);
    deadlines.drain(now, id -> onDeadline(id, event));
    for (var task : tasks) {
      if (now.isConfirmed() || !task.needsConfirmedTime()) {
        task.onTick(event);
      }
    }
    return event.bundled();
  }

  public List<Effect> onRing(Ring newRing, Moment now) {
    ring = newRing;
    var event = new Event(now);
    tasks.forEach(task -> task.onRing(event));
    return event.bundled();
  }

  public List<Effect> onPeerUp(NodeId peer, Moment now) {
    var event = new Event(now);
    if (live.add(peer)) {
      tasks.forEach(task -> task.onPeerUp(peer, event));
    }
    return event.bundled();
  }

  public List<Effect> onPeerDown(NodeId peer, Moment now) {
    var event = new Event(now);
    if (live.remove(peer)) {
      var open = openRequests.keySet().stream().filter(id -> openRequests.get(id).to.equals(peer)).toList();
      open.forEach(id -> answered(id, lost("the connection broke"), event));
      tasks.forEach(task -> task.onPeerDown(peer, event));
    }
    return event.bundled();
  }

  /** Takes the messages of peers. Answers to requests of the coordinator are ignored. */
  public List<Effect> onPeerMessage(PeerMessage message, Moment now) {
    if (openRequests.isEmpty()) {
      return List.of();
    }
    var event = new Event(now);
    switch (message) {
      case PeerMessage.Single single -> take(single, event);
      case PeerMessage.Notice other -> {
        // The shell passes it to its clients.
      }
      case PeerMessage.Together together -> together.parts().forEach(part -> take(part, event));
    }
    return event.bundled();
  }

  private void take(PeerMessage.Single message, Event event) {
    if (message instanceof PeerMessage.Performed done) {
      answered(done.id(), done.answer().withoutLoss(), event);
    }
  }

  public List<Effect> onStored(long[] tickets, List<StoreAnswer> answers, Moment now) {
    var event = new Event(now);
    for (int i = 0; i < tickets.length; i++) {
      answered(tickets[i], answers.get(i), event);
    }
    return event.bundled();
  }

  /** The request of an {@link Effect.Begin} has ended. */
  public List<Effect> onOutcome(long ticket, Outcome outcome, Moment now) {
    var event = new Event(now);
    var then = begun.remove(ticket);
    if (then != null) {
      then.accept(outcome, event);
    }
    return event.bundled();
  }

  /** The request was dropped before it left this node. */
  public List<Effect> onUndelivered(long id, Moment now) {
    var event = new Event(now);
    answered(id, lost("it did not leave this node"), event);
    return event.bundled();
  }

  /** How many requests are not answered yet. */
  public int open() {
    return openRequests.size();
  }

  /** Whether the tasks need each tick of the loop. */
  public boolean isBusy(Moment now) {
    boolean isBusy = !openRequests.isEmpty();
    for (int i = 0; i < tasks.size() && !isBusy; i++) {
      isBusy = tasks.get(i).isUrgent(now);
    }
    return isBusy;
  }

  private void onDeadline(long id, Event event) {
    var request = openRequests.get(id);
    long now = event.now.steadyMillis();
    if (request != null && now < request.latestMillis && receivingBytes.applyAsLong(request.to) > 0) {
      deadlines.add(Math.min(now + request.timeoutMillis, request.latestMillis), id);
    } else {
      answered(id, lost("no answer came in time"), event);
    }
  }

  private void answered(long id, StoreAnswer answer, Event event) {
    var request = openRequests.remove(id);
    if (request != null) {
      openLargeBytes -= request.largeBytes;
      request.then.on(answer instanceof StoreAnswer.Locked locked ? locked.answer() : answer, event);
    }
  }

  /** Whether a peer's shard would take the step for that of a request. Steps of batches go to its ledger. */
  private static boolean needsMark(StoreStep step) {
    return !step.isBackground() && !(step instanceof BatchStep);
  }

  /** The name of an element may be as large as a value. */
  private static long largeBytes(StoreStep step) {
    long bytes = step.valueBytes() + (step instanceof StoreStep.OnKey it ? it.key().bytes().size() : 0);
    return bytes > Outlines.LARGE_BYTES ? bytes : 0;
  }

  private static StoreAnswer lost(String reason) {
    return new StoreAnswer.Failed(StoreAnswer.Cause.LOST, reason);
  }

  private final class Event implements TaskContext {
    private final Moment now;
    private final List<Effect> effects = new ArrayList<>();

    private Event(Moment now) {
      this.now = now;
    }

    private List<Effect> bundled() {
      return Bundles.of(effects);
    }

    @Override
    public Moment now() {
      return now;
    }

    @Override
    public NodeId self() {
      return self;
    }

    @Override
    public Ring ring() {
      return ring;
    }

    @Override
    public boolean isLive(NodeId node) {
      return node.equals(self) || live.contains(node);
    }

    @Override
    public long slackMillis() {
      return slackMillis.getAsLong();
    }

    @Override
    public long farthestMillis(List<NodeId> nodes) {
      return farthestMillis.applyAsLong(nodes.stream().filter(live::contains).toList());
    }

    @Override
    public boolean isIdle() { return isIdle.getAsBoolean(); }

    @Override
    public RandomGenerator random() {
      return random;
    }

    @Override
    public void ask(NodeId node, StoreStep step, long timeoutMillis, AnswerHandler then) {
      long id = nextId++;
      long bytes = node.equals(self) ? 0 : largeBytes(step);
      openLargeBytes += bytes;
      long millis = timeoutMillis
          + Math.clamp(maxTimeoutMillis - timeoutMillis, 0, bytes == 0 ? 0 : ByteTime.millis(openLargeBytes));
      // Keys stay locked while a recovery waits, and a ledger may hang while its node sends pages.
      long latestMillis = now.steadyMillis() + (step instanceof BatchStep ? millis : maxTimeoutMillis);
      openRequests.put(id, new OpenRequest(node, bytes, timeoutMillis, latestMillis, then));
      deadlines.add(now.steadyMillis() + millis, id);
      effects.add(node.equals(self)
          ? new Effect.Store(id, EpochStep.of(ring.epoch(), step), true)
          : new Effect.Send(node,
              new PeerMessage.Perform(id, now.wallMillis() + millis, clock.last(),
                  EpochStep.of(ring.epoch(), step), needsMark(step))));
    }

    @Override
    public void begin(Request request, BiConsumer<Outcome, TaskContext> then) {
      long id = nextId++;
      begun.put(id, then);
      effects.add(new Effect.Begin(request, id));
    }

    @Override
    public void announce(Effect.Event event) {
      effects.add(new Effect.Announce(event));
    }
  }
}
