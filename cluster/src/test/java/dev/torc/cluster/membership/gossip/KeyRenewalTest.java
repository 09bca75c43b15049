package dev.torc.cluster.membership.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.membership.gossip.KeySpread.Step;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberAccess;
import dev.torc.cluster.network.message.MemberAccess.KeyState;
import dev.torc.cluster.network.message.MemberState;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class KeyRenewalTest {
  private static final long OLD = 101;
  private static final int NODES = 4;

  private static Member member(int id, long digest) {
    return Member.founding(new NodeId(id), "n" + id, 1, "host", 7000 + id, 17000 + id, "", "", 1)
        .withStanding(MemberState.NORMAL, 1, id).withAccess(MemberAccess.NONE.with(new KeyState(digest, false, true)));
  }

  private static long digest(Member member) {
    return member.access().key().digest();
  }

  private static KeyRenewal renewal(Member self, Member... others) {
    return new KeyRenewal(KeySpread.of(self, List.of(others)), digest(self) == OLD || digest(self) % 2 == 0 ? OLD : 0);
  }

  @Test
  void noKeyIsDrawnUntilAllMembersAreClosed() {
    var open = member(2, OLD).withAccess(MemberAccess.NONE.with(new KeyState(OLD, false, false)));

    assertThat(renewal(member(1, OLD), open).next()).isEqualTo(new Step.Wait());
    assertThat(renewal(member(2, OLD), member(1, OLD)).next()).isEqualTo(new Step.Wait());
    assertThat(renewal(member(1, OLD), member(2, OLD)).next()).isEqualTo(new Step.MakeNext());
  }

  @Test
  void aNodeThatIsNoMemberRenewsNothing() {
    assertThat(renewal(member(1, OLD).withStanding(MemberState.FOUNDING, 0, 0)).next()).isEqualTo(new Step.Wait());
  }

  @Test
  void onlyTheWinnerAmongTheKeysThatGossipNamesIsTaken() {
    var twoDrawn = renewal(member(3, 8), member(1, 6), member(2, 8));
    var oneInUse = renewal(member(3, 6), member(1, 6), member(2, 9));

    assertThat(LongStream.of(5, 7, 9, OLD).filter(twoDrawn::takes)).containsExactly(7L);
    assertThat(LongStream.of(5, 7, 9, OLD).filter(oneInUse::takes)).containsExactly(9L);
    assertThat(renewal(member(2, 9), member(1, 6)).takes(7)).isFalse();
  }

  @Test
  void allMembersComeToOneNewKeyAndNoneProvesAKeyThatAnotherLacks() {
    for (int seed = 0; seed < 100; seed++) {
      var random = new SplittableRandom(seed);
      var views = new Member[NODES][NODES];
      for (var view : views) {
        Arrays.setAll(view, id -> member(id, OLD));
      }
      for (int turn = 0; turn < 1_000; turn++) {
        int node = random.nextInt(NODES);
        int heard = random.nextInt(NODES);
        views[node][heard] = views[heard][heard];
        step(views, node, random);
      }
      assertThat(IntStream.range(0, NODES).mapToObj(it -> digest(views[it][it])).distinct()).as("seed " + seed)
          .singleElement().matches(it -> it != OLD && it % 2 != 0);
    }
  }

  private static void step(Member[][] views, int node, SplittableRandom random) {
    long next = digest(views[node][node]) | 1;
    switch (renewal(views[node][node], views[node]).next()) {
      case Step.MakeNext() -> views[node][node] = member(node, KeyRenewal.pending(random.nextLong()));
      case Step.OfferNext(List<Member> lacking) -> {
        int to = (int) lacking.get(random.nextInt(lacking.size())).id().value();
        if (renewal(views[to][to], views[to]).takes(next)) {
          views[to][to] = member(to, KeyRenewal.pending(next));
        }
      }
      case Step.UseNext() -> {
        assertThat(IntStream.range(0, NODES)).allMatch(it -> (digest(views[it][it]) | 1) == next);
        views[node][node] = member(node, next);
      }
      case Step other -> assertThat(other).isEqualTo(new Step.Wait());
    }
  }
}
