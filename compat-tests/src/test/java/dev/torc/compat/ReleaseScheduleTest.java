package dev.torc.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The schedule of {@code .ci/long}, with stubs as steps, in a repository of its own. */
@Tag("system")
class ReleaseScheduleTest {
  private static final Path SCHEDULE = Path.of("../.ci/release/schedule.sh").toAbsolutePath();
  private static final int AMPLE_SECONDS = 100;
  private static final String COMMIT = "git -c user.name=a -c user.email=a@localhost commit -q --allow-empty -m a";
  private static final String STUB = """
      #!/usr/bin/env bash
      echo "$*" >>../started
      case $1 in
        fail) [[ -e ../mended ]] ;;
        hang) sleep 600 ;;
        edit) echo >>file ;;
        exclusive) mkdir ../held && sleep 0.5 && rmdir ../held ;;
        meet) touch "../$2"; until [[ -e ../a && -e ../b && -e ../c ]]; do sleep 0.1; done ;;
        interrupt)
          [[ ! -e ../mended ]] || exit 0
          exec 8>../lock
          flock 8
          setsid sleep 600 &
          env -i sleep 600 &
          kill -TERM "$PPID"
          wait
          ;;
      esac
      """;

  @TempDir
  Path directory;
  private int maxStepSeconds = AMPLE_SECONDS;

  @BeforeEach
  void createRepository() throws IOException {
    Program.assumeInstalled("git", "git");
    Files.writeString(directory.resolve("stub"), STUB);
    Files.createDirectory(directory.resolve("tree"));
    succeed("chmod +x ../stub && git init -q && touch file && git add file && " + COMMIT);
  }

  @Test
  void aFailedStepNamesItsCommandAndIsTheOnlyOneThatRunsAgain() throws IOException {
    var plan = "6 fail #a.* seed=7\n6 pass";
    assertEnds(check(plan), 1, "repeat: .ci/long --step 'fail #a.* seed=7'");
    succeed("touch ../mended");
    assertEnds(check(plan), 0, "2 steps passed");
    assertEnds(check(plan), 0, "PASSED ONLY WHEN REPEATED: fail #a.* seed=7");
    assertThat(started()).containsExactly("fail #a.* seed=7", "pass", "fail #a.* seed=7");
  }

  @Test
  void aSampleFollowsTheRequiredStepsAndIsRequiredAfterItsFailure() throws IOException {
    assertEnds(check("0 pass", "6 fail", AMPLE_SECONDS), 1, "FAILED: fail");
    assertEnds(check("0 pass"), 1, "FAILED: fail");
    assertThat(started()).containsExactly("pass", "fail", "fail");
  }

  /** The processes of the step hold a lock. One has left its session, and one has lost its environment. */
  @Test
  void anInterruptionLeavesNoProcessAndTheNextRunContinues() throws IOException {
    var plan = "6 first\n6 interrupt\n6 last";
    assertEnds(check(plan), 130, "interrupted");
    succeed("flock -w 30 ../lock touch ../mended");
    assertEnds(check(plan), 0, "3 steps passed");
    assertThat(started()).containsExactly("first", "interrupt", "interrupt", "last");
  }

  @Test
  void aRequiredStepFailsAtTheDeadlineAndItsTimeStaysSpent() {
    assertEnds(check("6 hang", "", 2), 1, "DID NOT FIT: hang");
    assertEnds(check("6 pass", "", 2), 1, "DID NOT FIT: pass");
    assertEnds(check("6 pass"), 0, "1 steps passed");
  }

  @Test
  void aSampleThatTheDeadlineStopsIsNoFailure() {
    assertEnds(check("", "6 hang", 2), 0, "0 steps passed, 0 failed");
  }

  @ParameterizedTest
  @ValueSource(strings = {"echo >>file", "touch new", COMMIT})
  void aChangedTreeInheritsNoPass(String change) throws IOException {
    check("6 pass");
    succeed(change);
    check("6 pass");
    assertThat(started()).containsExactly("pass", "pass");
  }

  @Test
  void aChangeOfTheTreeEndsTheRun() {
    assertEnds(check("6 edit"), 1, "the tree has changed");
  }

  @Test
  void stepsRunSideBySideOnlyIfTheirSharesFit() {
    assertEnds(check("3 meet a\n3 meet b\n0 meet c\n4 exclusive a\n3 exclusive b"), 0, "5 steps passed");
  }

  @Test
  void aStepThatHangsFailsAndTheNextOneRuns() {
    maxStepSeconds = 3;
    assertEnds(check("6 hang\n6 pass"), 1, "1 steps passed, 1 failed, 0 did not fit");
  }

  private Program check(String plan) {
    return check(plan, "", AMPLE_SECONDS);
  }

  private Program check(String plan, String sample, int limitSeconds) {
    return bash("""
        source '%s'
        home=$PWD/../states runner=../stub plan='%s' sample='%s' limit_seconds=%d max_step_seconds=%d
        samples() { [[ $1 == busy && -n $sample ]] && mkdir ../drawn 2>/dev/null && echo "$sample"; }
        open_state
        run_plan "$(remaining "$plan")" true
        report
        """.formatted(SCHEDULE, plan, sample, limitSeconds, maxStepSeconds));
  }

  private Program bash(String script) {
    return Program.run("bash", "-uo", "pipefail", "-c", "cd \"$0/tree\" || exit\n" + script, directory.toString());
  }

  private void succeed(String script) {
    assertEnds(bash(script), 0, "");
  }

  private List<String> started() throws IOException {
    return Files.readAllLines(directory.resolve("started"));
  }

  private static void assertEnds(Program program, int exit, String text) {
    assertThat(program.text()).contains(text);
    assertThat(program.exit()).as(program.text()).isEqualTo(exit);
  }
}
