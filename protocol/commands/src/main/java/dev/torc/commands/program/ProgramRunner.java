package dev.torc.commands.program;

import dev.torc.commands.keyspace.CachingKeyspace;
import dev.torc.commands.keyspace.Keyspace;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.Trimming;
import dev.torc.protocol.command.StreamCommand;
import dev.torc.protocol.command.table.CommandParser;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Runs the programs of a request, one after the other. It has no state, so any thread may use it.
 *
 * <p>
 * It returns the results of the first programs, and the client's node sends the others as a new request. It stops after
 * the program at which the replies or the writes pass 1 MB, or the time passes 50 ms. After a write, half of those
 * replies are enough. It also stops after a command that is too large, has spilled or leaves a rest, and after one that
 * adds an element for which a client waits. If it lacks the text of a script, it runs nothing and returns no result.
 */
public final class ProgramRunner {
  /** For {@code mostBytes}: only the limits of the node hold. */
  public static final long ANY_BYTES = Long.MAX_VALUE;
  private static final long ENOUGH_BYTES = 1 << 20;
  /** Replicas keep the results of a request that writes, up to 1 MB. The last reply needs room within that. */
  private static final long ENOUGH_KEPT_BYTES = ENOUGH_BYTES / 2;
  private static final long ENOUGH_RECORDS = 10_000;
  private static final long ENOUGH_NANOS = 50_000_000;
  private static final List<String> ADDING = List.of("LPUSH", "RPUSH", "ZADD", "SADD", "HSET");

  private final ProgramLimits limits;
  private final CommandParser parser;

  public ProgramRunner(ProgramLimits limits) {
    this.limits = limits;
    this.parser = new CommandParser(limits.maxKeyBytes());
  }

  /** The same for the encoded forms of the request and the results. */
  public Bytes run(Bytes request, Keyspace keyspace, long nowMillis, long mostBytes, ProgramHost host) {
    var results = run(ProgramRequest.decode(request), keyspace, nowMillis, mostBytes, host);
    var encoded = ProgramResult.encode(results);
    // Replicas keep no larger result, and MONITOR must not cost another client its reply.
    return encoded.size() > ENOUGH_BYTES && results.stream().anyMatch(it -> !it.calls().isEmpty())
        ? ProgramResult.encode(results.stream().map(ProgramResult::withoutCalls).toList())
        : encoded;
  }

  /**
   * @param nowMillis the time by which keys expire
   * @param mostBytes limits each kind of memory that a program uses. It is small if two executors were lost with the
   *   request, because it may have ended these nodes
   * @throws Unavailable from the keyspace
   */
  public List<ProgramResult> run(ProgramRequest request, Keyspace keyspace, long nowMillis, long mostBytes,
      ProgramHost host) {
    var code = new CalledCode(host, request.texts(), limits.scriptBytes());
    if (!code.findsAll(request.programs())) {
      return List.of();
    }
    if (!code.isEmpty()) {
      keyspace.onScript();
    }
    var setting = new ProgramRun.Setting(limits, parser, host, code, new CachingKeyspace(keyspace),
        request.events(), nowMillis, mostBytes, new FollowedStreams(request.followed()),
        request.isMonitored() ? Optional.of(new ScriptTrace()) : Optional.empty());
    long timeMicros = request.timeMicrosAt(keyspace.readyMillis());
    var seeds = new SeededRandom(request.seed());
    var results = new ArrayList<ProgramResult>(request.programs().size());
    long firstBytes = keyspace.writtenBytes();
    long firstRecords = keyspace.writtenRecords();
    long startNanos = host.nanos();
    long nanos = startNanos;
    long replyBytes = 0;
    boolean wakesClients = false;
    for (var program : request.programs()) {
      if (wakesClients && !onlyAdds(program.work())) {
        break;
      }
      var run = new ProgramRun(setting, program, timeMicros + results.size(), seeds.nextLong(), nanos);
      results.add(run.result());
      wakesClients |= !request.awaited().isEmpty() && results.getLast().events().stream()
          .anyMatch(event -> event.addsElements() && request.awaited().contains(event.key()));
      replyBytes += run.resultBytes();
      nanos = host.nanos();
      if (results.getLast().isTooLarge() || results.getLast().rest().isPresent() || keyspace.hasSpilled()
          || replyBytes > (keyspace.writtenRecords() > firstRecords ? ENOUGH_KEPT_BYTES : ENOUGH_BYTES)
          || ProgramRun.hasUsed(ENOUGH_NANOS, nanos - startNanos, host)
          || setting.trace().filter(ScriptTrace::isEnough).isPresent()
          || keyspace.writtenBytes() - firstBytes > ENOUGH_BYTES
          || keyspace.writtenRecords() - firstRecords > ENOUGH_RECORDS) {
        break;
      }
    }
    return results;
  }

  /** Such a program takes nothing from a waiting client. So a pipeline of pushes stays one batch. */
  private boolean onlyAdds(Program.Work work) {
    return switch (work) {
      case Program.Transaction all -> all.steps().stream().allMatch(this::onlyAdds);
      case Program.Words it -> ADDING.stream().anyMatch(it.words().getFirst()::isWord)
          || (parser.parse(it.words()) instanceof StreamCommand.Add add
              && (add.trimming().isApproximate() || add.trimming().equals(Trimming.NONE)));
      default -> false;
    };
  }
}
