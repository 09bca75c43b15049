package dev.torc.cluster.data.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.ListCommand.Side;
import java.util.ArrayList;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ItemNameTest {
  private final SplittableRandom random = new SplittableRandom(7);

  @Test
  void laterPushesAreFurtherOutOnBothSides() {
    var names = new ArrayList<Bytes>();
    for (long time : new long[] {0, 1, 255, 256, 1L << 60}) {
      for (int place = 0; place < 300; place++) {
        names.addFirst(ItemName.pushed(Side.LEFT, time, ~time, place));
        names.addLast(ItemName.pushed(Side.RIGHT, time, ~time, place));
      }
    }
    assertThat(names).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void anItemFitsBetweenAnyTwoNeighbours() {
    var names = new ArrayList<Bytes>();
    names.add(ItemName.pushed(Side.LEFT, 5, 0, 0));
    names.add(ItemName.pushed(Side.RIGHT, 5, 0, 0));
    names.add(ItemName.pushed(Side.RIGHT, 5, 0, 1));
    for (int i = 0; i < 5_000; i++) {
      int at = 1 + random.nextInt(names.size() - 1);
      names.add(at, ItemName.between(names.get(at - 1), names.get(at), random.nextLong()));
    }
    assertThat(names).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void insertsAtOnePlaceMakeNamesLongerByOneByteForSix() {
    var left = ItemName.pushed(Side.RIGHT, 5, 0, 0);
    var right = ItemName.pushed(Side.RIGHT, 5, 0, 1);
    for (int i = 0; i < 8_000; i++) {
      var name = ItemName.between(left, right, random.nextLong());
      assertThat(name).isGreaterThan(left).isLessThan(right);
      left = i % 2 == 0 ? name : left;
      right = i % 2 == 0 ? right : name;
    }
    assertThat(left.size()).isLessThan(8_000 / 6 + 40);
  }

  @Test
  void neighboursInTheWrongOrderAreRefused() {
    var name = Bytes.of("a");
    assertThatThrownBy(() -> ItemName.between(name, name, 1)).isInstanceOf(IllegalArgumentException.class);
  }
}
