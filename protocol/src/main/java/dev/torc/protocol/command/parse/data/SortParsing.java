package dev.torc.protocol.command.parse.data;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.Sorting;
import dev.torc.protocol.collection.Sorting.Pattern;
import dev.torc.protocol.command.CollectionCommand;
import dev.torc.protocol.command.parse.Parsing;
import dev.torc.protocol.command.parse.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** SORT and SORT_RO. If an option is repeated, the last one applies, except that each GET returns a value. */
public final class SortParsing {
  private Optional<Pattern> by = Optional.empty();
  private long offset;
  private long count = -1;
  private final List<Pattern> gets = new ArrayList<>();
  private boolean isDescending;
  private boolean isAlphabetic;
  private Optional<Bytes> destination = Optional.empty();

  private SortParsing() {}

  /** @param stores whether STORE is allowed */
  public static Parsing sort(boolean stores) {
    return words -> {
      var options = new SortParsing();
      for (int i = 2; i < words.size();) {
        i += options.take(words, i, stores);
      }
      return new CollectionCommand.Sort(words.get(1), options.sorting(), options.destination);
    };
  }

  private Sorting sorting() {
    return new Sorting(by, offset, count, List.copyOf(gets), isDescending, isAlphabetic);
  }

  /** The number of words that belong to the option. */
  private int take(List<Bytes> words, int at, boolean stores) {
    var word = words.get(at);
    if (word.isWord("ASC") || word.isWord("DESC")) {
      isDescending = word.isWord("DESC");
      return 1;
    }
    if (word.isWord("ALPHA")) {
      isAlphabetic = true;
      return 1;
    }
    if (word.isWord("LIMIT") && at + 2 < words.size()) {
      offset = Words.integer(words.get(at + 1));
      count = Words.integer(words.get(at + 2));
      return 3;
    }
    if (Words.isOption(words, at, "BY")) {
      by = Optional.of(new Pattern(words.get(at + 1)));
    } else if (Words.isOption(words, at, "GET")) {
      gets.add(new Pattern(words.get(at + 1)));
    } else if (stores && Words.isOption(words, at, "STORE")) {
      destination = Optional.of(words.get(at + 1));
    } else {
      throw Words.syntax();
    }
    return 2;
  }
}
