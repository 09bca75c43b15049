package dev.torc.cluster.message;

import java.util.Collection;

/**
 * The number of the binary forms in which nodes send and store data. A release writes one format and reads all earlier
 * ones. "Formats" in ARCHITECTURE.md describes how to add something.
 */
public final class Format {
  /** The format of commit ddc4c12. Its nodes refuse all other formats. */
  public static final int FIRST = 1;
  /** The format of commit 10506eaa. */
  public static final int SECOND = 2;
  /** The format of this release. */
  public static final int CURRENT = 3;

  private Format() {}

  /** The lowest format of all members, including those that are down. Every node can read it. */
  public static int ofCluster(Collection<Member> members) {
    int lowest = CURRENT;
    for (Member member : members) {
      if (member.state() != MemberState.LEFT) {
        lowest = Math.min(lowest, member.format());
      }
    }
    return lowest;
  }
}
