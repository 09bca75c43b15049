package dev.torc.cluster.sim.requirement;

import dev.torc.commands.CommandForms;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.table.CommandParser;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Commands of the whole table, as words. The forms are those that are compared with Redis, and further ones for the
 * remaining rows. No expiry passes during a run, and a command that picks at random takes all elements.
 *
 * <p>
 * A key is a {@link #isKey handle} whose first letter is its kind. {@link Tenant} replaces handles, and the words that
 * begin with a percent sign.
 */
final class TableForms {
  /** Strings, strings with contexts, hashes, sets, sorted sets, lists, streams, HyperLogLogs, JSON. */
  static final String KINDS = "svhezlrpj";

  /** Commands on all keys of a database. */
  static final List<String> LISTINGS = List.of("SCAN 0 COUNT 7", "KEYS *", "DBSIZE", "KV.SIZE", "RANDOMKEY");
  /** These visit all slots, which takes seconds unless each node holds each key. */
  static final String WHOLE_SCAN = "KV.SCAN 0 COUNT 1000";
  static final List<String> FLUSHES = List.of("FLUSHDB", "FLUSHDB ASYNC", "FLUSHALL SYNC", "FLUSHALL ASYNC");

  private static final String FURTHER = """
      SETEX|PSETEX <S> 9000000 <V>; SUBSTR <S> <N> <N>; DELIFEQ <S> <V>; BITFIELD_RO <S> GET u4 <P>; SET <S> <V>
      TTL|PTTL|EXPIRETIME <K>; EXPIRE|PEXPIRE <K> 9000000; EXPIREAT <K> 4102444800; DUMP <K>; MEMORY USAGE <K>
      RESTORE <K> 0 %dump |REPLACE; OBJECT ENCODING|REFCOUNT|FREQ|IDLETIME <K>; RENAME <K> <K>; COPY <K> <K> REPLACE
      HRANDFIELD <H> 100; HEXPIRE|HPEXPIRE <H> 9000000 FIELDS 2 <M> <M>; HEXPIREAT <H> 4102444800 FIELDS 1 <M>
      HTTL|HPTTL|HEXPIRETIME <H> FIELDS 2 <M> <M>; KV.GET <H> FIELD <M> |LEVEL+%read; SSCAN <E> 0; SREM <E> <M>
      KV.SET <H> <V> FIELD <M> |LEVEL+%write; ZRANDMEMBER <Z> 100; BZMPOP 0 1 <Z> MIN; BRPOPLPUSH <L> <L> 0
      GEORADIUSBYMEMBER_RO <Z> <M> <D> km; SORT_RO <L>|<E> ALPHA; KV.LRANGE <L>++ 100
      INCREX <S> |UBOUND+<P> |SATURATE |EX+9000000; XNACK <R> <G> FAIL|SILENT IDS 2 <I> <I> |FORCE
      XCFGSET <R> IDMP-MAXSIZE <P>; XIDMPRECORD <R> c <M> <I>; BITOP DIFF|ONE <S> <S> <S>
      JSON.SET|JSON.MERGE j<P> $|$.b {"a":[1],"n":1,"s":"x","t":true}; JSON.MSET j<P> $ {"a":[]} j<P> $.n <N>
      JSON.GET|JSON.TYPE|JSON.STRLEN|JSON.ARRLEN|JSON.OBJLEN|JSON.OBJKEYS|JSON.RESP j<P> $..*|.; JSON.MGET j<P> j<P> $
      JSON.DEL|JSON.FORGET|JSON.CLEAR|JSON.TOGGLE|JSON.ARRPOP j<P> $..a|$..t|$; JSON.DEBUG MEMORY j<P>
      JSON.NUMINCRBY|JSON.NUMMULTBY|JSON.NUMPOWBY|JSON.ARRAPPEND|JSON.ARRINDEX j<P> $..* <P>
      JSON.ARRINSERT|JSON.ARRTRIM j<P> $..a 0 <P>; JSON.STRAPPEND j<P> $..s "y"; GET|INCR j<P>
      """;
  private static final String WITH_CONTEXTS = """
      KV.GET <S> |LEVEL+%read|R+2 |AFTER+%context; KV.GET <S> |LEVEL+%read |MAXSTALE+500; GET|DEL|STRLEN|INCR <S>
      KV.SET <S> <W> |CONTEXT+%context |LEVEL+%write|W+2; KV.SET|SET <S> <W>; KV.CAS <S> %context <W>
      KV.DEL <S> |CONTEXT+%context |LEVEL+%write; KV.CAS <S> %context <W>; KV.CAS <S> %context <W>
      KV.MGET 2 <S> <S> |LEVEL+%read; KV.MSET 2 s0 <W> s1 <W> |LEVEL+%write
      """;

  private static final CommandParser PARSER = new CommandParser();
  private static final Pattern KEY = Pattern.compile("[shezlrpjk]\\d|x|lex");
  private static final Pattern FIRST_KEY = Pattern.compile("<([SHEZLR])>|\\b([pjk])<P>| (x|lex) ");
  private static final Map<Character, String> FORMS = byKind();

  private final RandomGenerator random;
  private final String kinds;
  private final CommandForms forms;

  /** @param kinds some of {@link #KINDS} */
  TableForms(RandomGenerator random, String kinds) {
    this.random = random;
    this.kinds = kinds.replace('v', 's');
    this.forms = new CommandForms(random.nextLong(), (kinds.equals("v") ? "" : FORMS.get('k'))
        + kinds.chars().mapToObj(kind -> FORMS.get((char) kind)).collect(Collectors.joining()));
  }

  private static Map<Character, String> byKind() {
    var forms = new TreeMap<>(Map.of('v', WITH_CONTEXTS));
    (CommandForms.ALL + FURTHER).lines()
        .flatMap(line -> Stream.of(line.split("; "))).map(TableForms::adapted)
        .forEach(form -> FIRST_KEY.matcher(form + " ").results().findFirst()
            .ifPresent(key -> forms.merge(kindOf(key.group()), form + "\n", String::concat)));
    return forms;
  }

  /** A blocking command waits for a moment only. A counter that merges has no error for an overflow. */
  private static String adapted(String form) {
    return form.replace("<K>", "k<P>").replace("DB+1", "DB+%db1").replace("MOVE k<P> 0|1", "MOVE k<P> %db0|%db1")
        .replace("|" + Long.MAX_VALUE, "").replace("BLOCK+0", "BLOCK+30").replaceFirst("^(B[LRZ].*?) 0", "$1 0.03");
  }

  private static char kindOf(String key) {
    return switch (key.strip()) {
      case "x" -> 'h';
      case "lex" -> 'z';
      default -> Character.toLowerCase(key.replace("<", "").charAt(0));
    };
  }

  static boolean isKey(String word) {
    return word.length() <= 3 && KEY.matcher(word).matches();
  }

  List<String> next() {
    var words = Stream.generate(forms::next).filter(TableForms::writesOnlyHandles).findFirst().orElseThrow();
    return words.stream().map(word -> isKey(word) ? handle(word) : word).toList();
  }

  /**
   * A count of keys that is too great makes a key of an option, as in MSETEX 2 k v XX KEEPTTL. That key would have no
   * tag, and the simulation lists only the slots of the tags.
   */
  private static boolean writesOnlyHandles(List<String> words) {
    var command = PARSER.parse(words.stream().map(Bytes::of).toList());
    return command.onlyReads() || command.keys().stream().map(Bytes::text).allMatch(TableForms::isKey);
  }

  /** There are two keys of each kind, and a sorted set whose scores are equal. */
  private String handle(String key) {
    char kind = key.charAt(0) == 'k' ? kinds.charAt(random.nextInt(kinds.length())) : key.charAt(0);
    return switch (key) {
      case "x" -> "h0";
      case "lex" -> "z2";
      default -> kind + String.valueOf(key.charAt(1) % 2);
    };
  }

  /** Gives an absent key more elements than a small batch takes. */
  static List<String> filling(String handle) {
    return words(switch (handle.charAt(0)) {
      case 'h' -> "HSET % a 1 b abc 0 2 1 bcd";
      case 'e' -> "SADD % a b 0 1";
      case 'z' -> handle.equals("z2") ? "ZADD % 0 a 0 b 0 0 0 1" : "ZADD % 1 a 2 b -1 0 0.5 1";
      case 'l' -> "RPUSH % a b 0 1 a";
      case 'r' -> "XADD % 1-1 a 1";
      case 'j' -> "JSON.SET % $ {\"a\":[1,2],\"n\":0}";
      case 'p' -> "PFADD % a b";
      default -> handle.equals("s0") ? "KV.SET % 10" : "SET % 10";
    }, handle);
  }

  /** Reads all of a key of this kind. */
  static List<String> showing(char kind, String key) {
    return words(switch (kind) {
      case 'h' -> "HGETALL %";
      case 'e' -> "SMEMBERS %";
      case 'z' -> "ZRANGE % 0 -1 WITHSCORES";
      case 'l' -> "LRANGE % 0 -1";
      case 'r' -> "XINFO STREAM % FULL COUNT 0";
      case 'j' -> "JSON.GET %";
      default -> "GET %";
    }, key);
  }

  private static List<String> words(String form, String key) {
    return List.of(form.replace("%", key).split(" "));
  }
}
