package dev.torc.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.environment.Requirement;
import dev.torc.protocol.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The disk is filled before the node notices it. Only root can mount such a disk. */
@Timeout(60)
@Tag("system")
class FullLedgerTest {

  @TempDir
  private Path disk;
  private boolean isMounted;

  @BeforeEach
  void mount() throws Exception {
    isMounted = run("mount", "-t", "tmpfs", "-o", "size=16m", "tmpfs", disk.toString());
    Requirement.check(isMounted, "a small tmpfs cannot be mounted here; run the test as root");
  }

  @AfterEach
  void unmount() throws Exception {
    if (isMounted) {
      run("umount", disk.toString());
    }
  }

  @Test
  void aVoteThatDoesNotFitIntoTheLogIsRefusedForGood() throws IOException {
    int votes = 1;
    try (var engine = open()) {
      Scratch.stopUpkeep(engine);
      assertThat(vote(engine, votes)).isEqualTo(LedgerSteps.YES);
      Files.write(disk.resolve("ballast"), new byte[(int) Files.getFileStore(disk).getUsableSpace()]);

      var answer = vote(engine, votes + 1L);
      while (answer.equals(LedgerSteps.YES)) {
        answer = vote(engine, ++votes + 1L);
      }

      assertThat(answer).isInstanceOfSatisfying(StoreAnswer.Failed.class, failed -> {
        assertThat(failed.cause()).as(failed.reason()).isEqualTo(StoreAnswer.Cause.DISK);
        assertThat(failed.reason()).contains("No space left");
      });
      Files.delete(disk.resolve("ballast"));
    }
    try (var engine = open()) {
      assertThat(engine.ledger().figures().entries()).isEqualTo(votes);
    }
  }

  private RocksEngine open() {
    var engine = RocksEngine.open(Scratch.config(disk.resolve("data")).withLowSpaceBytes(0),
        Scratch.host(Scratch.BOOT, 1));
    engine.onRing(Scratch.ALONE, Scratch.SELF);
    return engine;
  }

  private static StoreAnswer vote(RocksEngine engine, long id) {
    var key = Key.of(Bytes.of("key" + id));
    var write = StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(Dot.BATCHES, id),
        Content.of(Bytes.of(new byte[100_000])));
    var part = new KeyPart(key, Summary.NONE.fingerprint(key, StoredRecord.EMPTY), 0, write);
    return LedgerSteps.ask(engine.ledger(), LedgerSteps.prepare(id, Scratch.NOW, List.of(part)));
  }

  private static boolean run(String... command) throws InterruptedException {
    try {
      return new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
    } catch (IOException notThere) {
      return false;
    }
  }
}
