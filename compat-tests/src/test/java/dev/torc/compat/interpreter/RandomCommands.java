package dev.torc.compat.interpreter;

import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Commands on few keys and few names, so that they often meet. In a template, a capital letter in angle brackets stands
 * for a kind of word, and {@code a|b} for a choice. A choice may be empty, and a plus separates its words. Only the
 * hash x has fields that expire, because Redis lists such a hash in another order.
 */
final class RandomCommands {
  private static final Pattern KIND = Pattern.compile("<([A-Z])>");
  private static final List<String> TEMPLATES = """
      SET <S> <V> |NX|XX |GET |KEEPTTL|PXAT+<T>; GET <S>; SETNX <S> <V>; GETSET <S> <V>; GETDEL <S>; STRLEN <S>
      GETEX <S> |PERSIST|PXAT+<T>|PXAT+1; MSET|MSETNX <S> <V> <S> <V>; MGET <S> <K>; APPEND <S> <V>; INCR|DECR <S>
      INCRBY|DECRBY <S> <N>|9223372036854775807; INCRBYFLOAT <S> <F>; SETRANGE <S> <P> <V>; GETRANGE <S> <N> <N>
      SETBIT <S> <P> 0|1; GETBIT <S> <P>; BITCOUNT <S> |<N>+<N>; BITPOS <S> 0|1 |<N>; BITOP AND|OR|XOR <S> <S> <S>
      BITFIELD <S> GET+u4+<P>|SET+i5+<P>+<N>|INCRBY+u3+<P>+<N>; LCS <S> <S> |LEN|IDX
      DEL|UNLINK <K> |<K>; EXISTS|TOUCH <K> <K>; TYPE <K>; PEXPIRETIME <K>; PERSIST <K>; DBSIZE; KEYS *|s*|[hl]?
      PEXPIREAT <K> <T>|<T>|<T>|1 |NX|XX|GT|LT; RENAME|RENAMENX <K> <K>; COPY <K> <K> |REPLACE |DB+1; MOVE <K> 0|1
      SORT <L>|<E>|<Z> ALPHA |DESC |LIMIT+<P>+<N> |STORE+<L>; SORT <L>|<Z> |BY+s* |GET+#+GET+h*->a |STORE+<L>
      SORT lex BY nosort |DESC; SORT <L>|<E> BY nosort STORE <L>
      HSET <H> <M> <V> |<M>+<V>; HSET|HMSET|HSETNX <H> <M> <V>; HGET|HEXISTS|HSTRLEN <H> <M>; HMGET|HDEL <H> <M> <M>
      HGETALL|HKEYS|HVALS|HLEN <H>; HINCRBY <H> <M> <N>; HINCRBYFLOAT <H> <M> <F>; HSCAN <H> 0 |MATCH+[a1]
      SADD <E> <M> <M> |<M>; SADD|SREM|SMISMEMBER <E> <M> <M>; SISMEMBER <E> <M>; SMEMBERS|SCARD <E>; SMOVE <E> <E> <M>
      SINTER|SUNION|SDIFF <E> <E> |<E>; SINTERSTORE|SUNIONSTORE|SDIFFSTORE <E> <E> <E>; SPOP|SRANDMEMBER <E> 0|100
      SINTERCARD 2 <E> <E> |LIMIT+<P>
      ZADD <Z> |NX|XX|GT|LT |CH <F> <M> |<F>+<M>; ZADD <Z> <F> <M> <F> <M> <F> <M>; ZADD <Z> |NX|XX|GT|LT INCR <B> <M>
      ZINCRBY <Z> <F> <M>; ZREM|ZMSCORE <Z> <M> <M>; ZSCORE|ZRANK|ZREVRANK <Z> <M>; ZCARD <Z>; ZSCAN <Z> 0
      ZRANGE|ZREVRANGE <Z> <N> <N> |WITHSCORES; ZCOUNT|ZREMRANGEBYSCORE <Z> <B> <B>; ZREMRANGEBYRANK <Z> <N> <N>
      ZRANGEBYSCORE|ZREVRANGEBYSCORE <Z> <B> <B> |WITHSCORES |LIMIT+<N>+<N>; ZRANGESTORE <Z> <Z> <N> <N> |REV
      ZRANGESTORE <Z> <Z> <B> <B> BYSCORE |REV; ZPOPMIN|ZPOPMAX <Z> |<P>; ZMPOP 2 <Z> <Z> MIN|MAX |COUNT+2
      ZUNION|ZINTER 2 <Z> <Z>|<E> |WEIGHTS+2+0.5 |AGGREGATE+MIN|AGGREGATE+MAX WITHSCORES; ZDIFF 2 <Z>|<E> <Z>|<E>
      ZUNIONSTORE|ZINTERSTORE|ZDIFFSTORE <Z> 2 <Z> <Z>|<E>; ZINTERCARD 2 <Z> <Z>|<E> |LIMIT+<P>
      ZADD lex 0 <M> 0 <M>; ZRANGEBYLEX|ZREVRANGEBYLEX lex <X> <X> |LIMIT+<N>+<N>; ZLEXCOUNT|ZREMRANGEBYLEX lex <X> <X>
      LPUSH|RPUSH <L> <M> <M> |<M>; LPUSH|RPUSH|LPUSHX|RPUSHX <L> <M> <M>; LPOP|RPOP <L> |<P>; LLEN <L>; LINDEX <L> <N>
      LRANGE|LTRIM <L> <N> <N>; LSET|LREM <L> <N> <M>; LINSERT <L> BEFORE|AFTER <M> <M>; RPOPLPUSH <L> <L>
      LPOS <L> <M> |RANK+<N> |COUNT+<P> |MAXLEN+<P>; LMOVE <L> <L> LEFT|RIGHT LEFT|RIGHT
      LMPOP 2 <L> <L> LEFT|RIGHT |COUNT+2
      BLPOP|BRPOP <L> <L> 0; BLMOVE <L> <L> LEFT RIGHT 0; BZPOPMIN|BZPOPMAX <Z> <Z> 0; BLMPOP 0 1 <L> LEFT
      HPEXPIREAT x <T>|<T>|1 |NX|XX|GT|LT FIELDS 2 <M> <M>; HPERSIST|HPEXPIRETIME|HGETDEL x FIELDS 2 <M> <M>
      HGETEX x |PERSIST|PXAT+<T>|PXAT+1 FIELDS 2 <M> <M>; HSET x <M> <V> <M> <V>; HINCRBY x <M> <N>; HLEN x
      HSETEX x |FNX|FXX |KEEPTTL|PXAT+<T> FIELDS 2 <M> <V> <M> <V>; DIGEST <S>; DELEX <S> |IFEQ+<V>|IFNE+<V>
      """.lines().flatMap(line -> Stream.of(line.split("; "))).toList();
  /** A time that no run of the test reaches. */
  private static final long FUTURE_MILLIS = 10_000_000_000_000L;

  private final Random random;

  RandomCommands(long seed) {
    random = new Random(seed);
  }

  List<String> next() {
    return Stream.of(TEMPLATES.get(random.nextInt(TEMPLATES.size())).split(" "))
        .map(choices -> oneOf(choices.split("\\|", -1))).filter(choice -> !choice.isEmpty())
        .flatMap(choice -> Stream.of(choice.split("\\+", -1)))
        .map(word -> KIND.matcher(word).replaceAll(kind -> word(kind.group(1).charAt(0)))).toList();
  }

  private String word(char kind) {
    return switch (kind) {
      case 'K' -> oneOf("s", "h", "e", "z", "l") + random.nextInt(3);
      case 'S', 'H', 'E', 'Z', 'L' ->
        random.nextInt(20) == 0 ? word('K') : String.valueOf(Character.toLowerCase(kind)) + random.nextInt(3);
      case 'M' -> oneOf("0", "1", "2", "-7", "10", "a", "b", "ab");
      case 'V' -> oneOf("1", "-5", "2.5", "abc", "bcd", "");
      case 'N' -> Integer.toString(random.nextInt(-5, 6));
      case 'P' -> Integer.toString(random.nextInt(4));
      case 'F' -> oneOf("0", "1", "-1", "2", "0.5", "-2.5");
      case 'B' -> oneOf("", "", "(") + oneOf(word('F'), word('F'), "inf", "-inf");
      case 'X' -> oneOf("-", "+", "[" + word('M'), "(" + word('M'));
      case 'T' -> Long.toString(FUTURE_MILLIS + random.nextInt(3));
      default -> throw new IllegalArgumentException("no kind of word: " + kind);
    };
  }

  private String oneOf(String... words) {
    return words[random.nextInt(words.length)];
  }
}
