package dev.torc.script.library;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespVersion;
import dev.torc.script.machine.Arguments;
import dev.torc.script.machine.LibraryState;
import dev.torc.script.value.LiveValues;
import java.util.ArrayList;
import java.util.List;

/** What a script can change in the libraries. It lasts for one run. */
final class RunState implements LibraryState {
  final RandomNumbers random;
  final JsonSettings json = new JsonSettings();
  /** The protocol whose types the replies of commands have in the script. */
  RespVersion replies = RespVersion.RESP2;
  /** What a library has registered, in order. */
  final List<Registration> functions = new ArrayList<>();
  /** Whether the code of the library has ended. A function may have kept the means to register. */
  boolean isLoaded;

  RunState(long seed) {
    random = new RandomNumbers(seed);
  }

  @Override
  public void reach(LiveValues live) {
    for (var function : functions) {
      live.add(function.body());
      live.addBytes((long) function.name().length() + function.description().map(Bytes::size).orElse(0));
    }
  }

  static RunState of(Arguments in) {
    return (RunState) in.machine().state();
  }
}
