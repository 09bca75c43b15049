package dev.torc.compat.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.torc.compat.process.Eventually;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.connection.stream.Consumer;

import org.springframework.data.redis.connection.stream.ReadOffset;
import org.springframework.data.redis.connection.stream.StreamOffset;
import org.springframework.data.redis.core.RedisCallback;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.stream.StreamMessageListenerContainer;
import org.springframework.data.redis.stream.StreamMessageListenerContainer.StreamMessageListenerContainerOptions;

/** Spring's stream listeners as one consumer group, at two nodes. Each listener acknowledges its entries. */
public final class SpringStreamJob implements UsualJob {
  private static final String STREAM = "job:orders";
  private static final String GROUP = "shipping";
  private static final int BATCH = 200;
  private static final int LISTENERS = 4;
  private static final Duration PATIENCE = Duration.ofMinutes(8);

  private final int entries;
  private final List<LettuceConnectionFactory> connections;
  private final List<StreamMessageListenerContainer<?, ?>> containers = new ArrayList<>();
  private final StringRedisTemplate producer;
  private final Set<String> orders = ConcurrentHashMap.newKeySet();
  private final AtomicInteger deliveries = new AtomicInteger();
  /** A listener ends at its first error. */
  private final List<Throwable> errors = new CopyOnWriteArrayList<>();

  /**
   * @param entries a multiple of 1,000
   * @param ports of two nodes that stay up
   */
  public SpringStreamJob(int entries, int... ports) {
    this.entries = entries;
    connections = IntStream.of(ports).mapToObj(port -> new LettuceConnectionFactory("127.0.0.1", port)).toList();
    connections.forEach(LettuceConnectionFactory::start);
    producer = new StringRedisTemplate(connections.getFirst());
    producer.opsForStream().createGroup(STREAM, GROUP);
    for (var node : connections) {
      var template = new StringRedisTemplate(node);
      var container = StreamMessageListenerContainer.create(node, StreamMessageListenerContainerOptions.builder()
          .pollTimeout(Duration.ofSeconds(2)).batchSize(10).errorHandler(errors::add).build());
      for (int i = 0; i < LISTENERS; i++) {
        container.receive(Consumer.from(GROUP, node.getPort() + "-" + i),
            StreamOffset.create(STREAM, ReadOffset.lastConsumed()), entry -> {
              deliveries.incrementAndGet();
              template.opsForStream().acknowledge(GROUP, entry);
              orders.add(entry.getValue().get("order"));
            });
      }
      container.start();
      containers.add(container);
    }
  }

  @Override
  public void firstHalf() {
    add(0, entries / 5);
  }

  @Override
  public void prepareForDeath() {
    add(entries / 5, entries / 5 + BATCH);
  }

  @Override
  public JsonObject secondHalf() {
    add(entries / 5 + BATCH, entries);
    Eventually.that("all entries are acknowledged", PATIENCE, () -> orders.size() == entries || !errors.isEmpty());
    if (!errors.isEmpty()) {
      throw new AssertionError("a listener has failed", errors.getFirst());
    }
    return new JsonObject().put("jobs", orders.size()).put("runs", deliveries.get()).put("pending",
        producer.opsForStream().groups(STREAM).get(0).pendingCount());
  }

  private void add(int from, int to) {
    for (int first = from; first < to; first += BATCH) {
      var numbers = IntStream.range(first, first + BATCH);
      producer.executePipelined((RedisCallback<Object>) connection -> {
        numbers.forEach(
            number -> connection.streamCommands().xAdd(STREAM.getBytes(UTF_8),
                Map.of("order".getBytes(UTF_8), Integer.toString(number).getBytes(UTF_8))));
        return null;
      });
    }
  }

  @Override
  public void close() {
    containers.forEach(StreamMessageListenerContainer::stop);
    connections.forEach(LettuceConnectionFactory::destroy);
  }
}
