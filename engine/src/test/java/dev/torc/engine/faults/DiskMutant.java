package dev.torc.engine.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;

/** The code without one of its rules. A mutant is one source file with one change, which the test compiles. */
enum DiskMutant {
  TAKES_AN_ERROR_FOR_THE_END("harm to .sst with 1", "table/TableCursor", "throw failed;", "return;"),
  REMOVES_THE_MARK_BEFORE_THE_DATABASE_HAS_IT("a start on a new disk with 3", "database/DataDirectory",
      "tables.tell(boot.begin());",
      "tables.tell(boot.begin()); known = forgotten(known); ForgottenMark.remove(directory);"),
  LETS_THE_LOG_BE_CUT("harm to .log with 1", "database/LogRecovery", "if (last < least.synced()) {", "if (false) {"),
  TAKES_A_TORN_TAIL_FOR_LOST_VOTES("tails under ALWAYS with 3", "database/LogRecovery",
      "if (!isWhole && !boot.isOfThisBoot()) {",
      "if (!isWhole && !boot.isOfThisBoot()) { dev.torc.engine.files.ForgottenMark.write(config.directory(), \"\");"),
  LEAVES_HALF_OF_THE_FILES("leaving with 1", "RocksEngine", "LeftFiles.goOn(config.directory());", "",
      "files/NodeIdentity", "LeftFiles.goOn(directory);", ""),
  STOPS_WITHOUT_A_FLUSH("harm to .log with 1", "database/Database", "directory.tables().flush();",
      "directory.tables().sync();"),
  BELIEVES_A_SHORT_MANIFEST("harm to MANIFEST with 1", "files/DatabaseFiles",
      "return FirstFault.of(all.getLast()).offset >= noted.bytes();", "return true;"),
  READS_ONLY_THE_LATEST_DATABASE("--recover with 1", "database/SetAside", "next = note.map(it -> it.group(3));",
      "next = Optional.empty();"),
  USES_UNCERTAIN_RECORDS("harm to .log with 3", "store/SalvageRun", "database.book().isLossAccepted(slot)", "true"),
  GIVES_THE_DIRECTORY_UP_EARLY("harm to .log with 1", "database/Salvage", "return lacking == 0;", "return true;"),
  LETS_A_BAD_BLOCK_HIDE_OTHER_FILES("harm to .sst with 1", "database/RebuiltManifest", "reader.verifyChecksum();", ""),
  DROPS_THE_VOTES("--recover with 1", "database/SalvagedVotes", "into.writeSynced(batch);", ""),
  DROPS_THE_VOTES_BEHIND_A_HOLE("a vote behind a hole with 1", "database/LogRecovery",
      "TornLog.keep(files, config.directory());", ""),
  ABORTS_A_READABLE_VOTE("harm to .log with 1",
      "../../../../../../../cluster/src/main/java/dev/torc/cluster/commit/ledger/Entry",
      "return hasVotedYes && accepted", "return false && accepted"),
  BELIEVES_A_DAMAGED_COPY("harm to torc.kept.members with 1", "files/MetadataBackup", "checksum.isEmpty() ||",
      "true ||");

  private static final Path SOURCES = Path.of("src/main/java/dev/torc/engine");

  private final String groups;

  @SuppressWarnings("ImmutableEnumChecker")
  private final List<String> changes;

  /**
   * @param groups of the cases that must find it
   * @param changes for each file its name, a text, and what replaces that
   */
  DiskMutant(String groups, String... changes) {
    this.groups = groups;
    this.changes = List.of(changes);
  }

  String groups() {
    return groups;
  }

  void compile(Path into, String classPath) throws IOException {
    var line = new ArrayList<>(List.of("-proc:none", "-implicit:none", "-cp", classPath, "-d", into.toString()));
    for (int i = 0; i < changes.size(); i += 3) {
      var source = SOURCES.resolve(changes.get(i) + ".java");
      var text = Files.readString(source);
      assertThat(text).as("%s has the code that %s changes", source, this).contains(changes.get(i + 1));
      line.add(
          Files.writeString(into.resolve(source.getFileName()), text.replace(changes.get(i + 1), changes.get(i + 2)))
              .toString());
    }
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, line.toArray(String[]::new))).isZero();
  }
}
