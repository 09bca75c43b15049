package dev.torc.cli.node;

import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What one connection of a rehearsal sends. It takes the usual branches of the plain and of the ordered path, because
 * Java compiles a method again when it meets a branch that its profile lacks.
 */
final class RehearsedRequests {
  private static final int KEYS = 16;
  /** It is odd, so that both nodes get plain requests. */
  private static final int PLAIN_EVERY = 3;
  private static final String STRINGS = IntStream.range(0, 20)
      .mapToObj(key -> "SET k" + key + " 1\nGET k" + key + "\n").collect(Collectors.joining());
  private static final String SCRIPT = """
      local id = redis.call('incr', KEYS[1] .. 'id')
      local job = KEYS[1] .. id
      redis.call('hmset', job, 'data', cjson.encode({n = id}), 'at', ARGV[1])
      redis.call('zremrangebyscore', KEYS[2], 0, tonumber(ARGV[1]) - 100)
      if redis.call('zcard', KEYS[2]) < 100 then redis.call('zadd', KEYS[2], ARGV[1], id) end
      redis.call('pexpire', KEYS[2], 1000)
      for _, name in ipairs(redis.call('zrange', KEYS[2], 0, 1)) do redis.call('exists', KEYS[1] .. name) end
      redis.call('xadd', KEYS[1] .. 'events', 'MAXLEN', '~', 1000, '*', 'event', 'added', 'id', id)
      redis.call('lpush', KEYS[1] .. 'wait', id)
      redis.call('rpoplpush', KEYS[1] .. 'wait', KEYS[1] .. 'active')
      redis.call('set', job .. 'lock', cmsgpack.unpack(cmsgpack.pack({token = ARGV[1]})).token, 'PX', 30000)
      redis.call('hincrby', job, 'attempts', #redis.call('hmget', job, 'data', 'parent'))
      redis.call('lrem', KEYS[1] .. 'active', -1, id)
      redis.call('zadd', KEYS[1] .. 'marker', 0, 0)
      if redis.call('hexists', job, 'at') == 1 then redis.call('del', job .. 'lock') end
      local fields = redis.call('hgetall', job)
      redis.call('del', job)
      return {fields, id}""".replace('\n', ' ');
  /** {@code #} stands for the number of a key, and {@code @} for that of the connection. */
  private static final String ORDERED = """
      EVAL "%s" 2 j# z# @
      MULTI
      SADD s# a
      LPUSH l# a b c
      EXEC
      BZPOPMIN j#marker 1
      BRPOP l# 1
      BRPOPLPUSH l# m# 1
      LREM m# -1 b
      RPOP l#
      PUBLISH c a
      MULTI
      HSET h@ a 1 b 2
      EXPIRE h@ 60
      SET v# 1
      EXEC
      INCRBY n# 2
      SET t@ 1 NX PX 60000
      HGET h@ a
      DEL t@
      SET e@ 1 PX 100
      GET e@
      XGROUP CREATE x# g $ MKSTREAM
      XADD x# MAXLEN ~ 10 * a 1
      XREADGROUP GROUP g c COUNT 1 STREAMS x# >
      XACK x# g 0-1
      """;

  private RehearsedRequests() {}

  static String of(int connection) {
    var ordered = ORDERED.replace("#", Integer.toString(connection % KEYS)).replace("@", Integer.toString(connection))
        .replace("%s", SCRIPT);
    var plain = connection % PLAIN_EVERY == 0 ? "KV.LEVEL READ SLOPPY WRITE SLOPPY\n" + STRINGS : "";
    return (STRINGS + ordered + plain + "QUIT\n").replace("\n", "\r\n");
  }
}
