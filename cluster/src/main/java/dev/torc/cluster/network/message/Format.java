package dev.torc.cluster.network.message;

import java.util.Collection;

/**
 * The number of the binary forms in which nodes send and store data. A release writes one format and reads all earlier
 * ones. "Formats" in ARCHITECTURE.md describes how to add something.
 */
public final class Format {
  /** The format of commit ddc4c12. Its stored data is read, but its nodes cannot share a cluster with this release. */
  public static final int FIRST = 1;
  /** The format of commit 10506eaa. The same holds for it. */
  public static final int SECOND = 2;

  /** The format of commit 72395826. The same holds for it. */
  public static final int THIRD = 3;

  /** The format of commit 0cd71026. The same holds for it. */
  public static final int FOURTH = 4;

  /** The format of version 0.5.0, commit 525c296b. The same holds, but format 6 sends its first messages in it. */
  public static final int FIFTH = 5;

  /** The format of version 0.6.0, commit 64391049, and the lowest one between nodes. */
  public static final int SIXTH = 6;

  /** The format of this release. */
  public static final int CURRENT = 7;

  /** Why a node of an earlier format is refused. */
  public static final String TOO_OLD = "it has a format below 6, and this release shares a cluster only with formats 6"
      + " and 7. Stop all nodes, upgrade them, and start them again";

  private Format() {}

  /**
   * The lowest format of all members, including those that are down. Every node can read it. An entry below format 6 is
   * from the disk. Its member takes no part until it is upgraded, and may then have format 6.
   */
  public static int ofCluster(Collection<Member> members) {
    int lowest = CURRENT;
    for (Member member : members) {
      if (member.state() != MemberState.LEFT) {
        lowest = Math.min(lowest, member.format());
      }
    }
    return Math.max(SIXTH, lowest);
  }
}
