package dev.torc.protocol.command.parse.server;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.ServerCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.resp.Decimal;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** HOTKEYS START and CLUSTER SLOT-STATS, which show where the load of a node lies. */
public final class LoadParsing {
  private static final int SLOTS = 16_384;
  private static final int USUAL_HOT_KEYS = 10;
  private static final int MAX_HOT_KEYS = 64;
  private static final int MAX_SECONDS = 1_000_000;
  private static final int USUAL_SLOTS = 16;

  private LoadParsing() {}

  /** SAMPLE is checked, but a node has one fixed ratio. */
  public static Command startHotKeys(List<Bytes> words) {
    Words.refuseIf(!Words.isOption(words, 2, "METRICS"), "ERR METRICS parameter is required");
    int at = 4 + upTo(words.get(3), 2, "ERR METRICS count must be > 0 and <= 2");
    Words.refuseIf(at > words.size(), "ERR METRICS count does not match number of metric types provided");
    boolean tracksCpu = isTracked(words.subList(4, at), "CPU");
    boolean tracksNet = isTracked(words.subList(4, at), "NET");
    Words.refuseIf(!tracksCpu && !tracksNet, "ERR METRICS no valid metrics passed. Supported: CPU|NET");
    int count = USUAL_HOT_KEYS;
    long millis = Long.MAX_VALUE;
    List<Integer> slots = List.of();
    for (; at < words.size(); at += 2) {
      if (Words.isOption(words, at, "COUNT")) {
        count = upTo(words.get(at + 1), MAX_HOT_KEYS, "ERR COUNT must be between 1 and " + MAX_HOT_KEYS);
      } else if (Words.isOption(words, at, "DURATION")) {
        millis = 1_000L * upTo(words.get(at + 1), MAX_SECONDS, "ERR DURATION must be between 1 and " + MAX_SECONDS);
      } else if (Words.isOption(words, at, "SAMPLE")) {
        upTo(words.get(at + 1), Integer.MAX_VALUE, "ERR SAMPLE ratio must be positive");
      } else {
        Words.refuseIf(!Words.isOption(words, at, "SLOTS"), Errors.SYNTAX);
        Words.refuseIf(!slots.isEmpty(), "ERR SLOTS parameter already specified");
        slots = slots(words, at + 1);
        at += slots.size();
      }
    }
    return new ServerCommand.HotKeysStart(tracksCpu, tracksNet, count, millis, slots);
  }

  private static boolean isTracked(List<Bytes> metrics, String name) {
    long count = metrics.stream().filter(it -> it.isWord(name)).count();
    Words.refuseIf(count > 1, "ERR METRICS " + name + " defined more than once!");
    return count == 1;
  }

  private static List<Integer> slots(List<Bytes> words, int countAt) {
    int count = upTo(words.get(countAt), SLOTS, "ERR SLOTS count must be between 1 and " + SLOTS);
    Words.refuseIf(countAt + count >= words.size(), "ERR not enough slot numbers provided");
    var slots = new TreeSet<Integer>();
    for (var word : words.subList(countAt + 1, countAt + 1 + count)) {
      Words.refuseIf(!slots.add(slot(word)), "ERR duplicate slot number");
    }
    return List.copyOf(slots);
  }

  /** As Redis with its default settings, a node counts only the keys of a slot. */
  public static Command slotStats(List<Bytes> words) {
    if (words.size() == 5 && words.get(2).isWord("SLOTSRANGE")) {
      int first = slot(words.get(3));
      int last = slot(words.get(4));
      Words.refuseIf(first > last, "ERR Start slot number " + first + " is greater than end slot number " + last);
      return new ServerCommand.ClusterSlotStats(first, last, Optional.empty(), SLOTS);
    }
    Words.refuseIf(!words.get(2).isWord("ORDERBY"), Errors.subcommandArity("cluster", words.get(1)));
    Words.refuseIf(!words.get(3).isWord("KEY-COUNT"), "ERR Unrecognized sort metric for ORDERBY.");
    var order = ServerCommand.ClusterSlotStats.Order.DESC;
    int limit = USUAL_SLOTS;
    int limits = 0;
    int orders = 0;
    for (int at = 4; at < words.size(); at++) {
      if (Words.isOption(words, at, "LIMIT")) {
        limit = upTo(words.get(++at), SLOTS, "ERR Limit has to lie in between 1 and 16384 (maximum number of slots).");
        limits++;
      } else {
        order = Words.oneOf(words.get(at), ServerCommand.ClusterSlotStats.Order.values(), Errors.SYNTAX);
        orders++;
      }
      Words.refuseIf(limits > 1 || orders > 1, "ERR Multiple filters of the same type are disallowed.");
    }
    return new ServerCommand.ClusterSlotStats(0, SLOTS - 1, Optional.of(order), limit);
  }

  private static int slot(Bytes word) {
    long slot = Decimal.parse(word).orElse(-1);
    Words.refuseIf(slot < 0 || slot >= SLOTS, "ERR Invalid or out of range slot");
    return (int) slot;
  }

  private static int upTo(Bytes word, int max, String error) {
    long number = Words.atLeast(word, 1, error);
    Words.refuseIf(number > max, error);
    return (int) number;
  }
}
