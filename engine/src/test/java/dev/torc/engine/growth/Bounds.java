package dev.torc.engine.growth;

import java.util.List;
import java.util.Map;

/**
 * The forms of all commands on keys, by how their cost may grow with the size of a key. No bound is above the
 * complexity that Redis documents. {@link Keys} explains the signs. A form with {@code !} is never committed, because
 * later forms need its key as it is.
 */
final class Bounds {
  /** The cost follows the arguments and the answer. Where Redis allows a logarithm too, Torc needs none. */
  static final String CONSTANT = """
      GET a; !SET l v; SETNX l v; !SETEX l 9 v; !PSETEX l 9 v; GETSET a 1; !GETDEL a; GETEX a EX 9; MGET a l; !MSET h v
      MSETNX h v; !MSETEX 1 l v EX 9; INCR a; DECR a; INCRBY a 2; DECRBY a 2; INCRBYFLOAT a 2; LCS a a; !DELEX a
      DELIFEQ a 9; DIGEST a; PFADD p #; PFCOUNT p; PFMERGE p p; !SET whole v; !DEL whole; EXISTS whole; TTL whole
      STRLEN whole; GETRANGE whole $ $; SUBSTR whole $ $; GETBIT whole $; BITCOUNT whole $ $; BITPOS whole 1 $
      BITFIELD_RO whole GET u4 $; BITFIELD whole GET u4 $; SETBIT whole 1 1; OBJECT ENCODING whole; MEMORY USAGE whole
      STRLEN bits; GETRANGE bits $ $; GETBIT bits $; BITCOUNT bits $ $; BITPOS bits 1 $; BITFIELD_RO bits GET u4 $
      APPEND bits v; SETRANGE bits $ v; SETBIT bits $ 1; BITFIELD bits INCRBY u4 $ 1; EXPIRE bits 9
      BITCOUNT sparse; BITPOS sparse 1 9000; BITPOS sparse 0; !SETBIT new $0 1; !SETRANGE sparse $0 v
      BITOP OR d sparse a; !BITOP AND d sparse sparse; !COPY sparse d REPLACE; !RENAME sparse d
      !DEL l; !UNLINK z; EXISTS h; TOUCH s; TYPE x; TTL h; PTTL h; EXPIRETIME h; PEXPIRETIME h; EXPIRE h 9; PERSIST h
      PEXPIRE z 9999; !EXPIREAT l 1; !PEXPIREAT s 1; OBJECT ENCODING h; OBJECT IDLETIME no; OBJECT REFCOUNT h
      OBJECT FREQ no; MEMORY USAGE h; !RESTORE l 0 PAYLOAD REPLACE; WATCH h z x
      HGET h ~@; HMGET h ~@ ~#; HEXISTS h ~@; HSTRLEN h ~@; HLEN h; HSET h ~@ 1; HMSET h new# v; HSETNX h ~@ v
      HDEL h ~@; HINCRBY h n 1; HINCRBYFLOAT h n 1; HSCAN h 0 COUNT 50; HGET e ~@; HSET e ~@ v; HLEN e; HDEL e ~#
      HEXPIRE e 9 FIELDS 1 ~@; HPEXPIRE h 9999 FIELDS 1 ~@; HEXPIREAT e 1999999999 FIELDS 1 ~@
      HPEXPIREAT e 1 FIELDS 1 ~@; HTTL e FIELDS 1 ~@; HPTTL e FIELDS 1 ~@; HEXPIRETIME e FIELDS 1 ~@
      HPEXPIRETIME e FIELDS 1 ~@; HPERSIST e FIELDS 1 ~@; HGETEX e EX 9 FIELDS 1 ~@; HGETDEL e FIELDS 1 ~@
      HSETEX e EX 9 FIELDS 1 ~@ v
      SADD s new#; SREM s ~@; SISMEMBER s ~@; SMISMEMBER s ~@ ~#; SCARD s; !SMOVE s few ~@; SSCAN s 0 COUNT 50
      SINTER s few; SINTERCARD 2 s few; !SINTERSTORE d s few; SDIFF few s; !SDIFFSTORE d few s; SINTERCARD 2 s s LIMIT 2
      LPOS l ~#; LINSERT l AFTER ~# v; !LREM l 1 ~#; LPUSH l v; RPUSH l v; LPUSHX l v; RPUSHX l v; LPOP l; RPOP l 2
      LLEN l; LMPOP 1 l LEFT; LMOVE l l LEFT RIGHT; !RPOPLPUSH l other; BLPOP l 0; BRPOP l 0; BLMPOP 0 1 l RIGHT
      !BLMOVE l other LEFT LEFT 0; BRPOPLPUSH l l 0; LTRIM l 1 -2; LINDEX l -^; LSET l ^ v; LSET l -^ v; LRANGE l ^ ^
      KV.LRANGE l   3
      ZADD z 9@ ~@; ZINCRBY z 9 ~@; ZREM z ~@; ZSCORE z ~@; ZMSCORE z ~@ ~#; ZCARD z; ZSCAN z 0 COUNT 50; ZPOPMIN z
      ZPOPMAX z; ZMPOP 1 z MIN; BZPOPMIN z 0; BZPOPMAX z 0; BZMPOP 0 1 z MAX; ZPOPMIN lex; ZPOPMAX lex; ZRANGE z ^ ^
      ZREVRANGE z 0 2; ZRANGEBYSCORE z @ @; ZREVRANGEBYSCORE z @ 0 LIMIT 0 2; ZRANGEBYSCORE z 0 +inf LIMIT ^ 1
      ZRANGEBYLEX lex [~@ + LIMIT 0 2; ZREVRANGEBYLEX lex [~@ - LIMIT 0 2; !ZREMRANGEBYSCORE z 0 #
      ZREMRANGEBYSCORE z @ @; ZREMRANGEBYLEX lex [~@ [~@; ZREMRANGEBYRANK z 0 0; ZINTER 2 z few; ZINTERCARD 2 z few
      !ZINTERSTORE d 2 z few; ZDIFF 2 few z; !ZDIFFSTORE d 2 few z; ZINTERCARD 2 z s LIMIT 2
      GEOADD geo 9 9 ~@; GEOPOS geo ~@; GEOHASH geo ~@; GEODIST geo ~@ ~#; GEORADIUS geo 0.5 0.02 500 m
      GEORADIUS_RO geo 0.5 0.02 500 m; GEORADIUSBYMEMBER geo ~# 500 m; GEORADIUSBYMEMBER_RO geo ~# 500 m
      GEOSEARCH geo FROMLONLAT 0.5 0.02 BYRADIUS 500 m; !GEOSEARCHSTORE d geo FROMLONLAT 0.5 0.02 BYBOX 1 1 km
      GEOSEARCH geo FROMLONLAT 0 0 BYRADIUS 900 km COUNT 2 ANY
      XLEN x; XRANGE x @ + COUNT 2; XRANGE x - + COUNT 2; XREVRANGE x @ - COUNT 2; XREVRANGE x + - COUNT 2
      XREAD COUNT 2 STREAMS x @; XREADGROUP GROUP fresh c COUNT 2 STREAMS x >; XACK x g @; XPENDING x g
      XPENDING x g @ + 2; XPENDING acked g - + 2; XCLAIM x g d 0 @; XAUTOCLAIM x g d 0 @ COUNT 2
      XAUTOCLAIM acked g d 0 0 COUNT 2; XREADGROUP GROUP g busy COUNT 2 STREAMS acked 0; XPENDING x g - + 9 calm
      XREADGROUP GROUP g calm STREAMS x 0; !XGROUP DELCONSUMER x g calm; XINFO STREAM x; XINFO GROUPS x
      XINFO CONSUMERS x g; XINFO STREAM x FULL COUNT 2; !XGROUP CREATE x g# 0; !XGROUP SETID x g @
      XGROUP CREATECONSUMER team g c#; XDEL x @; XDELEX x DELREF IDS 1 @; XACKDEL x g IDS 1 @; !XSETID x 999999
      !XTRIM x MINID #; XADD x * f v; XADD x MINID # * f v; XADD acked MAXLEN 9999999 * f v
      !XNACK x g FAIL IDS 1 @ FORCE; !XCFGSET x IDMP-MAXSIZE 9; !XIDMPRECORD x p # 900000; !XADD x IDMP p # * f v
      !INCREX a UBOUND 9; !JSON.SET new . 1; EXISTS doc; TYPE doc
      """;

  /**
   * They find a position. For an index or a value in a list, Redis walks there. For a random element, it takes constant
   * time.
   */
  static final String LOGARITHMIC = """
      ZRANK z ~@; ZREVRANK z ~@; ZRANK lex ~@; ZRANK z ~#; ZCOUNT z 0 @; ZCOUNT z @ @; ZLEXCOUNT lex - [~@
      ZRANGE z % %; ZREVRANGE z % %; ZRANGE lex % %; ZRANGEBYSCORE z 0 +inf LIMIT % 2; ZRANGEBYLEX lex - + LIMIT % 2
      ZREVRANGEBYSCORE z +inf 0 LIMIT % 2; !ZRANGESTORE d z % %; ZREMRANGEBYRANK z % %; LINDEX l %; LINDEX l -%
      !LSET l % v; !LSET l -% v; LRANGE l % %; HRANDFIELD h 2; SRANDMEMBER s 2; SRANDMEMBER s -2; !SPOP s 2
      ZRANDMEMBER z; XINFO GROUPS team; XINFO STREAM crowd; !XTRIM x MINID @
      !LREM l 0 ~@; !LINSERT l AFTER ~@ v
      """;

  /** They return, compare, copy or remove a share of the key. So does the first search of a list. */
  static final String LINEAR = """
      GET whole; GET bits; !GETDEL bits; DIGEST whole; BITCOUNT whole; BITCOUNT bits; !BITOP NOT d bits; HGETALL h
      HKEYS h; HVALS h; SMEMBERS s; SUNION s few; !SUNIONSTORE d s few; SDIFF s few; ZUNION 1 z; !ZUNIONSTORE d 1 z
      ZRANGE z 0 -1; SORT l ALPHA; SORT_RO s ALPHA; DUMP h; !COPY z d REPLACE; LPOS l ~@
      !LTRIM l % -1; !ZREMRANGEBYSCORE z 0 @; !XGROUP DESTROY x g
      XPENDING x g IDLE 9999 - + 1; JSON.GET doc; JSON.MGET doc .; JSON.RESP doc; JSON.DEBUG MEMORY doc
      """;

  /**
   * The forms that grow with the key although Redis documents a constant cost. The manual has one row for each reason,
   * with the same words.
   */
  static final Map<String, String> ABOVE_REDIS = Map.of(
      "a collection or a large string", "!RENAME l d; !RENAMENX s other; !MOVE h 1; !RENAME whole d; !RENAME bits d",
      "a large string that is stored whole",
      "!EXPIRE whole 9; !PEXPIRE whole 9999; !EXPIREAT whole 1999999999; !PEXPIREAT whole 1999999999999; "
          + "!PERSIST whole",
      "such a string, at its first change",
      "!SETBIT whole 0 1; !SETRANGE whole $ v; !APPEND whole v; !BITFIELD whole INCRBY u4 $ 1",
      "the fields that have just expired, once", "!HGET old stays; !HSET stale new v",
      "the consumer's pending entries", "!XGROUP DELCONSUMER x g busy",
      "a document, whatever the path", """
          JSON.GET doc .n; !JSON.SET doc .n 2; !JSON.MSET doc .n 2; !JSON.MERGE doc .n 2; !JSON.DEL doc .n
          !JSON.FORGET doc .n; !JSON.CLEAR doc .a; JSON.TYPE doc .n; !JSON.TOGGLE doc .t; !JSON.NUMINCRBY doc .n 1
          !JSON.NUMMULTBY doc .n 2; !JSON.NUMPOWBY doc .n 2; JSON.STRLEN doc .s; !JSON.STRAPPEND doc .s "v"
          JSON.OBJLEN doc; JSON.OBJKEYS doc; JSON.ARRLEN doc .a; JSON.ARRINDEX doc .a 1; !JSON.ARRAPPEND doc .a 1
          !JSON.ARRINSERT doc .a 0 1; !JSON.ARRPOP doc .a; !JSON.ARRTRIM doc .a 0 0""",
      "with `CLAIM`, the group's pending entries", "!XREADGROUP GROUP g d CLAIM 999999 COUNT 1 STREAMS x >",
      "the stream's producers of `IDMP`", "XINFO STREAM once",
      "the group's consumers", "XINFO CONSUMERS team g; XPENDING team g");

  /** In the order of a hash, removed elements lie evenly between the others. These forms pass them. */
  static final Map<String, String> AFTER_REMOVALS = Map.of("removed elements, until their space is freed", """
      HSCAN h 0 COUNT 50; SSCAN s 0 COUNT 50; ZSCAN z 0 COUNT 50; HRANDFIELD h 2; SRANDMEMBER s 2; SRANDMEMBER s -2
      !SPOP s 2; MEMORY USAGE h""");

  /**
   * No interpreter runs these commands on keys. Torc's own ones read or write single records. A script costs what its
   * commands cost, and the keys of the last three are channels.
   */
  static final List<String> WITHOUT_BOUND = List.of("kv.get", "kv.set", "kv.del", "kv.cas", "kv.explain", "kv.mget",
      "kv.mset", "eval", "eval_ro", "evalsha", "evalsha_ro", "fcall", "fcall_ro", "spublish", "ssubscribe",
      "sunsubscribe");

  private Bounds() {}
}
