package dev.torc.cluster.network.wire.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.data.policy.Policy;
import dev.torc.cluster.data.policy.PolicyEntry;
import dev.torc.cluster.data.policy.PolicyGenerator;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.environment.TestSize;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.MalformedException;
import dev.torc.protocol.command.KvCommand.Conflict;
import dev.torc.protocol.command.KvCommand.Mode;
import dev.torc.protocol.command.option.Level;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PolicyCodecTest {

  @Test
  void whatIsWrittenIsRead() {
    for (int seed = 0; seed < TestSize.of(1_000, 5_000); seed++) {
      var table = new PolicyGenerator(seed).table();
      assertThat(PolicyCodec.decode(PolicyCodec.encode(table))).isEqualTo(table);
    }
  }

  @Test
  void mutatedBytesAreMalformedOrPolicies() {
    var random = new Random(7);
    int refused = 0;
    for (int i = 0; i < 100_000; i++) {
      byte[] bytes = PolicyCodec.encode(new PolicyGenerator(i).table());
      bytes = Arrays.copyOf(bytes, random.nextInt(4) == 0 ? random.nextInt(bytes.length + 5) : bytes.length);
      for (int flips = random.nextInt(4); flips > 0 && bytes.length > 0; flips--) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      }
      try {
        var table = PolicyCodec.decode(bytes);
        assertThat(PolicyCodec.decode(PolicyCodec.encode(table))).isEqualTo(table);
      } catch (MalformedException e) {
        refused++;
      }
    }
    assertThat(refused).isGreaterThan(30_000);
  }

  @Test
  void everyTruncationIsMalformed() {
    byte[] bytes = PolicyCodec.encode(new PolicyGenerator(5).table());
    assertThat(bytes.length).isGreaterThan(50);
    for (int length = 0; length < bytes.length; length++) {
      byte[] part = Arrays.copyOf(bytes, length);
      assertThatThrownBy(() -> PolicyCodec.decode(part)).isInstanceOf(MalformedException.class);
    }
  }

  @Test
  void theLongestEntryFitsTheSmallestDatagramAndAFullTableAMebibyte() {
    assertThat(PolicyCodec.sizeBytes(longest(0)))
        .isLessThanOrEqualTo(600 - GossipCodec.overheadBytes("c".repeat(64)));
    var full = PolicyTable.of(IntStream.range(0, PolicyTable.MAX_ENTRIES).mapToObj(PolicyCodecTest::longest).toList());
    assertThat(PolicyCodec.encode(full).length).isBetween(280 * PolicyTable.MAX_ENTRIES, 1 << 20);
  }

  @Test
  void onlyATableWithTheModeMergeNeedsVersionThree() {
    for (var mode : Mode.values()) {
      var policy = new Policy(Optional.empty(), Optional.empty(), Optional.empty(), OptionalInt.empty(),
          Optional.of(mode));
      var table = PolicyTable.of(List.of(new PolicyEntry(Bytes.of("p"), Optional.of(policy), 1, new NodeId(1))));

      assertThat(PolicyCodec.encode(table)[0]).isEqualTo((byte) (mode == Mode.MERGE ? 3 : 2));
      assertThat(PolicyCodec.decode(PolicyCodec.encode(table)).entries()).isEqualTo(table.entries());
    }
  }

  private static PolicyEntry longest(int number) {
    var policy = new Policy(Optional.of(Conflict.LATEST), Optional.of(Level.QUORUM), Optional.of(Level.QUORUM),
        OptionalInt.of(16),
        Optional.of(Mode.STRONG));
    return new PolicyEntry(Bytes.of("p".repeat(252) + "%04d".formatted(number)), Optional.of(policy), Long.MAX_VALUE,
        new NodeId(-1));
  }
}
