package dev.torc.cluster.path.order;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.path.port.Precedence;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BlockedClientsTest {
  private static final Key A = Key.of(Bytes.of("a"));
  private static final Key B = Key.of(Bytes.of("b"));
  private static final NodeId OTHER = new NodeId(7);

  private final BlockedClients clients = new BlockedClients();
  private final List<String> called = new ArrayList<>();

  private BlockedClients.KeyWaiter enter(long client, Key... keys) {
    return clients.enter(client, List.of(keys), 10 * client, new BlockedClients.Command() {
      @Override
      public void onElements(List<Key> some) {
        called.add(client + " tries " + some.stream().map(key -> key.bytes().text()).toList());
      }

      @Override
      public void end(Optional<RespValue> error) {
        called.add(client + " ends" + error.map(it -> " with an error").orElse(""));
      }
    });
  }

  private BlockedClients.KeyWaiter waiting(long client, Key... keys) {
    var waiter = enter(client, keys);
    assertThat(waiter.onNothing()).isEmpty();
    return waiter;
  }

  @Test
  void theClientThatHasWaitedLongestTriesFirst() {
    waiting(1, A);
    waiting(2, A, B);
    waiting(3, A);
    clients.onElement(B);
    clients.onElement(A);
    clients.onElement(A);
    clients.onElement(A);
    assertThat(called).containsExactly("2 tries [b]", "1 tries [a]", "3 tries [a]");
  }

  @Test
  void anElementThatComesDuringAnAttemptInVainGoesToTheSameClient() {
    var first = waiting(1, A);
    waiting(2, A);
    clients.onElement(A);
    clients.onElement(A);
    assertThat(first.onNothing()).containsExactly(A);
    assertThat(called).containsExactly("1 tries [a]");
  }

  @Test
  void aLateNoticeDoesNotLetAClientOvertake() {
    var first = waiting(1, A);
    var second = waiting(2, A);
    waiting(3, A);
    clients.onElement(A);
    first.leave(Optional.of(A));
    clients.onElement(A);
    clients.onElement(A);
    assertThat(second.onNothing()).containsExactly(A);
    assertThat(called).containsExactly("1 tries [a]", "2 tries [a]");
  }

  @Test
  void aWriterFollowsTheAttemptOfAClientThatHasWaited() {
    var first = enter(1, A);
    assertThat(clients.afterAttemptsOn(List.of(A), () -> called.add("too early"))).isFalse();
    first.onNothing();
    clients.onElement(A);
    assertThat(clients.afterAttemptsOn(List.of(B), () -> called.add("another key"))).isFalse();
    assertThat(clients.afterAttemptsOn(List.of(B, A), () -> called.add("writer"))).isTrue();
    assertThat(called).containsExactly("1 tries [a]");
    first.leave(Optional.of(A));
    assertThat(called).containsExactly("1 tries [a]", "writer");
    assertThat(clients.afterAttemptsOn(List.of(A), () -> called.add("too late"))).isFalse();
  }

  @Test
  void aClientThatFindsNothingKeepsItsPlace() {
    var first = waiting(1, A);
    waiting(2, A);
    clients.onElement(A);
    assertThat(first.onNothing()).isEmpty();
    clients.onElement(A);
    assertThat(called).containsExactly("1 tries [a]", "1 tries [a]");
  }

  @Test
  void anElementThatComesWhileAllTryIsNotForgotten() {
    var first = enter(1, A, B);
    clients.onElement(A);
    clients.onElement(A);
    clients.onElement(B);
    assertThat(first.onNothing()).containsExactly(A, B);
    assertThat(first.onNothing()).isEmpty();
    assertThat(called).isEmpty();
  }

  @Test
  void whatCameForAClientThatEndsGoesToTheNext() {
    var first = waiting(1, A);
    clients.onElement(A);
    clients.onElement(A);
    waiting(2, A);
    waiting(3, A);
    first.leave(Optional.of(A));
    assertThat(called).containsExactly("1 tries [a]", "2 tries [a]");
    assertThat(clients.size()).isEqualTo(2);
  }

  @Test
  void aClientIsEndedByItsId() {
    var waiter = waiting(1, A);
    assertThat(clients.end(1, Optional.empty())).isTrue();
    waiter.leave(Optional.empty());
    assertThat(clients.end(1, Optional.empty())).isFalse();
    assertThat(called).containsExactly("1 ends");
    assertThat(clients.isAwaited()).isFalse();
  }

  @Test
  void otherNodesAreKnownUntilTheyNameAKeyNoMore() {
    clients.onOthers(OTHER, List.of(A), 1_000);
    assertThat(clients.nodes(A)).containsExactly(OTHER);
    assertThat(clients.nodes(B)).isEmpty();
    assertThat(clients.isAwaited()).isTrue();
    clients.onSecond(4_000);
    assertThat(clients.nodes(A)).containsExactly(OTHER);
    clients.onSecond(4_001);
    assertThat(clients.isAwaited()).isFalse();
  }

  @Test
  void anOvertakenClientOfAnotherNodeComesBeforeYoungerOnesUntilItIsServedOrSilent() {
    var older = waiting(1, A);
    waiting(3, A);
    clients.onPrecedence(OTHER, new Precedence(1, 20, Bytes.EMPTY, List.of(A)), 0);
    clients.onPrecedence(OTHER, new Precedence(2, 21, Bytes.EMPTY, List.of(A)), 0);
    clients.onElement(A);
    older.leave(Optional.of(A), true, List.of(A));
    clients.onPrecedence(OTHER, new Precedence(1, 20, Bytes.EMPTY, List.of()), 0);
    assertThat(called).containsExactly("1 tries [a]");
    clients.onSecond(2_000);
    assertThat(called).containsExactly("1 tries [a]", "3 tries [a]");
  }

  @Test
  void aWriterDoesNotWaitForAClientOfAnotherNode() {
    clients.onPrecedence(OTHER, new Precedence(1, 20, Bytes.EMPTY, List.of(A)), 0);
    clients.onElement(A);

    assertThat(clients.afterAttemptsOn(List.of(A), () -> {})).isFalse();
  }

  @Test
  void popsOfManyKeysTryOnlyTheNoticedOnesSideBySideAndAPollStillTriesAll() {
    var keys = IntStream.rangeClosed(0, BlockedClients.FEW_KEYS).mapToObj(i -> Key.of(Bytes.of("k" + i)))
        .toArray(Key[]::new);
    var first = waiting(1, keys);
    var second = waiting(2, keys);
    clients.onElement(keys[5]);
    clients.onElement(keys[7]);
    clients.onElement(keys[2]);
    assertThat(first.select()).containsExactly(keys[2], keys[5]);
    assertThat(second.select()).containsExactly(keys[7]);

    first.onNothing();
    clients.poll(keys[9]);
    assertThat(first.select()).containsExactly(keys[2]);
    assertThat(first.onNothing()).containsExactly(keys[9]);
    assertThat(first.select()).isEmpty();
    assertThat(first.onNothing()).isEmpty();
  }

  @Test
  void aPushDoesNotWaitForTheJobOfAnotherQueue() {
    var keys = IntStream.rangeClosed(0, BlockedClients.FEW_KEYS).mapToObj(i -> Key.of(Bytes.of("k" + i)))
        .toArray(Key[]::new);
    var first = waiting(1, keys);
    waiting(2, keys);
    var answered = new ArrayList<String>();
    clients.onElement(keys[0]);
    clients.afterAttemptsOn(List.of(keys[0]), () -> answered.add("push"));
    clients.onElement(keys[1]);
    first.leave(Optional.of(keys[0]));
    assertThat(answered).hasSize(1);
  }

  /** The notice of k0 is lost. Jobs of other queues keep three attempts open, and most workers are idle. */
  @Test
  void aPollIsMadeAlsoWhileTheFirstWorkerAlwaysHasANotice() {
    var keys = IntStream.rangeClosed(0, BlockedClients.FEW_KEYS).mapToObj(i -> Key.of(Bytes.of("k" + i)))
        .toArray(Key[]::new);
    var waiters = IntStream.range(0, 600).mapToObj(i -> waiting(i, keys)).toList();
    var open = new ArrayDeque<Runnable>();
    boolean hasTried = false;
    for (int job = 0; job < 500 && !hasTried; job++) {
      clients.onElement(keys[1 + job % 16]);
      if (job % 50 == 10) {
        clients.poll(keys[0]);
      }
      for (var call : called) {
        var waiter = waiters.get(Integer.parseInt(call.split(" ")[0]));
        var selected = waiter.select();
        hasTried |= selected.isEmpty() || selected.contains(keys[0]);
        open.add(() -> waiter.leave(selected.stream().findFirst()));
      }
      called.clear();
      if (open.size() > 3) {
        open.remove().run();
      }
    }
    assertThat(hasTried).as("one of ten polls has looked at k0").isTrue();
  }
}
