package dev.torc.verticles.admission;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.membership.gossip.Address;
import dev.torc.cluster.membership.gossip.KeySpread;
import dev.torc.cluster.membership.gossip.KeySpread.Step;
import dev.torc.cluster.network.message.Member;
import dev.torc.engine.config.EngineException;
import dev.torc.protocol.acl.UserTable;
import dev.torc.protocol.binary.MalformedException;
import dev.torc.verticles.security.ClusterKey;
import dev.torc.verticles.security.ClusterKey.Stage;
import dev.torc.verticles.security.Credential;
import dev.torc.verticles.security.Handshake.Purpose;
import dev.torc.verticles.security.RefusalLog;
import dev.torc.verticles.time.SystemClock;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Performs the steps of {@link KeySpread} and of a renewal. For one thread at a time, which may wait for the disk. */
public final class KeyKeeping {
  private static final Logger LOG = LoggerFactory.getLogger(KeyKeeping.class);
  private static final int OFFER_MILLIS = 3_000;
  private static final long OFFER_EVERY_MILLIS = 200;
  private static final int MOST_OFFERS = 3;

  private final RefusalLog failures = new RefusalLog(LOG);
  private final AtomicInteger offers = new AtomicInteger();
  private final ClusterKey key;
  private final PeerCall call;
  private final String cluster;
  private final BooleanSupplier isProtected;
  private long nextOfferMillis = Long.MIN_VALUE;

  /**
   * @param cluster the cluster's name
   * @param isProtected whether the protected mode is on, and other machines may reach this node
   */
  public KeyKeeping(ClusterKey key, PeerCall call, String cluster, BooleanSupplier isProtected) {
    this.key = key;
    this.call = call;
    this.cluster = cluster;
    this.isProtected = isProtected;
  }

  /**
   * Called before other threads see these members and users. So the node is closed before a client hears that its new
   * password is set.
   *
   * @param members as they are on the disk
   */
  public void review(Member self, List<Member> members, UserTable users, Predicate<NodeId> isUp) {
    key.want(key.hasSecret() || isProtected.getAsBoolean() || Credential.isNeeded(users));
    var before = key.stage();
    try {
      // A founder that knows all others has the lowest of their keys, because only that key lets it hear all of them.
      if (before == Stage.PROVISIONAL && self.founders() != 0) {
        key.close();
      }
      if (perform(next(self, members), isUp)) {
        perform(next(self, members), isUp);
      }
    } catch (EngineException failed) {
      failures.warn(failed.getMessage());
    }
    if (before == Stage.OPEN && key.stage() == Stage.CLOSED) {
      LOG.info("all members have the cluster key; from now on, each node must prove it");
    }
  }

  private Step next(Member self, List<Member> members) {
    var step = KeySpread.of(self.withAccess(self.access().with(key.state())), members).next(key.isWanted());
    return step instanceof Step.Wait && (key.isOutdated() || key.former().isPresent())
        ? key.renewal(self, members).next()
        : step;
  }

  /** Returns whether another step may follow at once. */
  private boolean perform(Step step, Predicate<NodeId> isUp) {
    switch (step) {
      case Step.Wait() -> {
      }
      case Step.Make() -> key.take(Stage.OPEN, ClusterKey.drawn(), Stage.OPEN);
      case Step.Offer(List<Member> to) -> offer(key.made().orElseThrow(), "", to, isUp);
      case Step.Close() -> key.close();
      case Step.UseSecret() -> key.useSecret(Stage.CLOSED);
      case Step.MakeNext() -> key.takeNext(ClusterKey.drawn());
      case Step.OfferNext(List<Member> to) -> offerNext(to, isUp);
      case Step.UseNext() -> key.useNext();
    }
    return step instanceof Step.Make;
  }

  /** The receivers prove the outdated key. */
  private void offerNext(List<Member> to, Predicate<NodeId> isUp) {
    var next = key.next().or(key::made).orElseThrow();
    key.former().or(key::made).ifPresent(outdated -> offer(next, outdated, to, isUp));
  }

  /**
   * All members that have the key offer it, each to some random ones.
   *
   * @param secret that a receiver must prove
   */
  private void offer(String offered, String secret, List<Member> members, Predicate<NodeId> isUp) {
    var lacking = members.stream().filter(it -> isUp.test(it.id())).toList();
    long now = SystemClock.now().steadyMillis();
    if (lacking.isEmpty() || now < nextOfferMillis) {
      return;
    }
    nextOfferMillis = now + OFFER_EVERY_MILLIS;
    var request = new KeyRequest(cluster, "", offered);
    int first = ThreadLocalRandom.current().nextInt(lacking.size());
    for (int i = 0; i < lacking.size() && offers.get() < MOST_OFFERS; i++) {
      var to = lacking.get((first + i) % lacking.size());
      offers.incrementAndGet();
      Thread.ofVirtual().name("torc-key-offer").start(() -> offer(request, secret, to));
    }
  }

  private void offer(KeyRequest request, String secret, Member to) {
    try {
      call.askSealed(new Address(to.host(), to.peerPort()), Purpose.OFFER, "", secret, request.encode(), OFFER_MILLIS);
    } catch (IOException | MalformedException failed) {
      LOG.debug("{} has not taken the cluster key: {}", to.name(), failed.toString());
    } finally {
      offers.decrementAndGet();
    }
  }
}
