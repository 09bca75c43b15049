package dev.torc.engine.scan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import java.util.ArrayList;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class NameBoundsTest {

  @Test
  void onlyIdsOutsideOfTheAddedOnesAreExcluded() {
    var bounds = NameBounds.NONE.with(Bytes.of("d")).with(Bytes.of("b"));

    assertThat(NameBounds.NONE.excludes(Bytes.of("c"))).isTrue();
    assertThat(bounds.excludes(Bytes.of("a")) && bounds.excludes(Bytes.of("da"))).isTrue();
    assertThat(bounds.excludes(Bytes.of("c")) || NameBounds.UNKNOWN.excludes(Bytes.of("c"))).isFalse();
  }

  @Test
  void noAddedIdIsExcludedWhateverItsLengthAlsoAfterTheBoundsWereStored() {
    for (int seed = 0; seed < 50; seed++) {
      var random = new SplittableRandom(seed);
      var bounds = NameBounds.NONE;
      var ids = new ArrayList<Bytes>();
      while (ids.size() < 20) {
        var id = new byte[random.nextInt(1, 70)];
        random.nextBytes(id);
        // An id begins with its type.
        id[0] = 3;
        ids.add(Bytes.of(id));
        var out = new ByteWriter(0);
        bounds.with(ids.getLast()).write(out);
        bounds = NameBounds.read(new ByteReader(out.toArray()));

        assertThat(ids).as("seed %d", seed).noneMatch(bounds::excludes);
      }
    }
  }
}
