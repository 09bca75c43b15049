package dev.torc.compat.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.resp.RespSocket;
import dev.torc.compat.resp.RespSocket.ErrorReply;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Clients that move amounts between accounts in different slots, with MULTI. Others add up all accounts with a script.
 * Whether a transfer with an unknown outcome has happened does not matter: the sum never changes.
 */
final class Transfers implements Business {
  private static final String MOVE = "EXEC of a transfer";
  private static final String SUM = "EVAL of a sum";
  private static final List<String> ACCOUNTS = IntStream.range(0, 8).mapToObj(i -> "account:" + i).toList();
  private static final long EACH = 1_000;
  private static final String SCRIPT = """
      local sum = 0
      for i = 1, #KEYS do sum = sum + redis.call('get', KEYS[i]) end
      return sum""";

  private final ConcurrentLinkedQueue<Object> sums = new ConcurrentLinkedQueue<>();

  /** Opens the accounts. */
  Transfers(IntFunction<RespSocket> connect) {
    ACCOUNTS.forEach(account -> Caller.insist(connect, "SET", account, Long.toString(EACH), "NX"));
  }

  @Override
  public List<String> kinds() {
    return List.of(MOVE, SUM);
  }

  @Override
  public void step(Caller caller, Random random) {
    if (random.nextInt(4) == 0) {
      sums.add(caller.call(SUM, sumCommand()));
      return;
    }
    int from = random.nextInt(ACCOUNTS.size());
    int to = (from + 1 + random.nextInt(ACCOUNTS.size() - 1)) % ACCOUNTS.size();
    String amount = Integer.toString(1 + random.nextInt(9));
    caller.transaction(MOVE,
        List.of(List.of("DECRBY", ACCOUNTS.get(from), amount), List.of("INCRBY", ACCOUNTS.get(to), amount)));
  }

  private static String[] sumCommand() {
    return Stream.concat(Stream.of("EVAL", SCRIPT, Integer.toString(ACCOUNTS.size())), ACCOUNTS.stream())
        .toArray(String[]::new);
  }

  @Override
  public void assertKept(IntFunction<RespSocket> connect) {
    sums.add(Caller.insist(connect, sumCommand()));
    assertThat(sums.stream().filter(sum -> !(sum instanceof ErrorReply)).distinct()).as("sums of all accounts")
        .containsOnly(ACCOUNTS.size() * EACH);
  }
}
