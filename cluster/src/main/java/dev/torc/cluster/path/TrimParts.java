package dev.torc.cluster.path;

import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.path.request.ProgramReplies;
import dev.torc.commands.program.ProgramResult;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.command.StreamCommand;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.List;

/** Sends the {@link ProgramResult#rest} of a removal as further requests. */
final class TrimParts {
  private static final int START = 2;
  private static final int STOP = 3;

  private TrimParts() {}

  /** @param removed by the parts before the one with this result */
  static void goOn(LargeCommands.Call call, ProgramResult result, long removed) {
    if (result.rest().isEmpty()) {
      var last = result.reply();
      call.entry().answer(last.at(0) == ':'
          ? RespValue.integer(removed + Long.parseLong(last.slice(1, last.size()).text().strip()))
          : ProgramReplies.of(result));
      return;
    }
    var rest = result.rest().get();
    var words = new ArrayList<>(call.words());
    rest.indexes().ifPresent(range -> {
      words.set(START, Bytes.of(Long.toString(range.start())));
      words.set(STOP, Bytes.of(Long.toString(range.stop())));
    });
    long sum = removed + rest.removed();
    LargeCommands.send(call, words, next -> goOn(call, next, sum), error -> call.entry()
        .fail(new Outcome.Uncertain("the command was interrupted after it had removed " + sum + " elements")));
  }

  /** The entry is added, so its id is the reply, also if the trimming is interrupted. The next XADD continues it. */
  static void afterAdding(LargeCommands.Call call, StreamCommand.Add add, RespValue id) {
    var trimming = add.trimming();
    boolean isByLength = trimming.minId().equals(StreamId.ZERO);
    var words = new ArrayList<>(List.of(Bytes.of("XTRIM"), add.key(), Bytes.of(isByLength ? "MAXLEN" : "MINID"),
        Bytes.of(isByLength ? Long.toString(trimming.maxLength()) : trimming.minId().toString())));
    trimming.references().ifPresent(option -> words.add(Bytes.of(option.name())));
    LargeCommands.send(call, words, next -> {
      if (next.rest().isPresent()) {
        afterAdding(call, add, id);
      } else {
        call.entry().answer(id);
      }
    }, error -> call.entry().answer(id));
  }
}
