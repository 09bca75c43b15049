package dev.torc.compat.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.resp.RespSocket;
import dev.torc.compat.resp.RespSocket.ErrorReply;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

/**
 * A queue like that of Bull. A transaction writes a job and pushes its id. A worker moves the id to the active jobs,
 * and a script finishes it. Each acknowledged job is finished, and none twice. The keys are in different slots, and the
 * script does not declare those of the jobs.
 */
final class JobQueue implements Business {
  private static final String ADD = "EXEC that adds a job";
  private static final String TAKE = "BLMOVE of a job";
  private static final String FINISH = "EVAL that finishes a job";
  private static final String SCRIPT = """
      if redis.call('lrem', KEYS[1], 1, ARGV[1]) == 0 then return 0 end
      local job = 'job:' .. ARGV[1]
      redis.call('rpush', KEYS[2], redis.call('hget', job, 'id') or 'no data of ' .. job)
      return redis.call('del', job)""";

  private final AtomicInteger ids = new AtomicInteger();
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final Queue<String> taken = new ConcurrentLinkedQueue<>();
  private final Queue<String> running = new ConcurrentLinkedQueue<>();

  @Override
  public List<String> kinds() {
    return List.of(ADD, TAKE, FINISH);
  }

  @Override
  public void step(Caller caller, Random random) {
    var done = running.poll();
    if (done != null) {
      caller.call(FINISH, finish(done));
    } else if (random.nextBoolean()) {
      var id = Integer.toString(ids.incrementAndGet());
      var commands = List.of(List.of("HSET", "job:" + id, "id", id), List.of("LPUSH", "jobs:waiting", id));
      if (!(caller.transaction(ADD, commands) instanceof ErrorReply)) {
        acknowledged.add(id);
      }
    } else if (caller.call(TAKE, "BLMOVE", "jobs:waiting", "jobs:active", "RIGHT", "LEFT",
        "0.1") instanceof String id) {
      taken.add(id);
      running.add(id);
    }
  }

  private static String[] finish(String id) {
    return new String[] {"EVAL", SCRIPT, "2", "jobs:active", "jobs:finished", id};
  }

  /** A job whose worker got no reply is still active, and is finished now. */
  @Override
  public void assertKept(IntFunction<RespSocket> connect) {
    Caller.insist(connect, "EVAL", "while redis.call('rpoplpush', KEYS[1], KEYS[2]) do end", "2", "jobs:waiting",
        "jobs:active");
    items(connect, "jobs:active").forEach(id -> Caller.insist(connect, finish(id)));
    assertThat(taken).as("jobs that workers took").doesNotHaveDuplicates();
    assertThat(items(connect, "jobs:finished")).as("finished jobs").doesNotHaveDuplicates().containsAll(acknowledged)
        .noneMatch(id -> id.startsWith("no data"));
    assertThat(Caller.insist(connect, "KEYS", "job:*")).as("jobs without a place in the queue").isEqualTo(List.of());
  }

  private static List<String> items(IntFunction<RespSocket> connect, String list) {
    return ((List<?>) Caller.insist(connect, "LRANGE", list, "0", "-1")).stream().map(String::valueOf).toList();
  }
}
