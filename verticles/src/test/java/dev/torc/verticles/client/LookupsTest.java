package dev.torc.verticles.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.verticles.OneNode;
import dev.torc.verticles.SharedNode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The figures are those of Redis 8. */
class LookupsTest extends SharedNode {
  @BeforeAll
  static void start() {
    node = OneNode.start(directory, Map.of());
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      GET text; GET none; GET hash                         | 2 | 1
      MGET text none hash; EXISTS text none                | 3 | 2
      HGET hash none; HMGET none a b; TTL text; TYPE none  | 2 | 2
      SET text v; HSET hash f v; INCR number; DEL number   | 0 | 0
      GETEX text; SUNIONSTORE to none                      | 1 | 1
      MULTI; GET text; GET none; EXEC                      | 1 | 1
      EVAL return(redis.call('GET',KEYS[1])) 1 text        | 1 | 0
      """)
  void eachKeyThatAReadLooksUpCountsOnceOnEachPath(String commands, int hits, int misses) {
    for (var level : List.of("STRONG", "QUORUM", "ONE")) {
      client.askAll("KV.LEVEL READ " + level + " WRITE " + level, "SET text v", "HSET hash f v");
      client.ask("CONFIG RESETSTAT");
      client.askAll(commands.split("; "));
      assertThat(client.ask("INFO stats")).as(level).containsPattern("keyspace_hits:" + hits + "\\D")
          .containsPattern("keyspace_misses:" + misses + "\\D");
    }
  }
}
