package dev.torc.protocol.acl;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.spec.CommandSpec;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A channel, or a pattern of channels, that a command uses.
 *
 * @param at its position among the words
 */
record ChannelUse(int at, boolean isPattern) {
  static Stream<ChannelUse> of(CommandSpec spec, List<Bytes> words) {
    return switch (spec.name()) {
      case "publish", "spublish" -> Stream.of(new ChannelUse(1, false));
      case "subscribe", "ssubscribe", "psubscribe" -> IntStream.range(1, words.size())
          .mapToObj(at -> new ChannelUse(at, spec.name().equals("psubscribe")));
      default -> Stream.empty();
    };
  }
}
