package dev.torc.compat.healthy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.torc.cluster.environment.TestSize;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs pairs of activities on healthy nodes with several event loops and the default timeouts. The short size draws
 * pairs until each activity has run, with the seed {@code pairs.seed}. The full size runs all pairs.
 */
@Tag("system")
@Tag("alone")
class ActivityPairsTest {
  // .ci/long also runs: tests.full=true
  private static final long SEED = Long.getLong("pairs.seed", 1);

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void noRequestFailsAndTheKeysOfABystanderAreServed() {
    try (var cluster = Cluster.start("pairs", Scene.NODES, Scene.ENVIRONMENT)) {
      var pairs = pairs();
      for (int i = 0; i < pairs.size(); i++) {
        var pair = pairs.get(i);
        var scene = new Scene(cluster, "p" + i);
        assertThatCode(() -> run(pair, scene)).as("seed %d, %s", SEED, pair).doesNotThrowAnyException();
      }
    }
  }

  private static List<List<Activity>> pairs() {
    var all = new ArrayList<>(List.of(Activity.values()));
    Collections.shuffle(all, new Random(SEED));
    var pairs = new ArrayList<List<Activity>>();
    for (int one = 0; one < all.size(); one++) {
      for (int other = one + 1; other < all.size(); other++) {
        if (TestSize.IS_FULL || (one % 2 == 0 && other == one + 1)) {
          pairs.add(List.of(all.get(one), all.get(other)));
        }
      }
    }
    return pairs;
  }

  /** Each activity is repeated until both have ended once. */
  private static void run(List<Activity> pair, Scene scene) {
    var unfinished = new CountDownLatch(pair.size());
    Scene.together(pair.size() + 1, number -> {
      if (number == pair.size()) {
        standBy(scene, unfinished);
        return;
      }
      var activity = pair.get(number);
      try {
        activity.run(scene.part(activity + "0"));
      } finally {
        unfinished.countDown();
      }
      for (int round = 1; unfinished.getCount() > 0; round++) {
        activity.run(scene.part(activity.name() + round));
      }
    });
  }

  /** A reply that takes longer than the two timeouts of an ordered request fails the socket. */
  private static void standBy(Scene scene, CountDownLatch unfinished) {
    for (long turn = 1; unfinished.getCount() > 0; turn++) {
      try (var socket = scene.cluster().connect((int) (turn % Scene.NODES), 5_000)) {
        assertThat(socket.call("INCR", scene.key("counter"))).isEqualTo(turn);
        assertThat(socket.call("SET", scene.key("page"), "v" + turn)).isEqualTo("OK");
        assertThat(socket.call("GET", scene.key("page"))).isEqualTo("v" + turn);
      }
      Eventually.pass(Duration.ofMillis(20));
    }
  }
}
