package dev.torc.engine.growth;

import dev.torc.commands.program.Program;
import dev.torc.engine.growth.Bench.Cost;
import dev.torc.engine.growth.Bench.Way;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.rdb.DumpPayload;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One key of each kind, all with the same number of elements. The elements are numbered. Members are as long as the
 * jobs of Sidekiq, and differ only at their ends.
 *
 * <pre>
 * #   the number of an element near the beginning    ^   an index near the beginning
 * &#64;   the number of an element in the middle         %   an index in the middle
 * ~   the common beginning of all members            $   the offset of a byte in the middle of a large string
 * </pre>
 *
 * Each of the numbers rises with the turns of a loop.
 */
final class Keys {
  private static final String MEMBER = "m".repeat(140);
  private static final Pattern PLACE = Pattern.compile("[#@^%$~]");
  private static final int FIRST = 500_000;

  /** The commands of the test remove fewer elements from the beginning. */
  private static final int NEAR = 12;
  private static final int AT_ONCE = 600;
  private static final int STRING_BYTES_OF_AN_ELEMENT = 128;

  /** {@code e} has fields that expire, and all scores of {@code lex} are equal. */
  private static final String ADDING = """
      HSET h ~# v; HSETEX e PXAT 1900000# FIELDS 1 ~# v; SADD s ~#; RPUSH l ~#; ZADD z # ~#; ZADD lex 0 ~#
      XADD x # f v; XADD acked # f v""";
  private static final String REMOVING = "HDEL h ~#; HDEL e ~#; SREM s ~#; ZREM z ~#; ZREM lex ~#; ZREM geo ~#";

  private final Bench bench;
  private final int size;

  /** How many elements in the middle the committed commands have used. */
  private int used;

  /** @param gone how many more elements came and went before those that stay, and behind them */
  Keys(Bench bench, int size, int gone) {
    this.bench = bench;
    this.size = size;
    int end = FIRST + size;
    fill(ADDING, FIRST - gone, end + gone);
    for (int from = FIRST - gone; from < end + gone; from += AT_ONCE) {
      commit(IntStream.range(from, Math.min(from + AT_ONCE, end + gone)).mapToObj(Keys::place));
    }
    fill("XGROUP CREATE x g 0; XGROUP CREATE x fresh #; XGROUP CREATE acked g 0", FIRST, FIRST + 1);
    fill("XREADGROUP GROUP g busy COUNT 1 STREAMS x acked > >", FIRST - gone, end + gone);
    fill(REMOVING + "; LPOP l; XACK x g #; XTRIM x MINID " + FIRST + "; XACK acked g #", FIRST - gone, FIRST);
    fill(REMOVING + "; RPOP l; XACKDEL x g IDS 1 #", end, end + gone);
    fill("XGROUP CREATE crowd # 0 MKSTREAM; XGROUP CREATECONSUMER crowd " + FIRST + " ~#", FIRST, end);
    fill("XGROUP CREATE team g 0 MKSTREAM", FIRST, FIRST + 1);
    fill("XGROUP CREATECONSUMER team g ~#; HSETEX old PX 5 FIELDS 1 ~# v", FIRST, end);
    fill("HSETEX stale PX 5 FIELDS 1 ~# v", FIRST, end);
    fill("XADD once IDMP # m * f v", FIRST, end);
    var value = "x".repeat(STRING_BYTES_OF_AN_ELEMENT * size);
    commit(Stream.concat(lines("""
        SET a 1; SADD few ~500020 ~500021; HSET old stays v; XADD x 900000 f v; XREADGROUP GROUP g calm STREAMS x >
        SETBIT sparse 9 1; SETBIT sparse 40000 1; HSET stale stays v"""),
        Stream.of("SETBIT sparse " + 8_192 * size + " 1", "SET whole " + value + " EX 9999", "APPEND bits " + value,
            "JSON.SET doc $ {\"s\":\"" + value + "\",\"a\":[1,2],\"n\":1,\"t\":true}")));
    bench.pass(10);
  }

  /** The places have rows of 100, a kilometre apart. */
  private static String place(int number) {
    return "GEOADD geo " + number % 100 / 100.0 + " " + (number / 100 - FIRST / 100) / 100.0 + " ~" + number;
  }

  static Stream<String> lines(String all) {
    return all.lines().flatMap(line -> Stream.of(line.split("; ", -1)));
  }

  private void fill(String lines, int from, int to) {
    fill(bench, lines, from, to);
  }

  static void fill(Bench bench, String lines, int from, int to) {
    for (int first = from; first < to; first += AT_ONCE) {
      var numbers = IntStream.range(first, Math.min(first + AT_ONCE, to)).mapToObj(Integer::toString).toList();
      commit(bench, lines(lines).flatMap(line -> numbers.stream().map(number -> line.replace("#", number))));
    }
  }

  /** One transaction. */
  void commit(Stream<String> lines) {
    commit(bench, lines);
  }

  static void commit(Bench bench, Stream<String> lines) {
    bench.run(new Program.Transaction(List.of(),
        lines.<Program.Step>map(line -> new Program.Words(words(line.replace("~", MEMBER)))).toList()), Way.COMMITTED);
  }

  static List<Bytes> words(String line) {
    return Stream.of(line.split(" ", -1)).map(Bytes::of).map(it -> it.isWord("PAYLOAD") ? DumpPayload.of(it) : it)
        .toList();
  }

  private List<Bytes> words(String line, int turn) {
    return words(PLACE.matcher(line).replaceAll(place -> switch (place.group()) {
      case "#" -> "" + (FIRST + NEAR + turn);
      case "@" -> "" + (FIRST + size * 2 / 5 + used + turn);
      case "^" -> "" + (1 + turn);
      case "%" -> "" + (size * 2 / 5 + turn);
      case "$" -> "" + (STRING_BYTES_OF_AN_ELEMENT * size / 2 + turn);
      default -> MEMBER;
    }));
  }

  Cost cost(String line, Way way) {
    var words = words(line, 0);
    var cost = bench.cost(words.getFirst().isWord("WATCH")
        ? new Program.Watch(words.subList(1, words.size()))
        : new Program.Words(words), way);
    used += way == Way.COMMITTED && line.contains("@") ? 1 : 0;
    return cost;
  }

  /** A script that calls the command so often. */
  Cost costOfLoop(String line, int turns) {
    return bench.cost(Bench.loop(IntStream.range(0, turns).mapToObj(turn -> words(line, turn)).toList()), Way.LOCAL);
  }
}
