package dev.torc.verticles;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.AcceptorState;
import dev.torc.cluster.data.ring.Ballot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.config.EngineHost;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.UserChange;
import dev.torc.verticles.gossip.Topologies;
import dev.torc.verticles.time.SystemClock;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterFilesTest {
  private static final NodeId SELF = new NodeId(1);
  private static final Topology FIRST = Topology.first(Ring.of(List.of(place(1), place(2)), 2));
  private static final Topology SECOND = FIRST.withMembers(FIRST.members());
  private static final Topology WITHOUT_SELF = SECOND.withMembers(List.of(FIRST.members().getLast()));

  @TempDir
  private Path directory;
  private RocksEngine engine;
  private ClusterFiles files;
  private static final ConfiguredUsers NO_USERS = new ConfiguredUsers(List.of());
  private static final ConfiguredTopology CONFIGURED = new ConfiguredTopology(1, "rack1", "north", 3);

  private static RingMember place(int number) {
    return new RingMember(new NodeId(number), number, 1, "", "");
  }

  @BeforeEach
  void open() {
    engine = RocksEngine.open(NodeSettings.engine(OneNode.config(directory, Map.of())),
        EngineHost.ofThisMachine(SystemClock::now, new SplittableRandom(1), broken -> {}));
    files = new ClusterFiles(engine, SELF, CONFIGURED, NO_USERS);
  }

  @AfterEach
  void close() {
    engine.close();
  }

  @Test
  void aNewNodeHasNoTopologyAndHasLostNoVotes() {
    var saved = files.saved(Optional.empty());
    assertThat(saved.topology()).isEmpty();
    assertThat(saved.votes()).isEmpty();
    assertThat(saved.hasLostVotes()).isFalse();
  }

  @Test
  void theNextStartContinuesWithTheTopologyAndTheVotes() {
    var votes = AcceptorState.none(7).on(3).accept(new Ballot(5, 6), SECOND.withMembers(SECOND.members()));
    files.topology(SECOND);
    files.votes(votes);
    close();
    open();
    var saved = files.saved(Optional.empty());
    assertThat(saved.topology()).contains(SECOND);
    assertThat(saved.votes()).contains(votes);
  }

  @Test
  void aNodeStartsWithTheLatestTopologyThatHasIt() {
    assertThat(files.saved(Optional.of(FIRST)).topology()).contains(FIRST);
    files.topology(FIRST);
    assertThat(files.saved(Optional.of(SECOND)).topology()).contains(SECOND);
    files.topology(SECOND);
    assertThat(files.saved(Optional.of(FIRST)).topology()).contains(SECOND);
    assertThat(files.saved(Optional.of(WITHOUT_SELF)).topology()).contains(SECOND);
  }

  /** A restart with the same configuration does not undo what an operator has changed. */
  @Test
  void onlyAChangedConfigurationAsksForAChange() {
    assertThat(files.saved(Optional.empty()).configured()).as("the first start").isEmpty();
    assertThat(files.saved(Optional.empty()).configured()).as("a restart").isEmpty();
    var changed = new ClusterFiles(engine, SELF, new ConfiguredTopology(2, "rack2", "north", 5), NO_USERS);
    var expected = List.of(new OperatorChange.Weigh(SELF, 2), new OperatorChange.Relocate(SELF, "rack2", "north"),
        new OperatorChange.Replicate("", 5, false));
    assertThat(changed.saved(Optional.empty()).configured()).isEqualTo(expected);
    assertThat(changed.saved(Optional.empty()).configured()).as("until they are made").isEqualTo(expected);
    var left = List.<OperatorChange>of(expected.getLast());
    changed.configured(left);
    assertThat(changed.saved(Optional.empty()).configured()).as("each is made once").isEqualTo(left);
    changed.configured(List.of());
    assertThat(changed.saved(Optional.empty()).configured()).isEmpty();
  }

  /** At the first start, a configuration may be older than the users of the cluster. */
  @Test
  void aChangedUserInTheConfigurationChangesTheClusterButTheFirstStartOnlyAddsUsers() {
    assertThat(users("ann >a").configured()).containsExactly(changed("ann >a", true));
    with("ann >a").configured(List.of());
    assertThat(users("ann >a").configured()).isEmpty();
    assertThat(users("ann >b", "bob on").configured()).containsExactly(changed("ann >b", false),
        changed("bob on", false));
    assertThat(users().configured()).as("a user that is no longer named stays").isEmpty();
  }

  private Topologies.Saved users(String... lines) {
    return with(lines).saved(Optional.empty());
  }

  private ClusterFiles with(String... lines) {
    return new ClusterFiles(engine, SELF, CONFIGURED,
        new ConfiguredUsers(Stream.of(lines).map(line -> rules(line, false)).toList()));
  }

  private static OperatorChange changed(String line, boolean onlyNew) {
    return new OperatorChange.ChangeUsers(rules(line, onlyNew));
  }

  private static UserChange.Set rules(String line, boolean onlyNew) {
    var words = Stream.of(line.split(" ")).map(Bytes::of).toList();
    return UserChange.Set.of(words.getFirst(), words.subList(1, words.size()), onlyNew);
  }
}
