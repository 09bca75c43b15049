package dev.torc.cluster.path;

import dev.torc.cluster.commit.execution.MergedRun;
import dev.torc.cluster.key.Key;
import dev.torc.cluster.message.ChosenLevels;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.message.Terms;
import dev.torc.cluster.notification.KeyEvent;
import dev.torc.cluster.path.order.Line;
import dev.torc.cluster.path.order.ProgramWork;
import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.path.request.KeyRequests;
import dev.torc.cluster.path.request.ProgramReplies;
import dev.torc.cluster.path.request.RequestId;
import dev.torc.commands.CommandInterpreter;
import dev.torc.commands.program.Program;
import dev.torc.commands.program.ProgramResult;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.command.Access;
import dev.torc.protocol.command.CollectionCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.GeoCommand;
import dev.torc.protocol.command.HashCommand;
import dev.torc.protocol.command.SetCommand;
import dev.torc.protocol.command.SortedSetCommand;
import dev.torc.protocol.command.StreamCommand;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.Level;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/**
 * Finishes a single command that is too large for one batch. It keeps its place in the line meanwhile.
 *
 * <ul>
 * <li>LTRIM, XTRIM and similar removals go on as further requests. So they are not atomic.
 * <li>HEXPIRE and HPERSIST write the values of their fields again. They go on with fewer fields at a time, and are not
 * atomic either.
 * <li>A command that replaces a key stages the elements, and publishes them atomically. If that fails because a source
 * has changed, it runs as a transaction, which takes more elements than a single command.
 * <li>A command that adds more bytes than a batch takes is a merged write.
 * </ul>
 */
final class LargeCommands {
  record Call(List<Bytes> words, Command command, ProgramWork work, ConnectionTerms by, Line.Place place) {}

  private static final int START = 2;
  private static final int STOP = 3;
  /** What the reply of a transaction of one command has before that of the command. */
  private static final Bytes ONE_REPLY = Bytes.of("*1\r\n");

  private final KeyRequests requests;
  private final MergedCommands merged;

  LargeCommands(KeyRequests requests, MergedCommands merged) {
    this.requests = requests;
    this.merged = merged;
  }

  /**
   * The parts of a command have no common id. So replicas first keep the answer that it is too large. Each later
   * attempt finds that answer, and does not run the parts again.
   */
  void goOn(Call call, ProgramResult first) {
    var id = call.by.requestId();
    if (id.isPresent() && id.get().isRepeated()) {
      call.place.fail(new Outcome.Uncertain("the command is too large for one batch, so it is not repeated"));
    } else if (id.isPresent() && first.isTooLarge() && id.get().keepAnyReply()) {
      call.place.send(call.work, kept -> onKept(call, kept), call.place::fail);
    } else {
      id.ifPresent(RequestId::spend);
      runParts(call, first);
    }
  }

  private void onKept(Call call, ProgramResult kept) {
    if (kept.isTooLarge() || kept.rest().isPresent()) {
      goOn(call, kept);
    } else {
      call.place.answer(ProgramReplies.of(kept));
    }
  }

  private void runParts(Call call, ProgramResult first) {
    switch (call.command) {
      case StreamCommand.Add add when first.rest().isPresent() -> trimAfter(call, add, ProgramReplies.of(first));
      case Command trim when first.rest().isPresent() -> trim(call, first, 0);
      case HashCommand.Expire expire -> new FieldParts(call, expire.fields()).goOn(first);
      case HashCommand.Persist persist -> new FieldParts(call, persist.fields()).goOn(first);
      case StrongCommand.Rename rename ->
        copy(call, true, rename.onlyIfAbsent(), rename.onlyIfAbsent() ? RespValue.ONE : RespValue.OK, "rename");
      case StrongCommand.Move move -> copy(call, true, true, RespValue.ONE, "move");
      case StrongCommand.Copy copy -> copy(call, false, !copy.replace(), RespValue.ONE, "copy");
      case Command write when write.access() != Access.READ
          && (write instanceof StrongCommand.Restore || CommandTable.find(call.words).merges(write)) ->
        merged.execute(write, this::atQuorum, call.by, call.place::answer,
            (run, executed) -> store(call, run, executed));
      default -> call.place.answer(ProgramReplies.of(first));
    }
  }

  private Terms atQuorum(Key key) {
    return requests.requirements().of(key.bytes(), ChosenLevels.NONE).at(Level.QUORUM);
  }

  // ---- in parts

  /** @param removed by the parts before the one with this result */
  private void trim(Call call, ProgramResult result, long removed) {
    if (result.rest().isEmpty()) {
      var last = result.reply();
      call.place.answer(last.at(0) == ':'
          ? RespValue.integer(removed + Long.parseLong(last.slice(1, last.size()).text().strip()))
          : ProgramReplies.of(result));
      return;
    }
    var rest = result.rest().get();
    var words = new ArrayList<>(call.words);
    rest.indexes().ifPresent(range -> {
      words.set(START, Bytes.of(Long.toString(range.start())));
      words.set(STOP, Bytes.of(Long.toString(range.stop())));
    });
    long sum = removed + rest.removed();
    send(call, new Program.Words(words), next -> trim(call, next, sum), error -> call.place
        .fail(new Outcome.Uncertain("the command was interrupted after it had removed " + sum + " elements")));
  }

  /** The entry is added, so its id is the reply, also if the trimming is interrupted. The next XADD continues it. */
  private static void trimAfter(Call call, StreamCommand.Add add, RespValue id) {
    var trimming = add.trimming();
    boolean isByLength = trimming.minId().equals(StreamId.ZERO);
    var words = new ArrayList<>(List.of(Bytes.of("XTRIM"), add.key(), Bytes.of(isByLength ? "MAXLEN" : "MINID"),
        Bytes.of(isByLength ? Long.toString(trimming.maxLength()) : trimming.minId().toString())));
    trimming.references().ifPresent(option -> words.add(Bytes.of(option.name())));
    send(call, new Program.Words(words), next -> {
      if (next.rest().isPresent()) {
        trimAfter(call, add, id);
      } else {
        call.place.answer(id);
      }
    }, error -> call.place.answer(id));
  }

  static void send(Call call, Program.Work program, Consumer<ProgramResult> onResult,
      Consumer<Outcome> onError) {
    call.place.send(call.work.with(program), onResult, onError);
  }

  // ---- by a publication

  private void copy(Call call, boolean moves, boolean onlyIfAbsent, RespValue done, String event) {
    var from = call.work.keys().getFirst();
    var to = call.work.keys().getLast();
    publish(call, to, new Request.Publish.Copied(from, moves), onlyIfAbsent, RespValue.ZERO, () -> {
      if (moves) {
        requests.events().send(new KeyEvent(new KeyEvent.Kind('g', event + "_from"), from));
      }
      requests.events().send(new KeyEvent(new KeyEvent.Kind('g', event + "_to"), to));
      call.place.answer(done);
    });
  }

  private void store(Call call, MergedRun run, CommandInterpreter.Executed executed) {
    var writes = run.writes();
    if (writes.size() != 1 || !(writes.getFirst() instanceof MergedRun.OfElements made) || !replaces(call.command)) {
      merged.write(run, executed, call.by, call.place::answer);
      return;
    }
    var named = call.command.keys();
    boolean readsItself = Collections.frequency(named, made.key().bytes()) > 1;
    var sources = run.sources().stream().filter(it -> readsItself || !it.key().equals(made.key())).toList();
    var elements = new Request.Publish.Elements(made.type(), made.writes(), made.expiresAtMillis(), sources);
    boolean onlyIfAbsent = call.command instanceof StrongCommand.Restore restore && !restore.replace();
    publish(call, made.key(), elements, onlyIfAbsent, RespValue.error(Errors.BUSY_KEY), () -> {
      merged.sendEvents(made.key(), executed);
      call.place.answer(executed.reply());
    });
  }

  private static boolean replaces(Command command) {
    return command instanceof StrongCommand.Restore || command instanceof CollectionCommand.Sort
        || command instanceof SetCommand.CombineStore || command instanceof SortedSetCommand.CombineStore
        || command instanceof SortedSetCommand.RangeStore || command instanceof GeoCommand.Search;
  }

  private void publish(Call call, Key to, Request.Publish.Source source, boolean onlyIfAbsent, RespValue ifPresent,
      Action onDone) {
    var request = new Request.Publish(to, source, onlyIfAbsent,
        requests.loop().random().nextLong(1, Long.MAX_VALUE), call.work.levels());
    requests.ask(request, call.by, outcome -> {
      switch (outcome) {
        case Outcome.Swapped swapped when swapped.isDone() -> onDone.run();
        case Outcome.Swapped swapped -> call.place.answer(ifPresent);
        case Outcome.Refused refused when refused.reason() == Outcome.Reason.CONTENTION ->
          runAsTransaction(call, refused);
        default -> call.place.fail(outcome);
      }
    });
  }

  private static void runAsTransaction(Call call, Outcome.Refused changed) {
    send(call, new Program.Transaction(List.of(), List.of(new Program.Words(call.words))), result -> {
      var reply = result.reply();
      if (reply.at(0) == ONE_REPLY.at(0)) {
        call.place.answer(new RespValue.Encoded(reply.slice(ONE_REPLY.size(), reply.size())));
      } else {
        call.place.fail(changed);
      }
    }, call.place::fail);
  }
}
