package dev.torc.protocol.command.spec;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.Decimal;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The positions of a command's keys among its words, in the form of COMMAND INFO.
 *
 * @param first the position of the first key; 0 if there are none
 * @param last the position of the last key; a negative number counts from the end, so -1 is the last word. Not used
 *   together with a count
 * @param step the distance between two keys
 * @param countAt the position of the word with the number of keys; 0 if there is no such word
 * @param destinationAt the position of one more key before the count; 0 if there is none
 * @param keyword the word that the keys follow, at {@code first} or later; empty if there is none. Behind STREAMS, the
 *   first half of the words are keys. Behind another keyword, one word is
 */
public record KeyRange(int first, int last, int step, int countAt, int destinationAt, String keyword) {
  public static final KeyRange NONE = new KeyRange(0, 0, 0);
  public static final KeyRange ONE = new KeyRange(1, 1, 1);
  public static final KeyRange SECOND = new KeyRange(2, 2, 1);
  public static final KeyRange TWO = new KeyRange(1, 2, 1);
  /** The destination and the sources of BITOP. */
  public static final KeyRange BEHIND_OPERATION = new KeyRange(2, -1, 1);
  public static final KeyRange REST = new KeyRange(1, -1, 1);
  /** All words but the last one, which is a time limit: BLPOP. */
  public static final KeyRange ALL_BUT_LAST = new KeyRange(1, -2, 1);
  public static final KeyRange PAIRS = new KeyRange(1, -1, 2);
  public static final KeyRange TRIPLES = new KeyRange(1, -1, 3);
  public static final KeyRange COUNTED = new KeyRange(2, 0, 1, 1, 0);
  /** Behind a word and the count: EVAL. */
  public static final KeyRange COUNTED_SECOND = new KeyRange(3, 0, 1, 2, 0);
  public static final KeyRange COUNTED_PAIRS = new KeyRange(2, 0, 2, 1, 0);
  /** The destination, the count and the sources of ZUNIONSTORE. */
  public static final KeyRange DESTINATION_AND_COUNTED = new KeyRange(3, 0, 1, 2, 1);

  public static final KeyRange STREAMS = new KeyRange(1, -1, 1, 0, 0, "STREAMS");
  public static final KeyRange STREAMS_OF_GROUP = new KeyRange(4, -1, 1, 0, 0, "STREAMS");

  private KeyRange(int first, int last, int step, int countAt, int destinationAt) {
    this(first, last, step, countAt, destinationAt, "");
  }

  private KeyRange(int first, int last, int step) {
    this(first, last, step, 0, 0);
  }

  /** The key number {@code index}, alone or with all keys after it. */
  KeyRange part(int index, boolean toTheEnd) {
    if (destinationAt > 0) {
      return index == 0 ? ONE : new KeyRange(first, last, step, countAt, 0);
    }
    int from = first + index * step;
    return new KeyRange(from, toTheEnd ? last : from, step);
  }

  static KeyRange behind(String keyword, int from) {
    return new KeyRange(from, from, 1, 0, 0, keyword);
  }

  boolean followsStreams() {
    return keyword.equals("STREAMS");
  }

  public boolean isNone() { return first == 0; }

  public boolean isCounted() { return countAt > 0; }

  /** In the form of COMMAND INFO, which cannot express a count. */
  public KeyRange withoutCount() {
    return !isCounted() && keyword.isEmpty() ? this : destinationAt > 0 ? ONE : NONE;
  }

  /** The position of the first key in these words. The names of a group and a consumer may be any words. */
  public int firstOf(List<Bytes> words) {
    if (!followsStreams()) {
      return first;
    }
    int at = 1;
    while (at < words.size() && !words.get(at).isWord("STREAMS")) {
      at += words.get(at).isWord("GROUP") ? 3 : 1;
    }
    return at + 1;
  }

  /** The position of the last key in these words. 0 if the count is 0, or greater than the number of words. */
  public int lastOf(List<Bytes> words) {
    if (followsStreams()) {
      int behind = words.size() - firstOf(words);
      return behind < 2 || behind % 2 == 1 ? 0 : words.size() - 1 - behind / 2;
    }
    if (isCounted()) {
      long count = Decimal.parse(words.get(countAt)).orElse(0);
      return count < 1 || count > (words.size() - first) / step ? 0 : first + ((int) count - 1) * step;
    }
    return last < 0 ? words.size() + last : last;
  }

  public List<Bytes> keys(List<Bytes> words) {
    return places(words).stream().map(words::get).toList();
  }

  /** The same command on other keys. Its keys must stand next to each other, with or without a count. */
  public List<Bytes> replaced(List<Bytes> words, List<Bytes> keys) {
    var replaced = new ArrayList<>(words.subList(0, first));
    replaced.addAll(keys);
    replaced.addAll(words.subList(lastOf(words) + 1, words.size()));
    if (isCounted()) {
      replaced.set(countAt, Bytes.of(Integer.toString(keys.size())));
    }
    return replaced;
  }

  /** The positions of the keys in these words. */
  List<Integer> places(List<Bytes> words) {
    if (!keyword.isEmpty() && !followsStreams()) {
      return IntStream.range(first + 1, words.size()).filter(at -> words.get(at - 1).isWord(keyword)).boxed().toList();
    }
    var places = new ArrayList<Integer>();
    if (destinationAt > 0) {
      places.add(destinationAt);
    }
    if (!isNone()) {
      int end = lastOf(words);
      for (int i = firstOf(words); i <= end; i += step) {
        places.add(i);
      }
    }
    return places;
  }
}
