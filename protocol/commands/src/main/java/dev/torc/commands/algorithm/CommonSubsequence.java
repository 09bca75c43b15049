package dev.torc.commands.algorithm;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.DataCommand.Lcs;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of LCS: the longest common subsequence of two values, which may consist of several pieces.
 *
 * @param text the subsequence
 * @param matches its pieces, the last one first
 */
public record CommonSubsequence(Bytes text, List<Match> matches) {

  /** One piece: {@code size} bytes from {@code first} of the first value and from {@code second} of the second. */
  public record Match(int first, int second, int size) {}

  /** @param maxBytes the memory that the search may use */
  public static RespValue reply(Lcs lcs, Bytes a, Bytes b, long maxBytes) {
    if (memoryBytes(a, b) > maxBytes) {
      return RespValue.Error.atLimit(Errors.LCS_MEMORY);
    }
    var common = of(a, b);
    return switch (lcs.form()) {
      case TEXT -> RespValue.bulk(common.text());
      case LENGTH -> RespValue.integer(common.text().size());
      case INDEXES -> RespValue.map(RespValue.bulk("matches"),
          RespValue.array(common.matches().stream().filter(match -> match.size() >= lcs.leastSize())
              .map(match -> match(match, lcs.withSizes())).toList()),
          RespValue.bulk("len"), RespValue.integer(common.text().size()));
    };
  }

  private static RespValue match(Match match, boolean withSizes) {
    var places = new ArrayList<>(List.of(span(match.first(), match.size()), span(match.second(), match.size())));
    if (withSizes) {
      places.add(RespValue.integer(match.size()));
    }
    return RespValue.array(places);
  }

  private static RespValue span(int from, int size) {
    return RespValue.array(RespValue.integer(from), RespValue.integer(from + size - 1L));
  }

  /** The memory for the search in bytes: 4 for each pair of prefixes, as in Redis. */
  public static long memoryBytes(Bytes a, Bytes b) {
    return 4L * (a.size() + 1L) * (b.size() + 1L);
  }

  /**
   * @throws ArithmeticException if {@link #memoryBytes} exceeds what an array can hold; the caller has a lower limit
   */
  public static CommonSubsequence of(Bytes a, Bytes b) {
    int width = b.size() + 1;
    int[] lengths = lengths(a, b, width);
    int length = lengths[lengths.length - 1];
    var text = new byte[length];
    var matches = new ArrayList<Match>();
    int i = a.size();
    int j = b.size();
    int size = 0;
    while (i > 0 && j > 0) {
      if (a.at(i - 1) == b.at(j - 1)) {
        text[--length] = a.at(--i);
        j--;
        size++;
      } else {
        size = end(matches, i, j, size);
        if (lengths[(i - 1) * width + j] > lengths[i * width + j - 1]) {
          i--;
        } else {
          j--;
        }
      }
    }
    end(matches, i, j, size);
    return new CommonSubsequence(Bytes.of(text), List.copyOf(matches));
  }

  /**
   * Adds a match for the piece, if it has any bytes.
   *
   * @return 0, the size of the next piece
   */
  private static int end(List<Match> matches, int first, int second, int size) {
    if (size > 0) {
      matches.add(new Match(first, second, size));
    }
    return 0;
  }

  /**
   * The length of the common subsequence for each pair of prefixes. Each prefix of {@code a} has {@code width} numbers.
   */
  private static int[] lengths(Bytes a, Bytes b, int width) {
    int[] lengths = new int[Math.multiplyExact(a.size() + 1, width)];
    for (int i = 1; i <= a.size(); i++) {
      int row = i * width;
      for (int j = 1; j < width; j++) {
        lengths[row + j] = a.at(i - 1) == b.at(j - 1)
            ? lengths[row - width + j - 1] + 1
            : Math.max(lengths[row - width + j], lengths[row + j - 1]);
      }
    }
    return lengths;
  }
}
