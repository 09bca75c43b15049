package dev.torc.cluster.path;

import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.path.port.Requests;
import dev.torc.cluster.path.request.InParts;
import dev.torc.cluster.path.request.KeyRequests;
import dev.torc.cluster.quorum.session.RecentWrites;
import dev.torc.cluster.quorum.session.RecentWrites.Figure;
import dev.torc.cluster.quorum.session.RecentWrites.Question;
import dev.torc.cluster.quorum.session.RecentWrites.Write;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * WAIT and WAITAOF. A long wait is a series of requests of one second each. When the client disconnects, the series
 * ends.
 *
 * <p>
 * Many writes are confirmed in parts, the latest first. Their acknowledgements answer for the further parts if they are
 * enough. After the timeout, the further parts are only counted, for about a second. Then acknowledgements answer too.
 */
public final class WaitCommands {
  private static final long AT_ONCE_MILLIS = 1_000;
  /** Stands for a timeout of 0, which means no limit. */
  private static final long LONGEST_MILLIS = 3_600_000;
  private static final long COUNT_MILLIS = 250;
  /** Each write of a part takes a place of the coordinator. The commands of an event loop share about so many. */
  private static final int SHARED_WRITES = 2 * InParts.MAX_WRITES;
  /** Replicas read each written element. So many of them count as one more write of a part. */
  private static final int ELEMENTS_PER_WRITE = 4;

  private final Requests shell;
  private final KeyRequests requests;
  private final boolean isSafe;
  private int openParts;

  /** @param isSafe whether the cluster syncs writes to the disk before it acknowledges them */
  public WaitCommands(Requests shell, KeyRequests requests, boolean isSafe) {
    this.shell = shell;
    this.requests = requests;
    this.isSafe = isSafe;
  }

  public void run(KeyspaceCommand.Wait wait, RecentWrites writes, BooleanSupplier isLeaving,
      Consumer<RespValue> reply) {
    new Wait(figure(wait.replicas(), false), false, wait.timeoutMillis(), writes, isLeaving,
        it -> reply.accept(RespValue.integer(it.others()))).ask();
  }

  public void run(KeyspaceCommand.WaitAof wait, RecentWrites writes, BooleanSupplier isLeaving,
      Consumer<RespValue> reply) {
    new Wait(figure(wait.replicas(), wait.local()), true, wait.timeoutMillis(), writes, isLeaving,
        it -> reply.accept(RespValue.array(RespValue.integer(it.self() ? 1 : 0), RespValue.integer(it.others()))))
        .ask();
  }

  private static Figure figure(long others, boolean self) {
    return new Figure(Math.clamp(others, 0, Integer.MAX_VALUE), self);
  }

  private long steadyMillis() {
    return requests.loop().nanos() / 1_000_000;
  }

  /** One such command. */
  private final class Wait {
    private final RecentWrites writes;
    private final Question question;
    private final boolean onDisk;
    private final long endsAtMillis;
    private final BooleanSupplier isLeaving;
    private final Consumer<Figure> reply;
    /** The old writes of the parts in which a write has no holder. Such a write would fail each later WAIT. */
    private final List<Write> gone = new ArrayList<>(0);
    /** So many first writes of the question are not confirmed yet. */
    private int left;
    private Figure wanted;
    private Figure figure;

    private Wait(Figure asked, boolean onDisk, long timeoutMillis, RecentWrites writes, BooleanSupplier isLeaving,
        Consumer<Figure> reply) {
      this.writes = writes;
      this.question = writes.ask(asked.others(), asked.self(), onDisk, isSafe);
      this.wanted = asked.min(question.atMost());
      this.onDisk = onDisk;
      this.endsAtMillis = steadyMillis()
          + (timeoutMillis == 0 ? LONGEST_MILLIS : Math.min(timeoutMillis, LONGEST_MILLIS));
      this.isLeaving = isLeaving;
      this.reply = reply;
      this.left = question.writes().size();
      this.figure = question.atMost();
    }

    private void ask() {
      openParts++;
      var part = nextPart();
      long minMillis = part.size() == question.writes().size() ? 1 : COUNT_MILLIS;
      var asked = part.stream().map(this::acknowledged);
      shell.request(new Request.Confirm(asked.toList(), wanted.others(), wanted.self(), onDisk,
          Math.clamp(endsAtMillis - steadyMillis(), minMillis, AT_ONCE_MILLIS)), outcome -> onOutcome(part, outcome));
    }

    private List<Write> nextPart() {
      int room = Math.clamp(SHARED_WRITES / openParts, 1, InParts.MAX_WRITES);
      int from = left;
      while (from > 0 && room > 0) {
        from--;
        room -= 1 + question.writes().get(from).subject().elements().map(List::size).orElse(0) / ELEMENTS_PER_WRITE;
      }
      return question.writes().subList(from, left);
    }

    /** Some elements of an old write may be reaped while a replica lacks the others. So their ids prove nothing. */
    private Request.Confirm.Acknowledged acknowledged(Write write) {
      boolean isOld = isOld(write);
      return new Request.Confirm.Acknowledged(write.key(), VersionVector.of(write.dot()),
          requests.requirements().replicas(write.key()), write.holders(), isOld,
          write.subject().elements().filter(ids -> ids.isEmpty() || !isOld));
    }

    private boolean isOld(Write write) {
      return write.dot().hlc() < requests.reapableHlc();
    }

    /** Redis has no error for these commands. If no other node can be asked, the reply counts none. */
    private void onOutcome(List<Write> part, Outcome outcome) {
      openParts--;
      if (!(outcome instanceof Outcome.Confirmed confirmed)) {
        reply.accept(Figure.ZERO);
        return;
      }
      var found = new Figure(confirmed.others(), confirmed.self());
      var acknowledged = question.acknowledged();
      boolean hasTime = steadyMillis() < endsAtMillis && !isLeaving.getAsBoolean();
      if (confirmed.isAll()) {
        part.stream().filter(it -> found.equals(Figure.ZERO) && isOld(it)).forEach(gone::add);
      } else if (hasTime) {
        ask();
        return;
      } else {
        wanted = wanted.min(found);
      }
      figure = figure.min(found);
      left -= part.size();
      if (left == 0) {
        answer(figure);
      } else if (wanted.min(acknowledged).equals(wanted) || isLeaving.getAsBoolean()
          || steadyMillis() >= endsAtMillis + AT_ONCE_MILLIS) {
        answer(figure.min(acknowledged));
      } else {
        ask();
      }
    }

    private void answer(Figure answer) {
      writes.onAnswer(question, answer, onDisk);
      gone.forEach(it -> writes.remove(it.subject()));
      reply.accept(answer);
    }
  }
}
