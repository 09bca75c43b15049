package dev.torc.compat.chaos;

import dev.torc.compat.resp.RespSocket;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;

/** Ordered commands of several clients, with a law that no fault may break. */
interface Business {
  /** The names under which its requests are counted. */
  List<String> kinds();

  /** Sends one request. Several threads call this. */
  void step(Caller caller, Random random);

  /** Checks the replies and the data, after the clients have stopped and all faults have ended. */
  void assertKept(IntFunction<RespSocket> connect);
}
