package dev.torc.cluster.pubsub.notification;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TrackingTableTest {
  private static final long MOST_BYTES = 100_000;

  private final List<String> sent = new ArrayList<>();
  private final TrackingTable<String> table = new TrackingTable<>(0, MOST_BYTES,
      (client, name, prefix) -> sent.add(client + ":" + name + prefix.map(it -> "/" + it).orElse("")));

  private void change(String name) {
    table.onChanged(Bytes.of(name), client -> client.equals("spared"));
  }

  @Test
  void aReadGetsOneInvalidationAndASparedClientStays() {
    List.of("x", "y", "x", "spared").forEach(client -> table.onRead(client, Bytes.of("a")));
    change("b");
    change("a");
    change("a");
    assertThat(sent).containsExactly("x:a", "y:a");
    assertThat(table.items()).isOne();
  }

  @Test
  void aKeyMatchesExactlyThePrefixesThatItBeginsWith() {
    var random = new SplittableRandom(1);
    Supplier<String> word = () -> random.ints(random.nextInt(6), 0, 3).mapToObj(i -> "abé".substring(i, i + 1))
        .collect(Collectors.joining());
    var prefixes = Stream.generate(word).limit(60).distinct().toList();
    prefixes.forEach(prefix -> table.addPrefixes("x", List.of(Bytes.of(prefix))));
    Stream.generate(word).limit(500).forEach(name -> {
      sent.clear();
      change(name);
      assertThat(sent).containsExactlyInAnyOrderElementsOf(
          prefixes.stream().filter(name::startsWith).map(prefix -> "x:" + name + "/" + prefix).toList());
    });
  }

  @Test
  void aFullTableInvalidatesItsEldestKeys() {
    IntStream.range(0, 1_000).forEach(i -> table.onRead("x", Bytes.of("key" + i)));
    assertThat(table.bytes()).isLessThanOrEqualTo(MOST_BYTES);
    assertThat(sent).startsWith("x:key0", "x:key1").hasSize(1_000 - table.keys());
    table.limitTo(1);
    assertThat(sent).hasSize(999);
  }

  @Test
  void prefixesTakeAtMostHalfOfTheTable() {
    var many = IntStream.range(0, 100).mapToObj(i -> Bytes.of("p" + i)).toList();
    assertThat(table.addPrefixes("x", many)).isTrue();
    assertThat(table.addPrefixes("y", many)).isFalse();
  }

  @Test
  void aClientThatIsGoneLeavesNothing() {
    table.onRead("x", Bytes.of("a"));
    table.addPrefixes("x", List.of(Bytes.of("a")));
    table.onGone("x", List.of(Bytes.of("a")));
    change("a");
    assertThat(sent).isEmpty();
    assertThat(table.bytes()).isZero();
  }
}
