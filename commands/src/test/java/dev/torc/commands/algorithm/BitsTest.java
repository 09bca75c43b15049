package dev.torc.commands.algorithm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.DataCommand.BitOp.Operation;
import dev.torc.protocol.command.DataCommand.BitRange;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BitsTest {
  private static final Bytes FOOBAR = Bytes.of("foobar");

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
    assertThat(Bits.position(ones, 0, BitRange.ALL, false)).isEqualTo(16);
    assertThat(Bits.position(ones, 0, BitRange.ALL, true)).isEqualTo(-1);
    assertThat(Bits.position(Bytes.EMPTY, 0, BitRange.ALL, false)).isEqualTo(-1);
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
      assertThat(Bits.count(Bytes.of(value), range)).isEqualTo(count);
      assertThat(Bits.position(Bytes.of(value), 1, range, true)).isEqualTo(position);
    }
  }

  @Test
  void aCombinationIsAsLongAsTheLongestSource() {
    var a = Bytes.of(new byte[] {0x0f, 0x33});
    var b = Bytes.of(new byte[] {0x3c});
    assertThat(Bits.combine(Operation.AND, List.of(a, b).iterator())).isEqualTo(Bytes.of(new byte[] {0x0c, 0}));
    assertThat(Bits.combine(Operation.OR, List.of(b, a).iterator())).isEqualTo(Bytes.of(new byte[] {0x3f, 0x33}));
    assertThat(Bits.combine(Operation.XOR, List.of(a, b, b).iterator())).isEqualTo(a);
    assertThat(Bits.combine(Operation.NOT, List.of(b).iterator())).isEqualTo(Bytes.of(new byte[] {(byte) 0xc3}));
    assertThat(Bits.combine(Operation.AND, List.of(Bytes.EMPTY, Bytes.EMPTY).iterator())).isEqualTo(Bytes.EMPTY);
  }
}
