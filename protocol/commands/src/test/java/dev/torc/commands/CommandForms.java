package dev.torc.commands;

import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Commands on few keys and few names, so that they often meet. In a template, a capital letter in angle brackets stands
 * for a kind of word, and {@code a|b} for a choice. A choice may be empty, and a plus separates its words. Only the
 * hash x has fields that expire, because Redis lists such a hash in another order.
 */
public final class CommandForms {
  private static final Pattern KIND = Pattern.compile("<([A-Z])>");
  public static final String COLLECTIONS = """
      SET <S> <V> |NX|XX |GET |KEEPTTL|PXAT+<T>; GET <S>; SETNX <S> <V>; GETSET <S> <V>; GETDEL <S>; STRLEN <S>
      GETEX <S> |PERSIST|PXAT+<T>|PXAT+1; MSET|MSETNX <S> <V> <S> <V>; MGET <S> <K>; APPEND <S> <V>; INCR|DECR <S>
      INCRBY|DECRBY <S> <N>|9223372036854775807; INCRBYFLOAT <S> <F>; SETRANGE <S> <P> <V>; GETRANGE <S> <N> <N>
      SETBIT <S> <P> 0|1; GETBIT <S> <P>; BITCOUNT <S> |<N>+<N>; BITPOS <S> 0|1 |<N>; BITOP AND|OR|XOR <S> <S> <S>
      BITFIELD <S> GET+u4+<P>|SET+i5+<P>+<N>|INCRBY+u3+<P>+<N>; LCS <S> <S> |LEN|IDX
      MSETEX 2|2|<P> <S> <V> <S> <V> |NX|XX |KEEPTTL|PXAT+<T>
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
      """;
  /** The ids of a stream are named, because {@code *} depends on the clock. */
  public static final String STREAMS = """
      XADD <R> |NOMKSTREAM <I>|<U>-* <M> <V> |<M>+<V>; XADD <R> <U>-* <M> <V>; XADD <R> 9-* <M> <V>; XADD <R> 9-* a <V>
      XADD <R> MAXLEN+<U>|MAXLEN+=+<U>|MINID+<I> 9-* <M> <V>; XTRIM <R> MAXLEN+<U>|MINID+<I>|MINID+~+0-1; XLEN <R>
      XDEL <R> <I> |<I>; XRANGE|XREVRANGE <R> <J> <J> |COUNT+<N>; XREAD |COUNT+<N> STREAMS <R>+<I>|<R>+<R>+<I>+$
      XSETID <R> <I> |ENTRIESADDED+<U> |MAXDELETEDID+<I>; XINFO STREAM <R> |FULL|FULL+COUNT+<N>; XINFO GROUPS <R>
      XGROUP CREATE <R> <G> 0|$|<I> |MKSTREAM |ENTRIESREAD+<N>; XGROUP SETID <R> <G> 0|$|<I> |ENTRIESREAD+<U>
      XGROUP CREATE <R> <G> 0; XGROUP CREATECONSUMER|DELCONSUMER <R> <G> <C>; XINFO CONSUMERS <R> <G>
      XREADGROUP GROUP <G> <C> |COUNT+<P> |NOACK|BLOCK+0 STREAMS <R>+>|<R>+<I>|r0+r1+>+0; XACK <R> <G> <I> <I> <I>
      XREADGROUP GROUP <G> <C> COUNT 2 STREAMS <R> >; XPENDING <R> <G> |<J>+<J>+<N>|<J>+<J>+9+<C>|IDLE+99999+-+9+9
      XCLAIM <R> <G> <C> 0|0|99999 <I> <I> |FORCE |JUSTID |RETRYCOUNT+<P> |LASTID+<I>; XGROUP DESTROY <R> <G>|x|y|z
      XAUTOCLAIM <R> <G> <C> 0|0|99999 <J> |COUNT+<P> |JUSTID; COPY <R> <R> |REPLACE; TYPE|DEL|EXISTS|PERSIST <R>
      XDELEX <R> |KEEPREF|DELREF|ACKED IDS 2|2|2|<P> <I> <I>; XACKDEL <R> <G> |KEEPREF|DELREF|ACKED IDS 3 <I> <I> <I>
      XTRIM <R> MAXLEN+<U>|MINID+<I>|MAXLEN+~+<U> DELREF|ACKED; XADD <R> KEEPREF|DELREF|ACKED |MAXLEN+<U> 9-* a <V>
      """;

  public static final String SKETCHES_AND_PLACES = """
      PFADD p<P> |<W>|<W>+<W>+<W>+<W>; PFCOUNT p<P>|<S> |p<P>; PFMERGE p<P> |p<P>|p<P>+<S>; STRLEN p<P>; SET s<P> <V>
      GEOADD <Z> |NX|XX |CH <O> <A> <M> |<O>+<A>+<M>; GEOADD <Z> <O> <A> <W>; GEOPOS|GEOHASH <Z> <M> <M>
      GEODIST <Z> <M> <M> |km|ft|MI|yd; GEORADIUS|GEORADIUS_RO <Z> <O> <A> <D> km|mi |WITHDIST |WITHHASH |ASC|COUNT+3
      GEORADIUSBYMEMBER <Z> <M> <D> km |STORE+z0|WITHCOORD |DESC|COUNT+2+ANY; ZRANGE <Z> 0 9 WITHSCORES
      GEOSEARCH <Z> FROMMEMBER+<M>|FROMLONLAT+<O>+<A> BYRADIUS+<D>+km|BYBOX+<D>+<D>+km |WITHCOORD |WITHDIST |ASC
      GEOSEARCHSTORE z0 <Z> FROMLONLAT <O> <A> BYBOX <D> <D> mi |COUNT+2
      """;
  /** What Redis 8.2 to 8.8 have added. The ids of the stream i0 lie in the future, so they do not follow the clock. */
  public static final String OF_REDIS_8 = """
      INCREX <S> |BYINT+<N>|BYFLOAT+<F> |LBOUND+<N> |UBOUND+<N> |SATURATE |PXAT+<T>|PXAT+1|PERSIST |ENX|||
      INCREX <S> |BYINT+9223372036854775807 |SATURATE; BITOP DIFF|DIFF1|ANDOR|ONE <S> <S> |<S>|<S>+<S>|<S>+<S>+<S>
      ZUNION|ZINTER 2 <Z> <Z>|<E> |WEIGHTS+2+0.5 AGGREGATE COUNT WITHSCORES; SETBIT <S> 9000|<P> 1; SET <S> <V>
      ZUNIONSTORE|ZINTERSTORE <Z> 2 <Z> <Z>|<E> |WEIGHTS+-1+3 AGGREGATE COUNT; ZADD <Z> <F> <M>; SADD <E> <M>
      XNACK <R> <G> SILENT|FAIL|FATAL IDS 3 <I> <I> <I> |RETRYCOUNT+<N> |FORCE; XNACK <R> <G> FAIL IDS 2 9-1 9-0 FORCE
      XREADGROUP GROUP <G> <C> CLAIM 99999 |COUNT+<P> |NOACK STREAMS <R>+>|<R>+>|<R>+0; GET|PEXPIRETIME <S>
      XADD i0 99999999999999-* a b; XADD i0 NOMKSTREAM IDMP+<C>+<M>|IDMPAUTO+<C> |MAXLEN+<U> * a <V>; XINFO STREAM i0
      XADD i0 NOMKSTREAM IDMP c <M> * a b; XCFGSET i0|<R> |IDMP-MAXSIZE+<P>|IDMP-DURATION+900|IDMP-MAXSIZE+2
      XIDMPRECORD i0 e a 99999999999999-<U>
      """;

  public static final String ALL = COLLECTIONS + STREAMS + SKETCHES_AND_PLACES;

  /** A time that no run of the test reaches. */
  private static final long FUTURE_MILLIS = 10_000_000_000_000L;

  private final List<String> templates;
  private final Random random;

  public CommandForms(long seed, String forms) {
    templates = forms.lines().flatMap(line -> Stream.of(line.split("; "))).toList();
    random = new Random(seed);
  }

  public List<String> next() {
    return Stream.of(templates.get(random.nextInt(templates.size())).split(" "))
        .map(choices -> oneOf(choices.split("\\|", -1))).filter(choice -> !choice.isEmpty())
        .flatMap(choice -> Stream.of(choice.split("\\+", -1)))
        .map(word -> KIND.matcher(word).replaceAll(kind -> word(kind.group(1).charAt(0)))).toList();
  }

  private String word(char kind) {
    return switch (kind) {
      case 'K' -> oneOf("s", "h", "e", "z", "l") + random.nextInt(3);
      case 'S', 'H', 'E', 'Z', 'L' ->
        random.nextInt(20) == 0 ? word('K') : String.valueOf(Character.toLowerCase(kind)) + random.nextInt(3);
      case 'R' -> random.nextInt(40) == 0 ? "s0" : "r" + random.nextInt(2);
      case 'U' -> Integer.toString(random.nextInt(10));
      case 'I' -> random.nextInt(50) == 0 ? "x" : oneOf(word('U'), "9") + oneOf("", "-" + word('U'), "-" + word('U'));
      case 'J' -> oneOf("-", "+", word('I'), "(" + word('I'));
      case 'G' -> oneOf("g", "gg");
      case 'C' -> oneOf("c", "d", "");
      case 'W' -> "w" + random.nextInt(1 << 20);
      case 'O' -> Double.toString(random.nextBoolean() ? random.nextDouble(-181, 181) : random.nextDouble(13, 14));
      case 'A' -> Double.toString(random.nextBoolean() ? random.nextDouble(-86, 86) : random.nextDouble(52, 53));
      case 'D' -> Double.toString(Math.pow(10, random.nextDouble(0, 4.5)));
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
