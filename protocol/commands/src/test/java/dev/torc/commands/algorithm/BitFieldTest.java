package dev.torc.commands.algorithm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.BitField;
import dev.torc.protocol.command.option.BitField.Kind;
import dev.torc.protocol.command.option.BitField.Overflow;
import dev.torc.protocol.command.option.BitField.Step;
import java.math.BigInteger;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BitFieldTest {
  private static final BitField BYTE = new BitField(false, 8, 0);

  private static OptionalLong only(Bytes value, Kind kind, BitField field, long number, Overflow overflow) {
    return BitFields.apply(value, List.of(new Step(kind, field, number, overflow))).numbers().getFirst();
  }

  @Test
  void aStepSeesWhatTheEarlierOnesWrote() {
    var result = BitFields.apply(Bytes.EMPTY, List.of(new Step(Kind.SET, BYTE, 200, Overflow.WRAP),
        new Step(Kind.GET, new BitField(false, 4, 0), 0, Overflow.WRAP),
        new Step(Kind.INCREMENT, new BitField(true, 8, 0), 100, Overflow.WRAP)));
    assertThat(result.numbers()).containsExactly(OptionalLong.of(0), OptionalLong.of(12), OptionalLong.of(44));
    assertThat(result.value()).isEqualTo(Bytes.of(new byte[] {44}));
  }

  @Test
  void aValueGrowsToTheLastFieldThatIsWrittenAlsoIfTheNumberDoesNotFit() {
    var far = new BitField(false, 2, 800);
    var steps = List.of(new Step(Kind.INCREMENT, far, 5, Overflow.FAIL),
        new Step(Kind.GET, new BitField(false, 8, 9_000), 0, Overflow.WRAP));
    var result = BitFields.apply(Bytes.of("x"), steps);
    assertThat(result.numbers()).containsExactly(OptionalLong.empty(), OptionalLong.of(0));
    assertThat(result.value().size()).isEqualTo(101);
    assertThat(BitFields.sizeAfter(steps)).isEqualTo(101);
  }

  @Test
  void whatOnlyReadsLeavesTheSameBytes() {
    var value = Bytes.of("abc");
    assertThat(BitFields.apply(value, List.of(new Step(Kind.GET, BYTE, 0, Overflow.WRAP))).value()).isSameAs(value);
  }

  /** An integer of any width against Java's, which has no width. */
  @Test
  void additionWrapsSaturatesOrFailsAtEachWidth() {
    var random = new Random(2);
    for (int round = 0; round < 20_000; round++) {
      boolean signed = random.nextBoolean();
      int bits = random.nextInt(1, signed ? 65 : 64);
      var field = new BitField(signed, bits, random.nextInt(20));
      var most = BigInteger.TWO.pow(signed ? bits - 1 : bits).subtract(BigInteger.ONE);
      var least = signed ? most.negate().subtract(BigInteger.ONE) : BigInteger.ZERO;
      long number = random.nextLong() >> random.nextInt(64);
      var start = new byte[12];
      random.nextBytes(start);
      long old = only(Bytes.of(start), Kind.GET, field, 0, Overflow.WRAP).orElseThrow();
      var sum = BigInteger.valueOf(old).add(BigInteger.valueOf(number));
      boolean fits = sum.compareTo(least) >= 0 && sum.compareTo(most) <= 0;
      var wrapped = sum.subtract(least).mod(BigInteger.TWO.pow(bits)).add(least).longValueExact();
      assertThat(only(Bytes.of(start), Kind.INCREMENT, field, number, Overflow.WRAP)).hasValue(wrapped);
      assertThat(only(Bytes.of(start), Kind.INCREMENT, field, number, Overflow.SAT))
          .hasValue(sum.max(least).min(most).longValueExact());
      assertThat(only(Bytes.of(start), Kind.INCREMENT, field, number, Overflow.FAIL).isPresent()).isEqualTo(fits);
    }
  }

  @Test
  void aFieldHasAWidthThatALongHolds() {
    assertThatThrownBy(() -> new BitField(false, 64, 0)).hasMessageContaining("64 bits");
    assertThatThrownBy(() -> new BitField(true, 65, 0)).hasMessageContaining("65 bits");
    assertThatThrownBy(() -> new BitField(true, 8, -1)).hasMessageContaining("at -1");
  }
}
