package dev.torc.cluster.environment;

import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;

/**
 * A program or a permission that a test needs. If it is missing, the test fails in CI, which sets {@code CI=true}.
 * Elsewhere the test is skipped, and a line on the console says why. Such a test needs the tag {@code system}, because
 * {@code mvn verify} needs only a JDK and skips nothing.
 */
public final class Requirement {
  private static final boolean CI = "true".equals(System.getenv("CI"));
  private static final boolean IS_JDK_ONLY = System.getProperty("tests.excluded", "").contains("system");

  private Requirement() {}

  /** @param missing what is missing and how to get it, as in "no nft; install it (Debian: apt install nftables)" */
  public static void check(boolean met, String missing) {
    Assertions.assertFalse(IS_JDK_ONLY, "this test needs more than a JDK, so it needs @Tag(\"system\")");
    if (!met && !CI) {
      System.err.println("*** SKIPPED: " + missing + " ***");
    }
    check(met, missing, CI);
  }

  static void check(boolean met, String missing, boolean ci) {
    if (met) {
      return;
    }
    if (ci) {
      Assertions.fail(missing + ". With CI=true no test may be skipped.");
    }
    Assumptions.abort(missing);
  }
}
