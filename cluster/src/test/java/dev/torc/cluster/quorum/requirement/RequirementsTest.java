package dev.torc.cluster.quorum.requirement;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.policy.Policy;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.policy.ReplicaCounts;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.option.Level;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import static org.assertj.core.api.Assertions.assertThat;

class RequirementsTest {
  private final PolicyTable policies = PolicyTable.EMPTY.with(Bytes.of("cache:"), replicas(1))
      .with(Bytes.of("cache:safe:"), replicas(5)).with(Bytes.of("a*"), replicas(2));
  private final Requirements requirements = new Requirements(DefaultLevels.of(Level.SLOPPY, Level.SLOPPY), 1,
      () -> policies);

  private static Optional<Policy> replicas(int count) {
    return Optional
        .of(new Policy(Optional.empty(), Optional.empty(), Optional.empty(), OptionalInt.of(count), Optional.empty()));
  }

  @ParameterizedTest
  @CsvSource({"*, 0 1 2 5", "user:*, 0", "[bu]*, 0", "[a-c]a*, 0 1 5", "cache:*, 1 5", "cache:x*, 1",
      "cache:safe:1, 5", "cache, 0", "?ache:t*, 0 1", "a\\*b, 2", "*:user, 0 1 2 5"})
  void aScanNeedsOnlyTheReplicasOfKeysThatItsPatternCanMatch(String pattern, String counts) {
    assertThat(requirements.replicaCounts(Optional.of(Glob.of(pattern))).stream().map(Object::toString))
        .containsExactly(counts.split(" ", -1));
  }

  @Test
  void theRequestsThatTorcMakesForItselfHaveTheKeysReplicas() {
    var key = Key.of(Key.LAST_DATABASE, Bytes.of("cache:1"));
    assertThat(requirements.read(key, Level.QUORUM, Selected.NONE).terms().replicas()).isOne();
    assertThat(requirements.write(key, Content.TOMBSTONE, Level.QUORUM).terms().replicas()).isOne();
  }

  @Test
  void anElementHasTheReplicasOfItsCollectionWhateverPrefixItsIdMatches() {
    var key = Key.of(Bytes.of("cache:safe:1"));
    for (var type : ValueType.values()) {
      var element = key.element(Element.id(type, Bytes.of("field")));
      var table = policies.with(element.bytes().slice(0, key.bytes().size() + 1), replicas(1));
      assertThat(ReplicaCounts.of(table).of(element)).isEqualTo(5);
      assertThat(new Requirements(DefaultLevels.of(Level.SLOPPY, Level.SLOPPY), 1, () -> table).replicas(element))
          .isEqualTo(5);
    }
  }

  /** A read below a majority does not wait for a lock, so it must find the write merged. */
  @ParameterizedTest
  @CsvSource({"3, one, quorum, quorum", "3, one, all, all", "2, one, quorum, 2", "2, quorum, quorum, quorum",
      "2, quorum, all, all", "4, 2, quorum, 3", "4, one, quorum, quorum", "5, 2, 4, 4", "1, one, all, quorum",
      "2, one, one, 2", "4, 2, one, 3", "3, one, one, quorum"})
  void anOrderedWriteWaitsForMergesIfAReadBelowAMajorityMustSeeIt(int owners, String read, String write,
      String needed) {
    var chosen = ChosenLevels.of(Optional.of(Level.parse(read)), Optional.of(Level.parse(write)));
    assertThat(requirements.of(Bytes.of("k"), chosen).orderedWrite(owners)).hasToString(needed);
  }
}
