package dev.torc.cluster.network.message;

/**
 * The part of a member's entry that says how the member and its peers admit each other.
 *
 * @param certificateEndSeconds the end of its certificate, in seconds since 1970; 0 if it has none
 * @param isCutOff whether it cannot connect to most of the members that it hears by gossip
 * @param foundsAlone whether it would found a cluster of its own on an empty disk
 * @param policies the digest of its configured policies that are in force; 0 if it is not known
 * @param levels its default levels, in the words of the configuration; empty if they are not known. From format 7 on
 */
public record MemberAccess(KeyState key, long certificateEndSeconds, boolean isCutOff, boolean foundsAlone,
    long policies, String levels) {
  public static final MemberAccess NONE = new MemberAccess(KeyState.NONE, 0, false, false, 0, "");
  /** The end of the year 9999, the latest time that a certificate can name. */
  private static final long LATEST_SECONDS = 253_402_300_799L;
  private static final int MAX_LEVELS_LENGTH = 64;

  public MemberAccess {
    if (certificateEndSeconds < 0 || certificateEndSeconds > LATEST_SECONDS) {
      throw new IllegalArgumentException("the end of a certificate: " + certificateEndSeconds);
    }
    if (levels.length() > MAX_LEVELS_LENGTH) {
      throw new IllegalArgumentException("default levels of " + levels.length() + " characters");
    }
  }

  public MemberAccess with(KeyState newKey) {
    return new MemberAccess(newKey, certificateEndSeconds, isCutOff, foundsAlone, policies, levels);
  }

  public boolean hasOtherPoliciesThan(MemberAccess other) {
    return policies != 0 && other.policies != 0 && policies != other.policies;
  }

  public boolean hasOtherLevelsThan(MemberAccess other) {
    return !levels.isEmpty() && !other.levels.isEmpty() && !levels.equals(other.levels);
  }

  /**
   * What a member has of the cluster key.
   *
   * @param digest names the key that the cluster has made, and does not reveal it; 0 if the member has no such key
   * @param hasSecret whether its configuration has a secret
   * @param isClosed whether it refuses all nodes that do not prove the key
   */
  public record KeyState(long digest, boolean hasSecret, boolean isClosed) {
    public static final KeyState NONE = new KeyState(0, false, false);
  }
}
