import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.ListOperations;
import org.springframework.data.redis.core.StringRedisTemplate;

/** A list queue on Spring Data Redis, for failover.js. A job stays in its list until it has run. */
public final class SpringQueue {
  private static final long PAUSE_NANOS = 20_000_000;

  public static void main(String[] none) {
    var sentinels = new RedisSentinelConfiguration().master("mymaster");
    for (var port : System.getenv("SENTINELS").split(",")) {
      sentinels.sentinel("127.0.0.1", Integer.valueOf(port));
    }
    var factory = new LettuceConnectionFactory(sentinels,
        LettuceClientConfiguration.builder().commandTimeout(Duration.ofSeconds(2)).build());
    factory.setValidateConnection(true);
    factory.start();
    var lists = new StringRedisTemplate(factory).opsForList();
    Thread.ofPlatform().start(() -> work(lists));
    for (int i = 0; !Files.exists(Path.of(System.getenv("STOP"))); i++) {
      var job = Integer.toString(i);
      attempt(() -> {
        lists.rightPush("spring", job);
        System.out.println("added " + job);
      });
    }
  }

  private static void work(ListOperations<String, String> lists) {
    while (true) {
      attempt(() -> lists.range("spring", 0, 9).forEach(job -> {
        System.out.println("ran " + job);
        lists.remove("spring", 1, job);
      }));
    }
  }

  private static void attempt(Runnable step) {
    LockSupport.parkNanos(PAUSE_NANOS);
    try {
      step.run();
    } catch (RuntimeException failed) {
      System.err.println(failed);
    }
  }
}
