package dev.torc.protocol.command.spec;

import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * One key in a command, and what the command does with it. A command that only tells whether a key exists neither reads
 * nor writes it.
 *
 * @param at the position of the key among the words
 * @param isRead whether the command returns or copies the value
 * @param isWritten whether the command changes or deletes the value
 * @param isPattern whether the word stands for keys whose names depend on the data
 */
public record KeyUse(int at, boolean isRead, boolean isWritten, boolean isPattern) {
  private static final List<String> WRITING = List.of("insert", "update", "delete");

  KeyUse(int at, boolean isRead, boolean isWritten) {
    this(at, isRead, isWritten, false);
  }

  /** The options of some commands decide what happens to the key. The table has the most that can happen. */
  static List<KeyUse> of(CommandSpec spec, List<Bytes> words) {
    var uses = new ArrayList<KeyUse>();
    for (var keys : spec.keySpecs()) {
      if (keys.flags().contains("not_key")) {
        continue;
      }
      boolean isRead = keys.flags().contains("access");
      boolean isWritten = keys.flags().stream().anyMatch(WRITING::contains);
      keys.keys().ifPresent(range -> range.places(words).forEach(at -> uses.add(new KeyUse(at, isRead, isWritten))));
    }
    switch (spec.name()) {
      case "set" -> uses.replaceAll(use -> new KeyUse(use.at, hasOption(words, 3, "GET"), true));
      case "bitfield" -> uses.replaceAll(use -> new KeyUse(use.at, true, writesBits(words)));
      case "sort", "sort_ro" -> addOptionsOfSort(words, uses);
      default -> {
        // The table says it all.
      }
    }
    uses.sort(Comparator.comparingInt(KeyUse::at));
    return List.copyOf(uses);
  }

  private static boolean hasOption(List<Bytes> words, int from, String option) {
    return words.subList(from, words.size()).stream().anyMatch(word -> word.isWord(option));
  }

  /** The arguments of a GET may be any words. Everything but GET and OVERFLOW counts as a change. */
  private static boolean writesBits(List<Bytes> words) {
    int at = 2;
    while (at < words.size()) {
      if (words.get(at).isWord("GET")) {
        at += 3;
      } else if (words.get(at).isWord("OVERFLOW")) {
        at += 2;
      } else {
        return true;
      }
    }
    return false;
  }

  /** Of several destinations, the last one counts. */
  private static void addOptionsOfSort(List<Bytes> words, List<KeyUse> uses) {
    for (int at = 2; at + 1 < words.size(); at++) {
      if (words.get(at).isWord("STORE")) {
        uses.removeIf(KeyUse::isWritten);
        uses.add(new KeyUse(++at, false, true));
      } else if (words.get(at).isWord("LIMIT")) {
        at += 2;
      } else if ((words.get(at).isWord("BY") || words.get(at).isWord("GET")) && hasStar(words.get(++at))) {
        uses.add(new KeyUse(at, true, false, true));
      }
    }
  }

  private static boolean hasStar(Bytes word) {
    return IntStream.range(0, word.size()).anyMatch(at -> word.at(at) == '*');
  }
}
