package dev.torc.verticles.client.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.quorum.session.RecentWrites;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class QuotasTest {
  private static final long LIMIT_BYTES = 1 << 20;

  private final Quotas.Shared shared = new Quotas.Shared();
  private final List<Quotas> connections = new ArrayList<>();

  private static Key key(int number) {
    return Key.of(Bytes.of("k" + number));
  }

  private RecentWrites connectAndWrite(int keys) {
    var writes = new RecentWrites();
    connections.add(new Quotas(shared, 2 * LIMIT_BYTES));
    for (int i = 0; i < keys; i++) {
      writes.wrote(key(i), new Dot(1, i + 1), 1);
      writes.weak().onWritten(key(i), new Dot(1, i + 1), 1);
      connections.getLast().fit(writes);
    }
    return writes;
  }

  @Test
  void theWritesOfAllConnectionsHaveALimitAndNoneBelowAMajorityIsMissed() {
    var all = Stream.generate(() -> connectAndWrite(200)).limit(100).toList();

    long maxBytes = LIMIT_BYTES + all.size() * 2_048L;
    assertThat(all.stream().mapToLong(RecentWrites::bytes).sum()).isLessThanOrEqualTo(maxBytes);
    assertThat(all.stream().mapToLong(it -> it.weak().bytes()).sum()).isLessThanOrEqualTo(maxBytes);
    assertThat(all).map(RecentWrites::weak).allMatch(weak -> IntStream.range(0, 200).mapToObj(QuotasTest::key)
        .allMatch(key -> weak.exact().containsKey(key) || weak.isSummarized(key)));
    connections.forEach(Quotas::close);
    assertThat(connectAndWrite(200).weak().exact()).hasSize(200);
  }

  @Test
  void connectionsWithManyWritesLeaveRoomForOneWithFewer() {
    IntStream.range(0, 5).forEach(i -> connectAndWrite(3_000));

    assertThat(connectAndWrite(1_000).latest()).hasSize(1_000);
  }
}
