package dev.torc.cluster.path;

import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.path.request.ProgramReplies;
import dev.torc.commands.program.ProgramResult;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Repeats a command on the fields of a hash for some of them at a time. Its reply has one number for each field. A part
 * that is too large is halved.
 */
final class FieldParts {
  private final LargeCommands.Call call;
  private final List<Bytes> fields;
  private final List<RespValue> numbers = new ArrayList<>();
  private int size;

  FieldParts(LargeCommands.Call call, List<Bytes> fields) {
    this.call = call;
    this.fields = fields;
    this.size = fields.size();
  }

  /** @param result of the last part */
  void goOn(ProgramResult result) {
    var reply = result.reply().text();
    if (result.isTooLarge() && size > 1) {
      size /= 2;
    } else if (reply.startsWith("*")) {
      reply.lines().skip(1).forEach(line -> numbers.add(RespValue.integer(Long.parseLong(line.substring(1)))));
    } else if (numbers.isEmpty()) {
      call.entry().answer(ProgramReplies.of(result));
      return;
    } else {
      onError(new Outcome.Uncertain(reply));
      return;
    }
    if (numbers.size() == fields.size()) {
      call.entry().answer(RespValue.array(numbers));
    } else {
      size = Math.min(size, fields.size() - numbers.size());
      LargeCommands.send(call, words(fields.subList(numbers.size(), numbers.size() + size)),
          this::goOn, this::onError);
    }
  }

  /** Options may stand before and behind the fields. */
  private List<Bytes> words(List<Bytes> part) {
    var all = call.words();
    int keyword = IntStream.range(2, all.size()).filter(i -> all.get(i).isWord("FIELDS")).findFirst().orElseThrow();
    var words = new ArrayList<>(all.subList(0, keyword + 1));
    words.add(Bytes.of(Integer.toString(part.size())));
    words.addAll(part);
    words.addAll(all.subList(keyword + 2 + fields.size(), all.size()));
    return words;
  }

  private void onError(Outcome error) {
    call.entry().fail(numbers.isEmpty()
        ? error
        : new Outcome.Uncertain("the command was interrupted after its first " + numbers.size() + " fields"));
  }
}
