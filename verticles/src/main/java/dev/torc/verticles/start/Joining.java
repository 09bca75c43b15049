package dev.torc.verticles.start;

import dev.torc.cluster.membership.Address;
import dev.torc.cluster.message.GossipMessage;
import dev.torc.cluster.message.Member;
import dev.torc.cluster.message.MemberState;
import dev.torc.cluster.wire.gossip.JoinRequest;
import dev.torc.verticles.config.NodeConfig;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks a member to take this node into the cluster, before any part of the node runs. After that the node starts like a
 * member that was off: it knows the other members and the topology. Its slots follow while it runs.
 */
public final class Joining {
  private static final Logger LOG = LoggerFactory.getLogger(Joining.class);
  private static final int TRIES = 15;
  private static final long PAUSE_MILLIS = 1_000;

  private final NodeConfig config;
  private final Inquiry inquiry;
  private final KeyStart keys;

  public Joining(NodeConfig config, Inquiry inquiry, KeyStart keys) {
    this.keys = keys;
    this.config = config;
    this.inquiry = inquiry;
  }

  /** Whether this node is to join a cluster, and is no member of one yet. */
  public boolean isDue(Member self, List<Member> persisted) {
    return config.topology().join() && persisted.stream()
        .noneMatch(member -> member.id().equals(self.id()) && member.state() == MemberState.NORMAL);
  }

  /**
   * Blocks until a member answers, for a quarter of a minute at most.
   *
   * @throws StartException if the cluster refuses this node, or if no seed answers
   */
  public GossipMessage.State join(Member self) {
    var seeds = inquiry.seeds();
    if (seeds.isEmpty()) {
      throw new StartException("torc.cluster.seeds names no node of the cluster to join");
    }
    var request = new JoinRequest(config.cluster().name(), self, config.topology().replaces(), false);
    for (int tried = 0; tried < TRIES; tried++) {
      for (Address seed : seeds) {
        Optional<JoinRequest.Answer> answer = inquiry.join(seed, request, keys::askSeeds);
        if (answer.isPresent()) {
          return joined(answer.get(), seed);
        }
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
    }
    throw new StartException("no node of the cluster answers at " + String.join(", ",
        seeds.stream().map(Address::toString).toList()) + " (the port for other nodes)");
  }

  private static GossipMessage.State joined(JoinRequest.Answer answer, Address seed) {
    answer.refusal().ifPresent(why -> {
      throw new StartException("the cluster does not take this node in: " + why);
    });
    var state = answer.state().orElseThrow();
    LOG.info("{} has taken this node into the cluster of {} nodes; its part of the data follows", seed,
        state.entries().size());
    return state;
  }
}
