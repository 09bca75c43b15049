package dev.torc.cluster.membership.gossip;

import dev.torc.cluster.membership.gossip.KeySpread.Step;
import dev.torc.cluster.network.message.Member;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * How a closed cluster replaces a key from before format 5, once. Such a key may follow from the manifest of a backup,
 * and no node can tell whether it does. The next step is a function of the entries that one member knows.
 *
 * <p>
 * The member with the lowest id draws the <em>next</em> key. Members offer it to each other under the present key, and
 * accept both. A member proves the next key when all members have it, those that are down included. So no member is
 * locked out. If lost disks lead to two next keys, one that is in use wins, or else the one with the lower digest.
 *
 * <p>
 * The digest of a key is odd. An entry has the even number below it while its member only accepts that key.
 *
 * @param outdated the digest of the key that this node proves; 0 if that one needs no renewal
 */
public record KeyRenewal(KeySpread spread, long outdated) {

  /** What the entry of a member says while it accepts the key with this digest, and proves another one. */
  public static long pending(long digest) {
    return digest & ~1L;
  }

  public Step next() {
    long own = digest(spread.self());
    // A node that is no member yet may have the key, and knows no other member.
    if (own == 0 || !isClosed(spread.self()) || spread.self().founders() == 0) {
      return new Step.Wait();
    }
    long winner = winner();
    if (winner == 0) {
      return all().allMatch(it -> isClosed(it) && it.id().compareTo(spread.self().id()) >= 0)
          ? new Step.MakeNext()
          : new Step.Wait();
    }
    if ((own | 1) != winner) {
      return new Step.Wait();
    }
    var lacking = spread.others().stream().filter(it -> (digest(it) | 1) != winner).toList();
    if (outdated != 0 && (lacking.isEmpty() || closedDigests().anyMatch(it -> it == winner))) {
      return new Step.UseNext();
    }
    return lacking.isEmpty() ? new Step.Wait() : new Step.OfferNext(lacking);
  }

  /** Whether this node accepts a key that a member offers as the next one. */
  public boolean takes(long digest) {
    return outdated != 0 && digest == winner();
  }

  /** The digest of the key that all members are to prove; 0 if none is drawn. */
  private long winner() {
    if (outdated == 0) {
      return digest(spread.self());
    }
    return closedDigests().filter(it -> it != pending(it)).min()
        .orElseGet(() -> closedDigests().map(it -> it | 1).min().orElse(0));
  }

  private LongStream closedDigests() {
    return all().filter(KeyRenewal::isClosed).mapToLong(KeyRenewal::digest).filter(it -> it != 0 && it != outdated);
  }

  private Stream<Member> all() {
    return Stream.concat(Stream.of(spread.self()), spread.others().stream());
  }

  private static long digest(Member member) {
    return member.access().key().digest();
  }

  private static boolean isClosed(Member member) {
    return member.access().key().isClosed();
  }
}
