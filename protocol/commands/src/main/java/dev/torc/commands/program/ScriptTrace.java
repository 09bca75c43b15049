package dev.torc.commands.program;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.ShownCommand;
import dev.torc.protocol.command.spec.CommandSpec;
import java.util.ArrayList;
import java.util.List;

/**
 * The commands that the scripts of one run have called, for MONITOR. They are a part of its result, so a run that is
 * repeated shows nothing.
 */
final class ScriptTrace {
  /** Well below the size of a result that replicas keep. */
  private static final long MAX_BYTES = 512 << 10;
  private static final long WORD_BYTES = 8;

  private final List<ProgramResult.Called> calls = new ArrayList<>();
  private long bytes;
  private long omitted;

  void add(int database, CommandSpec spec, List<Bytes> words) {
    if (bytes >= MAX_BYTES) {
      omitted++;
      return;
    }
    ShownCommand.forMonitor(spec, words).ifPresent(shown -> {
      bytes += shown.bytes() + WORD_BYTES * shown.words().size();
      calls.add(new ProgramResult.Called(database, shown));
    });
  }

  /** Whether the next program should begin another request, so that it has room for its commands. */
  boolean isEnough() {
    return bytes > MAX_BYTES / 8;
  }

  /** Returns the commands of the program that has ended. */
  List<ProgramResult.Called> take() {
    if (omitted > 0) {
      var note = new ShownCommand(List.of(Bytes.of("... (" + omitted + " more commands)")), true);
      calls.add(new ProgramResult.Called(calls.getLast().database(), note));
    }
    var taken = List.copyOf(calls);
    calls.clear();
    return taken;
  }
}
