package dev.torc.verticles.transfer;

import dev.torc.cluster.data.time.Backoff;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.time.SystemClock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A server that takes the commands of Redis. A call blocks until it has all replies. One thread uses it. */
public interface KeyServer {
  /** These errors say that nothing was applied, or that it is not known, and that another attempt may succeed. */
  Pattern PASSING = Pattern.compile("(?s)(BUSY|LOADING|CLUSTERDOWN|NOREPLICAS|TRYAGAIN|UNCERTAIN|MASTERDOWN) .*");
  long PATIENCE_MILLIS = 60_000;

  /** Sends the commands as a pipeline, once. If the connection fails, each reply is a {@link #lost} error. */
  List<RespValue> call(int database, List<List<Bytes>> commands);

  /** As {@link #call}, but repeats commands that have a passing error. So they must be safe to repeat. */
  default List<RespValue> ask(int database, List<List<Bytes>> commands) {
    var replies = new ArrayList<>(commands.isEmpty() ? List.of() : call(database, commands));
    var attempts = new Attempts();
    while (true) {
      var open = IntStream.range(0, replies.size()).filter(i -> isPassing(replies.get(i))).boxed().toList();
      if (open.isEmpty()) {
        return replies;
      }
      attempts.pauseAfter(replies.get(open.getFirst()));
      var again = call(database, open.stream().map(commands::get).toList()).iterator();
      open.forEach(i -> replies.set(i, again.next()));
    }
  }

  /** Asks one command. */
  default RespValue askOne(int database, Object... words) {
    return ask(database, List.of(words(words))).getFirst();
  }

  /** A word that is not {@link Bytes} stands for its text. */
  static List<Bytes> words(Object... words) {
    return Stream.of(words).map(word -> word instanceof Bytes bytes ? bytes : Bytes.of(word.toString())).toList();
  }

  static boolean isPassing(RespValue reply) {
    return reply instanceof RespValue.Error error && PASSING.matcher(error.text()).matches();
  }

  /** The replies to commands whose connection has failed. */
  static List<RespValue> lost(int commands, String why) {
    return Collections.nCopies(commands, RespValue.error("UNCERTAIN " + why));
  }

  /** The attempts of one step, with growing pauses. */
  final class Attempts {
    private final Backoff backoff = new Backoff(10, 1_000);
    private final long startNanos = SystemClock.nanos();

    /** @throws TransferException with this error, if the step has failed for too long */
    public void pauseAfter(RespValue error) {
      if (SystemClock.nanos() - startNanos > 1_000_000 * PATIENCE_MILLIS) {
        throw new TransferException(
            "no success in " + PATIENCE_MILLIS / 1_000 + " s: " + Answers.unexpected(error).getMessage());
      }
      LockSupport.parkNanos(1_000_000 * backoff.nextMillis());
    }
  }
}
