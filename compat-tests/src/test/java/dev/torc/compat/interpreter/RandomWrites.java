package dev.torc.compat.interpreter;

import dev.torc.commands.CommandForms;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.table.CommandTable;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The commands of {@link CommandForms} with expiries that pass within moments, and those that differ on each server.
 * The keys get new names now and then, so that later commands do not overwrite what has gone wrong.
 */
public final class RandomWrites {
  /** All times that pass during a test are so near. */
  public static final int LONGEST_MILLIS = 400;
  private static final int COMMANDS_OF_A_GENERATION = 150;
  private static final Pattern KEY = Pattern.compile("[shezlrp]\\d|x|lex|s\\*|h\\*->a");
  private static final String FURTHER = """
      PEXPIRE <K>|<R>|x SOON |GT|LT; PEXPIRE <K> SOON; EXPIRE <K> 9000; EXPIREAT <K> 4102444800; SETEX <S> 9000 <V>
      PSETEX <S> SOON <V>; SET <S> <V> |NX|XX|IFEQ+1 PX SOON; GETEX <S> PX SOON; MSETEX 2 <S> <V> <S> <V> |NX PX SOON
      HPEXPIRE <H> SOON |GT|LT FIELDS 2 <M> <M>; HEXPIRE <H> 9000 FIELDS 1 <M>; HEXPIREAT x 4102444800 FIELDS 1 <M>
      HSETEX <H> FIELDS 1 PX <V> PX SOON; HINCRBYFLOAT x <M> <F>; INCREX <S> PX SOON; SPOP <E> |2; SELECT 0|0|0|0|1
      XADD <R> |IDMPAUTO+one * <M> <V>; XNACK <R> <G> FAIL IDS 1 <I>; XACKDEL <R> <G> IDS 1 <I>; XDELEX <R> IDS 1 <I>
      BITOP DIFF <S> <S> <S>; ZUNIONSTORE <Z> 2 <Z> <Z> AGGREGATE COUNT; BRPOPLPUSH <L> <L> 0; BZMPOP 0 1 <Z> MIN
      EVAL redis.call('RESTORE',KEYS[1],ARGV[1],redis.call('DUMP',KEYS[2]),'REPLACE') 2 <K> <K>|x 0|SOON
      """;

  private final CommandForms commands;
  private final Random random;
  private int count;

  public RandomWrites(long seed) {
    commands = new CommandForms(seed, CommandForms.ALL + FURTHER);
    random = new Random(seed);
  }

  /** It may fail. It may also block, except in a transaction. */
  public List<String> next() {
    var words = Stream.generate(commands::next).filter(RandomWrites::mayWrite).findFirst().orElseThrow();
    var prefix = count++ / COMMANDS_OF_A_GENERATION + ":";
    return words.stream().map(word -> KEY.matcher(word).matches() ? prefix + word : withTime(word)).toList();
  }

  private static boolean mayWrite(List<String> words) {
    var row = CommandTable.find(words.stream().map(Bytes::of).toList());
    return row == null || row.name().equals("pfcount") || !row.flags().contains("readonly");
  }

  private String withTime(String word) {
    int millis = random.nextInt(1, random.nextBoolean() ? 10 : LONGEST_MILLIS);
    if (word.matches("10{12}\\d")) {
      return Long.toString(System.currentTimeMillis() + millis + (random.nextBoolean() ? 0 : 9_000_000));
    }
    return word.equals("SOON") ? Integer.toString(millis) : word;
  }
}
