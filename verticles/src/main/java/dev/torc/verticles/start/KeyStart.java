package dev.torc.verticles.start;

import dev.torc.cluster.message.Member;
import dev.torc.engine.files.NodeIdentity;
import dev.torc.verticles.admission.KeySearch;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.security.ClusterKey;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Gives a node that starts its cluster key, before it asks other nodes anything else. */
public final class KeyStart {
  private static final long PAUSE_MILLIS = 300;
  private static final int REFUSALS = 3;

  private final NodeConfig config;
  private final ClusterKey key;
  private final KeySearch search;
  private final Inquiry inquiry;

  public KeyStart(NodeConfig config) {
    this.config = config;
    this.key = ClusterKey.read(config.data(), config.tls().secrets());
    this.search = new KeySearch(config, key);
    this.inquiry = new Inquiry(config, key);
  }

  public ClusterKey key() {
    return key;
  }

  /** Asks other nodes with this key. */
  public Inquiry inquiry() {
    return inquiry;
  }

  /**
   * Blocks for some seconds at most.
   *
   * @throws StartException if the cluster demands a key that this node cannot get
   */
  public void begin() {
    var self = NodeIdentity.isIn(config.data()) ? NodeIdentity.inDirectory(config.data()).id() : null;
    var members = self == null
        ? List.<Member>of()
        : MembersFile.in(config.data());
    var own = members.stream().filter(it -> it.id().equals(self) && it.founders() != 0).findFirst();
    require(own.isPresent() ? search.beginAsMember(own.get(), members) : search.beginAsNew(inquiry.seeds()));
  }

  /** @throws StartException if the cluster demands a key that this node cannot get */
  void askSeeds() {
    require(search.askAsNew(inquiry.seeds()));
  }

  private static void require(Optional<String> refusal) {
    refusal.ifPresent(why -> {
      throw new StartException("the cluster does not take this node in: " + why);
    });
  }

  /**
   * Asks the seeds again and again, on a thread of its own.
   *
   * @param isFounding whether the node runs and its cluster has not formed
   * @param onRefused called if a running cluster refuses the node
   */
  public void keepAsking(BooleanSupplier isFounding, Consumer<String> onRefused) {
    Thread.ofVirtual().name("torc-key-search").start(() -> {
      for (int refused = 0; isFounding.getAsBoolean();) {
        var refusal = search.askAsNew(inquiry.seeds());
        refused = refusal.isPresent() ? refused + 1 : 0;
        if (refused == REFUSALS && isFounding.getAsBoolean()) {
          onRefused.accept(refusal.get());
          return;
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
      }
    });
  }
}
