package dev.torc.cluster.membership.gossip;

import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberAccess.KeyState;
import dev.torc.cluster.network.message.MemberState;
import java.util.Collection;
import java.util.List;

/**
 * How the members of a running cluster come to one key, and when they begin to demand it. The next step is a function
 * of the entries that one member knows. An entry names a key by its digest.
 *
 * <p>
 * The member with the lowest id makes a key. Each member that has it offers it to those that lack it. This happens
 * without a password, too. So a member that is down when a password is set has the key. If lost disks lead to two keys,
 * the one with the lower digest wins.
 *
 * <p>
 * A member <em>closes</em> when the cluster is guarded and all members have the key, those that are down included. So
 * it never locks a member out. It never opens again, and it offers its key to no node. A secret that all members have
 * in their configuration replaces the key that the cluster has made.
 *
 * @param self the entry of this node, with its present key
 * @param others the entries of all other members
 */
public record KeySpread(Member self, List<Member> others) {
  /** The next step. */
  public sealed interface Step {
    record Wait() implements Step {}

    record Make() implements Step {}

    /** @param to the members that lack the key of this node */
    record Offer(List<Member> to) implements Step {}

    record Close() implements Step {}

    /** Close, with the configured secret as the only key. */
    record UseSecret() implements Step {}

    /** This step and the following ones are those of a {@link KeyRenewal}. */
    record MakeNext() implements Step {}

    record OfferNext(List<Member> to) implements Step {}

    record UseNext() implements Step {}
  }

  /** @param members may contain an older entry of this node */
  public static KeySpread of(Member self, Collection<Member> members) {
    return new KeySpread(self,
        members.stream().filter(it -> !it.id().equals(self.id()) && it.state() != MemberState.LEFT).toList());
  }

  /** @param isGuarded whether this node has a password, a secret or the protected mode */
  public Step next(boolean isGuarded) {
    if (!isMember()) {
      return new Step.Wait();
    }
    if (key(self).hasSecret() && others.stream().allMatch(it -> key(it).hasSecret())) {
      return new Step.UseSecret();
    }
    if (key(self).isClosed()) {
      return new Step.Wait();
    }
    long winner = winner();
    if (winner == 0) {
      return others.stream().allMatch(it -> it.id().compareTo(self.id()) > 0) ? new Step.Make() : new Step.Wait();
    }
    if (key(self).digest() != winner) {
      return new Step.Wait();
    }
    var lacking = lacking();
    if (!lacking.isEmpty()) {
      return new Step.Offer(lacking);
    }
    return isGuarded || isAnyClosed() ? new Step.Close() : new Step.Wait();
  }

  /** Whether this node takes a key that another node offers. */
  public boolean takes(long digest) {
    return !key(self).isClosed() && isMember() && digest != 0 && digest == winner();
  }

  /** The other members that lack the key. An entry that format 1 or 2 has stored names none. */
  public List<Member> lacking() {
    long winner = winner();
    return others.stream().filter(it -> winner == 0 || key(it).digest() != winner).toList();
  }

  public boolean isAnyClosed() { return others.stream().anyMatch(it -> key(it).isClosed()); }

  /** A founder does not know all members until the cluster has formed. */
  private boolean isMember() {
    return self.founders() != 0;
  }

  /** The digest of the key that all members are to have; 0 if no member has one. */
  private long winner() {
    long lowest = key(self).digest();
    for (var member : others) {
      long digest = key(member).digest();
      if (digest != 0 && key(member).isClosed()) {
        return digest;
      }
      lowest = digest != 0 && (lowest == 0 || digest < lowest) ? digest : lowest;
    }
    return lowest;
  }

  private static KeyState key(Member member) {
    return member.access().key();
  }
}
