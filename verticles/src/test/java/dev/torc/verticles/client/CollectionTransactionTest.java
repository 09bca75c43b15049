package dev.torc.verticles.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.verticles.OneNode;
import dev.torc.verticles.SharedNode;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The replies are those of Redis 7. */
class CollectionTransactionTest extends SharedNode {
  @BeforeAll
  static void start() {
    node = OneNode.start(directory, Map.of("request.timeout", "10 s"));
  }

  /** A tab stands for each blank of a script. */
  private static String eval(String script, String rest) {
    return "EVAL " + script.replace(' ', '\t') + " " + rest;
  }

  private String exec(String... commands) {
    client.ask("MULTI");
    for (var command : commands) {
      assertThat(client.ask(command)).as(command).isEqualTo("+QUEUED");
    }
    return client.ask("EXEC");
  }

  @Test
  void eachCommandSeesWhatTheEarlierOnesHaveWritten() {
    assertThat(exec("HSET h a 1 b 2", "HGET h a", "HINCRBY h a 5", "HDEL h b", "HGETALL h", "HLEN h", "SADD s x y",
        "SREM s x", "SMEMBERS s", "TYPE h", "SET t 1", "HGET t a"))
        .isEqualTo("[:2, '1', :6, :1, ['a', '6'], :1, :2, :1, ['y'], +hash, +OK, "
            + "-WRONGTYPE Operation against a key holding the wrong kind of value]");
    assertThat(client.askAll("HGETALL h", "SMEMBERS s", "HLEN h")).containsExactly("['a', '6']", "['y']", ":1");
  }

  @Test
  void aDeletedCollectionIsWrittenAnewInTheSameTransaction() {
    client.ask("HSET again old 1 kept 1");
    assertThat(exec("DEL again", "EXISTS again", "HSET again kept 2", "HGETALL again"))
        .isEqualTo("[:1, :0, :1, ['kept', '2']]");
    assertThat(client.ask("HGETALL again")).isEqualTo("['kept', '2']");
    assertThat(exec("HSET again more 3", "DEL again", "HLEN again")).isEqualTo("[:1, :1, :0]");
    assertThat(client.askAll("EXISTS again", "HGETALL again", "HSET again new 4", "HGETALL again"))
        .containsExactly(":0", "[]", ":1", "['new', '4']");
    assertThat(exec("SET again text", "DEL again", "SADD again m", "SMEMBERS again"))
        .isEqualTo("[+OK, :1, :1, ['m']]");
    assertThat(client.ask("SMEMBERS again")).isEqualTo("['m']");
  }

  @Test
  void aResultReplacesWhatTheTransactionHasWrittenBefore() {
    client.askAll("SADD source a b", "SADD result old");
    assertThat(exec("SADD result new", "SUNIONSTORE result source", "SMEMBERS result"))
        .isEqualTo("[:1, :2, ['a', 'b']]");
    assertThat(client.ask("SMEMBERS result")).isEqualTo("['a', 'b']");
  }

  @Test
  void theKeyEndsWithItsLastElement() {
    client.askAll("HSET last a 1", "SADD members a b");
    assertThat(exec("HDEL last a", "EXISTS last", "SREM members a", "EXISTS members")).isEqualTo("[:1, :0, :1, :1]");
    assertThat(client.askAll("EXISTS last", "TYPE last", "SMEMBERS members")).containsExactly(":0", "+none", "['b']");
    assertThat(exec("HSET last b 2", "HGETALL last")).isEqualTo("[:1, ['b', '2']]");
    assertThat(client.askAll("HGETALL last", "DEL last", "HGETALL last")).containsExactly("['b', '2']", ":1", "[]");
  }

  @Test
  void aScriptReadsAndWritesFieldsOfKeysThatItHasNotDeclared() {
    var take = "if redis.call('hexists', KEYS[1], ARGV[1]) == 0 then redis.call('hincrby', KEYS[1], ARGV[1], 1) "
        + "redis.call('pexpire', KEYS[1], 30000) redis.call('sadd', 'holders', ARGV[1]) return nil end "
        + "return redis.call('pttl', KEYS[1]) > 0";
    for (int i = 0; i < 2; i++) {
      assertThat(client.ask(eval(take, "1 lock me"))).isEqualTo(i == 0 ? "nil" : ":1");
    }
    assertThat(client.askAll("HGETALL lock", "SMEMBERS holders")).containsExactly("['me', '1']", "['me']");
    assertThat(client.ask(eval("local all = redis.call('hgetall', KEYS[1]) for i = 1, #all, 2 do "
        + "redis.call('hset', KEYS[2], all[i + 1], all[i]) end return redis.call('hkeys', KEYS[2])", "2 lock turned")))
        .isEqualTo("['1']");
  }

  /** The transaction locks such a key itself, and keeps its other locks. */
  @Test
  void aScriptOnSeveralKeysReadsAndWritesAnUndeclaredKeyOfItsSlot() {
    client.ask("SET {own}found 41");
    assertThat(client.ask(eval("return redis.call('incr', '{own}found')", "2 {own}a {own}b"))).isEqualTo(":42");
    assertThat(client.ask("GET {own}found")).isEqualTo("'42'");
  }

  @Test
  void aWatchedCollectionStopsATransactionOnceItHasChanged() {
    client.askAll("HSET watched a 1", "WATCH watched");
    node.connect().ask("HSET watched b 1");
    assertThat(exec("HSET watched a 2")).isEqualTo("nil[]");
    client.ask("WATCH watched");
    assertThat(exec("HSET watched a 2", "HVALS watched")).isEqualTo("[:0, ['2', '1']]");
  }

  @Test
  void itemsOfAListKeepTheOrderInWhichTheyWerePushed() {
    client.ask("RPUSH list b");
    assertThat(exec("RPUSH list c d", "LPUSH list a", "LRANGE list 0 -1", "LINSERT list BEFORE c x", "LREM list 0 b",
        "LLEN list")).isEqualTo("[:3, :4, ['a', 'b', 'c', 'd'], :5, :1, :4]");
    client.ask("RPUSH list e");
    assertThat(client.ask("LRANGE list 0 -1")).isEqualTo("['a', 'x', 'c', 'd', 'e']");
  }

  @Test
  void aScriptTakesARandomMemberOnce() {
    client.ask("SADD raffle a b c d e");
    for (int left = 4; left >= 0; left--) {
      assertThat(client.ask(eval("local m = redis.call('spop', KEYS[1]) redis.call('sadd', KEYS[2], m) "
          + "return redis.call('scard', KEYS[1])", "2 raffle drawn"))).isEqualTo(":" + left);
    }
    assertThat(client.ask("SCARD drawn")).isEqualTo(":5");
  }

  @Test
  void aSortedSetIsReadInItsOrder() {
    assertThat(exec("ZADD z 3 c 1 a 2 b", "ZRANGE z 0 -1", "ZINCRBY z 5 a", "ZRANGEBYSCORE z -inf 3", "ZREM z b",
        "ZADD z XX 9 nosuch", "ZCARD z", "ZRANGE z 0 -1 WITHSCORES", "ZREMRANGEBYSCORE z -inf 3", "ZRANK z a"))
        .isEqualTo("[:3, ['a', 'b', 'c'], '6', ['b', 'c'], :1, :0, :2, ['c', '3', 'a', '6'], :1, :0]");
    assertThat(client.ask("ZRANGE z 0 -1 WITHSCORES")).isEqualTo("['a', '6']");
  }
}
