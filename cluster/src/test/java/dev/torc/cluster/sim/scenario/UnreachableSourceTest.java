package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.sim.cluster.SimConnection;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two of five nodes are cut off. They are replicas of the destination, and only fallbacks of the source. */
class UnreachableSourceTest {
  private static final int NODES = 5;
  private static final String SOURCE = SimConnection.MERGED + "source";
  private static final String[] NAMES = IntStream.range(-1, 40)
      .mapToObj(i -> i < 0 ? SOURCE : SimConnection.MERGED + i).toArray(String[]::new);

  private final Schedule schedule = new Schedule().begin(NODES, false, NAMES).withQuickDisks();
  private final List<Integer> apart = IntStream.range(0, NODES).boxed().filter(it -> !replicas(SOURCE).contains(it))
      .toList();
  private final String destination = Arrays.stream(NAMES).filter(it -> replicas(it).containsAll(apart)).findFirst()
      .orElseThrow();
  private final SimConnection client = schedule.connect(apart.getFirst());

  @ParameterizedTest
  @CsvSource({"SADD S m, SUNIONSTORE D S", "SADD S m, SORT S ALPHA STORE D", "ZADD S 1 m, ZRANGESTORE D S 0 -1",
      "SET S v, BITOP OR D S"})
  void aCommandThatStoresItsResultFailsAndKeepsItsDestination(String creation, String store) {
    call(creation);
    call("SET D kept");
    cutOff();

    assertThat(call(store)).startsWith("-NOREPLICAS no replica of the key has answered");

    assertThat(call("GET D")).isEqualTo("$4 kept");
  }

  @Test
  void aWriteOfElementsStillGoesToTheFallbacks() {
    cutOff();

    assertThat(call("SADD S m")).isEqualTo(":1");
  }

  private void cutOff() {
    schedule.pass(100);
    apart.forEach(node -> replicas(SOURCE).forEach(other -> schedule.part(node, other)));
    schedule.pass(5_000);
  }

  private String call(String form) {
    return schedule.call(client, form.replaceAll("\\bS\\b", SOURCE).replaceAll("\\bD\\b", destination)).getFirst();
  }

  private List<Integer> replicas(String key) {
    return Arrays.stream(schedule.replicas(key)).boxed().toList();
  }
}
