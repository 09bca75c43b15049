package dev.torc.verticles;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.membership.gossip.Founding;
import dev.torc.cluster.membership.start.RestoreId;
import dev.torc.cluster.membership.start.StartEffect.ChooseBackup;
import dev.torc.cluster.network.message.Member;
import dev.torc.engine.files.NodeIdentity;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OwnRestoreTest {
  @Test
  void eachNonceGivesAnotherClusterFromWhichALateFounderLearnsIt(@TempDir Path directory, @TempDir Path target) {
    try (var node = OneNode.start(directory, Map.of("backup.target", target.toString(), "backup.every", "0"));
        var client = node.connect()) {
      assertThat(client.askAll("SET key value", "KV.BACKUP UPLOAD night " + target).getLast()).contains("is complete");
    }
    try (var node = OneNode.start(directory,
        Map.of("backup.target", target.toString(), "backup.every", "0", "backup.restore", "night"))) {
      var restore = new OwnRestore(node.config());
      int backup = restore.choose(new ChooseBackup(0, Optional.empty())).orElseThrow().backup();
      // A founder of format 4 has the nonce 0.
      for (int nonce : List.of(0, 4_711)) {
        restore.prepare(nonce);
        var id = NodeIdentity.intactIn(node.config().data().resolve(".restore/nodes/n1")).orElseThrow().id();
        long cluster = Founding.digest(List.of(Member.founding(id, "n1", 0, "host", 1, 2, "", "", 1)));

        assertThat(restore.choose(new ChooseBackup(cluster, Optional.of(id)))).contains(new RestoreId(backup, nonce));
      }
    }
  }
}
