package dev.torc.cluster.sim.workload;

import dev.torc.cluster.sim.cluster.SimPrograms;
import java.util.List;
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
  private static final Pattern PLACE = Pattern.compile("\\$(.)");
  /** So seldom, a command gets a key of another type. */
  private static final int OTHER_TYPE_EVERY = 40;

  private final RandomGenerator random;
  private final String kinds;
  private final int names;
  private final List<String> forms;
  private int values;

  /**
   * @param kinds some of {@link #ALL_KINDS}. With few kinds, more commands meet at a key
   * @param names how many names the elements have
   */
  public RandomCommands(RandomGenerator random, String kinds, int names) {
    this.random = random;
    this.kinds = kinds;
    this.names = names;
    this.forms = FORMS.stream().filter(form -> PLACE.matcher(form).results().map(it -> it.group(1))
        .allMatch(place -> kinds.contains(place) || !ALL_KINDS.contains(place))).toList();
  }

  public List<String> keys() {
    return kinds.chars().mapToObj(Character::toString).flatMap(kind -> Stream.of(kind + 0, kind + 1)).toList();
  }

  public String next() {
    return filled(forms.get(random.nextInt(forms.size())));
  }

  public String filled(String form) {
    return PLACE.matcher(form).replaceAll(place -> word(place.group(1).charAt(0)));
  }

  private String word(char place) {
    return switch (place) {
      case 'v' -> String.valueOf(1_000 * ++values);
      case 'f' -> "f" + random.nextInt(names);
      case 'i' -> String.valueOf(random.nextInt(-names, names));
      case 'u' -> String.valueOf(random.nextInt(1, 6));
      case 't' -> String.valueOf(random.nextInt(1, 1_500));
      default -> {
        boolean isAny = !kinds.contains(String.valueOf(place)) || random.nextInt(OTHER_TYPE_EVERY) == 0;
        yield String.valueOf(isAny ? kinds.charAt(random.nextInt(kinds.length())) : place) + random.nextInt(2);
      }
    };
  }
}
