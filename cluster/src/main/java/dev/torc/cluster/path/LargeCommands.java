package dev.torc.cluster.path;

import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.path.order.Line;
import dev.torc.cluster.path.order.ProgramWork;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.path.request.KeyRequests;
import dev.torc.cluster.path.request.ProgramReplies;
import dev.torc.cluster.path.request.RequestId;
import dev.torc.cluster.pubsub.notification.KeyEvent;
import dev.torc.commands.program.Program;
import dev.torc.commands.program.ProgramResult;
import dev.torc.commands.run.CommandLimits;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.Trimming;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.HashCommand;
import dev.torc.protocol.command.ListCommand;
import dev.torc.protocol.command.SortedSetCommand;
import dev.torc.protocol.command.StreamCommand;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.command.option.Level;
import dev.torc.protocol.resp.RespValue;
import java.util.List;
import java.util.function.Consumer;

/**
 * Finishes a single command that is too large for one batch. It keeps its place in the line meanwhile.
 *
 * <p>
 * RENAME, MOVE and COPY stage the elements, and publish them atomically. If the copy cannot follow the changes of its
 * source, the command begins again and claims the source.
 *
 * <p>
 * Trims, HEXPIRE and the removal of a group are refused if their one batch has lacked room or time. At a level below
 * STRONG, they run in parts instead, and are not atomic: {@link TrimParts}, {@link FieldParts}. Beside a member of
 * format 6, they do so at each level.
 */
record LargeCommands(KeyRequests requests) {
  record Call(List<Bytes> words, Command command, ProgramWork work, ConnectionTerms by, Line.LineEntry entry) {
    private Call asPart() {
      return new Call(words, command, work.with(new Program.Part(words)), by, entry);
    }
  }

  /** Only writes without a majority can spoil a copy that has claimed its source. */
  private static final int MAX_COPIES = 4;
  private static final Outcome NOT_REPEATED = new Outcome.Uncertain(
      "the command is too large for one batch, so it is not repeated");

  /**
   * The parts of a command have no common id. So replicas first keep the answer that it is too large. Each later
   * attempt finds that answer, and does not run the parts again.
   */
  void goOn(Call call, ProgramResult first) {
    var id = call.by.requestId();
    if (id.isPresent() && id.get().isRepeated()) {
      call.entry.fail(NOT_REPEATED);
    } else if (first.isTooLarge() && hasSmallerParts(call) && isStrong(call)) {
      refuse(call, first.reply().text().strip().replaceFirst("^-ERR ", ""));
    } else if (id.isPresent() && first.isTooLarge() && id.get().keepAnyReply()) {
      sendWhole(call);
    } else {
      id.ifPresent(RequestId::spend);
      runParts(call, first, 0);
    }
  }

  /** Returns false unless the command has parts, and the disks or its time did not take all of it. */
  boolean onError(Call call, Outcome error) {
    if (!(error instanceof Outcome.Refused(var reason, var detail) && reason == Outcome.Reason.TOO_LARGE
        && hasSmallerParts(call))) {
      return false;
    }
    if (!isStrong(call)) {
      sendWhole(call.asPart());
    } else if (call.by.requestId().filter(RequestId::isRepeated).isPresent()) {
      call.entry.fail(NOT_REPEATED);
    } else {
      refuse(call, detail);
    }
    return true;
  }

  private boolean isStrong(Call call) {
    var requirement = requests.requirement(call.command.keys().getFirst(), call.by);
    return requirement.isAuto() || Level.STRONG.equals(requirement.write().level());
  }

  private static void refuse(Call call, String cause) {
    call.entry.fail(new Outcome.Refused(Outcome.Reason.TOO_LARGE, cause + ". Change up to "
        + CommandLimits.SMALL_PART_ELEMENTS + " elements at a time, or allow parts with KV.LEVEL WRITE QUORUM"));
  }

  private boolean hasSmallerParts(Call call) {
    return requests.format() > Format.SIXTH && !(call.work.program() instanceof Program.Part) && hasParts(call.command);
  }

  private static boolean hasParts(Command command) {
    return switch (command) {
      case ListCommand.Trim _,SortedSetCommand.RemRange _,HashCommand.Expire _,HashCommand.Persist _ -> true;
      case StreamCommand.Trim _,StreamCommand.DestroyGroup _,StreamCommand.DelConsumer _ -> true;
      case StreamCommand.Add add -> !add.trimming().equals(Trimming.NONE);
      default -> false;
    };
  }

  /** Sends all words of the command, under the client's id unless that is spent. */
  private void sendWhole(Call call) {
    call.entry.send(call.work, result -> {
      if (result.isTooLarge() || result.rest().isPresent()) {
        goOn(call, result);
      } else {
        call.entry.answer(ProgramReplies.of(result));
      }
    }, call.entry::fail);
  }

  /** @param copies how many copies of its source have failed */
  private void runParts(Call call, ProgramResult first, int copies) {
    switch (call.command) {
      case StreamCommand.Add add when first.rest().isPresent() ->
        TrimParts.afterAdding(call, add, ProgramReplies.of(first));
      case Command trim when first.rest().isPresent() -> TrimParts.goOn(call, first, 0);
      case Command _ when hasSmallerParts(call) -> sendWhole(call.asPart());
      case HashCommand.Expire expire -> new FieldParts(call, expire.fields()).goOn(first);
      case HashCommand.Persist persist -> new FieldParts(call, persist.fields()).goOn(first);
      case StrongCommand.Rename rename ->
        copy(call, true, rename.onlyIfAbsent(), rename.onlyIfAbsent() ? RespValue.ONE : RespValue.OK, "rename", copies);
      case StrongCommand.Move move -> copy(call, true, true, RespValue.ONE, "move", copies);
      case StrongCommand.Copy copy -> copy(call, false, !copy.replace(), RespValue.ONE, "copy", copies);
      default -> call.entry.answer(ProgramReplies.of(first));
    }
  }

  /** Sends a further part, of the same size as the first one. */
  static void send(Call call, List<Bytes> words, Consumer<ProgramResult> onResult, Consumer<Outcome> onError) {
    Program.Work program = call.work.program() instanceof Program.Part
        ? new Program.Part(words)
        : new Program.Words(words);
    call.entry.send(call.work.with(program), onResult, onError);
  }

  private void copy(Call call, boolean moves, boolean onlyIfAbsent, RespValue done, String event, int copies) {
    var from = call.work.keys().getFirst();
    var to = call.work.keys().getLast();
    var request = new Request.Publish(from, to, moves, onlyIfAbsent, copies > 0,
        requests.loop().random().nextLong(1, Long.MAX_VALUE), call.work.levels());
    requests.ask(request, call.by, outcome -> {
      switch (outcome) {
        case Outcome.Swapped swapped when swapped.isDone() -> {
          if (moves) {
            requests.events().send(new KeyEvent(new KeyEvent.Kind('g', event + "_from"), from));
          }
          requests.events().send(new KeyEvent(new KeyEvent.Kind('g', event + "_to"), to));
          call.entry.answer(done);
        }
        case Outcome.Swapped swapped -> call.entry.answer(RespValue.ZERO);
        case Outcome.Refused refused when refused.reason() == Outcome.Reason.CONTENTION && copies + 1 < MAX_COPIES ->
          beginAgain(call, copies + 1);
        default -> call.entry.fail(outcome);
      }
    });
  }

  /** The source may be small by now, or gone. */
  private void beginAgain(Call call, int copies) {
    call.entry.send(call.work, result -> {
      if (result.isTooLarge()) {
        runParts(call, result, copies);
      } else {
        call.entry.answer(ProgramReplies.of(result));
      }
    }, call.entry::fail);
  }
}
