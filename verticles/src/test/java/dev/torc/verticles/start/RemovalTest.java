package dev.torc.verticles.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.message.Member;
import dev.torc.cluster.message.MemberState;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.ring.Ring;
import dev.torc.cluster.ring.RingMember;
import dev.torc.cluster.ring.Topology;
import dev.torc.engine.files.LeftFiles;
import dev.torc.engine.files.NodeIdentity;
import dev.torc.verticles.OneNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that starts after the others have removed it. */
class RemovalTest {
  private static final NodeId SELF = new NodeId(4);

  @TempDir
  private Path directory;

  private Removal removal(Map<String, String> keys) {
    return new Removal(OneNode.config(directory, keys));
  }

  /** The directory of a node that was a member, or founds a cluster. */
  private void begun(MemberState state) {
    var self = Member.founding(SELF, "n4", 1, "127.0.0.1", 7_001, 17_001, "", "", 1).withStanding(state, 17, 0);
    NodeIdentity.comeBack(directory, SELF, 1, MembersFile.NAME, MembersFile.encode(List.of(self)));
  }

  /** A later topology with these members. */
  private static Optional<Topology> heard(long... members) {
    var places = LongStream.of(members).mapToObj(
        id -> new RingMember(new NodeId(id), (int) id, 1, "", "")).toList();
    var first = Topology.first(Ring.of(places, 1));
    return Optional.of(first.withMembers(first.members()));
  }

  @Test
  void aNodeThatWasRemovedWhileItWasOffSetsItsFilesAside() {
    begun(MemberState.NORMAL);
    assertThatThrownBy(() -> removal(Map.of()).refuseStart(heard(1, 2))).isInstanceOf(StartException.class)
        .hasMessageContaining("removed from the cluster while it was off");
    assertThat(NodeIdentity.isIn(directory)).isFalse();
    var aside = LeftFiles.in(directory).orElseThrow();
    assertThat(aside.getFileName().toString()).matches("removed\\.\\d{8}-\\d{6}");
    assertThat(NodeIdentity.inDirectory(aside).id()).isEqualTo(SELF);
  }

  @Test
  void aMemberStartsAndSoDoesANodeThatHearsNothing() {
    begun(MemberState.NORMAL);
    for (var heard : List.of(heard(1, 4), Optional.<Topology>empty())) {
      assertThatCode(() -> removal(Map.of()).refuseStart(heard)).doesNotThrowAnyException();
    }
    assertThat(NodeIdentity.isIn(directory)).isTrue();
  }

  @Test
  void aNodeThatHasNeverBeenAMemberKeepsItsFiles() {
    begun(MemberState.FOUNDING);
    assertThatCode(() -> removal(Map.of()).refuseStart(heard(1, 2))).doesNotThrowAnyException();
    assertThat(NodeIdentity.isIn(directory)).isTrue();
  }

  @Test
  void inTheDirectoryOfANodeThatLeftOnlyAJoiningNodeStarts() {
    begun(MemberState.NORMAL);
    assertThat(removal(Map.of()).setAside()).contains(directory.resolve("removed.").toString());
    assertThatThrownBy(() -> removal(Map.of()).refuseStart(Optional.empty())).isInstanceOf(StartException.class)
        .hasMessageContaining("torc join");
    assertThatCode(() -> removal(Map.of("topology.join", "true")).refuseStart(Optional.empty()))
        .doesNotThrowAnyException();
  }
}
