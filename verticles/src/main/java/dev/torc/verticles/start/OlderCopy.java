package dev.torc.verticles.start;

import dev.torc.cluster.copies.DiskVerdict;
import dev.torc.cluster.membership.Address;
import dev.torc.cluster.message.Member;
import dev.torc.cluster.message.MemberState;
import dev.torc.cluster.ring.NodeId;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.files.DirectoryLock;
import dev.torc.engine.files.NodeIdentity;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.start.Inquiry.Answer;
import dev.torc.verticles.time.FileTime;
import dev.torc.verticles.time.SystemClock;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Detects a data directory that is an older copy, such as a restored backup or a snapshot. The copy lacks what the node
 * promised, acknowledged and deleted later. If the node wrote under its old identity, its versions would supersede
 * writes that other replicas acknowledged.
 *
 * <p>
 * Each start therefore raises the generation of the node, and syncs it to the disk before any peer receives it. If
 * another member knows a later generation than the directory, the directory is an older copy.
 *
 * <p>
 * The database of an older copy is set aside as a whole, and the node starts like one that lost its disk. Old records
 * and hints could return data that was deleted and reaped. The other replicas hold everything else.
 *
 * <p>
 * Two processes may also run on copies of one directory. If the other process answers at the address that the members
 * know, this process does not start.
 */
public final class OlderCopy {
  private final NodeConfig config;
  private final Inquiry inquiry;

  public OlderCopy(NodeConfig config, Inquiry inquiry) {
    this.config = config;
    this.inquiry = inquiry;
  }

  /**
   * Runs before the directory is opened. Blocks for at most two seconds.
   *
   * @param laterLife a generation of this node that a peer reported and the directory does not know; if empty, the
   *   other members are asked
   * @return whether the database is certainly the latest: it was set aside or never existed, another member confirmed
   * it, or there are no other members
   * @throws StartException if another process with the identity of this node runs
   */
  public boolean setAside(OptionalLong laterLife) {
    if (!NodeIdentity.isIn(config.data())) {
      return true;
    }
    // Fails if another process uses this directory. That process would answer like a twin below, but is none.
    DirectoryLock.take(config.data()).close();
    var label = RocksEngine.label(config.data());
    var members = MembersFile.in(config.data());
    var self = label.id();
    var others = others(members, self);
    var answers = inquiry.ask(others);
    var said = answers.stream().flatMap(answer -> answer.entries().stream())
        .filter(entry -> entry.id().equals(self)).toList();
    refuseTwin(said, self);
    var verdict = DiskVerdict.of(label, answers.stream().map(Answer::state).toList(), laterLife);
    RocksEngine.follow(verdict, config.data(), SystemClock.now().wallMillis(), FileTime.now());
    return verdict.kind() != DiskVerdict.Kind.UNCONFIRMED || others.isEmpty();
  }

  /**
   * Runs while it is not certain that the database is the latest. Blocks for at most two seconds.
   *
   * @param self the entry of this node that gossip now sends
   * @return whether a member knows this node and no later life of it; a member that knows a later life reports it by
   * gossip
   */
  public boolean isConfirmed(Member self) {
    var members = MembersFile.in(config.data());
    return inquiry.ask(others(members, self.id())).stream().flatMap(answer -> answer.entries().stream())
        .filter(entry -> entry.id().equals(self.id()))
        .anyMatch(entry -> entry.generation() < self.generation()
            || entry.generation() == self.generation() && !entry.isOfAnotherLifeThan(self));
  }

  private List<Address> others(List<Member> members, NodeId self) {
    var others = new ArrayList<>(inquiry.seeds());
    members.stream().filter(member -> !member.id().equals(self) && member.state() != MemberState.LEFT)
        .map(OlderCopy::address).forEach(others::add);
    return others;
  }

  /**
   * A process at another address is a twin only if it answers as this member. Another node may have taken over the
   * address.
   */
  private void refuseTwin(List<Member> said, NodeId self) {
    var elsewhere = said.stream().map(OlderCopy::address).filter(address -> !address.equals(inquiry.self())).toList();
    if (elsewhere.isEmpty()) {
      return;
    }
    for (var answer : inquiry.ask(elsewhere)) {
      if (isOf(self, answer)) {
        throw new StartException("another process runs as this node, " + self + ", at " + answer.from()
            + ": " + config.data() + " is a copy of its directory. The two processes would destroy each other's writes."
            + " Remove the copy, and start here with an empty directory");
      }
    }
  }

  private static boolean isOf(NodeId self, Answer answer) {
    var there = answer.entries().stream()
        .filter(entry -> entry.state() != MemberState.LEFT && address(entry).equals(answer.from())).map(Member::id)
        .toList();
    return there.equals(List.of(self));
  }

  private static Address address(Member member) {
    return new Address(member.host(), member.peerPort());
  }
}
