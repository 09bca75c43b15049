package dev.torc.verticles.start;

import dev.torc.cluster.membership.Address;
import dev.torc.cluster.message.GossipMessage;
import dev.torc.cluster.message.Member;
import dev.torc.cluster.message.MemberState;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.files.NodeIdentity;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.start.Inquiry.Answer;
import dev.torc.verticles.time.FileTime;
import dev.torc.verticles.time.SystemClock;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the former identity of a node whose data directory is empty, because its disk may have been lost. If a seed
 * knows a member with this name and address, the node takes over that member's identity. It then fetches its records
 * from the other replicas. No other node can be that member, because no other node can listen at that address.
 *
 * <p>
 * The seeds are asked once, before any part of the node runs. If no seed answers, the node is a new one.
 *
 * <p>
 * If all nodes start at the same time, no seed can answer yet. The other nodes then do not know the new node, and
 * refuse it before it serves a request. The node asks again at that moment, because running members can answer.
 */
public final class FormerIdentity {
  private static final Logger LOG = LoggerFactory.getLogger(FormerIdentity.class);
  private static final int TRIES = 10;
  private static final long PAUSE_MILLIS = 200;

  private final NodeConfig config;
  private final Inquiry inquiry;

  private record Known(Member self, GossipMessage.State answer) {}

  public FormerIdentity(NodeConfig config, Inquiry inquiry) {
    this.config = config;
    this.inquiry = inquiry;
  }

  /** Blocks for at most two seconds. */
  public void comeBack() {
    if (NodeIdentity.isIn(config.data())) {
      return;
    }
    known(inquiry.ask(inquiry.seeds())).ifPresent(known -> {
      become(known);
      LOG.warn(
          "{} is empty, but {} was a member with this name and address. This node takes over its identity and fetches"
              + " its records from the other replicas",
          config.data(), known.self.id());
    });
  }

  /**
   * Called when a node began as a new one and a running cluster refused it. Blocks until a member answers, for some
   * seconds at most.
   *
   * @param refusal the reason that the cluster gave
   * @throws StartException if the members do not know this node, or if it accepted other founders
   */
  public void comeBackRefused(String refusal) {
    var known = isNew() ? known(answersOfMembers()) : Optional.<Known>empty();
    if (known.isEmpty()) {
      throw new StartException(refusal);
    }
    var former = known.get().self;
    RocksEngine.setStrangerAside(config.data(), FileTime.now());
    become(known.get());
    LOG.warn(
        "the cluster refuses the new node in {}, but {} was a member with this name and address. This node takes over"
            + " its identity and fetches its records from the other replicas",
        config.data(), former.id());
  }

  private void become(Known known) {
    NodeIdentity.beginDisk(config.data(), known.self.id(), known.answer, SystemClock.now().wallMillis());
    NodeIdentity.comeBack(config.data(), known.self.id(), known.self.generation(), MembersFile.NAME,
        MembersFile.encode(known.answer.entries()));
  }

  /** Whether the node of this directory was never part of a cluster. */
  private boolean isNew() {
    if (!NodeIdentity.isIn(config.data())) {
      return true;
    }
    var self = NodeIdentity.inDirectory(config.data()).id();
    return MembersFile.in(config.data()).stream()
        .filter(member -> member.id().equals(self)).allMatch(member -> member.founders() == 0);
  }

  /** A member that has just started may not have passed its list of members to its connections yet. */
  private List<Answer> answersOfMembers() {
    var answers = inquiry.ask(inquiry.seeds());
    for (int tried = 1; tried < TRIES && answers.stream().noneMatch(FormerIdentity::isOfMember); tried++) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
      answers = inquiry.ask(inquiry.seeds());
    }
    return answers;
  }

  /**
   * A node that is not a member yet may list unknown nodes, such as this node with its new identity. The list of a
   * member contains none.
   */
  private static boolean isOfMember(Answer answer) {
    return answer.entries().stream().anyMatch(member -> member.state() == MemberState.NORMAL && member.hasPosition())
        && answer.entries().stream().noneMatch(member -> member.founders() == 0);
  }

  private Optional<Known> known(List<Answer> answers) {
    return answers.stream().filter(FormerIdentity::isOfMember)
        .flatMap(
            answer -> answer.entries().stream().filter(this::isThis).map(self -> new Known(self, answer.state())))
        .max(Comparator.comparingLong(known -> known.self.generation()));
  }

  private boolean isThis(Member member) {
    return member.state() == MemberState.NORMAL && member.hasPosition() && member.name().equals(config.name())
        && new Address(member.host(), member.peerPort()).equals(inquiry.self());
  }
}
