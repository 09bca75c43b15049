package dev.torc.verticles.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.path.port.CommandScope;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class OpenRequestsTest {
  private static final Outcome LOST = new Outcome.Uncertain("lost");

  private final OpenRequests open = new OpenRequests();
  private final List<String> events = new ArrayList<>();

  private void request(String name, Consumer<Outcome> next) {
    new CommandScope(Scopes.ofThread()) {
      @Override
      public void onFault(Throwable fault) {
        events.add(name + " ends with " + fault.getMessage());
      }
    }.resume(() -> open.open(next));
  }

  @Test
  void anExceptionBehindAnOutcomeEndsOnlyItsOwnCommand() {
    request("first", outcome -> {
      throw new IllegalStateException("planted");
    });
    request("second", outcome -> events.add("second goes on"));
    open.end(0, LOST);
    open.end(1, LOST);
    assertThat(events).containsExactly("first ends with planted", "second goes on");
  }

  @Test
  void aRequestThatWasGivenUpGetsNoSecondOutcome() {
    request("first", outcome -> events.add("answered"));
    open.all().forEach(waiter -> waiter.answer(LOST));
    open.end(0, LOST);
    assertThat(events).containsExactly("answered");
    assertThat(open.all()).isEmpty();
  }
}
