package dev.torc.protocol.command.parse.server;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.KvCommand.Topology;
import dev.torc.protocol.command.KvCommand.TopologyVerb;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.command.parse.data.KvOptions;
import java.util.List;

/** KV.TOPOLOGY. */
public final class TopologyParsing {
  private static final int MOST_WEIGHT = 16;
  private static final long MOST_BYTES = 1L << 40;

  private TopologyParsing() {}

  public static Command parse(List<Bytes> words) {
    if (words.size() == 1) {
      return new Topology(TopologyVerb.SHOW, Bytes.EMPTY, 0, false);
    }
    var rest = words.subList(2, words.size());
    var verb = Words.oneOf(words.get(1), TopologyVerb.values(), Errors.SYNTAX);
    int expected = switch (verb) {
      case SHOW, ACCEPTLOSS -> 0;
      case WEIGHT -> 2;
      case REPLICAS -> rest.size() > 1 && !rest.get(1).isWord("FORCE") ? 2 : 1;
      case RECOVER -> rest.isEmpty() ? 0 : 1;
      case LEAVE, REMOVE, CANCEL, PACE, PLACEMENT, CANSTOP -> 1;
    };
    // A node may have the name "force", too.
    boolean isForced = rest.size() == expected + 1 && rest.getLast().isWord("FORCE");
    Words.refuseIf(rest.size() != expected && !isForced, Errors.SYNTAX);
    return switch (verb) {
      case SHOW -> throw Words.syntax();
      case ACCEPTLOSS -> new Topology(verb, Bytes.EMPTY, 0, isForced);
      case RECOVER -> new Topology(verb, expected == 0 ? Bytes.EMPTY : rest.getFirst(), 0, isForced);
      case LEAVE, REMOVE, CANCEL, PLACEMENT, CANSTOP -> new Topology(verb, rest.getFirst(), 0, isForced);
      case WEIGHT ->
        new Topology(verb, rest.getFirst(), Words.between("WEIGHT", rest.get(1), 1, MOST_WEIGHT), isForced);
      case REPLICAS -> new Topology(verb, expected == 2 ? rest.getFirst() : Bytes.EMPTY,
          Words.between("REPLICAS", rest.get(expected - 1), expected == 2 ? 0 : 1, KvOptions.MOST_REPLICAS), isForced);
      case PACE -> new Topology(verb, Bytes.EMPTY, Words.between("PACE", rest.getFirst(), 0, MOST_BYTES), isForced);
    };
  }
}
