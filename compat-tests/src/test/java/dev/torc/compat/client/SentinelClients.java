package dev.torc.compat.client;

import dev.torc.compat.process.Packages;
import io.lettuce.core.RedisClient;
import io.vertx.core.Vertx;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Redis;
import io.vertx.redis.client.RedisClientType;
import io.vertx.redis.client.RedisOptions;
import io.vertx.redis.client.Request;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.redisson.Redisson;
import org.redisson.api.redisnode.RedisNode;
import org.redisson.api.redisnode.RedisNodes;
import org.redisson.config.Config;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisSentinelClient;

/** Clients that find the node of the name mymaster through Sentinel. Each tells the port of the node that serves it. */
public final class SentinelClients implements AutoCloseable {
  private static final String NAME = "mymaster";
  private static final String HOST = "127.0.0.1";

  private final Map<String, Callable<String>> servedBy = new LinkedHashMap<>();
  private final List<Runnable> ends = new ArrayList<>();

  /** By the name of the client. */
  public Map<String, Callable<String>> open(List<Integer> ports) throws IOException {
    for (var library : List.of("redis", "redis-5", "ioredis", "ioredis-5")) {
      for (var role : List.of("master", "replica")) {
        program(library + " at a " + role, ports, "node", Packages.PROGRAMS.resolve("sentinel.js"), library, role);
      }
    }
    program("redis-py", ports, "/usr/bin/python3", Packages.PROGRAMS.resolve("sentinel.py"));
    program("redis-rb", ports, "ruby", Packages.PROGRAMS.resolve("sentinel.rb"));
    var urls = ports.stream().map(port -> "redis://" + HOST + ":" + port).toList();

    var jedis = RedisSentinelClient.builder().masterName(NAME)
        .sentinels(ports.stream().map(port -> new HostAndPort(HOST, port)).collect(Collectors.toSet())).build();
    add("Jedis", () -> jedis.info("server"), jedis::close);

    var lettuce = RedisClient.create("redis-sentinel://" + String.join(",", urls).replace("redis://", "") + "#" + NAME);
    add("Lettuce", lettuce.connect().sync()::info, lettuce::shutdown);

    var config = new Config();
    config.useSentinelServers().setMasterName(NAME).addSentinelAddress(urls.toArray(String[]::new));
    var redisson = Redisson.create(config);
    add("Redisson", () -> {
      redisson.getAtomicLong("sentinel:redisson").incrementAndGet();
      redisson.getAtomicLong("sentinel:redisson").get();
      return redisson.getRedisNodes(RedisNodes.SENTINEL_MASTER_SLAVE).getMaster().info(RedisNode.InfoSection.SERVER)
          .get("tcp_port");
    }, redisson::shutdown);

    var vertx = Vertx.vertx();
    var redis = Redis.createClient(vertx,
        new RedisOptions().setType(RedisClientType.SENTINEL).setMasterName(NAME).setEndpoints(new ArrayList<>(urls)));
    add("vertx-redis-client", () -> redis.send(Request.cmd(Command.INFO)).await().toString(),
        () -> vertx.close().await());
    return servedBy;
  }

  private void program(String name, List<Integer> ports, Object... command) throws IOException {
    var line = Stream.concat(Stream.of(command), ports.stream()).map(Object::toString)
        .toList();
    var process = new ProcessBuilder(line).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    add(name, () -> {
      process.outputWriter().append('\n').flush();
      return process.inputReader().readLine();
    }, process::destroyForcibly);
  }

  private void add(String name, Callable<String> info, Runnable end) {
    servedBy.put(name, () -> info.call().replaceFirst("(?s).*tcp_port:(\\d+).*", "$1"));
    ends.add(end);
  }

  @Override
  public void close() {
    ends.forEach(Runnable::run);
  }
}
