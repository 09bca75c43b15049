package dev.torc.commands.algorithm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.DataCommand.BitOp.Operation;
import dev.torc.protocol.command.DataCommand.BitRange;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BitsTest {
  private static final SparseBytes FOOBAR = SparseBytes.of(Bytes.of("foobar"));

  @ParameterizedTest
  @CsvSource({"0,-1,false,26", "1,1,false,6", "0,-5,false,10", "5,30,true,17", "-1,-2,false,0", "-100,-200,false,0",
      "-200,-100,false,4", "3,1,false,0", "100,200,false,0", "-9223372036854775808,9223372036854775807,true,26"})
  void bitsAreCountedInTheRangeThatRedisTakes(long start, long end, boolean inBits, long count) {
    assertThat(Bits.count(FOOBAR, new BitRange(start, end, inBits))).isEqualTo(count);
  }

  @ParameterizedTest
  @CsvSource({"1,0,-1,false,1", "0,0,-1,false,0", "1,2,3,true,2", "1,-1,-1,false,41", "1,100,-1,false,-1",
      "1,-100,-200,false,1"})
  void theFirstBitIsFoundInTheRange(int bit, long start, long end, boolean inBits, long position) {
    assertThat(Bits.position(FOOBAR, bit, new BitRange(start, end, inBits), true)).isEqualTo(position);
  }

  @Test
  void zerosFollowAValueOnlyIfTheClientNamedNoEnd() {
    var ones = Bytes.of(new byte[] {-1, -1});
    assertThat(Bits.position(SparseBytes.of(ones), 0, BitRange.ALL, false)).isEqualTo(16);
    assertThat(Bits.position(SparseBytes.of(ones), 0, BitRange.ALL, true)).isEqualTo(-1);
    assertThat(Bits.position(SparseBytes.of(Bytes.EMPTY), 0, BitRange.ALL, false)).isEqualTo(-1);
    assertThat(Bits.at(ones, 15)).isOne();
    assertThat(Bits.at(ones, 16)).isZero();
    assertThat(Bits.at(ones, 1L << 40)).isZero();
  }

  @Test
  void countAndPositionAgreeWithASingleBitAtATime() {
    var random = new Random(1);
    for (int round = 0; round < 2_000; round++) {
      var value = new byte[random.nextInt(1, 12)];
      random.nextBytes(value);
      int first = random.nextInt(8 * value.length);
      int last = random.nextInt(first, 8 * value.length);
      long count = 0;
      long position = -1;
      for (int bit = last; bit >= first; bit--) {
        if (Bits.at(Bytes.of(value), bit) == 1) {
          count++;
          position = bit;
        }
      }
      var range = new BitRange(first, last, true);
      assertThat(Bits.count(SparseBytes.of(Bytes.of(value)), range)).isEqualTo(count);
      assertThat(Bits.position(SparseBytes.of(Bytes.of(value)), 1, range, true)).isEqualTo(position);
    }
  }

  @Test
  void aCombinationIsAsLongAsTheLongestSource() {
    var a = Bytes.of(new byte[] {0x0f, 0x33});
    var b = Bytes.of(new byte[] {0x3c});
    assertThat(combined(Operation.AND, a, b)).isEqualTo(Bytes.of(new byte[] {0x0c, 0}));
    assertThat(combined(Operation.OR, b, a)).isEqualTo(Bytes.of(new byte[] {0x3f, 0x33}));
    assertThat(combined(Operation.XOR, a, b, b)).isEqualTo(a);
    assertThat(combined(Operation.NOT, b)).isEqualTo(Bytes.of(new byte[] {(byte) 0xc3}));
    assertThat(combined(Operation.AND, Bytes.EMPTY, Bytes.EMPTY)).isEqualTo(Bytes.EMPTY);
  }

  /** Runs of zeros and of ones cross the words, the blocks and the steps of a search. */
  @Test
  void gapsCountAsZeros() {
    var random = new Random(2);
    for (int round = 0; round < 300; round++) {
      var one = sparse(random);
      var other = sparse(random);
      var bits = bits(one);
      int first = random.nextInt(8 * one.length());
      int last = random.nextInt(first, 8 * one.length());
      var range = new BitRange(first, last, true);
      assertThat(Bits.count(one, range)).isEqualTo(bits.get(first, last + 1).cardinality());
      assertThat(Bits.position(one, 1, range, true)).isEqualTo(bits.get(0, last + 1).nextSetBit(first));
      assertThat(Bits.position(one, 0, range, true))
          .isEqualTo(bits.nextClearBit(first) > last ? -1 : bits.nextClearBit(first));
      var operation = List.of(Operation.AND, Operation.OR, Operation.XOR).get(round % 3);
      switch (operation) {
        case AND -> bits.and(bits(other));
        case OR -> bits.or(bits(other));
        default -> bits.xor(bits(other));
      }
      var combined = Bits.combine(operation, List.of(one, other).iterator());
      assertThat(combined.length()).isEqualTo(Math.max(one.length(), other.length()));
      assertThat(bits(combined)).isEqualTo(bits);
    }
  }

  private static SparseBytes sparse(Random random) {
    var value = SparseBytes.zeros(random.nextInt(1, 3_000));
    for (int at = 0, size; at < value.length(); at += size) {
      size = Math.min(value.length() - at, random.nextInt(1, 900));
      var part = new byte[size];
      Arrays.fill(part, (byte) -random.nextInt(2));
      part[random.nextInt(size)] ^= (byte) (random.nextInt(2) << random.nextInt(8));
      if (random.nextInt(3) > 0) {
        value.put(at, Bytes.of(part));
      }
    }
    return value;
  }

  private static BitSet bits(SparseBytes value) {
    var whole = value.whole();
    var bits = new BitSet();
    IntStream.range(0, 8 * whole.size()).filter(bit -> Bits.at(whole, bit) == 1).forEach(bits::set);
    return bits;
  }

  private static Bytes combined(Operation operation, Bytes... sources) {
    return Bits.combine(operation, Stream.of(sources).map(SparseBytes::of).iterator()).whole();
  }
}
