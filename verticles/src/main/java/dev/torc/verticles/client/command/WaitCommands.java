package dev.torc.verticles.client.command;

import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.path.request.KeyRequests;
import dev.torc.cluster.session.RecentWrites;
import dev.torc.cluster.session.RecentWrites.Figure;
import dev.torc.cluster.session.RecentWrites.Question;
import dev.torc.cluster.version.VersionVector;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.loop.CoordinatorShell;
import dev.torc.verticles.time.SystemClock;
import java.util.ArrayList;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * WAIT and WAITAOF. A long wait is a series of requests of one second each. When the client disconnects, the series
 * ends.
 */
public final class WaitCommands {
  private static final long AT_ONCE_MILLIS = 1_000;
  /** Stands for a timeout of 0, which means no limit. */
  private static final long LONGEST_MILLIS = 3_600_000;

  private final CoordinatorShell shell;
  private final KeyRequests requests;
  private final boolean isSafe;

  /**
   * One such command.
   *
   * @param endsAtMillis in steady time
   */
  private record Wait(Question question, int others, boolean self, boolean onDisk, RecentWrites writes,
      long endsAtMillis, BooleanSupplier isLeaving, Consumer<RespValue> reply, Function<Figure, RespValue> made) {}

  /** @param isSafe whether the cluster syncs writes to the disk before it acknowledges them */
  public WaitCommands(CoordinatorShell shell, KeyRequests requests, boolean isSafe) {
    this.shell = shell;
    this.requests = requests;
    this.isSafe = isSafe;
  }

  public void run(KeyspaceCommand.Wait wait, RecentWrites writes, BooleanSupplier isLeaving,
      Consumer<RespValue> reply) {
    int others = count(wait.replicas());
    ask(new Wait(writes.ask(others, false, false, isSafe), others, false, false, writes, end(wait.timeoutMillis()),
        isLeaving, reply, figure -> RespValue.integer(figure.others())));
  }

  public void run(KeyspaceCommand.WaitAof wait, RecentWrites writes, BooleanSupplier isLeaving,
      Consumer<RespValue> reply) {
    int others = count(wait.replicas());
    ask(new Wait(writes.ask(others, wait.local(), true, isSafe), others, wait.local(), true, writes,
        end(wait.timeoutMillis()), isLeaving, reply,
        figure -> RespValue.array(RespValue.integer(figure.self() ? 1 : 0), RespValue.integer(figure.others()))));
  }

  private static int count(long replicas) {
    return Math.clamp(replicas, 0, Integer.MAX_VALUE);
  }

  private static long end(long timeoutMillis) {
    return SystemClock.now().steadyMillis() + (timeoutMillis == 0
        ? LONGEST_MILLIS
        : Math.min(timeoutMillis, LONGEST_MILLIS));
  }

  private void ask(Wait wait) {
    long left = wait.endsAtMillis - SystemClock.now().steadyMillis();
    var made = new ArrayList<Request.Confirm.Acknowledged>();
    long reapableHlc = requests.reapableHlc();
    wait.question.writes().forEach((key, dot) -> made
        .add(new Request.Confirm.Acknowledged(key, VersionVector.of(dot), requests.requirements().replicas(key),
            dot.hlc() < reapableHlc ? Optional.of(wait.writes.meetingLevel()) : Optional.empty())));
    var atMost = wait.question.atMost();
    var request = new Request.Confirm(made, Math.min(wait.others, atMost.others()), wait.self && atMost.self(),
        wait.onDisk, Math.clamp(left, 1, AT_ONCE_MILLIS));
    shell.request(request, outcome -> onOutcome(wait, outcome));
  }

  /** Redis has no error for these commands. If no other node can be asked, the reply counts none. */
  private void onOutcome(Wait wait, Outcome outcome) {
    if (!(outcome instanceof Outcome.Confirmed confirmed)) {
      wait.reply.accept(wait.made.apply(new Figure(0, false)));
    } else if (!confirmed.isAll() && SystemClock.now().steadyMillis() < wait.endsAtMillis
        && !wait.isLeaving.getAsBoolean()) {
      ask(wait);
    } else {
      var figure = new Figure(confirmed.others(), confirmed.self()).min(wait.question.atMost());
      wait.writes.onAnswer(wait.question, figure, wait.onDisk);
      wait.reply.accept(wait.made.apply(figure));
    }
  }
}
