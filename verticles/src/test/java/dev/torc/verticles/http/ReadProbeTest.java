package dev.torc.verticles.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.path.port.Requests;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.protocol.command.option.Level;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReadProbeTest {
  private static final Outcome REFUSED = new Outcome.Refused(Outcome.Reason.READ_LEVEL, "too few replicas");
  private static final Outcome FOUND = new Outcome.Found(null, 2, Outcome.Found.UNKNOWN_AGE);
  private static final long LATE_MILLIS = 400;

  private final Vertx vertx = Vertx.vertx();
  private final Context loop = vertx.getOrCreateContext();
  private final Replicas replicas = new Replicas();
  private final ReadProbe probe = new ReadProbe(loop, replicas, Level.QUORUM);

  @AfterEach
  void stop() {
    vertx.close().await();
  }

  @Test
  void readsWithoutAnAnswerDoNotEndARefusal() {
    assertThat(next(REFUSED, 0)).contains("too few replicas");
    assertThat(next(null, 0)).contains("too few replicas");
    assertThat(next(FOUND, 0)).isEmpty();
  }

  @Test
  void lateAnswersEndARefusal() {
    assertThat(next(REFUSED, 0)).isPresent();
    assertThat(next(FOUND, LATE_MILLIS)).isPresent();
    assertThat(next(null, 0)).isEmpty();
  }

  @Test
  void readsThatTimeOutLeaveANodeReady() {
    assertThat(next(REFUSED, LATE_MILLIS)).isEmpty();
    assertThat(next(null, 0)).isEmpty();
  }

  /** The result of a new probe, whose reads all have this outcome; null for none. */
  private Optional<String> next(Outcome outcome, long afterMillis) {
    replicas.outcome = outcome;
    replicas.afterMillis = afterMillis;
    int before = replicas.probes.get();
    var trouble = probe.trouble().await();
    while (replicas.probes.get() == before) {
      trouble = probe.trouble().await();
    }
    return trouble;
  }

  private final class Replicas implements Requests {
    private final AtomicInteger probes = new AtomicInteger();
    private volatile Outcome outcome;
    private volatile long afterMillis;

    @Override
    public void request(Request request, Consumer<Outcome> receiver) {
      var answer = outcome;
      if (afterMillis > 0) {
        vertx.setTimer(afterMillis, timer -> receiver.accept(answer));
      } else if (answer != null) {
        receiver.accept(answer);
      }
    }

    @Override
    public void requestAll(List<? extends Request> requests, ObjIntConsumer<Outcome> outcomes) {
      probes.incrementAndGet();
      for (int i = 0; i < requests.size(); i++) {
        int place = i;
        request(requests.get(i), answer -> outcomes.accept(answer, place));
      }
    }

    @Override
    public void onSeen(long hlc) {
      throw new AssertionError("a probe only reads");
    }

    @Override
    public boolean reachesMajority(Key key) {
      return true;
    }

    @Override
    public void announce(Effect.Event event) {}
  }
}
