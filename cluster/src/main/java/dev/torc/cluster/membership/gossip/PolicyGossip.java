package dev.torc.cluster.membership.gossip;

import dev.torc.cluster.data.policy.Policy;
import dev.torc.cluster.data.policy.PolicyEntry;
import dev.torc.cluster.data.policy.PolicyLayers;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.membership.gossip.GossipEffect.PoliciesChanged;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.GossipMessage;
import dev.torc.cluster.network.message.GossipMessage.Policies;
import dev.torc.cluster.network.message.GossipMessage.Timed;
import dev.torc.cluster.network.wire.gossip.GossipCodec;
import dev.torc.cluster.network.wire.gossip.PolicyCodec;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;

/**
 * Makes the policies of key prefixes the same on all nodes. Each beat carries the digest of its sender's policies. If
 * the receiver's digest differs, both nodes exchange a few pages of entries. The first page has the latest changes,
 * because they are usually the difference. The other pages start at a random entry, so each entry is on one of them
 * sooner or later. A change by a client of this node is also sent at once.
 *
 * <p>
 * An entry with a time too far in the future is not taken, because it would override all changes until then. Other
 * nodes offer it again later. A removal stays while the table has room, because a node may be down for any time.
 *
 * <p>
 * Format 6 drops removals after a week, and takes no older ones. Beside such a member, all nodes do the same, so that
 * the digests become equal.
 */
final class PolicyGossip {
  private static final int ROUND_PAGES = 3;
  private static final int CONFIRMED_ROUNDS = 3;
  private static final Comparator<PolicyEntry> LATEST_FIRST = Comparator.comparingLong(PolicyEntry::hlc).reversed();

  private final GossipConfig config;
  private final NodeId self;
  private final RandomGenerator random;
  private final HybridClock clock;
  private final IntSupplier clusterFormat;
  private PolicyLayers layers;
  private PolicyLayers announced;
  private long confirmedUntilMillis = Long.MIN_VALUE;

  PolicyGossip(GossipConfig config, NodeId self, PolicyLayers layers, IntSupplier clusterFormat,
      RandomGenerator random) {
    this.clusterFormat = clusterFormat;
    this.config = config;
    this.self = self;
    this.layers = layers;
    this.announced = layers;
    this.random = random;
    this.clock = new HybridClock(layers.changed().lastHlc(), config.maxClockSkewMillis());
  }

  PolicyLayers layers() {
    return layers;
  }

  /** Returns each change once. */
  Optional<PoliciesChanged> news() {
    if (layers == announced) {
      return Optional.empty();
    }
    announced = layers;
    return Optional.of(new PoliciesChanged(layers));
  }

  long digest() {
    return layers.changed().digest();
  }

  boolean isConfirmed(Moment now) {
    return now.steadyMillis() < confirmedUntilMillis;
  }

  /** Makes the change of a client of this node. Returns false if there is no room for another prefix. */
  boolean change(Bytes prefix, Optional<Policy> policy, Moment now) {
    if (!layers.changed().forget(now.wallMillis()).hasRoomFor(prefix)) {
      return false;
    }
    var said = layers.whole().at(prefix).orElse(Policy.NONE);
    // A removal may be dropped one day, and then the configured policy would apply again. An empty policy stays.
    var gone = layers.configured().knows(prefix) ? Optional.of(Policy.NONE) : Optional.<Policy>empty();
    var entry = policy.isPresent() ? Optional.of(policy.get().over(said)) : gone;
    take(List.of(new PolicyEntry(prefix, entry, clock.tick(now), self)), now);
    return true;
  }

  /** Returns the pages to answer with. */
  List<Policies> onGossip(GossipMessage message, Moment now) {
    return switch (message) {
      case Timed timed -> onDigest(timed.policies(), now);
      case Policies policies -> {
        onEntries(policies.entries(), now);
        yield policies.wantsAnswer() && policies.digest() != digest() ? pages(false) : List.of();
      }
      default -> List.of();
    };
  }

  private List<Policies> onDigest(long ofPeer, Moment now) {
    boolean isSame = ofPeer == digest();
    confirmedUntilMillis = isSame ? now.steadyMillis() + CONFIRMED_ROUNDS * config.intervalMillis() : Long.MIN_VALUE;
    return isSame ? List.of() : pages(true);
  }

  /** Takes entries of another node. */
  void onEntries(List<PolicyEntry> entries, Moment now) {
    boolean keepsRemovals = keepsRemovals();
    take(entries.stream()
        .filter(entry -> (keepsRemovals || !entry.isForgotten(now.wallMillis())) && clock.fold(entry.hlc(), now))
        .toList(), now);
  }

  void dropExpired(Moment now) {
    if (!keepsRemovals()) {
      replace(layers.changed().forget(now.wallMillis()));
    }
  }

  private boolean keepsRemovals() {
    return clusterFormat.getAsInt() > Format.SIXTH;
  }

  private void take(List<PolicyEntry> entries, Moment now) {
    replace(layers.changed().merge(entries, now.wallMillis()));
  }

  /** Keeps the same object if nothing has changed, because {@link #news} compares by identity. */
  private void replace(PolicyTable changed) {
    if (changed != layers.changed()) {
      layers = layers.withChanged(changed);
    }
  }

  /** The latest changes that fit into one page. */
  Policies latest(boolean wantsAnswer) {
    return page(layers.changed().entries().stream().sorted(LATEST_FIRST).toList(), wantsAnswer);
  }

  /** Only the first page asks for an answer, because it usually has the whole difference. */
  private List<Policies> pages(boolean wantsAnswer) {
    var pages = new ArrayList<Policies>();
    pages.add(latest(wantsAnswer));
    var rest = layers.changed().entries();
    if (pages.getFirst().entries().size() < rest.size()) {
      rest = new ArrayList<>(rest);
      Collections.rotate(rest, random.nextInt(rest.size()));
      for (int i = 0; i < ROUND_PAGES && !rest.isEmpty(); i++) {
        var page = page(rest, false);
        pages.add(page);
        rest = rest.subList(page.entries().size(), rest.size());
      }
    }
    return pages;
  }

  /** The first entries, as many as fit. */
  private Policies page(List<PolicyEntry> entries, boolean wantsAnswer) {
    int room = config.maxDatagramBytes() - GossipCodec.overheadBytes(config.cluster());
    int count = 0;
    while (count < entries.size() && PolicyCodec.sizeBytes(entries.get(count)) <= room) {
      room -= PolicyCodec.sizeBytes(entries.get(count));
      count++;
    }
    return new Policies(config.cluster(), digest(), wantsAnswer, entries.subList(0, count));
  }
}
