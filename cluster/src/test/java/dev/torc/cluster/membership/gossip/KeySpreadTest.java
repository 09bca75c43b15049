package dev.torc.cluster.membership.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.membership.gossip.KeySpread.Step;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberAccess;
import dev.torc.cluster.network.message.MemberAccess.KeyState;
import dev.torc.cluster.network.message.MemberState;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeySpreadTest {
  private static Member member(int id, long digest, boolean hasSecret, boolean isClosed) {
    return Member.founding(new NodeId(id), "n" + id, 1, "host", 7000 + id, 17000 + id, "", "", 1)
        .withStanding(MemberState.NORMAL, 1, id)
        .withAccess(MemberAccess.NONE.with(new KeyState(digest, hasSecret, isClosed)));
  }

  private static Member with(int id, long digest) {
    return member(id, digest, false, false);
  }

  private static Step next(boolean isGuarded, Member self, Member... others) {
    return KeySpread.of(self, List.of(others)).next(isGuarded);
  }

  @Test
  void theMemberWithTheLowestIdMakesTheKey() {
    assertThat(next(false, with(1, 0), with(2, 0))).isEqualTo(new Step.Make());
    assertThat(next(true, with(2, 0), with(1, 0))).isEqualTo(new Step.Wait());
  }

  @Test
  void aMemberThatIsDownSinceAnUpgradeFromFormatTwoIsNotLockedOut() {
    var stored = with(3, 0).inFormat(Format.SECOND);

    assertThat(next(true, with(1, 7), with(2, 7), stored)).isEqualTo(new Step.Offer(List.of(stored)));
  }

  @Test
  void aMemberClosesOnlyIfAllHaveTheKeyAndOneIsGuarded() {
    assertThat(next(true, with(1, 7), with(2, 7), with(3, 0))).isEqualTo(new Step.Offer(List.of(with(3, 0))));
    assertThat(next(false, with(1, 7), with(2, 7))).isEqualTo(new Step.Wait());
    assertThat(next(true, with(1, 7), with(2, 7))).isEqualTo(new Step.Close());
    assertThat(next(false, with(1, 7), member(2, 7, false, true))).isEqualTo(new Step.Close());
  }

  @Test
  void aClosedMemberNeitherOffersItsKeyNorTakesAnother() {
    var closed = member(1, 7, false, true);

    assertThat(next(true, closed, with(2, 0))).isEqualTo(new Step.Wait());
    assertThat(KeySpread.of(closed, List.of(with(2, 3))).takes(3)).isFalse();
  }

  @Test
  void aMemberTakesOnlyAKeyThatGossipNames() {
    var spread = KeySpread.of(with(3, 0), List.of(with(1, 3), member(2, 7, false, true)));

    assertThat(spread.takes(7)).isTrue();
    assertThat(spread.takes(3)).isFalse();
    assertThat(spread.takes(1)).isFalse();
  }

  @Test
  void aSecretReplacesTheKeyWhenTheLastMemberHasIt() {
    var self = member(1, 7, true, true);

    assertThat(next(true, self, member(2, 7, true, true), member(3, 7, false, true))).isEqualTo(new Step.Wait());
    assertThat(next(true, self, member(2, 7, true, true), member(3, 7, true, true))).isEqualTo(new Step.UseSecret());
  }

  /** Each node has its own, outdated copies of the entries. Some begin with keys of their own, as after lost disks. */
  @Test
  void allMembersCloseWithOneKeyAndNoneIsLockedOutOnTheWay() {
    for (int seed = 0; seed < 300; seed++) {
      var random = new SplittableRandom(seed);
      int count = random.nextInt(1, 7);
      var views = new Member[count][count];
      for (int node = 0; node < count; node++) {
        for (int of = 0; of < count; of++) {
          views[node][of] = with(of, of == node && seed % 2 == 0 && random.nextBoolean() ? random.nextLong() | 1 : 0);
        }
      }
      int guarded = random.nextInt(count);
      for (int event = 0; event < 3_000 && !areClosed(views); event++) {
        int node = random.nextInt(count);
        int other = random.nextInt(count);
        views[node][other] = random.nextInt(3) == 0 ? views[other][other] : views[node][other];
        step(views, node, node == guarded, random);
        var keys = keys(views);
        if (keys.stream().anyMatch(KeyState::isClosed)) {
          assertThat(keys.stream().map(KeyState::digest).distinct()).as("seed " + seed).hasSize(1);
        }
      }
      assertThat(areClosed(views)).as("seed " + seed).isTrue();
    }
  }

  private static boolean areClosed(Member[][] views) {
    return keys(views).stream().allMatch(KeyState::isClosed);
  }

  private static List<KeyState> keys(Member[][] views) {
    return IntStream.range(0, views.length).mapToObj(it -> views[it][it].access().key()).toList();
  }

  private static void step(Member[][] views, int node, boolean isGuarded, SplittableRandom random) {
    long digest = views[node][node].access().key().digest();
    switch (KeySpread.of(views[node][node], List.of(views[node])).next(isGuarded)) {
      case Step.Make() -> views[node][node] = with(node, random.nextLong() | 1);
      case Step.Close() -> views[node][node] = member(node, digest, false, true);
      case Step.Offer(List<Member> lacking) -> {
        int to = (int) lacking.get(random.nextInt(lacking.size())).id().value();
        if (KeySpread.of(views[to][to], List.of(views[to])).takes(digest)) {
          views[to][to] = with(to, digest);
        }
      }
      case Step.Wait() -> {
      }
      default -> throw new AssertionError("no member has a secret, and none renews its key");
    }
  }
}
