package dev.torc.cluster.data.ring;

import dev.torc.cluster.data.key.Token;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.stream.IntStream;

/**
 * The tokens of each position on the ring. They depend on the position alone: a node that holds a position owns its 160
 * tokens, whatever the other members are.
 *
 * <p>
 * With 160 random tokens, a node's share would be 8 % off on average (1/√160), and much more for some nodes. So the
 * tokens divide the ring evenly. Position 0 has 160 tokens at equal distances. Position p takes 1/(160·(p+1)) of the
 * ring 160 times, each time from the largest arc of the position that owns most. The new token lies inside that arc and
 * owns its first part. So each earlier position gives up 1/(p·(p+1)) of the ring, and all are equal again.
 *
 * <p>
 * No token ever moves. So a new node takes only its own share, and the arcs of a removed node go to the tokens after
 * them. Nothing moves between the other nodes. Ties are frequent at first, and a fixed hash decides them. So a position
 * has many different neighbours, which share its load when it is down. The arcs of a free position go mostly to a few
 * other positions, and one of these can be a third above its share. So new nodes should take free positions first.
 *
 * <p>
 * The arithmetic is exact: the ring has 2^62 units, which are widened to the 128 bits of a token at the end.
 */
public final class PositionTable {
  public static final int VNODES = 160;
  public static final int MAX_POSITIONS = 4_096;
  public static final PositionTable EMPTY = new PositionTable(new long[0]);

  private static final long RING = 1L << 62;
  /**
   * Lengths that differ by less than 2^20 units count as equal. That is far more than rounding errors, and far less
   * than the shortest arc.
   */
  private static final int TIE_BITS = 20;

  private final long[] tokens;

  private PositionTable(long[] tokens) {
    this.tokens = tokens;
  }

  /** Computes the first {@code positions} positions. This takes about a tenth of a second for 1,000. */
  public static PositionTable of(int positions) {
    if (positions < 0 || positions > MAX_POSITIONS) {
      throw new IllegalArgumentException(positions + " positions are not in 0 … " + MAX_POSITIONS);
    }
    return new PositionTable(new Division(positions).tokens());
  }

  /** Returns this table if it is long enough, or a longer one that starts with it. */
  public PositionTable atLeast(int positions) {
    return positions <= positions() ? this : of(positions);
  }

  public int positions() {
    return tokens.length / VNODES;
  }

  /** One of the {@link #VNODES} tokens of a position. They have no order. */
  public Token token(int position, int index) {
    return new Token(tokens[position * VNODES + index] << 2, 0);
  }

  List<Token> tokens(int position) {
    return IntStream.range(0, VNODES).mapToObj(index -> token(position, index)).toList();
  }

  /** A table that is long enough for these members. */
  PositionTable covering(List<RingMember> members) {
    return atLeast(members.stream().filter(it -> it.placement() == Placement.RING)
        .mapToInt(it -> it.position() + it.weight()).max().orElse(0));
  }

  /** The part of the ring after the previous token, up to {@code end}. */
  private record Arc(long end, long length) {
    static final Comparator<Arc> LARGEST_FIRST = Comparator.comparingLong((Arc arc) -> arc.length >>> TIE_BITS)
        .reversed()
        .thenComparingLong(arc -> SplitMix64.mix(arc.end));
  }

  /** The ring while it is divided among more and more positions. */
  private static final class Division {
    private final long[] tokens;
    private final long[] load;
    private final List<PriorityQueue<Arc>> arcs = new ArrayList<>();

    Division(int positions) {
      tokens = new long[positions * VNODES];
      load = new long[positions];
      for (int p = 0; p < positions; p++) {
        arcs.add(new PriorityQueue<>(VNODES, Arc.LARGEST_FIRST));
      }
    }

    long[] tokens() {
      for (int p = 0; p < arcs.size(); p++) {
        if (p == 0) {
          divideEvenly();
        } else {
          divideAgain(p);
        }
      }
      return tokens;
    }

    private void divideEvenly() {
      for (int i = 0; i < VNODES; i++) {
        long end = RING / VNODES * (i + 1) - 1;
        own(0, i, new Arc(end, RING / VNODES));
      }
    }

    private void divideAgain(int newcomer) {
      long length = RING / VNODES / (newcomer + 1);
      var byLoad = new PriorityQueue<Integer>(newcomer,
          Comparator.comparingLong((Integer p) -> load[p] >>> TIE_BITS).reversed()
              .thenComparingLong(p -> SplitMix64.mix((long) newcomer << 32 | p)));
      for (int p = 0; p < newcomer; p++) {
        byLoad.add(p);
      }
      for (int i = 0; i < VNODES; i++) {
        int giver = byLoad.remove();
        Arc arc = arcs.get(giver).remove();
        long left = arc.length - length;
        arcs.get(giver).add(new Arc(arc.end, left));
        load[giver] -= length;
        byLoad.add(giver);
        own(newcomer, i, new Arc(arc.end - left, length));
      }
    }

    private void own(int position, int index, Arc arc) {
      tokens[position * VNODES + index] = arc.end;
      load[position] += arc.length;
      arcs.get(position).add(arc);
    }
  }
}
