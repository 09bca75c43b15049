package dev.torc.cluster.membership.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.membership.gossip.GossipEffect.FetchState;
import org.junit.jupiter.api.Test;

class ReconciliationTest {
  private static final Contact PEER = new Contact("host", 7, 1);
  private static final FetchState FETCH = new FetchState(PEER);

  private final Reconciliation reconciliation = new Reconciliation();

  @Test
  void afterItsStartANodeFetchesTheStateOfTheFirstThatAnswers() {
    assertThat(reconciliation.onView(true, PEER, 0)).contains(FETCH);
    assertThat(reconciliation.onView(true, PEER, 60_000)).isEmpty();
  }

  @Test
  void twoExchangesInARowThatLeftADifferenceAreFollowedByAllThatTheOtherKnows() {
    reconciliation.onView(true, PEER, 0);
    assertThat(reconciliation.onView(false, PEER, 20_000)).isEmpty();
    assertThat(reconciliation.onView(true, PEER, 20_100)).isEmpty();
    assertThat(reconciliation.onView(false, PEER, 20_200)).isEmpty();
    assertThat(reconciliation.onView(false, PEER, 20_300)).contains(FETCH);
  }

  /** The state is large. So it is fetched seldom while views differ, but fetching does not end. */
  @Test
  void itIsAskedForOnceInTenSecondsAtMost() {
    reconciliation.onView(true, PEER, 0);
    for (int millis = 100; millis < 10_000; millis += 100) {
      assertThat(reconciliation.onView(false, PEER, millis)).isEmpty();
    }
    assertThat(reconciliation.onView(false, PEER, 10_000)).contains(FETCH);
  }
}
