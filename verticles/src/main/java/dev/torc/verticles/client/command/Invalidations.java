package dev.torc.verticles.client.command;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.PeerMessage.Notice;
import dev.torc.cluster.path.port.KeyEvents;
import dev.torc.cluster.path.request.OutcomeReplies;
import dev.torc.cluster.pubsub.notification.ChangeFeed;
import dev.torc.cluster.pubsub.notification.ChangeReport;
import dev.torc.cluster.pubsub.notification.ChangeWatch;
import dev.torc.cluster.pubsub.notification.ChangedKeys;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.command.ConnectionCommand;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.connection.ClientConnection;
import dev.torc.verticles.client.connection.Trackers;
import dev.torc.verticles.gossip.ClusterView;
import dev.torc.verticles.gossip.SharedView;
import dev.torc.verticles.loop.Scopes;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Carries the changes of keys to the clients of all nodes that cache keys. {@link ChangeFeed} and {@link ChangeWatch}
 * make the decisions. While no client of any node caches, a write only reads {@link #isOn}. Any thread may use it.
 */
public final class Invalidations {
  private static final long TICK_MILLIS = 250;
  /** So long the subscriptions outlast the last client, so that the next one need not wait. */
  private static final long LINGER_MILLIS = 10_000;
  /** A batch whose executor has died is decided within this time. */
  private static final long RECOVERY_MILLIS = 1_000;

  private final SharedView shared;
  private final Trackers trackers;
  private final long settleMillis;
  private final long lifeMillis;
  private final ChangeFeed feed;
  /** The clients that wait for the answers of the peers. */
  private final List<Runnable> opening = new ArrayList<>();
  /** Null while no client of this node caches. */
  private ChangeWatch watch;
  private long usedMillis;
  private boolean isDrainDue;
  private volatile Context loop;
  private volatile boolean isOn;

  /**
   * @param requestMillis the timeout of a request
   * @param longestMillis the time of the longest request
   */
  public Invalidations(SharedView shared, Trackers trackers, long requestMillis, long longestMillis) {
    this.shared = shared;
    this.trackers = trackers;
    this.settleMillis = requestMillis + RECOVERY_MILLIS;
    this.lifeMillis = longestMillis + settleMillis;
    this.feed = new ChangeFeed(shared.current().self().id(), settleMillis, lifeMillis,
        ThreadLocalRandom.current().nextLong());
  }

  /** @param lateWrites how many writes this node has delivered by hints and repairs */
  public void start(Context context, LongSupplier lateWrites) {
    loop = context;
    context.owner().setPeriodic(TICK_MILLIS, timer -> onTick(lateWrites.getAsLong()));
  }

  /** Whether a client of any node caches keys. */
  public boolean isOn() { return isOn; }

  /**
   * CLIENT TRACKING ON. The reply follows when the other nodes report their writes.
   *
   * @param isElsewhere whether another node has the connection of its redirect
   */
  public void track(ConnectionCommand.ClientTracking command, boolean isElsewhere, ClientConnection connection,
      Context context, Consumer<RespValue> reply) {
    var refusal = connection.tracker().refusal(command, isElsewhere);
    if (refusal.isPresent()) {
      reply.accept(RespValue.error(refusal.get()));
    } else if (!shared.current().isFormed()) {
      reply.accept(ErrorCode.LOADING.error("the cluster is forming"));
    } else {
      var back = Scopes.backOn(context);
      open(() -> back.execute(() -> reply.accept(begin(command, isElsewhere, connection))));
    }
  }

  /** If the event loop was stalled, the subscriptions have ended meanwhile. */
  private synchronized RespValue begin(ConnectionCommand.ClientTracking command, boolean isElsewhere,
      ClientConnection connection) {
    open(() -> {});
    return connection.isClosed() ? OutcomeReplies.CLIENT_HAS_LEFT : connection.tracker().begin(command, isElsewhere);
  }

  private synchronized void open(Runnable then) {
    usedMillis = nowMillis();
    if (watch == null) {
      watch = new ChangeWatch(peers(), settleMillis, lifeMillis, usedMillis);
      isOn = true;
      subscribe();
    }
    opening.add(then);
    admit();
  }

  private void admit() {
    if (!opening.isEmpty() && watch.isOpen(nowMillis())) {
      usedMillis = nowMillis();
      opening.forEach(Runnable::run);
      opening.clear();
    }
  }

  private void subscribe() {
    shared.postToAll(new Notice(PeerMessage.Subject.TRACKING, Bytes.EMPTY,
        Bytes.of(new ByteWriter(Long.BYTES).i64(shared.current().self().id().value()).toArray())));
  }

  private List<NodeId> peers() {
    var view = shared.current();
    return view.others().stream().filter(node -> view.standing(node) != ClusterView.Standing.DOWN).toList();
  }

  /** Another node begins or renews its subscription. */
  public synchronized void onSubscribed(Notice notice) {
    var node = new NodeId(new ByteReader(notice.text().array()).i64());
    if (shared.current().member(node).isPresent()) {
      isOn = true;
      send(node, feed.onSubscribed(node, nowMillis()));
    }
  }

  /** Another node reports its writes. */
  public synchronized void onReport(Notice notice) {
    if (watch != null) {
      trackers.onChanged(watch.onReport(ChangeReport.decode(notice.text()), nowMillis()), KeyEvents.NO_CLIENT);
      admit();
    }
  }

  /** @param client the connection that has made the change, or {@link KeyEvents#NO_CLIENT} */
  public void onChanged(ChangedKeys keys, long client) {
    if (isOn && !keys.isEmpty()) {
      trackers.onChanged(keys, client);
      report(keys);
    }
  }

  /** Also while no client caches, because one may begin before the write is applied. */
  public synchronized void onUncertain() {
    feed.onUncertain(nowMillis());
  }

  /** The changes of one turn of the event loop share a report. */
  private synchronized void report(ChangedKeys keys) {
    feed.onChanged(keys, nowMillis());
    if (feed.hasSubscribers() && !isDrainDue && loop != null) {
      isDrainDue = true;
      loop.runOnContext(nothing -> drain());
    }
  }

  private synchronized void drain() {
    isDrainDue = false;
    feed.drain(this::send);
  }

  private void send(NodeId to, ChangeReport report) {
    shared.post(to, new Notice(PeerMessage.Subject.CHANGED, Bytes.EMPTY, report.encoded()));
  }

  private synchronized void onTick(long lateWrites) {
    long now = nowMillis();
    onChanged(feed.onTick(lateWrites, now), KeyEvents.NO_CLIENT);
    if (watch != null) {
      trackers.onChanged(watch.onTick(peers(), now), KeyEvents.NO_CLIENT);
      admit();
      subscribe();
      usedMillis = trackers.isEmpty() && opening.isEmpty() ? usedMillis : now;
      watch = now - usedMillis > LINGER_MILLIS ? null : watch;
    }
    isOn = watch != null || feed.hasSubscribers();
  }

  private static long nowMillis() {
    return SystemClock.now().steadyMillis();
  }
}
