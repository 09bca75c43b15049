package dev.torc.cluster.sim.workload;

import dev.torc.cluster.sim.cluster.SimPrograms;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Random commands on all types, as lines for {@link SimPrograms}. There are two keys of each type, in different slots.
 * Their replies depend only on the data and the time.
 */
public final class RandomCommands {
  /** The first letters of the keys: strings, numbers, lists, hashes, sets and sorted sets. */
  public static final String ALL_KINDS = "snlhez";

  /**
   * After {@code $} comes the kind of a key, or {@code k} for any key. {@code v} is a new value, {@code f} a name of an
   * element, {@code i} an index, {@code u} a small number, and {@code t} a time to live.
   */
  private static final List<String> FORMS = """
      GET $s; SET $s $v; SET $s $v NX; SET $s $v XX GET; GETSET $s $v; GETDEL $s; APPEND $s $v; STRLEN $s; \
      MGET $s $s; MSETNX $s $v $s $v; RENAME $s $s; COPY $s $s REPLACE; EVAL unlock 1 $s; EVAL skew 1 $s $s $v; \
      INCR $n; INCRBY $n $u; DECR $n; MGET $n $n; EVAL follow 1 $n $l $l; RPUSH $l $v; RPUSH $l $v $v $f; \
      LPUSH $l $v; LPUSH $l $f $v; LPOP $l; LPOP $l $u; RPOP $l; LMOVE $l $l LEFT RIGHT; LLEN $l; \
      LRANGE $l $i $i; LRANGE $l 0 -1; LINDEX $l $i; LSET $l $i $v; LINSERT $l BEFORE $f $v; LREM $l $i $f; \
      LPOS $l $f; LTRIM $l $i -1; LMPOP 2 $l $l RIGHT; RENAME $l $l; EVAL work 1 $l $h $z $f; HSET $h $f $v; \
      HSET $h $f $v $f $v; HSETNX $h $f $v; HDEL $h $f; HDEL $h $f $f $f; HGET $h $f; HMGET $h $f $f; HLEN $h; \
      HGETALL $h; HINCRBY $h sum $u; HPEXPIRE $h $t FIELDS 1 $f; HPERSIST $h FIELDS 1 $f; HPTTL $h FIELDS 1 $f; \
      COPY $h $h REPLACE; EVAL transfer 2 $h $h $u; SADD $e $f; SADD $e $f $f $f; SREM $e $f; SREM $e $f $f; \
      SISMEMBER $e $f; SCARD $e; SORT_RO $e ALPHA; SMOVE $e $e $f; SUNIONSTORE $e $e $e; SINTERSTORE $e $e $e; \
      SDIFFSTORE $e $e $e; SINTERCARD 2 $e $e; ZADD $z $u $f; ZADD $z $u $f $u $f $u $f; ZINCRBY $z $i $f; \
      ZREM $z $f; ZSCORE $z $f; ZCARD $z; ZRANK $z $f; ZREVRANK $z $f; ZCOUNT $z $u +inf; ZCOUNT $z ($u ($u; \
      ZRANGE $z $i $i WITHSCORES; ZRANGE $z $i $i REV; ZRANGE $z -inf $u BYSCORE LIMIT $u 3; \
      ZRANGE $z +inf ($u BYSCORE REV LIMIT $u 2; ZPOPMIN $z; ZPOPMAX $z $u; ZREMRANGEBYRANK $z $i $i; \
      ZREMRANGEBYSCORE $z $u $u; ZUNIONSTORE $z 2 $z $e AGGREGATE MAX; ZRANGESTORE $z $z $i -1; DEL $k; \
      EXISTS $k $k; TYPE $k; PTTL $k; PERSIST $k; EVAL expire 1 $k $t; EVAL fail 2 $k $k; EVAL show 2 $k $k; \
      EVAL showUndeclared 1 $k $k $k"""
      .transform(all -> List.of(all.split("; ")));
  /** The kind of strings that are changed in place. */
  static final String IN_PLACE = "b";
  /** These, and the keys of streams and of HyperLogLogs. Only those workloads have them that name these kinds. */
  static final String FURTHER_KINDS = "xp" + IN_PLACE;
  /** Small times make ids that commands can name. {@code *} leaves them behind until the stream is deleted. */
  private static final List<String> FURTHER_FORMS = """
      XADD $x 1-* $f $v; XADD $x 1-* $f $v; XADD $x 1-* $f $v; XADD $x 1-* $f $v $f $v; XADD $x MAXLEN $u 1-* $f $v; \
      XADD $x MAXLEN 9 1-* $f $v; XADD $x MINID 1-$w 1-* $f $v; XADD $x NOMKSTREAM MAXLEN 4 $y $f $v; XLEN $x; \
      XTRIM $x MAXLEN $u; XTRIM $x MAXLEN ~ 0; XTRIM $x MINID 1-$w; XDEL $x 1-$w 1-$w; XSETID $x 1-$w; \
      XRANGE $x - +; XRANGE $x (1-$w + COUNT $u; XREVRANGE $x + - COUNT $u; XREAD COUNT $u STREAMS $x $x 0 1-$w; \
      XGROUP CREATE $x g 0 MKSTREAM; XGROUP CREATE $x g 0 MKSTREAM; XGROUP SETID $x g 0; XGROUP DESTROY $x g; \
      XGROUP DELCONSUMER $x g $f; XREADGROUP GROUP g $f COUNT $u STREAMS $x >; XREADGROUP GROUP g $f STREAMS $x >; \
      XREADGROUP GROUP g $f STREAMS $x 0; XACK $x g 1-$w 1-$w 1-$w; XPENDING $x g; XPENDING $x g - + 9; \
      XCLAIM $x g $f 0 1-$w 1-$w; XAUTOCLAIM $x g $f $t 0 COUNT $u; XINFO STREAM $x FULL; XINFO GROUPS $x; \
      RENAME $x $x; COPY $x $x REPLACE; PFADD $p $v; PFADD $p $f $v; PFCOUNT $p $p; PFMERGE $p $p; \
      APPEND $b $v; APPEND $b $f; SETRANGE $b $w $v; SETRANGE $b $u $f; SETBIT $b 7 1; SETBIT $b 47 0; GETBIT $b 23; \
      GETRANGE $b $u $w; GETRANGE $b $i -1; STRLEN $b; BITCOUNT $b; BITFIELD $b INCRBY u3 13 $u GET u12 $w; GET $b; \
      MGET $b $b; RENAME $b $b; GETSET $b $v; BITFIELD $b SET u32 #$u 0; BITPOS $b 1; BITOP AND $b $b $b; \
      GEOADD $z $u $u $f; GEOSEARCH $z FROMLONLAT 3 3 BYRADIUS 250 km WITHDIST; GEORADIUS $z 2 2 300 km STORE $z"""
      .transform(all -> List.of(all.split("; ")));
  private static final Pattern PLACE = Pattern.compile("\\$(.)");
  /** So seldom, a command gets a key of another type. */
  private static final int OTHER_TYPE_EVERY = 40;

  private final RandomGenerator random;
  private final String kinds;
  private final int names;
  private final List<String> forms;
  private AtomicInteger values = new AtomicInteger();

  /**
   * @param kinds some of {@link #ALL_KINDS} and {@link #FURTHER_KINDS}. With few kinds, more commands meet at a key
   * @param names how many names the elements have
   */
  public RandomCommands(RandomGenerator random, String kinds, int names) {
    this.random = random;
    this.kinds = kinds;
    this.names = names;
    boolean hasFurther = kinds.chars().anyMatch(kind -> FURTHER_KINDS.indexOf(kind) >= 0);
    this.forms = Stream.concat(FORMS.stream(), hasFurther ? FURTHER_FORMS.stream() : Stream.empty())
        .filter(form -> PLACE.matcher(form).results().map(it -> it.group(1))
            .allMatch(place -> kinds.contains(place) || !(ALL_KINDS + FURTHER_KINDS).contains(place)))
        .toList();
  }

  /** The same commands for another client. The values of both are distinct. */
  RandomCommands drawnBy(RandomGenerator other) {
    var drawn = new RandomCommands(other, kinds, names);
    drawn.values = values;
    return drawn;
  }

  public List<String> keys() {
    return kinds.chars().mapToObj(Character::toString).flatMap(kind -> Stream.of(kind + 0, kind + 1)).toList();
  }

  /** Those that fit its kinds, for {@link #filled}. */
  public List<String> forms() {
    return forms;
  }

  public String next() {
    return filled(forms.get(random.nextInt(forms.size())));
  }

  public String filled(String form) {
    return PLACE.matcher(form).replaceAll(place -> word(place.group(1).charAt(0)));
  }

  private String word(char place) {
    return switch (place) {
      case 'v' -> String.valueOf(1_000 * values.incrementAndGet());
      case 'f' -> "f" + random.nextInt(names);
      case 'i' -> String.valueOf(random.nextInt(-names, names));
      case 'u' -> String.valueOf(random.nextInt(1, 6));
      case 'w' -> String.valueOf(random.nextInt(3 * names));
      case 'y' -> random.nextInt(8) == 0 ? "*" : "1-*";
      case 't' -> String.valueOf(random.nextInt(1, 1_500));
      default -> {
        boolean isAny = !kinds.contains(String.valueOf(place)) || random.nextInt(OTHER_TYPE_EVERY) == 0;
        yield String.valueOf(isAny ? kinds.charAt(random.nextInt(kinds.length())) : place) + random.nextInt(2);
      }
    };
  }
}
